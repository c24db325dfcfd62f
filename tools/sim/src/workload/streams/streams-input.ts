import type { Client } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import type { StreamsPlan } from './streams-plan.ts'
import { WINDOW_MS } from './streams-program.ts'

export interface InputRecord {
  readonly key: string
  readonly value: string | null
  readonly timestampMs: number
}

export interface StreamsInput {
  /** Events in timestamp order. The last event of each key closes all earlier windows. */
  readonly events: readonly InputRecord[]
  readonly replies: readonly InputRecord[]
  readonly owners: readonly InputRecord[]
  readonly regions: readonly InputRecord[]
  readonly closingMs: number
}

const ROUNDS = 50

export function drawInput(world: World, { keyCount, eventCount }: StreamsPlan, startMs: number): StreamsInput {
  const random = world.random.fork('input')
  const keys = Array.from({ length: keyCount }, (_, index) => `key-${index}`)
  const closingMs = startMs + eventCount + 2 * WINDOW_MS
  const events = [
    ...Array.from({ length: eventCount }, (_, id) => ({ key: random.pick(keys), timestampMs: startMs + id })),
    ...keys.map((key) => ({ key, timestampMs: closingMs })),
  ].map((event, id) => ({ ...event, value: String(id) }))
  return {
    events,
    closingMs,
    replies: events.filter(() => random.chance(0.5)),
    owners: events.map((event) => ({ ...event, value: random.chance(0.1) ? null : `owner-${event.value}` })),
    regions: keys.map((key) => ({ key, value: `region of ${key}`, timestampMs: startMs })),
  }
}

/** Produces the input gradually over `lengthMs`, so that faults occur while records are being processed. */
export async function writeInput(client: Client, input: StreamsInput, lengthMs: number): Promise<void> {
  const producer = client.producer()
  for (let round = 0; round < ROUNDS; round++) {
    for (const topic of ['events', 'replies', 'owners'] as const) {
      const size = Math.ceil(input[topic].length / ROUNDS)
      const records = input[topic].slice(round * size, (round + 1) * size)
      if (records.length > 0) await producer.send(topic, records)
    }
    await client.clock.sleep(lengthMs / ROUNDS)
  }
  await producer.close()
}

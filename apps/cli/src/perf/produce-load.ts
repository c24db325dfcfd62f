import { setImmediate } from 'node:timers/promises'
import type { Producer } from '@ottla/client'
import { Pacer } from '../produce/pacer.ts'
import type { Payloads } from './payloads.ts'

const SLICE_BYTES = 64 * 1024
const SLICE_RECORDS = 1_000
/**
 * The number of slices (groups of records sent together) in flight, which is enough to keep a broker busy. More would
 * only queue in the producer and inflate the latency.
 */
const SLICES_IN_FLIGHT = 32

export interface ProduceLoad {
  readonly topic: string
  readonly records: number
  readonly payloads: Payloads
  /** Returns the next key. If absent, records have none. */
  readonly keys?: (() => string) | undefined
  /** Records per second. Unlimited if absent. */
  readonly rate?: number | undefined
  /** The duration of each transaction, for a transactional producer. */
  readonly transactionMs?: number | undefined
  readonly stop: AbortSignal
  /** Called for records that the broker has acknowledged. */
  readonly onWritten: (slice: WrittenSlice) => void
}

export interface WrittenSlice {
  /** The number of records that were sent before this group of records. */
  readonly first: number
  readonly count: number
  readonly bytes: number
  readonly latencyMs: number
}

/** Sends records until the limit is reached or `stop` is aborted. Rejects with the first error. */
export async function produceLoad(producer: Producer, load: ProduceLoad): Promise<void> {
  const { records, rate, transactionMs, stop } = load
  const pacer = rate === undefined ? undefined : new Pacer(rate)
  let sent = 0
  const sendUntil = async (deadlineMs: number) => {
    const inFlight: Promise<void>[] = []
    const failures: unknown[] = []
    do {
      const values = nextValues(load, Math.min(records - sent, pacer?.sliceSize ?? SLICE_RECORDS, SLICE_RECORDS))
      await (pacer?.wait(values.length, stop) ?? setImmediate())
      if (stop.aborted) break
      const sending = send(producer, load, values, sent).catch((error: unknown) => void failures.push(error))
      sent += values.length
      if (inFlight.push(sending) >= SLICES_IN_FLIGHT) await inFlight.shift()
    } while (sent < records && failures.length === 0 && performance.now() < deadlineMs)
    await Promise.all(inFlight)
    if (failures.length > 0) throw failures[0]
  }
  while (sent < records && !stop.aborted) {
    if (transactionMs === undefined) await sendUntil(Number.POSITIVE_INFINITY)
    else await producer.transaction(() => sendUntil(performance.now() + transactionMs))
  }
}

function nextValues({ payloads, keys }: ProduceLoad, countMax: number): { value: Uint8Array }[] {
  const values = []
  for (let bytes = 0; values.length < countMax && bytes < SLICE_BYTES;) {
    const value = payloads()
    values.push({ key: keys?.(), value })
    bytes += value.length
  }
  return values
}

async function send(
  producer: Producer,
  load: ProduceLoad,
  values: { value: Uint8Array }[],
  first: number,
): Promise<void> {
  const startMs = performance.now()
  await producer.sendInBatches(load.topic, values)
  const bytes = values.reduce((sum, { value }) => sum + value.length, 0)
  load.onWritten({ first, count: values.length, bytes, latencyMs: performance.now() - startMs })
}

/** The history of committed offsets from which a restore chooses (docs/formats/tiered-storage.md). */
import type { TopicImage } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { RestorePoint } from '@ottla/tiered-storage/internal'
import { type LeaderAccess, listTopicsAtLeader } from './leader-requests.ts'

const SLOTS_PER_LEVEL = 4

/**
 * Returns the slot that a round overwrites. Each level is written half as often as the one below, so about 60
 * objects reach back a year, and the distance between two points is at most a third of their age. The level
 * depends on the previous round, so that a skipped round leaves no hole.
 */
export function chooseSlot(round: number, previousRound: number): string {
  let level = 0
  while (Math.floor(round / 2 ** (level + 1)) !== Math.floor(Math.max(previousRound, 0) / 2 ** (level + 1))) level++
  return `${level}-${Math.floor(round / 2 ** (level + 1)) % SLOTS_PER_LEVEL}`
}

/** Looks up a special timestamp in all partitions of some topics, with one request for each leader. */
export async function listLogOffsets(
  access: LeaderAccess,
  topics: readonly TopicImage[],
  timestampMs: number,
): Promise<RestorePoint['ends']> {
  const offsets: Record<string, (number | null)[]> = {}
  const byLeader = new Map<number, Map<TopicImage, number[]>>()
  for (const topic of topics) {
    offsets[topic.id] = topic.partitions.map(() => null)
    for (const [number, { leader }] of topic.partitions.entries()) {
      if (leader < 0) continue
      const led = byLeader.get(leader) ?? new Map<TopicImage, number[]>()
      const numbers = led.get(topic) ?? []
      numbers.push(number)
      byLeader.set(leader, led.set(topic, numbers))
    }
  }
  const ask = async ([leader, led]: [number, Map<TopicImage, number[]>]) => {
    const results = await listTopicsAtLeader(access, leader, [...led], timestampMs).catch((error: unknown) => {
      // Its offsets stay unknown, and a restore that needs them takes an earlier point.
      if (error instanceof KafkaError) return []
      throw error
    })
    let index = 0
    for (const [{ id }, numbers] of led) {
      for (const number of numbers) {
        const result = results[index++]
        if (typeof result === 'number' && result >= 0) offsets[id]![number] = result
      }
    }
  }
  await Promise.all(Array.from(byLeader, ask))
  return offsets
}

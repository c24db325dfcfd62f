import { DecodeError, Reader, Writer } from '@ottla/protocol'
import type { Assignor, TopicPartitions } from './assignor.ts'
import { assignSticky, type Claim } from './sticky-assignment.ts'

/**
 * Moves as few partitions as possible, although members revoke all their partitions during a rebalance. Each member
 * reports its previous assignment in its user data:
 *
 * ```
 * userData := (topic: string, partitions: int32[])[]
 *             generation: int32    (absent in version 0)
 * ```
 */
export const stickyAssignor: Assignor = {
  name: 'sticky',
  isCooperative: false,
  userData: (owned, generationId) => (generationId < 0 ? null : encodeClaim({ partitions: owned, generationId })),
  assign: (topics, members) => assignSticky(topics, members, ({ userData }) => decodeClaim(userData)),
}

function encodeClaim({ partitions, generationId }: Claim): Uint8Array {
  const writer = new Writer()
  writer.arrayLength(partitions.length)
  for (const { topic, partitions: numbers } of partitions) {
    writer.string(topic)
    writer.arrayLength(numbers.length)
    for (const partition of numbers) writer.int32(partition)
  }
  writer.int32(generationId)
  return writer.finish()
}

const nothing: Claim = { partitions: [], generationId: -1 }

/** Decodes a member's user data. Another client may have written it, so malformed data counts as no claim. */
function decodeClaim(userData: Uint8Array | null): Claim {
  if (userData === null || userData.length === 0) return nothing
  try {
    const reader = new Reader(userData)
    const partitions: TopicPartitions[] = []
    for (let count = reader.arrayLength(6); count > 0; count -= 1) {
      const topic = reader.string()
      const numbers: number[] = []
      for (let left = reader.arrayLength(4); left > 0; left -= 1) numbers.push(reader.int32())
      partitions.push({ topic, partitions: numbers })
    }
    return { partitions, generationId: reader.remaining >= 4 ? reader.int32() : -1 }
  } catch (error) {
    if (error instanceof DecodeError) return nothing
    throw error
  }
}

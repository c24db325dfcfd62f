import type { Random } from '@ottla/platform'
import { NodeRandom } from '@ottla/platform/node'
import { murmur2 } from '@ottla/protocol'
import type { DefaultPartitioner, ICustomPartitioner, LegacyPartitioner, PartitionerArgs } from '../types/messages.ts'
import { legacyHash } from './legacy-hash.ts'

type Hash = (key: Uint8Array) => number

/**
 * Creates a partitioner that uses a message's explicit partition, otherwise its key's hash, and otherwise each
 * partition with a leader in turn.
 */
export function partitionerBy(hash: Hash, random: Random = new NodeRandom()): ICustomPartitioner {
  return () => {
    const turns = new Map<string, number>()
    return ({ topic, partitionMetadata, message }: PartitionerArgs): number => {
      const { partition, key } = message
      if (partition !== null && partition !== undefined) return partition
      const { length } = partitionMetadata
      if (key !== null && key !== undefined) return positive(hash(bytesOf(key))) % length
      const turn = positive((turns.get(topic) ?? random.integer(2 ** 31)) + 1)
      turns.set(topic, turn)
      const available = partitionMetadata.filter(({ leader }) => leader >= 0)
      return available.length === 0 ? turn % length : available[turn % available.length]!.partitionId
    }
  }
}

function positive(value: number): number {
  return value & 0x7fffffff
}

function bytesOf(key: Buffer | string): Uint8Array {
  return typeof key === 'object' ? key : Buffer.from(String(key))
}

const defaultPartitioner: DefaultPartitioner = partitionerBy(murmur2)
const legacyPartitioner: LegacyPartitioner = partitionerBy(legacyHash)

export const Partitioners = {
  DefaultPartitioner: defaultPartitioner,
  LegacyPartitioner: legacyPartitioner,
  JavaCompatiblePartitioner: defaultPartitioner,
}

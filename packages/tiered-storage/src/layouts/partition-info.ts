import type { EpochEntry } from '@ottla/storage'
import { corruptObject } from '../errors.ts'
import type { TopicIdPartition } from '../metadata/remote-segment.ts'

/** The facts about a partition that a restore needs and that its segments do not hold. Kafka ignores this object. */
export interface PartitionInfo {
  readonly partition: TopicIdPartition
  /** The number of partitions of the topic. */
  readonly partitionCount: number
  /** The settings that are set on the topic itself. */
  readonly configs: Readonly<Record<string, string>>
  readonly logStartOffset: number
  /** The leader's epoch checkpoint. */
  readonly leaderEpochs: readonly EpochEntry[]
}

const DIRECTORY = 'ottla-partitions/'
const KEY = /^(?<topic>[\w.-]+)-(?<topicId>[\w-]{22})\/(?<partition>\d+)\.json$/

export function partitionInfoPrefix(prefix: string, topic?: string): string {
  return prefix + DIRECTORY + (topic === undefined ? '' : `${topic}-`)
}

export function partitionInfoKey(prefix: string, { topic, topicId, partition }: TopicIdPartition): string {
  return `${partitionInfoPrefix(prefix, topic)}${topicId}/${partition}.json`
}

export function parsePartitionInfoKey(prefix: string, key: string): TopicIdPartition | undefined {
  const root = partitionInfoPrefix(prefix)
  const groups = key.startsWith(root) ? KEY.exec(key.slice(root.length))?.groups : undefined
  return groups && { topic: groups.topic!, topicId: groups.topicId!, partition: Number(groups.partition) }
}

export function formatPartitionInfo({ partitionCount, configs, logStartOffset, leaderEpochs }: PartitionInfo): string {
  return JSON.stringify({
    version: 1,
    partitionCount,
    configs: Object.fromEntries(Object.entries(configs).sort(([a], [b]) => (a < b ? -1 : 1))),
    logStartOffset,
    leaderEpochs: leaderEpochs.map(({ epoch, startOffset }) => ({ epoch, startOffset })),
  })
}

export function parsePartitionInfo(bytes: Uint8Array, partition: TopicIdPartition, key: string): PartitionInfo {
  try {
    const { version, ...info }: PartitionInfo & { version: unknown } = JSON.parse(new TextDecoder().decode(bytes))
    if (version !== 1) throw new RangeError(`its version ${version} is unknown`)
    const numbers = [
      info.partitionCount,
      info.logStartOffset,
      ...info.leaderEpochs.flatMap((e) => [e.epoch, e.startOffset]),
    ]
    if (!numbers.every((value) => Number.isSafeInteger(value) && value >= 0))
      throw new RangeError('it has an invalid number')
    if (!Object.values(info.configs).every((value) => typeof value === 'string'))
      throw new RangeError('it has an invalid setting')
    return { ...info, partition }
  } catch (cause) {
    throw corruptObject(key, (cause as Error).message, cause)
  }
}

import type { TopicPartition } from '@ottla/client'
import { EARLIEST, LATEST, listOffsets, partitionKey } from '@ottla/client/parts'
import type { Instance } from './instance.ts'

export type OffsetOf = (partition: TopicPartition) => number

interface BoundOptions {
  readonly bound: 'start' | 'end' | 'stable-end'
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
}

/**
 * Fetches the start or end offset of each partition. `end` is the high watermark and `stable-end` the last stable
 * offset.
 */
export async function logBounds(
  { client, settings }: Instance,
  partitions: readonly TopicPartition[],
  { bound, signal, timeoutMs = settings.consumer.defaultApiTimeoutMs }: BoundOptions,
): Promise<OffsetOf> {
  const timestamp = bound === 'start' ? EARLIEST : LATEST
  const wanted = new Map(
    partitions.map(({ topic, partition }) => [partitionKey({ topic, partition }), { topic, partition, timestamp }]),
  )
  const found = await listOffsets(client.cluster, [...wanted.values()], {
    signal,
    timeoutMs,
    isCommittedOnly: bound === 'stable-end',
  })
  return (partition) => found.get(partitionKey(partition))!.offset
}

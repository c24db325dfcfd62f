import { type Client, isRetriableError, type TopicPartition } from '@ottla/client'
import { readTombstoneRetention } from '@ottla/client/parts'
import { KafkaError } from '@ottla/protocol'

/** Kafka's default, which is assumed if the brokers deny or do not support DescribeConfigs. */
const DELETE_RETENTION_MS = 86_400_000

interface UnreadRange extends TopicPartition {
  readonly offset: number
  /** If it is undefined, the range reaches to the end of the log. */
  readonly endOffset?: number
}

/**
 * Returns whether compaction may have removed tombstones that a reader has not seen. That requires that it stopped
 * reading more than `delete.retention.ms` ago, and that offsets after its position are missing.
 */
export async function mayHaveMissedTombstones(
  client: Client,
  { topic, partition, offset, endOffset }: UnreadRange,
  stoppedMs: number | undefined,
): Promise<boolean> {
  if (stoppedMs === undefined || offset === 0 || offset >= (endOffset ?? Infinity)) return false
  if (client.clock.now() - stoppedMs <= (await findTombstoneRetention(client, topic))) return false
  const { latest } = await client.admin.partitions.bounds({ topic, partition })
  let next = offset
  try {
    for await (const records of client
      .read({ topic, partition, from: offset, until: 'end', includeControl: true })
      .batches())
      for (const record of records) if (record.offset !== next++) return true
  } catch (error) {
    if (!(error instanceof KafkaError && error.errorName === 'OFFSET_OUT_OF_RANGE')) throw error
  }
  return next < latest
}

export async function findTombstoneRetention(client: Client, topic: string): Promise<number> {
  const retentionMs = await readTombstoneRetention(client, topic).catch((error: unknown) => {
    if (isRetriableError(error)) throw error
    return undefined
  })
  return retentionMs ?? DELETE_RETENTION_MS
}

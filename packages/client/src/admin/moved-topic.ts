/** Finds out whether a topic continues another one after a cluster link or a restore, and up to which offsets. */
import { bufferOf } from '@ottla/platform'
import { asExtension, hasExtension, KafkaError } from '@ottla/protocol'
import { metadataApi, offsetForLeaderEpochApi } from '@ottla/protocol/messages'
import { readInt64 } from '@ottla/protocol/record'
import { linkReadOnly } from '@ottla/protocol/records'
import type { Client } from '../client.ts'
import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { succeeded } from './outcome.ts'

/** Identifies the log to which offsets belong. A link changes both IDs, and a restore may change neither. */
export type TopicOrigin = {
  readonly clusterId: string
  readonly topicId: string
  /** The first leader epoch after the topic's last restore, -1 if there was none, or undefined if that is unknown. */
  readonly restoreEpoch?: number | undefined
}

type PartitionOffset = TopicPartition & { readonly offset: number }

const RESTORE_SETTING = 'remote.log.restore.from'
/** `docs/internals/link-copying.md` has the format of the promotion marker. */
const MARKER = { key: Buffer.from([0, 0, 0x4f, 0x54]), copiedOffsetAt: 2, topicIdAt: 18, sizeBytes: 34 }
const FIRST_SEARCH_OFFSETS = 1000
const TAGGED_FIELDS_FROM = 9

/** Whether one of these topics is a read-only copy from another cluster. */
export function isStandby(client: Client, topics: readonly string[]): Promise<boolean> {
  return client.retrying(async () => {
    const connection = await client.anyConnection()
    if (connection.versionFor(metadataApi) < TAGGED_FIELDS_FROM) return false
    const response = await connection.send(metadataApi, {
      topics: topics.map((name) => ({ name })),
      allowAutoTopicCreation: false,
      unknownTags: asExtension(linkReadOnly, {}),
    })
    if (hasExtension(linkReadOnly, response)) return true
    // A topic that is missing on this broker may be a copy too.
    const error = response.topics.map(({ errorCode }) => KafkaError.fromCode(errorCode)).find(Boolean)
    if (error !== undefined) throw error
    return false
  })
}

/** Returns the `restoreEpoch` of each topic. It is unknown without DescribeConfigs, or if the topic is missing. */
export async function readRestoreEpochs({ admin }: Client, topics: readonly string[]): Promise<(number | undefined)[]> {
  const resources = topics.map((name) => ({ type: 'topic' as const, name }))
  return (await admin.configs.describe(resources, { names: [RESTORE_SETTING] })).map((outcome) => {
    if (/^(TOPIC_AUTHORIZATION|UNKNOWN_TOPIC)/.test(outcome.error?.errorName ?? '')) return undefined
    const setting = succeeded([outcome])[0]!.settings.find(({ name }) => name === RESTORE_SETTING)
    return Number(setting?.value?.split(':')[1] ?? -1)
  })
}

export function isSameLog(before: TopicOrigin, now: TopicOrigin): boolean {
  // A cluster gives its topics IDs when it is upgraded to Kafka 2.8, and the setting of a restore may be removed.
  return (
    before.clusterId === now.clusterId &&
    (before.topicId || now.topicId) === now.topicId &&
    (now.restoreEpoch ?? -1) <= (before.restoreEpoch ?? Infinity)
  )
}

/**
 * Returns the offset at which a partition's copied records end and its own begin, or undefined if it is not known to be
 * a copy. After a failover or a restore, that can be before a reader's position, and new records then reuse offsets.
 */
export async function findCopyEnd(
  client: Client,
  position: PartitionOffset,
  before: Omit<TopicOrigin, 'clusterId'>,
  { topicId, restoreEpoch = -1 }: Omit<TopicOrigin, 'clusterId'>,
): Promise<number | undefined> {
  if (before.topicId !== topicId) return findPromotion(client, position, topicId)
  return restoreEpoch > (before.restoreEpoch ?? -1) ? findEpochStart(client, position, restoreEpoch) : undefined
}

/** Searches outwards from the position, so that the cost follows the lag of the reader or the link. */
async function findPromotion(client: Client, { topic, partition, offset }: PartitionOffset, topicId: string) {
  const search = async (from: number, until: number) => {
    for await (const records of client.read({ topic, partition, from, until, includeControl: true }).batches())
      for (const { isControl, key, value } of records) {
        if (!isControl || key === null || value === null || !MARKER.key.equals(key)) continue
        if (bufferOf(value).toString('base64url', MARKER.topicIdAt, MARKER.sizeBytes) === topicId)
          return readInt64(value, MARKER.copiedOffsetAt)
      }
    return undefined
  }
  const { earliest, latest } = await client.admin.partitions.bounds({ topic, partition })
  const middle = Math.max(earliest, Math.min(offset, latest))
  for (let near = 0, far = FIRST_SEARCH_OFFSETS; near < latest - earliest; near = far, far *= 2) {
    const found =
      (await search(middle + near, Math.min(middle + far, latest))) ??
      (await search(Math.max(middle - far, earliest), middle - near))
    if (found !== undefined) return found
  }
  return undefined
}

function findEpochStart(client: Client, { topic, partition }: TopicPartition, epoch: number): Promise<number> {
  return client.retrying(async () => {
    const request = { topics: [{ topic, partitions: [{ partition, leaderEpoch: epoch - 1 }] }] }
    const { topics } = await (await client.leaderOf(topic, partition)).send(offsetForLeaderEpochApi, request)
    const { errorCode, endOffset } = topics[0]!.partitions[0]!
    const error = KafkaError.fromCode(errorCode)
    if (error === undefined) return Math.max(0, endOffset)
    await client.topic(topic, { fresh: true })
    throw error
  })
}

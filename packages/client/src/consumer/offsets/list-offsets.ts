import { KafkaError } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import type { Cluster, PersistOptions } from '../../cluster.ts'
import { ClientError, describeCode, isRetriableError } from '../../errors.ts'
import { byTopic, partitionKey, type TopicPartition } from './topic-partition.ts'

/** The special ListOffsets timestamps for the end and the start of the log. */
export const LATEST = -1
export const EARLIEST = -2

/** Returns the timestamp with which ListOffsets finds a position. */
export function timestampOfPosition(position: 'earliest' | 'latest' | { readonly timestampMs: number }): number {
  if (position === 'earliest') return EARLIEST
  if (position === 'latest') return LATEST
  // A missing timestamp would be sent as 0, which finds the start of the log.
  if (!Number.isNaN(Number(position?.timestampMs))) return position.timestampMs
  const given = typeof position === 'object' ? 'an object without a timestampMs' : `the ${typeof position} ${position}`
  const expected = "an offset as a number, 'earliest', 'latest' or { timestampMs }"
  throw new ClientError('invalid-argument', `${given} is not a position: expected ${expected}`)
}

export interface WantedOffset extends TopicPartition {
  /** A time in milliseconds, `EARLIEST` or `LATEST`. */
  readonly timestamp: number
}

export interface FoundOffset {
  /** The offset, or -1 if no record is that recent. */
  readonly offset: number
  readonly leaderEpoch: number
}

export interface ListOffsetsOptions extends PersistOptions {
  readonly isCommittedOnly: boolean
}

/**
 * Looks up offsets by timestamp at the leaders, keyed by `partitionKey`. Retries partitions with retriable errors until the
 * timeout, and then rejects with the last error.
 */
export async function listOffsets(
  cluster: Cluster,
  wanted: readonly WantedOffset[],
  options: ListOffsetsOptions,
): Promise<ReadonlyMap<string, FoundOffset>> {
  const found = new Map<string, FoundOffset>()
  await cluster.retrying(async () => {
    const missing = wanted.filter((one) => !found.has(partitionKey(one)))
    if (missing.length === 0) return
    const topics = new Set(missing.map(({ topic }) => topic))
    const isKnown = ({ topic, partition }: TopicPartition) =>
      (cluster.metadata.partition(topic, partition)?.leader ?? -1) >= 0
    if (!missing.every(isKnown)) await cluster.refresh({ topics, signal: options.signal })
    const byLeader = new Map<number, WantedOffset[]>()
    for (const one of missing) {
      const leader = cluster.metadata.partition(one.topic, one.partition)?.leader ?? -1
      byLeader.set(leader, [...(byLeader.get(leader) ?? []), one])
    }
    const outcomes = await Promise.allSettled(
      [...byLeader].map(([leader, ofLeader]) => listOffsetsAtLeader(cluster, leader, ofLeader, { found, ...options })),
    )
    const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []))
    if (failures.length === 0) return
    const final = failures.find((error) => !isRetriableError(error))
    if (final !== undefined) throw final
    // The leaders may have changed, and the next attempt uses the cached metadata.
    await cluster.refresh({ topics, signal: options.signal })
    throw failures[0]
  }, options)
  return found
}

async function listOffsetsAtLeader(
  cluster: Cluster,
  leader: number,
  wanted: readonly WantedOffset[],
  { found, isCommittedOnly, signal }: ListOffsetsOptions & { readonly found: Map<string, FoundOffset> },
): Promise<void> {
  if (leader < 0) {
    const [{ topic, partition }] = wanted as [WantedOffset]
    throw (
      cluster.metadata.errors.get(topic) ??
      new KafkaError('LEADER_NOT_AVAILABLE', `${topic}-${partition} has no leader`)
    )
  }
  const connection = await cluster.connection(leader, 'control', { signal })
  const response = await connection.send(listOffsetsApi, {
    replicaId: -1,
    isolationLevel: isCommittedOnly ? 1 : 0,
    topics: byTopic(wanted, ({ topic, partition, timestamp }) => ({
      partitionIndex: partition,
      timestamp,
      currentLeaderEpoch: cluster.metadata.partition(topic, partition)?.leaderEpoch ?? -1,
    })),
  })
  let failure: KafkaError | undefined
  for (const { name: topic, partitions } of response.topics) {
    for (const { partitionIndex: partition, errorCode, offset, oldStyleOffsets, leaderEpoch } of partitions) {
      const error = describeCode(errorCode, `offset of ${topic}-${partition}`)
      if (error === undefined) {
        found.set(partitionKey({ topic, partition }), { offset: oldStyleOffsets[0] ?? offset, leaderEpoch })
      } else if (failure === undefined || !error.retriable) failure = error
    }
  }
  if (failure !== undefined) throw failure
}

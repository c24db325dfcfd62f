import { type Admin, type Client, isRetriableError, type TopicMetadata, type TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { liveBrokerIds } from './brokers.ts'
import { partitionName } from './partition-order.ts'

/** Receives a part of a result that an outage makes unavailable, such as "the groups of broker 2", and the cause. */
export type OnGap = (what: string, error: Error) => void

const NAMED_MAX = 3

/** Whether an error means that a broker, leader or coordinator is unavailable, and not that the request is wrong. */
export function isOutage(error: unknown): error is Error {
  if (!(error instanceof KafkaError)) return isRetriableError(error)
  return error.errorName === 'BROKER_NOT_AVAILABLE' || (error.retriable && !/^UNKNOWN_TOPIC/.test(error.errorName))
}

/** Resolves with `undefined` if `asking` fails because of an outage, and reports the gap. */
export function orGap<T>(what: string, asking: Promise<T>, onGap: OnGap): Promise<T | undefined> {
  return asking.catch((error: unknown) => {
    if (!isOutage(error)) throw error
    onGap(what, error)
    return undefined
  })
}

/** Returns the first few names, and the number of the others. */
export function namePartitions(partitions: readonly TopicPartition[]): string {
  const rest = partitions.length > NAMED_MAX ? ` and ${partitions.length - NAMED_MAX} more` : ''
  return `${partitions.slice(0, NAMED_MAX).map(partitionName).join(', ')}${rest}`
}

const STATE_TOPICS = { groups: '__consumer_offsets', transactions: '__transaction_state' } as const

/**
 * Lists the groups or transactions on the brokers that respond. The result is also reported as incomplete if a
 * partition of the coordinators' state topic has no leader. A caller that already has the list of topics can pass it to
 * save a request.
 */
export async function listAtCoordinators<Item>(
  admin: Admin,
  kind: keyof typeof STATE_TOPICS,
  list: (brokerId: number) => Promise<Item[]>,
  onGap: OnGap,
  topics?: ReadonlyMap<string, Pick<TopicMetadata, 'partitions'>>,
): Promise<Item[]> {
  const topic = STATE_TOPICS[kind]
  // Asking for the state topic by name would be logged as a denial for most users.
  const state = topics ? topics.get(topic) : (await admin.topics.list()).find(({ name }) => name === topic)
  const leaderless = state?.partitions.flatMap(({ partition, leader }) => (leader < 0 ? [{ topic, partition }] : []))
  if (leaderless?.length) onGap(`the ${kind} in ${namePartitions(leaderless)}`, noLeaderError())
  const brokerIds = await liveBrokerIds(admin)
  if (brokerIds.length === 0) onGap(`the ${kind}`, new KafkaError('BROKER_NOT_AVAILABLE', 'no broker is registered'))
  const lists = await Promise.all(brokerIds.map((id) => orGap(`the ${kind} of broker ${id}`, list(id), onGap)))
  return lists.flatMap((items) => items ?? [])
}

/** Returns the partitions that had a leader in the client's latest metadata, and reports the others as one gap. */
export function withLeaders<Item extends TopicPartition>(
  { metadata }: Client,
  partitions: readonly Item[],
  what: string,
  onGap: OnGap,
): Item[] {
  const hasNone = ({ topic, partition }: Item) => metadata.snapshot.partition(topic, partition)?.leader === -1
  const leaderless = partitions.filter(hasNone)
  if (leaderless.length > 0) onGap(`${what} of ${namePartitions(leaderless)}`, noLeaderError())
  return partitions.filter((one) => !hasNone(one))
}

/**
 * Looks up offsets, and returns a map by `partitionName` for each entry of `wanted`. It does not wait for partitions
 * without a leader. Those, and partitions that no longer exist, are missing from the maps.
 */
export async function findOffsets(
  client: Client,
  partitions: readonly TopicPartition[],
  wanted: readonly ('earliest' | 'latest')[],
  onGap: OnGap,
): Promise<Map<string, number>[]> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  await client.retrying(async () => client.metadata.ask(await client.anyConnection(), topics))
  const led = withLeaders(client, partitions, 'the offsets', onGap)
  const outcomes = await Promise.all(
    wanted.map((at) => client.admin.partitions.offsets(led.map(({ topic, partition }) => ({ topic, partition, at })))),
  )
  const failed = outcomes.flat().filter(({ error }) => error && error.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION')
  for (const { error } of failed) if (!isOutage(error)) throw error
  const distinct = [...new Map(failed.map((one) => [partitionName(one), one])).values()]
  if (distinct.length > 0) onGap(`the offsets of ${namePartitions(distinct)}`, distinct[0]!.error!)
  return outcomes.map(
    (found) => new Map(found.flatMap((one) => (one.error === undefined ? [[partitionName(one), one.offset]] : []))),
  )
}

/** Throws at once if a partition has no leader. The client would wait for an election. */
export async function requireLeader({ admin }: Client, { topic, partition }: TopicPartition): Promise<void> {
  const [described] = await admin.topics.metadata([topic])
  if (described?.partitions.find((one) => one.partition === partition)?.leader !== -1) return
  throw new KafkaError('LEADER_NOT_AVAILABLE', `${topic}-${partition} has no leader`)
}

function noLeaderError(): KafkaError {
  return new KafkaError('LEADER_NOT_AVAILABLE', 'there is no leader')
}

import {
  type Client,
  type ConfigChange,
  type ConfigChanges,
  type ConfigResource,
  type OngoingMove,
  succeeded,
} from '@ottla/client'
import { groupByTopic, partitionName } from '../partition-order.ts'
import type { PlannedPartition } from './plan.ts'

/** A partition that is being reassigned, with the brokers that it is copied from and to. */
export interface CopiedPartition {
  readonly topic: string
  readonly partition: number
  readonly sources: readonly number[]
  readonly targets: readonly number[]
}

const LEADERS = 'leader.replication.throttled.replicas'
const FOLLOWERS = 'follower.replication.throttled.replicas'
const BETWEEN_BROKERS = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const BETWEEN_FOLDERS = 'replica.alter.log.dirs.io.max.bytes.per.second'

/**
 * Limits the replication of these partitions to `bytesPerSecond` on each broker. Other replication is not throttled.
 */
export async function throttleCopies(client: Client, copied: readonly CopiedPartition[], bytesPerSecond: number) {
  const pairs = (ones: readonly CopiedPartition[], ids: 'sources' | 'targets') =>
    ones.flatMap((one) => one[ids].map((id) => `${one.partition}:${id}`)).join(',')
  const topics = [...groupByTopic(copied)].map(([name, ones]) => ({
    resource: { type: 'topic' as const, name },
    changes: [change(LEADERS, pairs(ones, 'sources')), change(FOLLOWERS, pairs(ones, 'targets'))],
  }))
  const involved = new Set(copied.flatMap(({ sources, targets }) => [...sources, ...targets]))
  const brokers = brokerChanges(involved, BETWEEN_BROKERS, String(bytesPerSecond))
  await alter(client, [...topics, ...brokers])
}

export async function throttleLogDirs(client: Client, brokerIds: Iterable<number>, bytesPerSecond: number) {
  await alter(client, brokerChanges(new Set(brokerIds), [BETWEEN_FOLDERS], String(bytesPerSecond)))
}

export async function clearBrokerThrottles(client: Client, brokerIds: Iterable<number>): Promise<void> {
  await alter(client, brokerChanges(new Set(brokerIds), [...BETWEEN_BROKERS, BETWEEN_FOLDERS], ''))
}

export async function clearTopicThrottles(client: Client, topics: Iterable<string>): Promise<void> {
  const changes = [change(LEADERS, ''), change(FOLLOWERS, '')]
  await alter(
    client,
    [...topics].map((name) => ({ resource: { type: 'topic', name }, changes })),
  )
}

/** Returns the topics that have throttled replicas. */
export async function throttledTopics({ admin }: Client): Promise<string[]> {
  const resources = (await admin.topics.list()).map(({ name }): ConfigResource => ({ type: 'topic', name }))
  const described =
    resources.length === 0 ? [] : await admin.configs.describe(resources, { names: [LEADERS, FOLLOWERS] })
  return succeeded(described)
    .filter(({ settings }) => settings.some(({ source }) => source === 'topic'))
    .map(({ resource }) => resource.name)
}

function brokerChanges(ids: Iterable<number>, names: readonly string[], value: string): ConfigChanges[] {
  const changes = names.map((name) => change(name, value))
  return [...ids].map((id) => ({ resource: { type: 'broker', name: String(id) }, changes }))
}

/** Builds a setting change. An empty value deletes the setting. */
function change(name: string, value: string): ConfigChange {
  return value === '' ? { name, operation: 'delete' } : { name, operation: 'set', value }
}

async function alter({ admin }: Client, changes: readonly ConfigChanges[]): Promise<void> {
  if (changes.length > 0) succeeded(await admin.configs.alter(changes))
}

/** Returns all partitions that will be copied: those in the plan, and those already being reassigned. */
export function copiedPartitions(
  plan: readonly PlannedPartition[],
  before: readonly PlannedPartition[],
  inProgress: readonly OngoingMove[],
): CopiedPartition[] {
  const moving = new Map(inProgress.map((move) => [partitionName(move), move]))
  const planned = plan.map((one, index) => {
    const adding = moving.get(partitionName(one))?.adding ?? []
    moving.delete(partitionName(one))
    const sources = before[index]!.replicas.filter((id) => !adding.includes(id))
    return { ...one, sources, targets: one.replicas.filter((id) => !sources.includes(id)) }
  })
  const others = [...moving.values()].map(({ topic, partition, replicas, adding }) => ({
    topic,
    partition,
    sources: replicas.filter((id) => !adding.includes(id)),
    targets: adding,
  }))
  return [...planned, ...others]
}

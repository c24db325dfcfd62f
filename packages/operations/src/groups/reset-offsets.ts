import { type Client, succeeded, type TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { InputError } from '@ottla/record-io'
import { partitionName, sortPartitions } from '../partition-order.ts'
import { topicPartitions } from '../topics.ts'
import { shareGroup, shareOffsets } from './share-groups.ts'
import type { TopicScope } from './topic-scope.ts'

export interface GroupKind {
  /** Whether the group is a share group, whose start offsets are reset. */
  readonly share?: boolean
}

/** The position that a reset moves each partition to. */
export type ResetTarget =
  | { readonly kind: 'earliest' | 'latest' | 'current' }
  | { readonly kind: 'offset' | 'shift'; readonly by: number }
  | { readonly kind: 'time' | 'age'; readonly ms: number }

export type OffsetReset = GroupKind & {
  /** Called with a message for each partition whose target is outside its log. */
  readonly onAdjusted?: (notice: string) => void
} & (
    | { readonly target: ResetTarget; readonly topics: readonly TopicScope[] | 'committed' }
    | { readonly offsets: readonly (TopicPartition & { readonly offset: number })[] }
  )

export interface NewOffset extends TopicPartition {
  readonly group: string
  readonly newOffset: number
}

/**
 * Calculates the offsets that a reset would set, sorted by partition. It changes nothing.
 *
 * @example
 * const plan = await planOffsetReset(client, 'billing', { target: { kind: 'earliest' }, topics: 'committed' })
 * if ((await activeState(client, 'billing')) === undefined) await applyOffsetReset(client, 'billing', plan)
 */
export async function planOffsetReset(client: Client, group: string, reset: OffsetReset): Promise<NewOffset[]> {
  const plan = <One extends TopicPartition>(partitions: readonly One[], resolve: (one: One) => Promise<number>) =>
    Promise.all(
      partitions.map(async (one) => ({
        group,
        topic: one.topic,
        partition: one.partition,
        newOffset: await resolve(one),
      })),
    ).then(sortPartitions)
  if ('offsets' in reset) return plan(reset.offsets, (one) => clampToLog(client, one, one.offset, reset))
  const { target, topics, share } = reset
  const partitions: readonly TopicPartition[] = await (topics !== 'committed'
    ? existingPartitions(client, topics)
    : share
      ? shareOffsets(client, group)
      : client.admin.groups.committed(group))
  const current = target.kind === 'current' || target.kind === 'shift' ? await currentOffsets(client, group, reset) : []
  const committed = new Map(current.map((one) => [partitionName(one), one.offset]))
  return plan(partitions, (one) => resolveTarget(client, one, committed.get(partitionName(one)), reset))
}

/** Commits the entries of the plan that belong to this group. */
export async function applyOffsetReset(
  client: Client,
  groupId: string,
  plan: readonly NewOffset[],
  kind: GroupKind = {},
): Promise<void> {
  const own = plan.filter(({ group }) => group === groupId)
  if (own.length === 0) return
  const offsets = own.map(({ topic, partition, newOffset: offset }) => ({ topic, partition, offset }))
  if (!kind.share) return client.admin.groups.commit(groupId, offsets)
  const starts = offsets.map(({ offset: startOffset, ...part }) => ({ ...part, startOffset }))
  succeeded(await client.admin.groups.share.setOffsets(groupId, starts))
}

/**
 * Returns the state of a group that has members, or `undefined` if the group is inactive and its offsets can be reset.
 */
export async function activeState(client: Client, groupId: string, kind: GroupKind = {}): Promise<string | undefined> {
  try {
    const { state } = await (kind.share ? shareGroup(client, groupId) : client.admin.groups.describe(groupId))
    return state === 'Empty' ? undefined : state
  } catch (error) {
    // A group that does not exist counts as inactive, because committing the first offset creates it.
    if (error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  }
}

/** Returns the distinct partitions that the scopes select. Throws if one does not exist. */
export async function existingPartitions(client: Client, scopes: readonly TopicScope[]): Promise<TopicPartition[]> {
  const known = topicPartitions(await client.admin.topics.metadata([...new Set(scopes.map(({ topic }) => topic))]))
  const names = new Set(known.map(partitionName))
  const chosen = scopes.flatMap(({ topic, partitions }) => {
    if (partitions.length === 0) return known.filter((one) => one.topic === topic)
    const wanted = partitions.map((partition) => ({ topic, partition }))
    const missing = wanted.map(partitionName).filter((name) => !names.has(name))
    if (missing.length > 0) throw new InputError(`there is no ${missing.join(', ')}`)
    return wanted
  })
  return [...new Map(chosen.map((one) => [partitionName(one), one])).values()]
}

async function currentOffsets(client: Client, groupId: string, { share }: GroupKind) {
  if (!share) return client.admin.groups.committed(groupId)
  const started = (await shareOffsets(client, groupId)).filter(({ startOffset }) => startOffset >= 0)
  return started.map(({ topic, partition, startOffset: offset }) => ({ topic, partition, offset }))
}

async function resolveTarget(
  client: Client,
  one: TopicPartition,
  committed: number | undefined,
  reset: OffsetReset & { readonly target: ResetTarget },
): Promise<number> {
  const { target } = reset
  const at = (when: 'earliest' | 'latest' | number) =>
    client.admin.partitions.offsetAt({ topic: one.topic, partition: one.partition }, when)
  switch (target.kind) {
    case 'earliest':
    case 'latest':
      return at(target.kind)
    case 'current':
      return committed ?? at('latest')
    case 'offset':
      return clampToLog(client, one, target.by, reset)
    case 'shift':
      if (committed === undefined) throw new InputError(`there is no offset in ${partitionName(one)} to shift`)
      return clampToLog(client, one, committed + target.by, reset)
    case 'time':
    case 'age': {
      // Clamped to 0, because ListOffsets treats a negative timestamp as a code such as "latest".
      const found = await at(Math.max(0, target.kind === 'age' ? client.clock.now() - target.ms : target.ms))
      if (found >= 0) return found
      reset.onAdjusted?.(`${partitionName(one)} has no record at or after that time; using its end offset`)
      return at('latest')
    }
  }
}

async function clampToLog(
  client: Client,
  one: TopicPartition,
  wanted: number,
  { onAdjusted }: OffsetReset,
): Promise<number> {
  const { earliest, latest } = await client.admin.partitions.bounds({ topic: one.topic, partition: one.partition })
  const taken = Math.min(Math.max(wanted, earliest), latest)
  if (taken !== wanted) {
    const bound = wanted < earliest ? 'before the first' : 'beyond the last'
    onAdjusted?.(`${wanted} is ${bound} offset of ${partitionName(one)}; using ${taken}`)
  }
  return taken
}

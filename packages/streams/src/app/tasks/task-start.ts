import type { TopicPartition } from '@ottla/client'
import { type GroupOffset, listOffsets, partitionKey } from '@ottla/client/parts'
import type { Gap } from '@ottla/platform/gaps'
import { DROPPED_PREFIX } from '../../operators/operator.ts'
import { LEAD_KEY } from '../../runtime/time-header.ts'
import { disableRetention } from '../changelog-expiry.ts'
import { checkCompactionLag } from '../compaction-lag.ts'
import type { TaskGroup } from '../group/task-group.ts'
import type { Instance } from '../instance.ts'
import { logBounds, type OffsetOf } from '../log-bounds.ts'
import type { ChangelogPlan, TaskPlan } from '../topic-plan.ts'
import type { Changelog, ChangelogBounds } from './changelog.ts'
import { decodeOffsetMetadata, mergeOffsetMetadata } from './offset-metadata.ts'
import { canResume, findLostOffsets } from './saved-state.ts'

/** The committed offsets and log bounds that a task needs before it starts reading. */
export interface TaskStart {
  committedOf(input: TopicPartition): GroupOffset | undefined
  readonly inputEndOf: OffsetOf
  boundsOf(changelog: ChangelogPlan): ChangelogBounds
  /** True if the local state cannot be brought up to date from the changelogs. */
  readonly isOutdated: boolean
  /** The gaps to report before the task runs. */
  readonly gaps: readonly Gap[]
}

interface LookupParts {
  readonly instance: Instance
  readonly group: Pick<TaskGroup, 'committed'>
  readonly isActive: boolean
  /** True if a standby needs the committed offsets too. */
  readonly followsCommits: boolean
  readonly local: readonly Changelog[]
  /** When the local state stopped following its changelogs, if it has. */
  readonly stoppedMs: number | undefined
  readonly inputIds: ReadonlyMap<string, string> | undefined
  readonly signal: AbortSignal
}

export async function lookUpTaskStart(
  plan: TaskPlan,
  { instance, group, isActive, followsCommits, local, stoppedMs, inputIds, signal }: LookupParts,
): Promise<TaskStart> {
  const { changelogs } = plan
  const unread = local.filter(({ offset }) => offset === 0).map((one) => one.plan)
  // One task acts for all partitions of its changelogs.
  if (isActive && plan.partition === 0) await disableRetention(instance, plan)
  const inputs = isActive || followsCommits ? plan.inputs : []
  // The committed offsets are fetched first, so that the changelog end offsets cover all input before them.
  const committed = new Map(inputs.length === 0 ? [] : await group.committed(inputs, signal))
  if (isActive && instance.settings.addedPartitionsFromStart) {
    const { sources } = instance.planner
    const unknown = inputs.filter(
      (one) => !committed.has(partitionKey(one)) && sources.resetOf(one.topic).kind === 'latest',
    )
    const firstOf = ({ topic }: TopicPartition) => ({ topic, partition: 0 })
    const firsts = unknown.length === 0 ? undefined : await group.committed(unknown.map(firstOf), signal)
    const added = unknown.filter((one) => firsts?.has(partitionKey(firstOf(one))))
    const offsetOf = await logBounds(instance, added, { signal, bound: 'start' })
    for (const one of added) committed.set(partitionKey(one), { offset: offsetOf(one), leaderEpoch: -1, metadata: '' })
  }
  const saved = mergeOffsetMetadata([...committed.values()].map(({ metadata }) => decodeOffsetMetadata(metadata ?? '')))
  if (isActive) await checkCompactionLag(instance, plan, saved)
  const leadMs = saved.processorMetadata.get(LEAD_KEY) ?? 0
  const cutoffs = unread.flatMap(({ store, topic, partition }) => {
    const timestamp = saved.processorMetadata.get(DROPPED_PREFIX + store)
    return timestamp === undefined ? [] : { topic, partition, timestamp: Math.max(0, timestamp - leadMs) }
  })
  const timeoutMs = instance.settings.consumer.defaultApiTimeoutMs
  const unexpired = await listOffsets(instance.client.cluster, cutoffs, { signal, timeoutMs, isCommittedOnly: false })
  const isCommittedOnly = instance.settings.consumer.isolationLevel === 'read_committed'
  const [inputEndOf, startOf, endOf] = await Promise.all([
    logBounds(instance, isActive ? inputs : [], { signal, bound: isCommittedOnly ? 'stable-end' : 'end' }),
    logBounds(instance, changelogs, { signal, bound: 'start' }),
    // Use the high watermark as the end of a changelog. The last stable offset may be too low, because committed
    // records can follow the open transaction of a crashed instance.
    logBounds(instance, changelogs, { signal, bound: 'end' }),
  ])
  const committedOf = (input: TopicPartition) => committed.get(partitionKey(input))
  const boundsOf = (changelog: ChangelogPlan) => {
    const end = endOf(changelog)
    const endOffset = changelog.isSource ? Math.min(committedOf(changelog)?.offset ?? 0, end) : end
    return {
      topicId: instance.client.metadata.topic(changelog.topic)?.id,
      startOffset: startOf(changelog),
      endOffset,
      unexpiredOffset: unexpired.get(partitionKey(changelog))?.offset,
    }
  }
  const resuming = local.filter(({ isReading }) => !isReading)
  const positions = resuming.map(({ plan: { topic, partition }, checkpoint }) => ({
    topic,
    partition,
    ...checkpoint,
    caughtUpMs: stoppedMs,
  }))
  // The state of an input topic must not be ahead of its committed offset either.
  const isOutdated =
    resuming.some(({ plan, offset }) => offset > boundsOf(plan).endOffset) ||
    !(await canResume(instance.client, positions, signal))
  const uncommitted = isActive && !isOutdated ? inputs.filter((one) => committedOf(one) === undefined) : []
  const gaps = await findLostOffsets(instance.client, uncommitted, inputIds, signal)
  return { committedOf, inputEndOf, boundsOf, isOutdated, gaps }
}

import { isRetriableError, type JoinedMember, type TopicPartition } from '@ottla/client'
import { byTopic, decodeSubscription, encodeAssignment, partitionKey } from '@ottla/client/parts'
import { minOf } from '@ottla/platform'
import { DecodeError } from '@ottla/protocol'
import { type AssignmentInfo, comparePartitions, encodeAssignmentInfo } from '../../assignment/assignment-info.ts'
import type { AssignableTask } from '../../assignment/assignment-input.ts'
import { assignGroup, type JoinedThread, type ThreadShare } from '../../assignment/group-assignment.ts'
import { assignorErrors, decodeSubscriptionInfo, LATEST_VERSION } from '../../assignment/subscription-info.ts'
import { StreamsError } from '../../errors.ts'
import type { Instance } from '../instance.ts'
import { prepareTopics } from '../internal-topics.ts'
import { logBounds } from '../log-bounds.ts'
import { type ChangelogPlan, MissingSourceTopic, type TaskPlan } from '../topic-plan.ts'

export interface LeaderResult {
  /** The encoded assignments by member id. */
  readonly assignments: ReadonlyMap<string, Uint8Array>
  /** The reason why the members received an error code instead of tasks. */
  readonly failure?: StreamsError
}

/**
 * The changelog end offset that is assumed if the real ones are unavailable. It is so large that only running tasks
 * count as caught up, so stateful tasks stay in place.
 */
const UNKNOWN_END = 2 ** 45
/** The whole group waits for the leader, so one offline partition must not hold it up for long. */
const END_OFFSETS_TIMEOUT_MS = 5000
const noShare: ThreadShare = { active: [], standby: [], rebalanceAfterMs: undefined }

/** Computes the assignments of all members. Runs on the leader of a classic group during a rebalance. */
export async function assignAsLeader(instance: Instance, members: readonly JoinedMember[]): Promise<LeaderResult> {
  const threads = members.map((member) => readMember(instance, member))
  const infos = threads.flatMap(({ info }) => info ?? [])
  const versions = {
    version: Math.min(LATEST_VERSION, minOf(infos.map(({ version }) => version))),
    commonVersion: Math.min(LATEST_VERSION, minOf(infos.map(({ latestVersion }) => latestVersion))),
  }
  const rejectAll = (errorCode: number) => {
    const bytes = encodeShare(noShare, { ...versions, errorCode, hosts: [] }, 0)
    return new Map(members.map(({ memberId }) => [memberId, bytes]))
  }
  if (infos.some(({ errorCode }) => errorCode === assignorErrors.shutdownRequested)) {
    return { assignments: rejectAll(assignorErrors.shutdownRequested) }
  }
  try {
    const tasks = await describeTasks(instance, await prepareTopics(instance))
    const { shares, hosts } = assignGroup(tasks, threads, instance.settings)
    const common = { ...versions, hosts, errorCode: assignorErrors.none }
    const nowMs = instance.client.clock.now()
    return { assignments: new Map([...shares].map(([id, share]) => [id, encodeShare(share, common, nowMs)])) }
  } catch (error) {
    if (!(error instanceof StreamsError)) throw error
    const code =
      error instanceof MissingSourceTopic ? assignorErrors.missingSourceTopic : assignorErrors.assignmentFailed
    return { assignments: rejectAll(code), failure: error }
  }
}

export function partitionsByTopic(all: readonly TopicPartition[]) {
  return byTopic(all, ({ partition }) => partition).map(({ name, partitions }) => ({ topic: name, partitions }))
}

export function flatPartitions(topics: readonly { topic: string; partitions: readonly number[] }[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}

function readMember({ logger }: Instance, { memberId, metadata }: JoinedMember): JoinedThread {
  try {
    const { userData, rackId, ownedPartitions } = decodeSubscription(metadata)
    const info = decodeSubscriptionInfo(userData ?? new Uint8Array(0))
    return { memberId, info, rack: rackId, ownedPartitions: flatPartitions(ownedPartitions) }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    logger.warn({ memberId, error }, 'a member with a corrupt subscription gets no tasks')
    return { memberId, info: undefined, rack: null, ownedPartitions: [] }
  }
}

async function describeTasks(instance: Instance, plans: readonly TaskPlan[]): Promise<AssignableTask[]> {
  const endOf = await changelogEnds(
    instance,
    plans.flatMap(({ changelogs }) => changelogs),
  )
  const { metadata } = instance.client.cluster
  const racksOf = ({ topic, partition }: TopicPartition) =>
    (metadata.partition(topic, partition)?.replicas ?? []).flatMap((id) => metadata.brokers.get(id)?.rack ?? [])
  return plans.map(({ id, subtopology, inputs, changelogs }) => ({
    id,
    subtopology: subtopology.id,
    partitions: inputs,
    endOffsetSum: changelogs.length === 0 ? undefined : changelogs.reduce((sum, one) => sum + endOf(one), 0),
    racks: [...inputs, ...changelogs.filter(({ isSource }) => !isSource)].map(racksOf),
  }))
}

async function changelogEnds(instance: Instance, changelogs: readonly ChangelogPlan[]) {
  const { client, settings, logger } = instance
  try {
    const logged = changelogs.filter(({ isSource }) => !isSource)
    const endOf = await logBounds(instance, logged, { bound: 'end', timeoutMs: END_OFFSETS_TIMEOUT_MS })
    const offsets =
      logged.length === changelogs.length ? [] : await client.admin.groups.committed(settings.applicationId)
    const committed = new Map(offsets.map((one) => [partitionKey(one), one.offset]))
    return (one: ChangelogPlan) => (one.isSource ? (committed.get(partitionKey(one)) ?? 0) : endOf(one))
  } catch (error) {
    if (!isRetriableError(error)) throw error
    logger.warn({ error }, 'the end offsets of changelogs are not available, so stateful tasks stay in place')
    return () => UNKNOWN_END
  }
}

function encodeShare(
  { active, standby, rebalanceAfterMs }: ThreadShare,
  common: Pick<AssignmentInfo, 'version' | 'commonVersion' | 'hosts' | 'errorCode'>,
  nowMs: number,
): Uint8Array {
  const assigned = active
    .flatMap(({ id, partitions }) => partitions.map((one) => ({ ...one, id })))
    .sort(comparePartitions)
  const userData = encodeAssignmentInfo({
    ...common,
    activeTasks: assigned.map(({ id }) => id),
    standbyTasks: new Map(standby.map(({ id, partitions }) => [id, partitions])),
    nextRebalanceMs: rebalanceAfterMs === undefined ? undefined : nowMs + rebalanceAfterMs,
  })
  return encodeAssignment({ partitions: partitionsByTopic(assigned), userData })
}

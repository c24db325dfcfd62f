import { pushAll } from '@ottla/platform'
import type { StreamsGroupHeartbeatResponse } from '@ottla/protocol/messages'
import { parseTaskId, type TaskId } from '../../assignment/task-id.ts'
import { StreamsError } from '../../errors.ts'
import type { HostPartitions } from '../../runtime/instance-view.ts'
import type { Instance } from '../instance.ts'
import type { TaskPlan } from '../topic-plan.ts'
import { NO_TOPICS } from './group-topology.ts'
import type { ThreadAssignment } from './task-group.ts'

const ROLES = ['activeTasks', 'standbyTasks', 'warmupTasks'] as const

type TaskList = NonNullable<StreamsGroupHeartbeatResponse['activeTasks']>
type Endpoints = NonNullable<StreamsGroupHeartbeatResponse['partitionsByUserEndpoint']>

/** Tasks by role, in the format of StreamsGroupHeartbeat. */
export type GroupTasks = Readonly<Record<(typeof ROLES)[number], TaskList>>

export const NO_TASKS: GroupTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** Merges assignments. A task keeps the role that it has in the first assignment that contains it. */
export function unionOf(assignments: readonly GroupTasks[]): GroupTasks {
  const seen = new Set<string>()
  const union: GroupTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
  for (const assignment of assignments) {
    for (const role of ROLES) {
      for (const { subtopologyId, partitions } of assignment[role]) {
        const fresh = partitions.filter((partition) => !seen.has(`${subtopologyId}_${partition}`))
        for (const partition of fresh) seen.add(`${subtopologyId}_${partition}`)
        const entry = union[role].find((one) => one.subtopologyId === subtopologyId)
        if (entry !== undefined) pushAll(entry.partitions, fresh)
        else if (fresh.length > 0) union[role].push({ subtopologyId, partitions: fresh })
      }
    }
  }
  return union
}

/**
 * Converts the coordinator's assignment to task plans. Warm-up tasks run as standbys. Returns undefined while the
 * client's metadata lacks an input partition.
 */
export function threadAssignmentOf(
  instance: Instance,
  tasks: GroupTasks,
  hosts: readonly HostPartitions[],
): ThreadAssignment | undefined {
  const active = plansOf(instance, tasks.activeTasks)
  const standby = plansOf(instance, [...tasks.standbyTasks, ...tasks.warmupTasks])
  return active && standby && { active, standby, hosts }
}

function plansOf(instance: Instance, tasks: TaskList): TaskPlan[] | undefined {
  const { planner, client } = instance
  const sizeOf = (topic: string) => client.cluster.metadata.topic(topic)?.partitions.length ?? 0
  const plans: TaskPlan[] = []
  for (const { subtopologyId, partitions } of tasks) {
    const subtopology = planner.subtopologies.find(({ id }) => String(id) === subtopologyId)
    if (subtopology === undefined) {
      throw new StreamsError(
        'assignment',
        `the group has assigned subtopology ${subtopologyId}, which this instance lacks`,
      )
    }
    const topics = planner.sources.of(subtopology.nodes, NO_TOPICS)
    if (topics.some((topic) => sizeOf(topic) === 0)) return undefined
    for (const partition of partitions) {
      const read = topics.filter((topic) => partition < sizeOf(topic))
      if (read.length === 0) return undefined
      plans.push(planner.taskOf(subtopology, partition, read))
    }
  }
  if (plans.length > 0) checkMergedSources(instance, sizeOf)
  return plans
}

/**
 * Checks the joins that read a merged source. The coordinator does not know them, because it would reject a member
 * whose topology differs from that of an earlier release.
 */
function checkMergedSources({ topology, planner }: Instance, sizeOf: (topic: string) => number): void {
  for (const names of topology.copartitioned) {
    if (names.every((name) => topology.nodes.has(name))) continue
    const nodes = names.flatMap((name) => topology.nodes.get(topology.resolveSource(name)) ?? [])
    const topics = planner.sources.of(nodes, NO_TOPICS).filter((topic) => sizeOf(topic) > 0)
    if (new Set(topics.map(sizeOf)).size <= 1) continue
    const sizes = topics.map((topic) => `${topic} has ${sizeOf(topic)}`).join(', ')
    throw new StreamsError(
      'topology',
      `joined topics must have the same number of partitions, but ${sizes}: call repartition() before the join`,
    )
  }
}

/** Merges endpoints by instance, because Kafka sends one entry for each thread. */
export function hostsOf(endpoints: Endpoints): HostPartitions[] {
  const flat = (topics: Endpoints[number]['activePartitions']) =>
    topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
  const instances = Map.groupBy(endpoints, ({ userEndpoint }) => `${userEndpoint.host}:${userEndpoint.port}`)
  return [...instances.keys()].sort().map((address) => {
    const entries = instances.get(address)!
    const { host, port } = entries[0]!.userEndpoint
    return {
      host: { host, port },
      active: flat(entries.flatMap(({ activePartitions }) => activePartitions)),
      standby: flat(entries.flatMap(({ standbyPartitions }) => standbyPartitions)),
    }
  })
}

/** Converts offset sums to the heartbeat format. Running tasks, whose sum is negative, are omitted. */
export function listedOffsets(sums: ReadonlyMap<TaskId, number>) {
  return [...sums]
    .filter(([, offset]) => offset >= 0)
    .map(([id, offset]) => {
      const { subtopology, partition } = parseTaskId(id)
      return { subtopologyId: String(subtopology), partition, offset }
    })
}

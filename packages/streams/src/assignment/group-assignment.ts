import type { TopicPartition } from '@ottla/client'
import { partitionKey } from '@ottla/client/parts'
import { assert } from '@ottla/platform'
import type { HostPartitions } from '../runtime/instance-view.ts'
import {
  type AssignableInstance,
  type AssignableTask,
  type AssignmentSettings,
  isStateful,
  moveCost,
  type TaskHolder,
} from './assignment-input.ts'
import { Balancer } from './balancer.ts'
import { parseEndpoint } from './endpoint.ts'
import { RUNNING, type SubscriptionInfo } from './subscription-info.ts'
import { balanceGroups } from './target-layout.ts'
import { assignTasks } from './task-assignor.ts'
import type { TaskId } from './task-id.ts'

/** A stream thread's subscription, as the group leader sees it. */
export interface JoinedThread {
  readonly memberId: string
  readonly rack: string | null
  readonly ownedPartitions: readonly TopicPartition[]
  /** The decoded user data. Undefined if the leader cannot decode it; such a member gets no tasks. */
  readonly info: SubscriptionInfo | undefined
}

export interface ThreadShare {
  readonly active: AssignableTask[]
  readonly standby: AssignableTask[]
  /** The delay after which this thread starts another rebalance. */
  rebalanceAfterMs: number | undefined
}

export interface GroupAssignment {
  /** The tasks of each thread, by member id. */
  readonly shares: ReadonlyMap<string, ThreadShare>
  readonly hosts: readonly HostPartitions[]
}

/**
 * The delay after which the new owner of a moving task starts another rebalance. Normally the old owner starts it as
 * soon as it has revoked the task, but the old owner may have restarted instead.
 */
const HANDOVER_MS = 1000

interface Thread extends JoinedThread, TaskHolder, ThreadShare {}

interface Instance extends AssignableInstance {
  readonly endpoint: string
  readonly threads: readonly Thread[]
}

/** Assigns tasks to instances and then to their threads. A task that another thread still owns is withheld for one round (KIP-429). */
export function assignGroup(
  tasks: readonly AssignableTask[],
  members: readonly JoinedThread[],
  settings: AssignmentSettings,
): GroupAssignment {
  const threads = threadsOf(members, tasks)
  const instances = instancesOf(threads)
  const { layout, needsProbing } = assignTasks(tasks, instances, settings)
  const claims = Map.groupBy(
    threads.flatMap(({ ownedTasks }) => [...ownedTasks]),
    (id) => id,
  )
  if (needsProbing) instances[0]!.threads[0]!.rebalanceAfterMs = settings.probingRebalanceIntervalMs
  const hosts: HostPartitions[] = []
  for (const instance of instances) {
    const active = tasks.filter((task) => layout.get(task)![0] === instance)
    const standby = tasks.filter((task) => layout.get(task)!.includes(instance, 1))
    const balancer = new Balancer(instance.threads, () => 1)
    for (const group of balanceGroups(active, true)) {
      for (const [task, thread] of balancer.spread(group, moveCost)) {
        giveActive(thread, instance, task, claims.get(task.id)?.length ?? 0)
      }
    }
    for (const [task, thread] of balancer.spread(standby, moveCost)) thread.standby.push(task)
    const host = parseEndpoint(instance.endpoint)
    if (host !== undefined) hosts.push({ host, active: partitionsOf(active), standby: partitionsOf(standby) })
  }
  const started = threads.flatMap(({ active }) => active)
  assert(new Set(started).size === started.length, 'a task would be active in two threads')
  assert(
    started.length === tasks.length ||
      instances.length === 0 ||
      threads.some((one) => one.rebalanceAfterMs !== undefined),
    'a task would stay without a thread',
  )
  return { shares: new Map(threads.map((thread) => [thread.memberId, thread])), hosts }
}

function giveActive(thread: Thread, instance: Instance, task: AssignableTask, claimCount: number): void {
  const ownClaimCount = thread.ownedTasks.has(task.id) ? 1 : 0
  if (claimCount === ownClaimCount) {
    thread.active.push(task)
    return
  }
  thread.rebalanceAfterMs = HANDOVER_MS
  // Keep the task as a standby for this rebalance; closing it would discard its in-memory stores. The next
  // rebalance would then find this instance without the state, and move another task here instead, again and again.
  if (isStateful(task))
    [thread, ...instance.threads].find(({ offsetSums }) => offsetSums.has(task.id))?.standby.push(task)
}

function threadsOf(members: readonly JoinedThread[], tasks: readonly AssignableTask[]): Thread[] {
  const taskAt = new Map(
    tasks.flatMap(({ id, partitions }) => partitions.map((one) => [partitionKey(one), id] as const)),
  )
  const ordered = [...members].sort((left, right) => (left.memberId < right.memberId ? -1 : 1))
  return ordered.map((member) => ({
    ...member,
    ownedTasks: new Set(member.ownedPartitions.flatMap((one) => taskAt.get(partitionKey(one)) ?? [])),
    offsetSums: member.info?.offsetSums ?? new Map(),
    active: [],
    standby: [],
    rebalanceAfterMs: undefined,
  }))
}

function instancesOf(all: readonly Thread[]): Instance[] {
  const readable = all.filter(({ info }) => info !== undefined)
  const byProcess = Map.groupBy(readable, ({ info }) => info!.processId)
  return [...byProcess.keys()].sort().map((processId) => {
    const threads = byProcess.get(processId)!
    const { rack, info } = threads[0]!
    return {
      threads,
      rack,
      threadCount: threads.length,
      endpoint: info!.endpoint,
      tags: info!.clientTags,
      ownedTasks: new Set(threads.flatMap(({ ownedTasks }) => [...ownedTasks])),
      offsetSums: newestSums(threads),
    }
  })
}

function newestSums(threads: readonly Thread[]): Map<TaskId, number> {
  const sums = new Map<TaskId, number>()
  for (const [id, sum] of threads.flatMap(({ offsetSums }) => [...offsetSums])) {
    const known = sums.get(id) ?? sum
    sums.set(id, known === RUNNING || sum === RUNNING ? RUNNING : Math.max(known, sum))
  }
  return sums
}

function partitionsOf(tasks: readonly AssignableTask[]): TopicPartition[] {
  return tasks.flatMap(({ partitions }) => partitions)
}

/** An instance's description of itself for the console. The fields are described in docs/formats/streams-report.md. */

import { groupBy } from '../../assignment/group-by.ts'
import type { HostInfo, InstanceView } from '../../runtime/instance-view.ts'
import { subtopologiesOf } from '../../topology/subtopologies.ts'
import type { TopologyNode } from '../../topology/topology-node.ts'
import type { StreamsState } from '../listeners.ts'
import type { RunningInstance } from '../running-instance.ts'
import type { LocalTask } from '../tasks/local-task.ts'
import { misplacedOffsetOf } from '../tasks/placement-check.ts'
import type { StreamThread, ThreadState } from '../thread/stream-thread.ts'
import { type StoreLag, storeLag } from './store-lags.ts'

/**
 * An instance's topology, threads and tasks as plain data. The fields are described in docs/formats/streams-report.md.
 */
export interface ApplicationReport {
  readonly version: 1
  readonly applicationId: string
  readonly processId: string | null
  readonly state: StreamsState
  readonly isPaused: boolean
  readonly host: HostInfo | null
  readonly hosts: readonly HostInfo[]
  readonly subtopologies: readonly {
    readonly id: number
    readonly isGlobal: boolean
    readonly nodes: readonly NodeReport[]
  }[]
  readonly threads: readonly ThreadReport[]
}

/** One topology node, with its record counts summed over the local tasks. */
export interface NodeReport {
  readonly name: string
  readonly kind: TopologyNode['kind']
  readonly parents: readonly string[]
  readonly topics: readonly string[]
  readonly pattern: string | null
  readonly stores: readonly string[]
  readonly recordsTotal: number
  readonly recordsPerSecond: number
}

/** One stream thread with its state and tasks. */
export interface ThreadReport {
  readonly name: string
  readonly state: ThreadState
  readonly tasks: readonly TaskReport[]
}

/** One task with its role, inputs and stores. */
export interface TaskReport {
  readonly id: string
  readonly role: LocalTask['role']
  readonly streamTime: number | null
  /** The time up to which the task may close windows. Null if it has no watermark, or has not learnt it yet. */
  readonly watermark: number | null
  /** The partition for which the watermark or a stream-table join waits, if any. */
  readonly heldBy: { readonly topic: string; readonly partition: number } | null
  /** Set while the task waits for a service that a serde or an asynchronous function needs. */
  readonly outage?: { readonly reason: string; readonly sinceMs: number }
  /** The records that the task has skipped as late since it was opened. */
  readonly lateRecords: number
  readonly recordsPerSecond: number
  readonly inputs: readonly InputReport[]
  readonly stores: readonly StoreLag[]
}

/** The position and lag of one input partition of a task. */
export interface InputReport {
  readonly topic: string
  readonly partition: number
  readonly offset: number | null
  readonly committedOffset: number | null
  readonly lag: number | null
  /** The offset of the first key that was found to belong in another partition, if any. */
  readonly misplacedOffset?: number
}

export function reportOf(
  view: InstanceView,
  running: RunningInstance | undefined,
  isPaused: boolean,
): ApplicationReport {
  const readings = (running?.pool.tasks ?? []).flatMap(({ task, sensors }) =>
    [...task.steps].map((step) => ({ name: step.name, ...sensors.of(step).process.read() })),
  )
  const byNode = groupBy(readings, ({ name }) => name)
  const sum = ({ name }: TopologyNode, field: 'total' | 'rate') =>
    (byNode.get(name) ?? []).reduce((total, reading) => total + reading[field], 0)
  return {
    version: 1,
    applicationId: view.applicationId,
    processId: running?.instance.processId ?? null,
    state: view.state,
    isPaused,
    host: view.host ?? null,
    hosts: view.hosts().map(({ host }) => host),
    subtopologies: subtopologiesOf(view.topology).map(({ id, isGlobal, nodes }) => ({
      id,
      isGlobal,
      nodes: nodes.map((node) => ({
        ...shapeOf(node, view),
        recordsTotal: sum(node, 'total'),
        recordsPerSecond: sum(node, 'rate'),
      })),
    })),
    threads: running?.pool.threads.map(threadReport) ?? [],
  }
}

export function threadReport({ name, state, tasks }: StreamThread): ThreadReport {
  return { name, state, tasks: [...tasks.open.values()].map(taskReport) }
}

function taskReport(local: LocalTask): TaskReport {
  const { task, role, sensors, assigned, input, changelogs } = local
  const table = input?.partitions.find(({ isAwaited }) => isAwaited)
  const { wait } = task.outcomes
  const [ofSerde] = role === 'active' ? (task.host.outages?.values() ?? []) : []
  const outage = wait === undefined ? ofSerde : { reason: wait.reason, sinceMs: wait.sinceMs }
  return {
    ...(outage && { outage }),
    id: task.id,
    role,
    streamTime: role === 'active' && task.streamTime >= 0 ? task.streamTime : null,
    watermark: local.watermark ?? null,
    heldBy: table ? { topic: table.topic, partition: table.partition } : (role === 'active' && local.heldBy) || null,
    lateRecords: task.lateCount,
    recordsPerSecond: sensors.process.read().rate,
    inputs: assigned.plan.inputs.map((place, index) => {
      const { cursor, committedOffset = null, lag = null } = input?.partitions[index] ?? {}
      const misplacedOffset = misplacedOffsetOf(task, place.topic)
      return {
        ...place,
        offset: cursor?.offset ?? null,
        committedOffset,
        lag,
        ...(misplacedOffset !== undefined && { misplacedOffset }),
      }
    }),
    stores: changelogs.map((changelog) => storeLag(local, changelog)),
  }
}

function shapeOf(node: TopologyNode, { topology, applicationId }: InstanceView) {
  const { name, kind } = node
  return {
    name,
    kind,
    parents: node.kind === 'source' ? [] : node.parents,
    topics: namedTopics(node).map((topic) =>
      topology.internalTopics.has(topic) ? `${applicationId}-${topic}` : topic,
    ),
    pattern: node.kind === 'source' && node.topics instanceof RegExp ? node.topics.source : null,
    stores: [...topology.stores].filter(([, { users }]) => users.has(name)).map(([store]) => store),
  }
}

function namedTopics(node: TopologyNode): readonly string[] {
  if (node.kind === 'source') return node.topics instanceof RegExp ? [] : node.topics
  return node.kind === 'sink' && typeof node.topic === 'string' ? [node.topic] : []
}

/** An instance's description of itself for the console. The fields are described in docs/formats/streams-report.md. */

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
  /** The version of the report's format. */
  readonly version: 1
  /** The id of the application. */
  readonly applicationId: string
  /** The id of this instance, or null before the start. */
  readonly processId: string | null
  /** The state of this instance, such as `running` or `rebalancing`. */
  readonly state: StreamsState
  /** Whether processing has been stopped with `pause`. */
  readonly isPaused: boolean
  /** The `application.server` of this instance, or null. */
  readonly host: HostInfo | null
  /** The addresses of all instances that have an `application.server`. */
  readonly hosts: readonly HostInfo[]
  /** The parts of the topology, which repartition topics separate. */
  readonly subtopologies: readonly {
    /** The id of the subtopology. */
    readonly id: number
    /** Whether it fills a global store. */
    readonly isGlobal: boolean
    /** Its sources, processors and sinks. */
    readonly nodes: readonly NodeReport[]
  }[]
  /** The stream threads of this instance. */
  readonly threads: readonly ThreadReport[]
}

/** One topology node, with its record counts summed over the local tasks. */
export interface NodeReport {
  /** The name of the node. */
  readonly name: string
  /** Whether the node is a source, a processor or a sink. */
  readonly kind: TopologyNode['kind']
  /** The names of the nodes whose records this node receives. */
  readonly parents: readonly string[]
  /** The topics that the node reads or writes. */
  readonly topics: readonly string[]
  /** The regular expression with which a source selects its topics, or null. */
  readonly pattern: string | null
  /** The names of the stores that the node uses. */
  readonly stores: readonly string[]
  /** The number of records that the node has received in the tasks that run here now. */
  readonly recordsTotal: number
  /** The rate of those records, over the last 30 to 60 seconds. */
  readonly recordsPerSecond: number
}

/** One stream thread with its state and tasks. */
export interface ThreadReport {
  /** The name of the thread. */
  readonly name: string
  /** The state of the thread. */
  readonly state: ThreadState
  /** The tasks that the thread has now. */
  readonly tasks: readonly TaskReport[]
}

/** One task with its role, inputs and stores. */
export interface TaskReport {
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly id: string
  /** Whether the task processes records, or only keeps a copy of its stores. */
  readonly role: LocalTask['role']
  /** The largest timestamp that the task has seen, or null if it has seen none. */
  readonly streamTime: number | null
  /** The time up to which the task may close windows. Null if it has no watermark, or has not learnt it yet. */
  readonly watermark: number | null
  /** The partition for which the watermark or a stream-table join waits, if any. */
  readonly heldBy: {
    /** The name of the topic. */
    readonly topic: string
    /** The number of the partition, counted from 0. */
    readonly partition: number
  } | null
  /** Set while the task waits for a service that a serde or an asynchronous function needs. */
  readonly outage?: {
    /** The error for which the task waits. */
    readonly reason: string
    /** When the wait began, in milliseconds since 1970. */
    readonly sinceMs: number
  }
  /** The records that the task has skipped as late since it was opened. */
  readonly lateRecords: number
  /** The rate of the task's input, over the last 30 to 60 seconds. */
  readonly recordsPerSecond: number
  /** The progress in each input partition. */
  readonly inputs: readonly InputReport[]
  /** How far each store is behind its changelog. */
  readonly stores: readonly StoreLag[]
}

/** The position and lag of one input partition of a task. */
export interface InputReport {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The next offset to process, or null if it is unknown. */
  readonly offset: number | null
  /** The committed offset, or null if it is unknown. */
  readonly committedOffset: number | null
  /** The number of offsets that are left to process, or null if it is unknown. */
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
  const byNode = Map.groupBy(readings, ({ name }) => name)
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

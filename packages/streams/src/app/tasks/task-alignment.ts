import { minOf, pushAll } from '@ottla/platform'
import type { Instance } from '../instance.ts'
import { type ExpectedRecords, InputMerge } from './input-merge.ts'
import type { InputPartition } from './input-partition.ts'
import type { LocalTask, WriteProgress } from './local-task.ts'
import { RepartitionGraph } from './repartition-graph.ts'

/** Running tasks that share a time slice. The merges run one after the other. */
export interface TaskUnit {
  readonly tasks: readonly LocalTask[]
  readonly merges: readonly InputMerge[]
}

/**
 * Implements `task.time.alignment`, which keeps the records of a thread in timestamp order across repartition topics:
 *
 * - All tasks that write to a repartition topic share one merge, so they write in timestamp order.
 * - A task does not pass the timestamp of any record that has yet to reach one of its empty repartition partitions.
 *
 * The thread cannot deadlock. The oldest fetched record of all tasks waits only for fetches, acknowledgements, commits
 * and restorations, and none of them depends on processing. Awaited partitions are fetched even if the buffer is full.
 */
export class TaskAlignment {
  readonly #instance: Instance
  readonly #writes: WriteProgress
  readonly #graph: RepartitionGraph
  /** The input partitions of the running tasks, by subtopology. */
  #partitions = new Map<number, InputPartition[]>()
  #starting: ReadonlySet<number> = new Set()

  constructor(instance: Instance, writes: WriteProgress) {
    this.#instance = instance
    this.#writes = writes
    this.#graph = new RepartitionGraph(instance.topology, instance.planner)
  }

  /** Groups the running tasks. `starting` has the ids of the subtopologies with an active task that is not running yet. */
  arrange(running: readonly LocalTask[], starting: ReadonlySet<number>): TaskUnit[] {
    const units: TaskUnit[] = []
    this.#partitions = new Map()
    this.#starting = starting
    for (const { id } of this.#instance.planner.subtopologies) {
      const tasks = running.filter(({ assigned }) => assigned.plan.subtopology.id === id)
      this.#partitions.set(
        id,
        tasks.flatMap(({ input }) => input!.partitions),
      )
      if (!this.#graph.writesRepartition(id))
        pushAll(
          units,
          tasks.map((task) => this.#createUnit([task])),
        )
      else if (tasks.length > 0 && !starting.has(id)) units.push(this.#createUnit(tasks))
    }
    return units
  }

  #createUnit(tasks: readonly LocalTask[]): TaskUnit {
    const { client, settings } = this.#instance
    const options = { clock: client.clock, maxTaskIdleMs: settings.maxTaskIdleMs }
    const inputs = tasks.map(({ input }) => input!)
    // The table of a stream-table join is loaded while its task has no older record, as it is without alignment.
    // Otherwise a table that was written after the stream's timestamps would stay empty throughout a backlog.
    const unaligned = inputs.flatMap((input) => {
      const tables = input.partitions.filter(({ topic }) => !this.#graph.isConnected(topic))
      if (tables.length === 0 || tables.length === input.partitions.length) return []
      return new InputMerge([input], { ...options, accepts: (partition) => tables.includes(partition) })
    })
    const aligned = new InputMerge(inputs, { ...options, expectRecords: (empty) => this.#expectRecords(empty) })
    return { tasks, merges: [...unaligned, aligned] }
  }

  #expectRecords(empty: readonly InputPartition[]): ExpectedRecords {
    const unknown = { oldestTimestamp: -1, caughtUp: [] }
    const subtopologyIds = new Set<number>()
    const topics = new Set<string>()
    for (const partition of empty) {
      const upstream = this.#graph.upstreamOf(partition.topic)
      if (upstream === undefined) continue
      if (this.#isBehindWrites(partition)) return unknown
      for (const id of upstream.subtopologyIds) subtopologyIds.add(id)
      for (const topic of upstream.topics) topics.add(topic)
    }
    const caughtUp: InputPartition[] = []
    let oldestTimestamp = minOf([...topics].map((topic) => this.#writes.oldestUnacknowledged(topic)))
    for (const id of subtopologyIds) {
      if (this.#starting.has(id)) return unknown
      for (const partition of this.#partitions.get(id)!) {
        const { head, pendingOffset, lag, lastTimestamp, cursor } = partition
        if (head === undefined) cursor.feed.demand()
        if (head === undefined && pendingOffset === undefined && lag === 0 && !this.#isBehindWrites(partition))
          caughtUp.push(partition)
        else oldestTimestamp = Math.min(oldestTimestamp, head?.timestamp ?? lastTimestamp)
      }
    }
    return { oldestTimestamp, caughtUp }
  }

  /** Returns whether the thread has written records to the partition that it has not fetched yet. */
  #isBehindWrites(partition: InputPartition): boolean {
    return (partition.cursor.offset ?? 0) < this.#writes.acknowledgedEndOf(partition)
  }
}

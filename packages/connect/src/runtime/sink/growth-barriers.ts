import type { Consumer } from '@ottla/client'
import type { TopicPartition } from '../../define/connector.ts'
import type { SinkLog } from './sink-log.ts'

/** Keys also move between the old partitions, and can do so before a new partition gets its first record. */
const LEADS_MS = [0, 10, 100, 1000, 10_000, 100_000]

/**
 * Orders the tasks that share a topic. Kafka does not record when a topic gained partitions, but it was shortly before
 * the first record of its last partitions. Such a time is a barrier: no task passes it until the group has committed
 * all earlier records. The task with the oldest uncommitted record is never held, so there is no deadlock.
 */
export class GrowthBarriers {
  readonly #log: SinkLog
  readonly #consumer: Consumer
  /** The time of each partition's first record, or the time at which it was first seen empty. */
  readonly #births: { readonly timeMs: number; readonly isEmpty: boolean }[] = []
  /** The first uncommitted record of each partition. */
  readonly #heads: { readonly offset: number; readonly timeMs: number }[] = []
  #partitions: readonly TopicPartition[] = []
  #timesMs: number[] = []
  /** The barriers at which a producer changed its partitioner, in order. */
  #changesMs: number[] = []

  constructor(log: SinkLog, consumer: Consumer) {
    this.#log = log
    this.#consumer = consumer
  }

  /** Only records before this time may be delivered. */
  get limitMs(): number {
    return Math.min(this.#timesMs[0] ?? Infinity, this.#changesMs[0] ?? Infinity)
  }

  addChange(timeMs: number): void {
    this.#changesMs = [...this.#changesMs, timeMs].sort((one, other) => one - other)
  }

  get hasEmptyPartition(): boolean {
    return this.#births.some(({ isEmpty }) => isEmpty)
  }

  /** Adds the barriers for partitions that are new, or that have got their first record. */
  async plan(partitions: readonly TopicPartition[], ends: readonly number[], nowMs: number): Promise<void> {
    const isNew = ({ partition }: TopicPartition) =>
      this.#births[partition] === undefined || (this.#births[partition].isEmpty && ends[partition]! > 0)
    const added = partitions.filter(isNew)
    if (added.length === 0) return
    const starts = await this.#log.offsetsAt(added, 'earliest')
    const times = await Promise.all(
      added.map((one, at) => this.#log.findFirstTime(one, starts[at]!, ends[one.partition]!)),
    )
    for (const [at, { partition }] of added.entries())
      this.#births[partition] = { timeMs: times[at] === Infinity ? nowMs : times[at]!, isEmpty: ends[partition] === 0 }
    this.#partitions = partitions
    this.#timesMs = []
    let earliestMs = Infinity
    for (const { timeMs } of this.#births.slice(1).reverse()) {
      if (timeMs < earliestMs) for (const leadMs of LEADS_MS) this.#timesMs.push(timeMs - leadMs)
      earliestMs = Math.min(earliestMs, timeMs)
    }
    this.#timesMs.sort((one, other) => one - other)
    await this.advance()
  }

  /** Returns the first offset that the group has not committed, for all partitions of the topic. */
  async findUncommitted(partitions: readonly TopicPartition[]): Promise<number[]> {
    const [committed, starts] = await Promise.all([
      this.#consumer.committed(partitions),
      this.#log.offsetsAt(partitions, 'earliest'),
    ])
    for (const { partition, offset } of committed) starts[partition] = Math.max(starts[partition]!, offset)
    return starts
  }

  /** Removes the barriers that the group has reached. */
  async advance(): Promise<void> {
    if (this.limitMs === Infinity) return
    const partitions = this.#partitions
    const [starts, ends] = await Promise.all([
      this.findUncommitted(partitions),
      this.#log.offsetsAt(partitions, 'latest'),
    ])
    const reads = starts.map(async (offset, at) => {
      if (this.#heads[at]?.offset !== offset || this.#heads[at].timeMs === Infinity)
        this.#heads[at] = { offset, timeMs: await this.#log.findFirstTime(partitions[at]!, offset, ends[at]!) }
    })
    await Promise.all(reads)
    const isAhead = (barrierMs: number) => this.#heads.some(({ timeMs }) => timeMs < barrierMs)
    this.#timesMs = this.#timesMs.filter(isAhead)
    this.#changesMs = this.#changesMs.filter(isAhead)
  }
}

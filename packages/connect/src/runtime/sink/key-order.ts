import type { ConsumedRecord, Consumer } from '@ottla/client'
import type { TaskScope } from '../task-scope.ts'
import { GrowthBarriers } from './growth-barriers.ts'
import { MovedKeys } from './moved-keys.ts'
import { PartitionerWatch } from './partitioner-watch.ts'
import type { SinkLog } from './sink-log.ts'
import type { SinkPartition } from './sink-partitions.ts'

/** The number of records before a task's position from which it learns the partitioner. */
const HISTORY_OFFSETS = 100

/** An open partition, and the offset up to which the consumer has returned its records. */
export interface Fetched {
  readonly state: SinkPartition
  readonly offset: number
}

/**
 * Merges the partitions of one topic by timestamp, so that a key's records stay in order if it moves between them.
 *
 * It works in rounds. A round takes the end offsets, and merges the records before them. Every record that was written
 * before one of those is in the round too, so an idle partition delays nothing.
 */
export class KeyOrder {
  readonly #topic: string
  readonly #log: SinkLog
  readonly #scope: TaskScope
  readonly #watches = new Map<number, PartitionerWatch>()
  readonly #barriers: GrowthBarriers
  readonly #moved: MovedKeys
  /** The queued records of a custom partitioner that have not been checked for moved keys. */
  readonly #unexplained: ConsumedRecord[] = []
  #ends: readonly number[] = []

  constructor(topic: string, log: SinkLog, consumer: Consumer, scope: TaskScope) {
    this.#topic = topic
    this.#log = log
    this.#scope = scope
    this.#barriers = new GrowthBarriers(log, consumer)
    this.#moved = new MovedKeys(log, scope.clock)
  }

  get hasBarrier(): boolean {
    return this.#barriers.limitMs < Infinity
  }

  /** Removes the records that are due from the partitions' queues, and returns them in order. */
  async take(partitions: readonly Fetched[], isIdle: boolean): Promise<ConsumedRecord[]> {
    await this.#watchPartitioners(partitions)
    const due = this.#merge(partitions)
    if (due.length > 0) return due
    if (isIdle) await this.#barriers.advance()
    // Another task may have got a partition's first record, and be waiting for this one's commit.
    const mayBeAwaited =
      this.#barriers.hasEmptyPartition && partitions.some(({ state }) => state.read !== state.committed)
    if (!mayBeAwaited && partitions.every(({ state }) => state.queue.length === 0)) return []
    const isOver = partitions.every(({ state, offset }) => (state.queue[0]?.offset ?? offset) >= this.#endOf(state))
    // The record for which a barrier waits may have been written after this round began.
    if (isOver || (isIdle && this.hasBarrier)) await this.#startRound(partitions.length)
    await this.#watchPartitioners(partitions)
    return this.#merge(partitions)
  }

  /** Keys move between tasks when the partitioner changes, so that time is a barrier too. */
  async #watchPartitioners(partitions: readonly Fetched[]): Promise<void> {
    if (partitions.length >= this.#ends.length) return
    for (const { state } of partitions) {
      if (state.queue.length === 0) continue
      let watch = this.#watches.get(state.partition)
      if (watch === undefined) {
        watch = new PartitionerWatch()
        const offsets = Array.from({ length: HISTORY_OFFSETS }, (_, back) => state.queue[0]!.offset - back - 1)
        for await (const record of this.#log.readAt(state, offsets)) watch.observe(record, this.#ends.length)
        this.#watches.set(state.partition, watch)
      }
      for (const record of state.queue) {
        if (record.offset >= this.#endOf(state)) break
        if (record.offset >= watch.nextOffset) this.#observe(watch, record)
      }
    }
    if (this.#unexplained.length > 0) await this.#findMovedKeys(partitions)
  }

  #observe(watch: PartitionerWatch, record: ConsumedRecord): void {
    const finding = watch.observe(record, this.#ends.length)
    if (finding !== undefined) this.#barriers.addChange(record.timestampMs)
    if (finding === 'mixed' || (finding === 'settled' && !this.#moved.isComplete)) this.#reportDisorder()
    if (watch.isCustom && !this.#moved.hasGivenUp) this.#unexplained.push(record)
  }

  async #findMovedKeys(partitions: readonly Fetched[]): Promise<void> {
    const moved = this.#moved
    const own = new Set(partitions.map(({ state }) => state.partition))
    const all = this.#ends.map((_, partition) => ({ topic: this.#topic, partition }))
    const others = all.filter(({ partition }) => !own.has(partition))
    await moved.read(others, this.#ends, () => this.#barriers.findUncommitted(all))
    const barriersMs = moved.findBarriers(this.#unexplained.splice(0))
    for (const timeMs of barriersMs) this.#barriers.addChange(timeMs)
    if (barriersMs.length > 0 && (moved.hasGivenUp || !moved.isComplete)) this.#reportDisorder()
  }

  #reportDisorder(): void {
    this.#scope.reportGap(
      `producers disagree on the partitions of keys in ${this.#topic}, which several tasks cannot order. Set tasks.max=1, and read the topic again`,
    )
  }

  async #startRound(ownCount: number): Promise<void> {
    const topic = this.#topic
    const { metadata, admin } = this.#log.client
    const all = (metadata.topic(topic)?.partitions ?? []).map((_, partition) => ({ topic, partition }))
    const ends = await this.#log.offsetsAt(all, 'latest')
    // The count is checked after the offsets, which may include records from after the topic has grown.
    if (ownCount !== all.length) await admin.topics.metadata([topic])
    if ((metadata.topic(topic)?.partitions.length ?? 0) > all.length) return this.#startRound(ownCount)
    if (ownCount < all.length) await this.#barriers.plan(all, ends, this.#scope.clock.now())
    this.#ends = ends
  }

  #merge(partitions: readonly Fetched[]): ConsumedRecord[] {
    const inputs = partitions
      .map(({ state, offset }) => ({ state, end: this.#endOf(state), isComplete: offset >= this.#endOf(state), at: 0 }))
      .filter(({ state, isComplete }) => state.queue.length > 0 || !isComplete)
      .sort((one, other) => one.state.partition - other.state.partition)
    const due: ConsumedRecord[] = []
    for (;;) {
      let oldest: (typeof inputs)[number] | undefined
      let oldestMs = this.#barriers.limitMs
      for (const input of inputs) {
        const head = input.state.queue[input.at]
        // A record that has not been fetched yet may be the oldest.
        const timeMs = head && head.offset < input.end ? head.timestampMs : input.isComplete ? Infinity : -Infinity
        if (timeMs >= oldestMs) continue
        oldest = input
        oldestMs = timeMs
      }
      if (oldest === undefined || oldestMs === -Infinity) break
      due.push(oldest.state.queue[oldest.at++]!)
    }
    for (const { state, at } of inputs) state.queue.splice(0, at)
    return due
  }

  #endOf({ partition }: SinkPartition): number {
    return this.#ends[partition] ?? 0
  }
}

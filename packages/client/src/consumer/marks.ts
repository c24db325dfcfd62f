import type { Timer } from '@ottla/platform'
import type { Cluster } from '../cluster.ts'
import { ClientError } from '../errors.ts'
import { isSameId } from '../position/position.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'
import type { RecordWaiter } from './record-waiter.ts'
import { TopicIdStamp } from './records/topic-id-stamp.ts'

/** A delivered record or batch, or an object with its topic, partition and offsets. */
export type Markable = TopicPartition &
  (
    | {
        /** The offset of the record. */
        readonly offset: number
      }
    | {
        /** The offset of the batch's first record. */
        readonly firstOffset: number
        /** The offset after the batch. */
        readonly nextOffset?: number
      }
  )

const CHECK_MS = 5_000

/** Takes the application's marks, and warns of a record that holds up the commit. */
export class Marks {
  readonly #cluster: Cluster
  readonly #parts: ConsumerParts
  readonly #waiter: RecordWaiter
  /** Each partition's oldest unmarked offset at the last check, and since when it has been that. */
  readonly #oldest = new WeakMap<AssignedPartition, { offset: number; sinceMs: number; hasWarned: boolean }>()
  #timer: Timer | undefined
  #hasWarnedOfEnd = false

  constructor(cluster: Cluster, parts: ConsumerParts, waiter: RecordWaiter) {
    this.#cluster = cluster
    this.#parts = parts
    this.#waiter = waiter
    if (parts.unmarkedMax !== undefined) this.#checkLater()
  }

  mark(given: Markable): void {
    const { assignment, unmarkedMax } = this.#parts
    if (unmarkedMax === undefined)
      throw new ClientError('invalid-state', 'markProcessed needs the consumer option autoCommitMarks: true')
    const isBatch = 'firstOffset' in Object(given)
    const offset = isBatch ? (given as { firstOffset: number }).firstOffset : (given as { offset: number })?.offset
    if (!Number.isInteger(offset) || typeof given.topic !== 'string' || !Number.isInteger(given.partition))
      throw new ClientError(
        'invalid-argument',
        'markProcessed takes a record or a batch, with its topic, partition and offset',
      )
    // The next owner receives the records of a revoked partition again.
    const partition = assignment.find(given)
    if (partition === undefined || !isSameId(TopicIdStamp.read(given), partition.position.topicId)) return
    if (!isBatch && partition.position.unmarked!.startsBatch(offset))
      throw new ClientError(
        'invalid-argument',
        `offset ${offset} of ${partition} was delivered in a batch: mark the batch`,
      )
    const wasReadable = partition.isReadable
    partition.mark(offset, isBatch ? this.#findBatchEnd(given) : offset + 1)
    if (partition.isReadable && !wasReadable) this.#waiter.wake()
    if (partition.position.oldestUnmarked === undefined) assignment.onMarked()
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #findBatchEnd({ topic, nextOffset }: TopicPartition & { readonly nextOffset?: number }): number {
    if (Number.isInteger(nextOffset)) return nextOffset!
    if (!this.#hasWarnedOfEnd)
      this.#cluster.logger?.warn(
        { topic },
        'the mark of a batch has no nextOffset, so it can commit unprocessed records after a rebalance: pass the batch itself',
      )
    this.#hasWarnedOfEnd = true
    return Number.POSITIVE_INFINITY
  }

  #checkLater(): void {
    this.#timer = this.#cluster.clock.setTimer(CHECK_MS, () => {
      for (const partition of this.#parts.assignment.partitions) this.#check(partition)
      if (!this.#cluster.isClosed) this.#checkLater()
    })
  }

  #check(assigned: AssignedPartition): void {
    const { unmarkedMax, config } = this.#parts
    const { oldestUnmarked: offset, unmarkedCount } = assigned.position
    const nowMs = this.#cluster.clock.monotonicMs()
    const known = this.#oldest.get(assigned)
    if (offset === undefined) return void this.#oldest.delete(assigned)
    if (known?.offset !== offset) return void this.#oldest.set(assigned, { offset, sinceMs: nowMs, hasWarned: false })
    const isFull = unmarkedCount >= unmarkedMax!
    if (known.hasWarned || (!isFull && nowMs - known.sinceMs < config.maxPollIntervalMs)) return
    known.hasWarned = true
    this.#cluster.logger?.warn(
      { groupId: config.groupId, topic: assigned.topic, partition: assigned.partition, offset, unmarkedCount },
      isFull
        ? 'a partition has reached unmarkedRecordsMax, and delivers nothing until records are marked; the offset is that of the oldest'
        : 'a record has not been marked for max.poll.interval.ms, and the commit cannot pass it',
    )
  }
}

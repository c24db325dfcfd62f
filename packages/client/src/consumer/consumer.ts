import { endsWithin, type LogFields, noteSituation, type Timer } from '@ottla/platform'
import { consumerLag } from '@ottla/protocol'
import type { CommittedOffset } from '../admin/groups/group-offsets.ts'
import type { Cluster } from '../cluster.ts'
import { warnOfCloseOptions, warnOfUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import { isOfReplacedTopic, type Position } from '../position/position.ts'
import type { OffsetToSend } from '../producer/transaction-requests.ts'
import { isCausedByRebalance } from './assignment.ts'
import { BlockWatch, callerOf } from './block-watch.ts'
import { CloseWait, type ConsumerCloseOptions, SHORT_CLOSE_MS, STEP_CLOSE_MS } from './close-wait.ts'
import type { ConsumedBatch } from './consumed-batch.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import type { ConsumerOptions } from './consumer-options.ts'
import { ConsumerParts } from './consumer-parts.ts'
import type { RetryTopic, SendRecord } from './failed-records.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { MaybeTaken, Taken } from './fetch/record-source.ts'
import { LagWatch } from './lag-watch.ts'
import { measuredConsumer } from './measured-consumer.ts'
import { checkOffsets } from './offsets/check-offsets.ts'
import { type Committer, fetchGroupOffsets } from './offsets/group-offsets.ts'
import { listOffsets, timestampOfPosition } from './offsets/list-offsets.ts'
import { findNextOffset, findOffsetByKey } from './offsets/next-offset.ts'
import { partitionKey, type TopicPartition } from './offsets/topic-partition.ts'
import type { StartPosition } from './partition-reader.ts'
import type { PauseOptions } from './pauses.ts'
import { isPromise } from './record-decoder.ts'
import { RecordWaiter } from './record-waiter.ts'
import { type RunOptions, runHandlers } from './run.ts'
import { TopicIdStamp } from './topic-id-stamp.ts'
import type { RetriedRecord, TopicSelection } from './topics.ts'
import { type TracedReader, tracedHandlers, tracedIterator, tracedRecords } from './traced-reading.ts'
import { type CountArrived, UnconfirmedRecords } from './unconfirmed-records.ts'

/**
 * An offset to commit, which is the offset after the last processed record. A consumed record can be passed instead.
 */
export type OffsetToCommit = TopicPartition & { readonly offset: number; readonly metadata?: string }

/** The services that a consumer needs from its client. */
export interface ConsumerOwner {
  /** Writes failed records to retry and dead letter topics. */
  readonly send?: SendRecord
  readonly onClosed?: () => void
}

/** The options of `consumer.poll`. */
export interface PollOptions {
  /** How long to wait for the first record. Defaults to one second. */
  readonly timeoutMs?: number
  /** The maximum number of records to return. Defaults to `max.poll.records`. */
  readonly recordsMax?: number
}

/**
 * How long `close` tries to commit. An unreachable cluster must not delay shutdown; uncommitted records are
 * redelivered.
 */
const LAST_COMMIT_MS = 10_000

/**
 * Consumes topics, alone or as a member of a group. Create one with `client.consumer`.
 *
 * A record counts as processed when the application requests the next one. Processed offsets are committed
 * periodically, before partitions are revoked, and on close. An iterator cannot tell `break` from an exception, so the
 * record at which a loop exits stays unprocessed until the application calls `commit`; see `redeliverUnprocessed`. If
 * the loop body calls `close` without awaiting it, the loop ends normally and its last record counts as processed.
 *
 * @example
 * ```ts
 * import { type Client, json, topic } from '@ottla/client'
 *
 * declare const client: Client
 * const orders = topic('orders', { value: json<{ total: number }>() })
 * const consumer = client.consumer({ groupId: 'billing', topics: [orders], redeliverUnprocessed: true })
 * for await (const { value } of consumer) console.log(value?.total)
 * ```
 */
export class Consumer<R extends ConsumedRecord<unknown, unknown> = ConsumedRecord> implements AsyncIterable<R> {
  readonly #cluster: Cluster
  readonly #parts: ConsumerParts
  readonly #blocks: BlockWatch
  readonly #waiter: RecordWaiter
  readonly #closeWait: CloseWait
  readonly #unconfirmed: UnconfirmedRecords
  readonly #lags: LagWatch
  readonly #owner: ConsumerOwner
  readonly #stopMeasuring: () => void
  /** The records or batch delivered last. They count as processed when the application requests more. */
  #delivered: readonly Taken<unknown>[] = []
  #isAbandoned = false
  /** When the current records were delivered; `undefined` while the application waits for more. */
  #deliveredMs: number | undefined
  #handlersSince: (() => number | undefined) | undefined
  /** The records or batches that the handlers of `run` are processing, with their start times. */
  #active: ReadonlyMap<Taken<unknown>, number> | undefined
  /** During a concurrent `run` by key, the records that their handlers have passed to `commit`. */
  #committedByKey: WeakSet<Taken<unknown>> | undefined
  #reader: object | undefined
  #isStarted = false
  #hasFailed = false
  #hasTimedOut = false
  /** Set while the consumer leaves after a poll timeout. It must not join again before `onLost` has ended. */
  #departure: { isStartWanted: boolean } | undefined
  #closing: Promise<void> | undefined
  /** Whether `close` has made its last commit. Until then, handlers and `onRevoked` may still commit. */
  #isClosed = false
  #pollTimer: Timer | undefined

  constructor(cluster: Cluster, options: ConsumerOptions<unknown, unknown>, owner: ConsumerOwner = {}) {
    this.#owner = owner
    this.#cluster = cluster
    this.#waiter = new RecordWaiter(cluster.clock)
    this.#closeWait = new CloseWait(cluster.clock)
    this.#parts = new ConsumerParts(cluster, options, {
      send: owner.send,
      commitLimits: () => this.#unconfirmed.findBuffered(),
      onData: () => this.#waiter.wake(),
      onFailed: (error) => this.#fail(error),
    })
    this.#unconfirmed = new UnconfirmedRecords(
      this.#parts,
      this.#waiter,
      cluster.logger,
      options.redeliverUnprocessed === true,
    )
    this.#lags = new LagWatch(cluster, this.#parts)
    this.#stopMeasuring = cluster.metrics.addConsumer(measuredConsumer(this.#parts, this.#waiter, this.#lags))
    const { clock, logger } = cluster
    this.#blocks = new BlockWatch({ clock, logger, limitMs: this.#parts.config.heartbeatIntervalMs })
    options.signal?.addEventListener('abort', () => this.#waiter.end(), { once: true })
    if (options.signal?.aborted === true) this.#waiter.end()
  }

  /** Iterates over single records. Only one loop, `poll` or `run` may be active at a time. */
  [Symbol.asyncIterator](): AsyncIterator<R, undefined> {
    return this.#loop(() => this.#parts.source.takeRecord() as MaybeTaken<R>, this[Symbol.asyncIterator])
  }

  /**
   * Iterates over batches of one partition as they were fetched, which is the fastest way to consume. A batch is
   * processed as a unit.
   */
  batches(): AsyncIterable<BatchOf<R>> {
    const iterate = (): AsyncIterator<BatchOf<R>, undefined> =>
      this.#loop(() => this.#parts.source.takeBatch() as unknown as MaybeTaken<BatchOf<R>>, iterate)
    return { [Symbol.asyncIterator]: iterate }
  }

  /**
   * Returns the next records, or an empty array after the timeout. Marks the records of the previous call as processed.
   */
  async poll(options: PollOptions = {}): Promise<R[]> {
    const { timeoutMs = 1_000, recordsMax = this.#parts.config.maxPollRecords } = options
    warnOfUnknownOptions(this.#cluster.logger, 'poll', options, ['timeoutMs', 'recordsMax'])
    const reader = {}
    this.#beginReading(reader)
    const sinceMs = this.#cluster.clock.now()
    try {
      const { source } = this.#parts
      this.#requestMore()
      const take = () => source.takeRecord() as MaybeTaken<R>
      const first = await this.#waiter.next(take, this.#cluster.clock.monotonicMs() + timeoutMs)
      if (first === undefined) return []
      const taken = [first]
      try {
        while (taken.length < recordsMax) {
          const next = take()
          const done = isPromise(next) ? await next : next
          if (done === undefined) break
          taken.push(done)
        }
      } catch {
        // Deliver the records before the undecodable one. The position stays at that record, so a later poll throws.
      }
      // A seek, a pause or a rebalance may have happened while an asynchronous deserializer ran.
      const current = taken.filter((one) => {
        const isCurrent = one.progress === one.partition.progress && !one.partition.isPaused
        if (!isCurrent) this.#parts.assignment.giveBack(one)
        return isCurrent
      })
      this.#deliver(current)
      const records = current.map(({ item }) => item)
      const traced = this.#tracedReader
      traced?.tracing.polled(records.map(tracedRecords), sinceMs, traced.groupId)
      return records
    } finally {
      // `max.poll.interval.ms` also applies after an empty poll.
      this.#deliveredMs ??= this.#cluster.clock.monotonicMs()
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  /**
   * Calls a handler for each record or batch. With `concurrency`, several handlers run at once, in order per partition
   * or key. Resolves when the consumer is closed or its signal aborts. Rejects with a handler's error, and that record
   * stays unprocessed, unless `onFailure` deals with it.
   *
   * @example
   * ```ts
   * import type { Client, ConsumedRecord } from '@ottla/client'
   *
   * declare const client: Client
   * declare function bill(record: ConsumedRecord): Promise<void>
   * await client.consumer({ groupId: 'billing', topics: ['orders'] }).run({
   *   eachRecord: bill,
   *   concurrency: 8,
   *   onFailure: { attempts: 3, deadLetterTopic: 'orders-dead' },
   * })
   * ```
   */
  run(
    options: RunOptions<RetriedRecord<R>, BatchOf<R>> & {
      readonly onFailure: { readonly retryTopics: readonly RetryTopic[] }
    },
  ): Promise<void>
  /** Calls a handler for each record or batch of the subscribed topics. */
  run(options: RunOptions<R, BatchOf<R>>): Promise<void>
  async run(given: RunOptions<R, BatchOf<R>> | RunOptions<RetriedRecord<R>, BatchOf<R>>): Promise<void> {
    const options = given as RunOptions<R, BatchOf<R>>
    const { source, assignment } = this.#parts
    const reader = {}
    this.#beginReading(reader)
    try {
      if (options.by === 'key' && (options.concurrency ?? 1) > 1) this.#committedByKey = new WeakSet()
      const traced = options.isTraced === false ? undefined : this.#tracedReader
      await runHandlers(traced === undefined ? options : tracedHandlers(options, traced), {
        start: () => this.#requestMore(),
        isEnding: () => this.#waiter.isEnding,
        takeRecord: () => (this.#waiter.isEnding ? undefined : (source.takeRecord() as MaybeTaken<R>)),
        takeBatch: () =>
          this.#waiter.isEnding ? undefined : (source.takeBatch() as unknown as MaybeTaken<BatchOf<R>>),
        next: (take) => this.#waiter.next(take),
        finish: (taken) => {
          assignment.finish(taken)
          if (this.#hasTimedOut && this.#active?.size === 0) this.#start()
        },
        giveBack: (taken) => assignment.giveBack(taken),
        wake: () => {
          this.#closeWait.onHandlerEnded()
          this.#waiter.wake()
        },
        busy: (active) => {
          this.#active = active
          this.#handlersSince = options.busySince ?? (() => active.values().next().value)
          this.#closeWait.watchHandlers(() => active.size)
        },
        awaitHandler: this.#closeWait.ownCaller.awaitHandler,
        deadLetterUndecodable: (topic) => this.#parts.deadLetterUndecodable(topic),
        check: (sinceMs, describe) => this.#blocks.check(sinceMs, this.#cluster.clock.monotonicMs(), describe),
        clock: this.#cluster.clock,
        logger: this.#cluster.logger,
        handlingMsMax: this.#parts.group && this.#parts.membership() && this.#parts.config.maxPollIntervalMs,
        turn: () => this.#waiter.turn(),
        send: this.#owner.send,
        addRetryTopics: (topics) => this.#parts.addRetryTopics(topics),
      })
    } finally {
      this.#handlersSince = undefined
      this.#active = undefined
      this.#committedByKey = undefined
      this.#parts.deadLetterUndecodable(undefined)
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  /** Replaces the subscription with these topics. */
  subscribe(topics: TopicSelection): void {
    const wasManual = this.#parts.membership() === undefined
    this.#parts.subscribe(topics)
    this.#waiter.wake()
    if (this.#isStarted && wasManual) {
      this.#start()
      return
    }
    if (this.#isStarted) this.#parts.lookUpTopics()
    // The membership may still be running after a failure such as a topic authorization error.
    if (this.#isStarted || this.#hasFailed) this.#parts.membership()?.resubscribe()
  }

  /**
   * Assigns these partitions manually, replacing any subscription or earlier assignment. Delivered records count as
   * processed, unless a loop has exited at them.
   */
  assign(partitions: readonly TopicPartition[]): Promise<void> {
    return this.#parts.assignment.callbacks.join(this.#assign(partitions))
  }

  async #assign(partitions: readonly TopicPartition[]): Promise<void> {
    const { assignment } = this.#parts
    this.#passAbandoned()
    this.#finishDelivered()
    await this.#parts.switchToManualAssignment()
    await assignment.keepOnly(partitions)
    // Defer the position lookup: the application may seek next, and with `auto.offset.reset=none` the lookup could
    // fail. The next read looks up the positions that are still missing.
    const isSought = this.#reader === undefined
    if (isSought) this.#isStarted = false
    await assignment.take(
      partitions.filter((one) => !assignment.has(one)),
      { isSought, isManual: true },
    )
  }

  /** @internal Whether records are committed once the application has requested later ones. */
  get commitsAutomatically(): boolean {
    return this.#parts.committer !== undefined && this.#parts.config.enableAutoCommit
  }

  /** @internal Whether recent responses show that no partition has records left to deliver. */
  get isCaughtUp(): boolean {
    return this.#parts.assignment.partitions.every((one) => this.#lags.currentLag(one) === 0)
  }

  /** @internal Declares that a stream reads the current loop. */
  beginStream(countArrived: CountArrived): void {
    this.#unconfirmed.beginStream(countArrived)
  }

  /** The currently assigned partitions. */
  get assigned(): TopicPartition[] {
    return this.#parts.assignment.partitions.map(({ topic, partition }) => ({ topic, partition }))
  }

  /**
   * Moves a partition's position to an offset, to `earliest` or `latest`, or to the first record at or after a time. A
   * consumed record or a `Position` can be passed as `partition`. Its own offset then counts only in its own topic.
   */
  async seek(partition: TopicPartition, position: StartPosition): Promise<void> {
    const { assignment, fetcher } = this.#parts
    const assigned = assignment.get(partition)
    if (typeof position === 'number') {
      if (!Number.isSafeInteger(position) || position < 0) {
        throw new ClientError('invalid-argument', `${position} is not an offset: expected an integer of at least 0`)
      }
      // A retry names an offset of the topic that its record came from.
      const held = this.#current.findLast((taken) => partitionKey(taken.partition) === partitionKey(partition))
      const { offset, firstOffset, topicId }: TopicPartition & Partial<Position> & { firstOffset?: number } = partition
      // With any other offset, an earlier record may only serve to name the partition.
      const retriedId = position === (offset ?? firstOffset) ? (TopicIdStamp.read(partition) ?? topicId) : undefined
      assigned.seek(position, retriedId ?? held?.progress.topicId)
    } else {
      // Abandon this seek only if the partition's position was moved again during the offset lookup. Such a move
      // replaces the `progress` object. The `version` counter cannot be used for this check, because it also changes
      // when records are only fetched again.
      const { progress } = assigned
      const offset = await this.#withinApiTimeout('seek', this.#offsetAt(partition, position))
      if (assigned.progress !== progress) return
      assigned.seek(offset)
    }
    // The next stream must not undo the seek.
    if (this.#unconfirmed.isStreamed) assigned.unconfirmed = undefined
    fetcher.pump()
    this.#waiter.wake()
  }

  /**
   * Stops delivering records of these partitions until `resume`. The consumer stays in its group, and the pause
   * survives a rebalance in which it keeps the partitions. Without arguments, it pauses all partitions, including those
   * assigned later.
   *
   * @example
   * ```ts
   * import type { Consumer } from '@ottla/client'
   *
   * declare const consumer: Consumer
   * consumer.pause([{ topic: 'orders', partition: 3 }], { isSticky: true })
   * ```
   */
  pause(partitions?: readonly TopicPartition[], options: PauseOptions = {}): void {
    warnOfUnknownOptions(this.#cluster.logger, 'pause', options, ['isSticky'])
    this.#parts.assignment.pause(partitions, options)
  }

  /** Resumes the given partitions, or all partitions, after `pause`. */
  resume(partitions?: readonly TopicPartition[]): void {
    this.#parts.assignment.resume(partitions)
    this.#parts.fetcher.pump()
    this.#waiter.wake()
  }

  /** Returns the offset of the next record to be delivered from a partition. Throws if it is unassigned or lost. */
  async position(partition: TopicPartition): Promise<number> {
    const { assignment, finder } = this.#parts
    while (assignment.get(partition).position === undefined) {
      const state = assignment.get(partition)
      await this.#withinApiTimeout('position', finder.find(state))
      this.#waiter.throwIfFailed()
      if (this.#waiter.isEnding) throw new ClientError('closed', 'the consumer was closed')
      if (state.isLost)
        throw new ClientError('invalid-state', `${state} has no position, because this consumer has lost it`)
    }
    return assignment.get(partition).position!
  }

  /**
   * Returns the group's committed offsets for the given partitions, by default the assigned ones. Omits partitions
   * without a commit.
   */
  async committed(partitions: readonly TopicPartition[] = this.assigned): Promise<CommittedOffset[]> {
    const { group, config } = this.#parts
    if (group === undefined)
      throw new ClientError('invalid-state', 'a consumer without group.id has no committed offsets')
    if (partitions.length === 0) return []
    const fetching = this.#cluster.retrying(() => fetchGroupOffsets(group.link, group.groupId, partitions), {
      timeoutMs: config.defaultApiTimeoutMs,
    })
    const found = await this.#withinApiTimeout('committed', fetching)
    return partitions.flatMap(({ topic, partition }) => {
      const offset = found.get(partitionKey({ topic, partition }))
      if (offset === undefined) return []
      const leaderEpoch = offset.leaderEpoch < 0 ? undefined : offset.leaderEpoch
      return [{ topic, partition, offset: offset.offset, leaderEpoch, metadata: offset.metadata }]
    })
  }

  /**
   * Returns the number of offsets between the position and the end, for one partition or summed over all assigned ones.
   */
  async lag(partition?: TopicPartition): Promise<number> {
    const lags = this.#selectPartitions(partition === undefined ? undefined : [partition]).map(async (one) => {
      const position = await this.position(one)
      return (
        this.#lags.currentLag(one) ??
        consumerLag(position, await this.#withinApiTimeout('lag', this.#offsetAt(one, 'latest')))
      )
    })
    return (await Promise.all(lags)).reduce((sum, lag) => sum + lag, 0)
  }

  /**
   * The consumer's identity in its group, which a transaction needs to commit consumed offsets. Throws while the
   * consumer is not a member, because another member may own its partitions.
   */
  get groupMember(): { readonly groupId: string } & Committer {
    const { group, membership } = this.#parts
    // Throw if the consumer has lost a partition of the records that are being processed. Otherwise, after it
    // rejoins, the broker would accept a commit of those records' offsets, although the records will be delivered
    // again.
    const lost = this.#current.find(({ partition }) => partition.isLost)
    if (lost !== undefined) {
      noteSituation('partition-lost-during-transaction')
      const reason = `it has lost ${lost.partition} since it delivered the records`
      throw new ClientError('invalid-state', `the consumer cannot take part in a transaction: ${reason}`)
    }
    const committer = membership()?.committer
    if (group !== undefined && committer !== undefined) return { groupId: group.groupId, ...committer }
    const reason = group === undefined ? 'it has no group.id' : 'it is not in its group at the moment'
    throw new ClientError('invalid-state', `the consumer cannot take part in a transaction: ${reason}`)
  }

  /** @internal Returns the offsets that `sendOffsets` commits. Throws if a partition is not assigned. */
  resolveOffsets(offsets: readonly OffsetToSend[]): OffsetToSend[] {
    return offsets.map((given) => {
      if (this.#unconfirmed.isRevoked(given)) {
        const reason = `it has lost ${given.topic}-${given.partition} since it delivered the record`
        throw new ClientError('invalid-state', `the consumer cannot take part in a transaction: ${reason}`)
      }
      const { timestampMs, ...rest } = given
      const offset = this.#resolveOffset(given, this.#parts.assignment.get(given), new WeakSet())
      return { ...rest, offset, fetchedTopicId: this.findTopicId(given, offset) }
    })
  }

  /** @internal Notes that the application has declared the records before these offsets processed. */
  confirmOffsets(offsets: readonly OffsetToSend[]): void {
    const { assignment } = this.#parts
    for (const one of offsets)
      if (assignment.has(one) && !isOfReplacedTopic(this.#cluster, one)) assignment.get(one).confirm(one.offset)
  }

  /** @internal Returns the id of the topic from which a record or offset was read. `offset` is the one to commit. */
  findTopicId(given: TopicPartition, offset: number): string | undefined {
    return TopicIdStamp.read(given) ?? this.#parts.assignment.topicIdAt(given, offset)
  }

  /** During a `run` by key, adds the record to `finished`, and does not pass any other unfinished record. */
  #resolveOffset(given: OffsetToSend, partition: AssignedPartition | undefined, finished?: WeakSet<object>): number {
    const current = this.#current
    const next = findNextOffset(given, current, partition?.position)
    if (this.#committedByKey === undefined || given.timestampMs === undefined) return next
    if (partition?.position === undefined) {
      throw new ClientError('invalid-state', `cannot commit: the consumer has lost ${given.topic}-${given.partition}`)
    }
    const own = current.find((taken) => taken.partition === partition && taken.offset === next - 1)
    if (own !== undefined) finished?.add(own)
    const declared = current.filter((taken) => finished?.has(taken))
    const offset = findOffsetByKey(partition, declared)
    // An application that commits after its handler has returned may still be working on later records.
    return own === undefined ? Math.min(next, offset) : offset
  }

  /**
   * Commits the given offsets, or by default everything delivered so far, including the current record of a loop. A
   * handler of `run` must pass its record, which otherwise counts only after the handler has returned. Rejects with
   * the `KafkaError` of the first partition that fails, or with a `ClientError` if the consumer is closed. The commits of
   * a stream do not fail because of a rebalance: the partition's next owner receives those records again.
   */
  async commit(offsets?: OffsetToCommit | readonly OffsetToCommit[]): Promise<void> {
    const { committer, assignment } = this.#parts
    if (committer === undefined) throw new ClientError('invalid-state', 'a consumer without group.id cannot commit')
    if (this.#isClosed) throw new ClientError('closed', 'cannot commit: the consumer was closed')
    const { isStreamed } = this.#unconfirmed
    let committing: Promise<void>
    if (offsets === undefined) {
      this.#finishDelivered()
      this.#unconfirmed.confirmAll(() => this.#closeWait.ownCaller.isInLoop())
      committing = committer.commitHandled(assignment.partitions)
    } else {
      let list = (Array.isArray(offsets) ? offsets : [offsets]) as readonly OffsetToCommit[]
      checkOffsets(list)
      if (isStreamed) list = list.filter((given) => !this.#unconfirmed.hasMoved(given))
      if (isStreamed && list.length === 0) return
      const resolved = list.map((given) => {
        const { topic, partition, metadata = '' } = given
        const assigned = assignment.has(given) ? assignment.get(given) : undefined
        const offset = this.#resolveOffset(given, assigned, this.#committedByKey)
        return { topic, partition, offset, leaderEpoch: -1, metadata, fetchedTopicId: this.findTopicId(given, offset) }
      })
      this.confirmOffsets(resolved)
      committing = committer.commit(resolved)
    }
    try {
      await this.#withinApiTimeout('commit', committing)
    } catch (error) {
      // A rebalance cannot wait for the records in a stream's buffers, so their commits may come too late.
      if (!isStreamed || !isCausedByRebalance(error)) throw error
      this.#cluster.logger?.debug({ error }, 'a rebalance overtook the commit of a stream')
    }
  }

  /**
   * Ends loops and `run` after their current records, commits, and leaves the group. Waits up to `timeoutMs` for those
   * records: by default 30 seconds, or one second after `poll`. A record that takes longer, or whose handler or loop
   * body awaits `close`, is delivered again to the partition's next owner.
   */
  close(options: ConsumerCloseOptions = {}): Promise<void> {
    warnOfCloseOptions(this.#cluster.logger, options)
    const { timeoutMs, waitMsMax = Number.POSITIVE_INFINITY } = options
    const isHandling = this.#reader !== undefined
    this.#closing ??= this.#close(Math.min(timeoutMs ?? (isHandling ? STEP_CLOSE_MS : SHORT_CLOSE_MS), waitMsMax))
    return this.#parts.assignment.callbacks.join(isHandling ? this.#closeWait.join(this.#closing) : this.#closing)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(timeoutMs: number): Promise<void> {
    const { assignment, committer, config, fetcher, finder, group, stop } = this.#parts
    const { clock } = this.#cluster
    assignment.isLeavingGroup = true
    this.#waiter.end()
    this.#pollTimer?.cancel()
    const isHandling = this.#reader !== undefined
    const isSettled = await this.#closeWait.wait(assignment.settled(), timeoutMs)
    // A stream that requests no more records has full buffers.
    if (!isSettled && isHandling) this.#unconfirmed.takeBack()
    if (!isSettled && isHandling && timeoutMs > 0) {
      const fields = { groupId: group?.groupId, timeoutMs, ...this.#deliveredFields() }
      this.#cluster.logger?.warn(fields, 'closing while a record is still being handled; it will be delivered again')
    }
    this.#abandonDelivered()
    const membership = this.#hasTimedOut ? undefined : this.#parts.membership()
    const leave = () =>
      membership === undefined && config.enableAutoCommit && committer !== undefined
        ? committer.commitHandled(assignment.partitions)
        : assignment.revoke(assignment.partitions, { skipsProcessing: true })
    try {
      // Commits that the application has not awaited need the partitions and the membership.
      const leaving = config.enableAutoCommit || committer === undefined ? leave() : committer.settled().then(leave)
      await endsWithin(clock, Math.min(config.defaultApiTimeoutMs, LAST_COMMIT_MS), leaving)
    } catch (error) {
      this.#cluster.logger?.warn({ error, groupId: group?.groupId }, 'could not commit while closing')
    }
    this.#isClosed = true
    for (const partition of assignment.partitions) partition.isLost = true
    await membership?.leave('the consumer was closed')
    this.#stopMeasuring()
    this.#blocks.stop()
    this.#lags.stop()
    finder.close()
    stop()
    await fetcher.close()
    this.#owner.onClosed?.()
  }

  /** The records or batches that the application is processing. */
  get #current(): readonly Taken<unknown>[] {
    return this.#active === undefined ? this.#delivered : [...this.#active.keys()]
  }

  /** The tracing context, if OpenTelemetry is loaded and active. */
  get #tracedReader(): TracedReader | undefined {
    const { tracing, clock } = this.#cluster
    return tracing?.isOn === true ? { tracing, clock, groupId: this.#parts.config.groupId } : undefined
  }

  /** Applies `default.api.timeout.ms` to a call, even if the broker never responds. */
  async #withinApiTimeout<T>(call: string, work: Promise<T>): Promise<T> {
    const { defaultApiTimeoutMs: timeoutMs } = this.#parts.config
    if (timeoutMs === 0 || (await endsWithin(this.#cluster.clock, timeoutMs, work))) return work
    throw new ClientError('timeout', `${call} did not complete within ${timeoutMs} ms (default.api.timeout.ms)`)
  }

  /** Starts a loop. `method` is the function that the application called, which locates the loop in stack traces. */
  #loop<Item>(take: () => MaybeTaken<Item>, method: object): AsyncIterator<Item, undefined> {
    const iterator = this.#iterator(take)
    const { isStream, isPipeline, isGeneratorStage } = this.#closeWait.ownCaller.beginLoop(method)
    const traced = this.#tracedReader
    const loop = traced === undefined ? iterator : tracedIterator(iterator, traced)
    if (isGeneratorStage) return this.#feedGenerator(loop)
    return isStream ? this.#feedStream(loop, isPipeline) : loop
  }

  /**
   * A generator ends its loop by its own `break`, or because a later stage has failed. It is a `break` if the generator
   * has just received a record, or has just been asked for the next. Otherwise it can be either.
   */
  #feedGenerator<Item>(loop: AsyncIterator<Item, undefined>): AsyncIterator<Item, undefined> {
    const reader = this.#reader
    let hasJustReceived = false
    const onReceived = () => {
      hasJustReceived = true
      queueMicrotask(() => {
        hasJustReceived = false
      })
    }
    const next = () => {
      const result = loop.next()
      // The generator gets the same promise, and with it any error.
      result.then(onReceived, onReceived)
      return result
    }
    const end = () => {
      const mayHaveFailed =
        this.#reader === reader && !hasJustReceived && !this.#closeWait.ownCaller.beginLoop(end).isGeneratorStage
      const ending = loop.return!()
      if (mayHaveFailed) this.#unconfirmed.takeBack({ mayBeBreak: true })
      return ending
    }
    this.#unconfirmed.beginGenerator()
    return { next, return: end }
  }

  /** `Readable.from` passes its error to `throw`, while `pipeline` calls `return` only after an error. */
  #feedStream<Item>(loop: AsyncIterator<Item, undefined>, isPipeline: boolean): AsyncIterator<Item, undefined> {
    const reader = this.#reader
    this.beginStream(() => (this.#waiter.isEnding ? 'all' : 0))
    const stop = (hasFailed: boolean) => {
      const isActive = this.#reader === reader
      const ending = loop.return!()
      // The consumer's own error has ended the loop already, and also discards the stream's buffers.
      if (hasFailed && (isActive || (this.commitsAutomatically && this.#reader === undefined)))
        this.#unconfirmed.takeBack()
      // A loop over the Readable has exited, one record behind this one.
      else if (isActive && this.commitsAutomatically) this.#unconfirmed.takeBack({ count: this.#delivered.length + 1 })
      return ending
    }
    return { next: loop.next, return: () => stop(isPipeline), throw: (error) => stop(!isLoopExit(error)) }
  }

  #iterator<Item>(take: () => MaybeTaken<Item>): AsyncIterator<Item, undefined> {
    const reader = {}
    this.#beginReading(reader)
    const next = (): Promise<IteratorResult<Item, undefined>> => {
      if (this.#reader !== reader) return Promise.resolve(ended)
      const now = this.#requestMore(next)
      if (this.#waiter.canTakeAtOnce(now)) {
        try {
          const taken = take()
          if (taken !== undefined && !isPromise(taken)) {
            this.#deliver([taken], now)
            return Promise.resolve({ done: false, value: taken.item })
          }
          return this.#iterate(reader, taken, take)
        } catch (error) {
          this.#reader = undefined
          return Promise.reject(error)
        }
      }
      return this.#iterate(reader, this.#waiter.turn(), take)
    }
    return {
      next,
      return: () => {
        if (this.#reader === reader) {
          this.#abandonDelivered()
          this.#reader = undefined
          this.#waiter.wake()
        }
        return Promise.resolve(ended)
      },
    }
  }

  async #iterate<Item>(
    reader: object,
    first: MaybeTaken<Item>,
    take: () => MaybeTaken<Item>,
  ): Promise<IteratorResult<Item, undefined>> {
    try {
      // A stream that is destroyed ends its loop while this call waits. Nobody would receive the record then.
      const takeIfWanted = () => (this.#reader === reader ? take() : null)
      const taken = (await first) ?? (await this.#waiter.next<Taken<Item> | null>(takeIfWanted))
      if (this.#reader !== reader) {
        if (taken) this.#parts.assignment.giveBack(taken)
        return ended
      }
      if (taken) {
        this.#deliver([taken])
        return { done: false, value: taken.item }
      }
      this.#reader = undefined
      return ended
    } catch (error) {
      if (this.#reader === reader) this.#reader = undefined
      throw error
    }
  }

  #beginReading(reader: object): void {
    if (this.#closing !== undefined) throw new ClientError('closed', 'the consumer was closed')
    if (this.#reader !== undefined) {
      throw new ClientError(
        'invalid-state',
        'another loop, poll or run of this consumer is active: end it first, or create a second consumer',
      )
    }
    if (!this.#parts.hasInput()) {
      throw new ClientError(
        'invalid-state',
        'the consumer has no topics: set `topics`, or call `subscribe` or `assign`',
      )
    }
    this.#reader = reader
    this.#passAbandoned()
    this.#unconfirmed.endStream()
  }

  /** Continues after a loop that has exited, without treating its last record as processed. */
  #passAbandoned(): void {
    if (!this.#isAbandoned) return
    const abandoned = this.#delivered
    this.#finishDelivered()
    for (const taken of abandoned) this.#unconfirmed.addAbandoned(taken)
  }

  /**
   * Called when the application requests more records. Marks the previous ones as processed and returns the current
   * time.
   */
  #requestMore(method: object = this.#requestMore): number {
    const now = this.#cluster.clock.monotonicMs()
    const [first] = this.#delivered
    if (first !== undefined) {
      if (this.#deliveredMs !== undefined && !this.#isAbandoned) {
        this.#blocks.check(this.#deliveredMs, now, () => ({ ...positionFields(first), code: callerOf(method) }))
      }
      this.#finishDelivered()
    }
    this.#deliveredMs = undefined
    if (!this.#isStarted || this.#hasTimedOut) this.#start()
    return now
  }

  #deliver(taken: readonly Taken<unknown>[], nowMs = this.#cluster.clock.monotonicMs()): void {
    this.#unconfirmed.addDelivered(taken)
    this.#delivered = taken
    this.#isAbandoned = false
    this.#deliveredMs = nowMs
  }

  #finishDelivered(): void {
    for (const taken of this.#delivered) {
      if (this.#isAbandoned) taken.progress.undoAbandon()
      this.#parts.assignment.finish(taken)
    }
    this.#delivered = []
  }

  /** Stops waiting for the delivered records, because the application is no longer processing them. */
  #abandonDelivered(): void {
    if (this.#isAbandoned) return
    this.#isAbandoned = true
    for (const taken of this.#delivered) this.#parts.assignment.abandon(taken)
  }

  #start(): void {
    if (this.#waiter.isOver) return
    if (this.#departure !== undefined) {
      this.#departure.isStartWanted = true
      return
    }
    this.#isStarted = true
    this.#hasTimedOut = false
    this.#blocks.start()
    this.#parts.lookUpTopics()
    const membership = this.#parts.membership()
    membership?.start()
    // A failure may have ended the search for start offsets, and no new assignment need follow it.
    if (membership === undefined || this.#hasFailed) void this.#parts.finder.find()
    this.#enforcePollInterval()
  }

  /**
   * Enforces `max.poll.interval.ms`: a member that stops polling leaves the group, so that others can take over its
   * partitions.
   */
  #enforcePollInterval(): void {
    const { clock } = this.#cluster
    const { maxPollIntervalMs } = this.#parts.config
    const sinceMs = this.#handlersSince === undefined ? this.#deliveredMs : this.#handlersSince()
    const leftMs = (sinceMs ?? clock.monotonicMs()) + maxPollIntervalMs - clock.monotonicMs()
    this.#pollTimer?.cancel()
    if (leftMs > 0) {
      this.#pollTimer = clock.setTimer(leftMs, () => this.#enforcePollInterval())
      return
    }
    this.#leaveAfterPollTimeout().catch((error: unknown) => this.#fail(error))
  }

  async #leaveAfterPollTimeout(): Promise<void> {
    const membership = this.#parts.membership()
    if (membership === undefined || this.#parts.group === undefined) return
    const { assignment, config, group } = this.#parts
    const fields = { groupId: group.groupId, maxPollIntervalMs: config.maxPollIntervalMs, ...this.#deliveredFields() }
    this.#cluster.logger?.warn(
      fields,
      'left the group: handling took longer than max.poll.interval.ms, so the records will be delivered again',
    )
    this.#hasTimedOut = true
    assignment.stopAll()
    const departure = { isStartWanted: false }
    this.#departure = departure
    try {
      await membership.leave('the application exceeded max.poll.interval.ms', { isForGood: false })
      await assignment.loseAll()
    } finally {
      this.#departure = undefined
    }
    if (departure.isStartWanted) this.#start()
  }

  #deliveredFields(): LogFields {
    const [first] = this.#current
    return first === undefined ? {} : positionFields(first)
  }

  /**
   * Reports a failure to the application's loop, `poll` or `run`. The consumer restarts, if it can, when the
   * application next requests records.
   */
  #fail(error: unknown): void {
    this.#isStarted = false
    this.#hasFailed = true
    this.#waiter.fail(error)
  }

  #selectPartitions(partitions: readonly TopicPartition[] | undefined) {
    const { assignment } = this.#parts
    return partitions === undefined ? assignment.partitions : partitions.map((one) => assignment.get(one))
  }

  async #offsetAt(partition: TopicPartition, position: Exclude<StartPosition, number>): Promise<number> {
    const { config } = this.#parts
    const timestamp = timestampOfPosition(position)
    const { topic, partition: number } = partition
    const found = await listOffsets(this.#cluster, [{ topic, partition: number, timestamp }], {
      timeoutMs: config.defaultApiTimeoutMs,
      isCommittedOnly: config.isolationLevel === 'read_committed',
    })
    const { offset } = found.get(partitionKey(partition))!
    // No record is that recent, so seek to the end.
    return offset < 0 ? this.#offsetAt(partition, 'latest') : offset
  }
}

/** The batch type that corresponds to a record type. */
export type BatchOf<R> = R extends ConsumedRecord<infer K, infer V> ? ConsumedBatch<K, V> : never

/** Node.js destroys a stream with an AbortError when a loop over it exits. That of an aborted signal has a cause. */
function isLoopExit(error: Error | undefined): boolean {
  return error?.name === 'AbortError' && !('cause' in error)
}

const ended = { done: true, value: undefined } as const

function positionFields({ partition, offset }: Taken<unknown>): LogFields {
  return { topic: partition.topic, partition: partition.partition, offset }
}

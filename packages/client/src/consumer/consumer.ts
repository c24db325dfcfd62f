import { endsWithin, type LogFields, type Timer } from '@ottla/platform'
import { consumerLag } from '@ottla/protocol'
import type { CommittedOffset } from '../admin/groups/group-offsets.ts'
import type { Cluster } from '../cluster.ts'
import { warnOfUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import { within } from '../within.ts'
import { BlockWatch, callerOf } from './block-watch.ts'
import { CloseWait, SHORT_CLOSE_MS, STEP_CLOSE_MS } from './close-wait.ts'
import type { ConsumedBatch } from './consumed-batch.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import { type ConsumerOptions, type ConsumerParts, consumerParts } from './consumer-parts.ts'
import type { SendRecord } from './failed-records.ts'
import type { MaybeTaken, Taken } from './fetch/record-source.ts'
import { measuredConsumer } from './measured-consumer.ts'
import { type Committer, fetchGroupOffsets } from './offsets/group-offsets.ts'
import { EARLIEST, LATEST, listOffsets } from './offsets/list-offsets.ts'
import { placeOf, type TopicPartition } from './offsets/topic-partition.ts'
import type { StartPosition } from './partition-reader.ts'
import type { PauseOptions } from './pauses.ts'
import { isPromise } from './record-decoder.ts'
import { type RunOptions, runHandlers } from './run.ts'
import { Supply } from './supply.ts'
import type { TopicSelection } from './topics.ts'
import { type TracedReader, tracedHandlers, tracedIterator, tracedRecords } from './traced-reading.ts'

/** The offset to go on at, which is the one after the last record that was handled; or that record itself. */
export type OffsetToCommit = TopicPartition & { readonly offset: number; readonly metadata?: string }

/** What a consumer needs of the client that has made it. */
export interface ConsumerOwner {
  /** Writes records that `run` sends on after failures. */
  readonly send?: SendRecord
  readonly onClosed?: () => void
}

export interface PollOptions {
  /** How long to wait for the first record. */
  readonly timeoutMs?: number
  /** `max.poll.records` where it is left out. */
  readonly recordsMax?: number
}

/** How long `close` tries to commit. What could not be committed is handled again, and a cluster that is down must not hold up the program. */
const LAST_COMMIT_MS = 10_000

/**
 * Reads topics, alone or as a member of a group.
 *
 *     await using consumer = client.consumer({ groupId: 'billing', topics: [orders] })
 *     for await (const record of consumer) await bill(record.value)
 *
 * A record counts as handled when the program asks for the next one, and what is handled is committed from time to time, before
 * partitions go to other members, and at the end. JavaScript does not tell whether a loop was left by `break` or by an error, so
 * the record at which it was left is not handled, unless the program asks for another one or calls `commit`. A loop in which
 * `close` is called ends by itself, with its last record handled.
 */
export class Consumer<R extends ConsumedRecord<unknown, unknown> = ConsumedRecord> implements AsyncIterable<R> {
  readonly #cluster: Cluster
  readonly #parts: ConsumerParts
  readonly #blocks: BlockWatch
  readonly #supply: Supply
  readonly #closeWait: CloseWait
  readonly #owner: ConsumerOwner
  readonly #stopMeasuring: () => void
  /** What was handed over last; asking for more says that it is done. */
  #inHand: readonly Taken<unknown>[] = []
  #isAbandoned = false
  /** When the program got what it is busy with; `undefined` while it waits for more. */
  #handedMs: number | undefined
  #handlersSince: (() => number | undefined) | undefined
  /** What the handlers of `run` are working on. */
  #active: ReadonlyMap<Taken<unknown>, number> | undefined
  #reader: object | undefined
  #isStarted = false
  #hasFailed = false
  #isExpelled = false
  #closing: Promise<void> | undefined
  #absence: Timer | undefined

  constructor(cluster: Cluster, options: ConsumerOptions<unknown, unknown>, owner: ConsumerOwner = {}) {
    this.#owner = owner
    this.#cluster = cluster
    this.#supply = new Supply(cluster.clock)
    this.#closeWait = new CloseWait(cluster.clock)
    this.#parts = consumerParts(cluster, options, {
      send: owner.send,
      onNews: () => this.#supply.wake(),
      onFailed: (error) => this.#fail(error),
    })
    this.#stopMeasuring = cluster.metrics.addConsumer(measuredConsumer(this.#parts, this.#supply))
    const { clock, logger } = cluster
    this.#blocks = new BlockWatch({ clock, logger, limitMs: this.#parts.config.heartbeatIntervalMs })
    options.signal?.addEventListener('abort', () => this.#supply.end(), { once: true })
    if (options.signal?.aborted === true) this.#supply.end()
  }

  /** Records one by one. Only one loop at a time. */
  [Symbol.asyncIterator](): AsyncIterator<R, undefined> {
    return this.#loop(() => this.#parts.source.takeRecord() as MaybeTaken<R>, this[Symbol.asyncIterator])
  }

  /** Records as they came from the broker, many of one partition at once: the fastest way to read. A batch is handled as a whole. */
  batches(): AsyncIterable<BatchOf<R>> {
    const iterate = (): AsyncIterator<BatchOf<R>, undefined> =>
      this.#loop(() => this.#parts.source.takeBatch() as unknown as MaybeTaken<BatchOf<R>>, iterate)
    return { [Symbol.asyncIterator]: iterate }
  }

  /** The next records, or none when none came in time. Those of the last call are handled. */
  async poll(options: PollOptions = {}): Promise<R[]> {
    const { timeoutMs = 1_000, recordsMax = this.#parts.config.maxPollRecords } = options
    warnOfUnknownOptions(this.#cluster.logger, 'poll', options, ['timeoutMs', 'recordsMax'])
    const reader = {}
    this.#beginReading(reader)
    const sinceMs = this.#cluster.clock.now()
    try {
      const { source } = this.#parts
      this.#ask()
      const take = () => source.takeRecord() as MaybeTaken<R>
      const first = await this.#supply.next(take, this.#cluster.clock.monotonicMs() + timeoutMs)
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
        // The records before an unreadable one go to the program. The position stays at that one, so a later poll throws.
      }
      this.#hand(taken)
      const records = taken.map(({ item }) => item)
      const traced = this.#tracedReader
      traced?.tracing.polled(records.map(tracedRecords), sinceMs, traced.groupId)
      return records
    } finally {
      // A program that does not poll again is away, even if it got nothing.
      this.#handedMs ??= this.#cluster.clock.monotonicMs()
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  /**
   * Calls a function for each record or batch, several at once where `concurrency` says so, in order for each partition or key. Resolves
   * when the consumer is closed or its signal aborted; rejects with the error of a handler, whose record is not handled then.
   */
  async run(options: RunOptions<R, BatchOf<R>>): Promise<void> {
    const { source, assignment } = this.#parts
    const reader = {}
    this.#beginReading(reader)
    try {
      const traced = options.isTraced === false ? undefined : this.#tracedReader
      await runHandlers(traced === undefined ? options : tracedHandlers(options, traced), {
        start: () => this.#ask(),
        takeRecord: () => (this.#supply.isEnding ? undefined : (source.takeRecord() as MaybeTaken<R>)),
        takeBatch: () =>
          this.#supply.isEnding ? undefined : (source.takeBatch() as unknown as MaybeTaken<BatchOf<R>>),
        next: (take) => this.#supply.next(take),
        finish: (taken) => {
          assignment.finish(taken)
          this.#closeWait.onHandlerEnded()
          if (this.#isExpelled && this.#active?.size === 0) this.#start()
          this.#supply.wake()
        },
        giveBack: (taken) => assignment.giveBack(taken),
        wake: () => {
          this.#closeWait.onHandlerEnded()
          this.#supply.wake()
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
        turn: () => this.#supply.turn(),
        send: this.#owner.send,
        readAlso: (topics) => this.#parts.readAlso(topics),
      })
    } finally {
      this.#handlersSince = undefined
      this.#active = undefined
      this.#parts.deadLetterUndecodable(undefined)
      if (this.#reader === reader) this.#reader = undefined
    }
  }

  /** Reads these topics from now on, in place of those before. */
  subscribe(topics: TopicSelection): void {
    this.#parts.subscribe(topics)
    if (this.#isStarted) this.#parts.lookUpTopics()
    // A failure, such as a refused topic, may have left the membership running.
    if (this.#isStarted || this.#hasFailed) this.#parts.membership()?.resubscribe()
  }

  /** Reads these partitions, whatever a group does, in place of those before. What the program has in hand is handled. */
  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    const { assignment } = this.#parts
    this.#finishInHand()
    await this.#parts.assignByHand()
    const places = new Set(partitions.map(placeOf))
    await assignment.giveUp(assignment.partitions.filter((one) => !places.has(placeOf(one))))
    // The program that seeks next wants no other position, and where `auto.offset.reset` is none there may be no other. The next
    // call for records looks for those that are still without one.
    const isSought = this.#reader === undefined
    if (isSought) this.#isStarted = false
    await assignment.take(
      partitions.filter((one) => !assignment.has(one)),
      { isSought },
    )
  }

  /** The partitions that are read at the moment. */
  get assigned(): TopicPartition[] {
    return this.#parts.assignment.partitions.map(({ topic, partition }) => ({ topic, partition }))
  }

  /** Goes on at an offset, an end of the partition, or the first record at or after a time. A record names its own partition. */
  async seek(partition: TopicPartition, position: StartPosition): Promise<void> {
    const { assignment, fetcher } = this.#parts
    const assigned = assignment.get(partition)
    if (typeof position === 'number') {
      if (!Number.isSafeInteger(position) || position < 0) {
        throw new ClientError('invalid-argument', `${position} is not an offset: expected a whole number of at least 0`)
      }
      assigned.moveTo(position)
    } else {
      // Only another move overrides this seek. `version` also changes when a record is fetched again.
      const { progress } = assigned
      const offset = await this.#withinApiTimeout('seek', this.#offsetAt(partition, position))
      if (assigned.progress !== progress) return
      assigned.moveTo(offset)
    }
    fetcher.pump()
    this.#supply.wake()
  }

  /**
   * Delivers no more records of these partitions until `resume`. The consumer stays in its group, and the pause outlasts
   * a rebalance that leaves the partitions with it. Without partitions, it pauses all, including those that are assigned later.
   *
   * @example
   * consumer.pause([{ topic: 'orders', partition: 3 }], { isSticky: true })
   */
  pause(partitions?: readonly TopicPartition[], options: PauseOptions = {}): void {
    warnOfUnknownOptions(this.#cluster.logger, 'pause', options, ['isSticky'])
    this.#parts.assignment.pause(partitions, options)
  }

  resume(partitions?: readonly TopicPartition[]): void {
    this.#parts.assignment.resume(partitions)
    this.#parts.fetcher.pump()
    this.#supply.wake()
  }

  /** The offset of the next record that is handed over. */
  async position(partition: TopicPartition): Promise<number> {
    const { assignment, finder } = this.#parts
    while (assignment.get(partition).position === undefined) {
      await this.#withinApiTimeout('position', finder.find())
      this.#supply.throwIfFailed()
      if (this.#supply.isEnding) throw new ClientError('closed', 'the consumer was closed')
    }
    return assignment.get(partition).position!
  }

  /** What the group has committed for these partitions, or for those that are assigned. Partitions without an offset are left out. */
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
      const offset = found.get(placeOf({ topic, partition }))
      if (offset === undefined) return []
      const leaderEpoch = offset.leaderEpoch < 0 ? undefined : offset.leaderEpoch
      return [{ topic, partition, offset: offset.offset, leaderEpoch, metadata: offset.metadata }]
    })
  }

  /** How many offsets there are between the position and the end, of one partition or of all that are assigned. */
  async lag(partition?: TopicPartition): Promise<number> {
    const { config } = this.#parts
    const lags = this.#chosen(partition === undefined ? undefined : [partition]).map(async (one) => {
      const position = await this.position(one)
      const known = config.isolationLevel === 'read_committed' ? one.lastStableOffset : one.highWatermark
      return consumerLag(
        position,
        known < 0 ? await this.#withinApiTimeout('lag', this.#offsetAt(one, 'latest')) : known,
      )
    })
    return (await Promise.all(lags)).reduce((sum, lag) => sum + lag, 0)
  }

  /**
   * Who this consumer is in its group: what a transaction names when it commits what was read. Throws while it is not in the
   * group, because its partitions may be read by another member.
   */
  get groupMember(): { readonly groupId: string } & Committer {
    const { group, membership, assignment } = this.#parts
    // It may have joined again meanwhile, and reads these records once more. The broker would take their offsets from the new member.
    const lost = this.#inHand.find(
      ({ partition }) => !assignment.has(partition) || assignment.get(partition) !== partition,
    )
    if (lost !== undefined) {
      const reason = `it has lost ${lost.partition} since it gave out the records`
      throw new ClientError('invalid-state', `the consumer cannot take part in a transaction: ${reason}`)
    }
    const committer = membership()?.committer
    if (group !== undefined && committer !== undefined) return { groupId: group.groupId, ...committer }
    const reason = group === undefined ? 'it has no group.id' : 'it is not in its group at the moment'
    throw new ClientError('invalid-state', `the consumer cannot take part in a transaction: ${reason}`)
  }

  /**
   * Commits everything that was handed over, what the program has in hand included; or the given offsets. Resolves when the group
   * has them, and rejects with the `KafkaError` of the first partition that has one.
   */
  async commit(offsets?: OffsetToCommit | readonly OffsetToCommit[]): Promise<void> {
    const { committer, assignment } = this.#parts
    if (committer === undefined) throw new ClientError('invalid-state', 'a consumer without group.id cannot commit')
    if (offsets === undefined) {
      this.#finishInHand()
      await this.#withinApiTimeout('commit', committer.commitHandled(assignment.partitions))
      return
    }
    const list = (Array.isArray(offsets) ? offsets : [offsets]) as readonly OffsetToCommit[]
    const committing = committer.commit(
      list.map(({ topic, partition, offset, metadata = '', ...rest }) => {
        const next = 'timestampMs' in rest ? offset + 1 : offset
        return { topic, partition, offset: next, leaderEpoch: -1, metadata }
      }),
    )
    await this.#withinApiTimeout('commit', committing)
  }

  /**
   * Ends loops and `run` after the records that are being handled, commits, and leaves the group. Waits for those records for
   * `timeoutMs` at most, by default 30 seconds, or one second after `poll`. The next owner of the partition handles again a
   * record that takes longer, and one whose handler or loop body awaits `close`.
   */
  close({ timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<void> {
    const isHandling = this.#reader !== undefined
    this.#closing ??= this.#close(timeoutMs ?? (isHandling ? STEP_CLOSE_MS : SHORT_CLOSE_MS))
    return isHandling ? this.#closeWait.join(this.#closing) : this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(timeoutMs: number): Promise<void> {
    const { assignment, committer, config, fetcher, finder, group, stop } = this.#parts
    const { clock } = this.#cluster
    this.#supply.end()
    this.#absence?.cancel()
    const isHandling = this.#reader !== undefined
    if (!(await this.#closeWait.wait(assignment.settled(), timeoutMs)) && isHandling && timeoutMs > 0) {
      const fields = { groupId: group?.groupId, timeoutMs, ...this.#inHandFields() }
      this.#cluster.logger?.warn(fields, 'closing while a record is still being handled; it will be delivered again')
    }
    this.#abandonInHand()
    const membership = this.#isExpelled ? undefined : this.#parts.membership()
    const leaving =
      membership === undefined && config.enableAutoCommit && committer !== undefined
        ? committer.commitHandled(assignment.partitions)
        : assignment.giveUp(assignment.partitions, { isInHaste: true })
    try {
      await within(clock, Math.min(config.defaultApiTimeoutMs, LAST_COMMIT_MS), leaving)
    } catch (error) {
      this.#cluster.logger?.warn({ error, groupId: group?.groupId }, 'could not commit while closing')
    }
    await membership?.leave('the consumer was closed')
    this.#stopMeasuring()
    this.#blocks.stop()
    finder.close()
    fetcher.close()
    stop()
    this.#owner.onClosed?.()
  }

  /** Where the program has OpenTelemetry, and has it at work. */
  get #tracedReader(): TracedReader | undefined {
    const { tracing, clock } = this.#cluster
    return tracing?.isOn === true ? { tracing, clock, groupId: this.#parts.config.groupId } : undefined
  }

  /** `default.api.timeout.ms` also ends a call whose request a broker never answers. */
  async #withinApiTimeout<T>(call: string, work: Promise<T>): Promise<T> {
    const { defaultApiTimeoutMs: timeoutMs } = this.#parts.config
    if (timeoutMs === 0 || (await endsWithin(this.#cluster.clock, timeoutMs, work))) return work
    throw new ClientError('timeout', `${call} did not complete within ${timeoutMs} ms (default.api.timeout.ms)`)
  }

  /** `method` is the one that the application's loop has called. */
  #loop<Item>(take: () => MaybeTaken<Item>, method: object): AsyncIterator<Item, undefined> {
    const iterator = this.#iterator(take)
    this.#closeWait.ownCaller.beginLoop(method)
    const traced = this.#tracedReader
    return traced === undefined ? iterator : tracedIterator(iterator, traced)
  }

  #iterator<Item>(take: () => MaybeTaken<Item>): AsyncIterator<Item, undefined> {
    const reader = {}
    this.#beginReading(reader)
    const next = (): Promise<IteratorResult<Item, undefined>> => {
      if (this.#reader !== reader) return Promise.resolve(ended)
      const now = this.#ask(next)
      if (this.#supply.isFlowing(now)) {
        try {
          const taken = take()
          if (taken !== undefined && !isPromise(taken)) {
            this.#hand([taken], now)
            return Promise.resolve({ done: false, value: taken.item })
          }
          return this.#iterate(reader, taken, take)
        } catch (error) {
          this.#reader = undefined
          return Promise.reject(error)
        }
      }
      return this.#iterate(reader, this.#supply.turn(), take)
    }
    return {
      next,
      return: () => {
        this.#abandonInHand()
        if (this.#reader === reader) this.#reader = undefined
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
      const taken = (await first) ?? (await this.#supply.next(take))
      if (taken !== undefined) {
        this.#hand([taken])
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
      throw new ClientError('invalid-state', 'another loop, poll or run of this consumer is going on')
    }
    if (!this.#parts.hasInput()) {
      throw new ClientError(
        'invalid-state',
        'the consumer has no topics: set `topics`, or call `subscribe` or `assign`',
      )
    }
    this.#reader = reader
  }

  /** The program wants more: what it had is done. Gives the time. */
  #ask(method: object = this.#ask): number {
    const now = this.#cluster.clock.monotonicMs()
    const [first] = this.#inHand
    if (first !== undefined) {
      if (this.#handedMs !== undefined && !this.#isAbandoned) {
        this.#blocks.check(this.#handedMs, now, () => ({ ...placeFields(first), code: callerOf(method) }))
      }
      this.#finishInHand()
    }
    this.#handedMs = undefined
    if (!this.#isStarted || this.#isExpelled) this.#start()
    return now
  }

  #hand(taken: readonly Taken<unknown>[], nowMs = this.#cluster.clock.monotonicMs()): void {
    this.#inHand = taken
    this.#isAbandoned = false
    this.#handedMs = nowMs
  }

  #finishInHand(): void {
    for (const taken of this.#inHand) {
      if (this.#isAbandoned) taken.progress.readopt()
      this.#parts.assignment.finish(taken)
    }
    this.#inHand = []
  }

  /** The program does not work on it any more, so nothing has to wait for it. */
  #abandonInHand(): void {
    if (this.#isAbandoned) return
    this.#isAbandoned = true
    for (const taken of this.#inHand) this.#parts.assignment.abandon(taken)
  }

  #start(): void {
    if (this.#supply.isOver) return
    this.#isStarted = true
    this.#isExpelled = false
    this.#blocks.start()
    this.#parts.lookUpTopics()
    const membership = this.#parts.membership()
    if (membership === undefined) void this.#parts.finder.find()
    else membership.start()
    this.#watchAbsence()
  }

  /** A member that reads no more must not keep others from its partitions (`max.poll.interval.ms`). */
  #watchAbsence(): void {
    const { clock } = this.#cluster
    const { maxPollIntervalMs } = this.#parts.config
    const sinceMs = this.#handlersSince === undefined ? this.#handedMs : this.#handlersSince()
    const leftMs = (sinceMs ?? clock.monotonicMs()) + maxPollIntervalMs - clock.monotonicMs()
    this.#absence?.cancel()
    if (leftMs > 0) {
      this.#absence = clock.setTimer(leftMs, () => this.#watchAbsence())
      return
    }
    this.#expel().catch((error: unknown) => this.#fail(error))
  }

  async #expel(): Promise<void> {
    const membership = this.#parts.membership()
    if (membership === undefined || this.#parts.group === undefined) return
    const { assignment, config, group } = this.#parts
    const fields = { groupId: group.groupId, maxPollIntervalMs: config.maxPollIntervalMs, ...this.#inHandFields() }
    this.#cluster.logger?.warn(
      fields,
      'left the group: handling took longer than max.poll.interval.ms, so the records will be delivered again',
    )
    this.#isExpelled = true
    assignment.stopAll()
    await membership.leave('the program has asked for no more records for too long', { isForGood: false })
    await assignment.loseAll()
  }

  #inHandFields(): LogFields {
    const [first] = this.#active?.keys() ?? this.#inHand
    return first === undefined ? {} : placeFields(first)
  }

  /** What has stopped begins again when the program asks for more, where it can. */
  #fail(error: unknown): void {
    this.#isStarted = false
    this.#hasFailed = true
    this.#supply.fail(error)
  }

  #chosen(partitions: readonly TopicPartition[] | undefined) {
    const { assignment } = this.#parts
    return partitions === undefined ? assignment.partitions : partitions.map((one) => assignment.get(one))
  }

  async #offsetAt(partition: TopicPartition, position: Exclude<StartPosition, number>): Promise<number> {
    const { config } = this.#parts
    const timestamp = position === 'earliest' ? EARLIEST : position === 'latest' ? LATEST : position.timestampMs
    const { topic, partition: number } = partition
    const found = await listOffsets(this.#cluster, [{ topic, partition: number, timestamp }], {
      timeoutMs: config.defaultApiTimeoutMs,
      isCommittedOnly: config.isolationLevel === 'read_committed',
    })
    const { offset } = found.get(placeOf(partition))!
    // No record is that young: whatever comes next is.
    return offset < 0 ? this.#offsetAt(partition, 'latest') : offset
  }
}

/** Batches with records of the same types. */
export type BatchOf<R> = R extends ConsumedRecord<infer K, infer V> ? ConsumedBatch<K, V> : never

const ended = { done: true, value: undefined } as const

function placeFields({ partition, offset }: Taken<unknown>): LogFields {
  return { topic: partition.topic, partition: partition.partition, offset }
}

import { ClientError, type ConsumedRecord, type Consumer, type ConsumerOptions, isRetriableError } from '@ottla/client'
import { RetriableError } from '@ottla/connect-data'
import { backoffAfter, Mutex, nextTurn } from '@ottla/platform'
import { parseConfig } from '../../config/config-def.ts'
import type {
  PartitionOffset,
  SinkContext,
  SinkPlugin,
  SinkReader,
  SinkTask,
  TopicPartition,
} from '../../define/connector.ts'
import { JavaPattern } from '../../java-formats.ts'
import type { SinkRecord } from '../../record.ts'
import { sinkSettings } from '../../settings/connector-settings.ts'
import type { Pipeline } from '../pipeline.ts'
import type { TaskScope } from '../task-scope.ts'
import { pause } from '../waiting.ts'
import type { Fetched } from './key-order.ts'
import { SinkCommitter } from './sink-committer.ts'
import { isQueueFull, SinkFeed } from './sink-feed.ts'
import { SinkIntake } from './sink-intake.ts'
import { SinkLog } from './sink-log.ts'
import { nameOf, type SinkPartition, SinkPartitions } from './sink-partitions.ts'
import { SinkProblems } from './sink-problems.ts'
import { TopicWatch } from './topic-watch.ts'

/** An idle task gets an empty `put` this often. */
const POLL_MS = 500
/** A task that waits for other tasks checks their commits this often. */
const BARRIER_POLL_MS = 200
/** The default session timeout of a worker. */
const SESSION_MS = 10_000
/** The bounds of the exponential backoff between `put` retries, unless the task sets its own timeout. */
const RETRY_MIN_MS = 100
const RETRY_MAX_MS = 10_000

const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`

/**
 * Runs a sink task. Rebalance callbacks run concurrently with the poll loop, so a mutex ensures that the task gets one
 * call at a time.
 */
export class SinkRunner {
  readonly #scope: TaskScope
  readonly #plugin: SinkPlugin
  readonly #intake: SinkIntake
  readonly #partitions = new SinkPartitions()
  readonly #committer: SinkCommitter
  readonly #mutex = new Mutex()
  /** Partitions that the consumer has begun to give up since they were last assigned. */
  readonly #leaving = new Set<string>()
  #task!: SinkTask
  readonly #problems: SinkProblems
  #log!: SinkLog
  #feed!: SinkFeed
  #watch!: TopicWatch
  /** Whether the last turn has neither consumed nor released a record. */
  #isIdle = true
  #consumer!: Consumer
  /** Records that `put` has not accepted yet. */
  #batch: readonly SinkRecord[] = []
  #retry: { readonly atMs: number; readonly failureCount: number; readonly reason: string } | undefined
  #timeoutMs: number | undefined
  #commitAtMs: number

  constructor(scope: TaskScope, pipeline: Pipeline, plugin: SinkPlugin) {
    this.#plugin = plugin
    this.#scope = scope
    this.#intake = new SinkIntake(scope, pipeline, plugin)
    this.#problems = new SinkProblems(scope)
    this.#committer = new SinkCommitter(scope, this.#partitions)
    this.#commitAtMs = scope.clock.monotonicMs() + scope.config['offset.flush.interval.ms']
  }

  async run(): Promise<void> {
    const scope = this.#scope
    await this.#intake.open()
    this.#consumer = this.#createConsumer()
    this.#feed = new SinkFeed(scope, this.#log, this.#consumer)
    this.#watch = new TopicWatch(scope, this.#log.client)
    this.#task = await scope.call('start', () => this.#plugin.startTask(scope.spec.task, this.#context()))
    scope.host.started()
    while (!scope.signal.aborted) {
      const consumed = await this.#poll()
      await this.#runExclusive(() => this.#deliver(consumed))
      await nextTurn(scope.clock)
    }
    await scope.attempt('close', () =>
      this.#mutex.runExclusive(() => this.#close(this.#partitions.all, { isLost: scope.isClosed || scope.isBroken })),
    )
    await scope.attempt('stop', () => scope.call('stop', () => this.#task.stop?.()))
  }

  #createConsumer(): Consumer {
    const { spec, signal } = this.#scope
    const { topics, 'topics.regex': pattern } = parseConfig(sinkSettings, spec.connector)
    const defaults = {
      'group.id': `connect-${spec.connectorName}`,
      'auto.offset.reset': 'earliest',
      // With the client's default, a new topic or partition would wait for five minutes.
      'metadata.max.age.ms': '10000',
    }
    const lease = this.#scope.lease('consumer', defaults)
    const isCommittedOnly = /read.committed/i.test(String(lease.consumer['isolation.level']))
    this.#log = new SinkLog(lease.client, this.#plugin.tracksPositions || isCommittedOnly)
    const consumer = lease.client.consumer({
      ...this.#sessionDefaults(lease.consumer),
      ...(lease.consumer as ConsumerOptions),
      'enable.auto.commit': false,
      ...(this.#plugin.tracksPositions && { 'isolation.level': 'read_committed' }),
      onPositionLost: (lost) => {
        const state = this.#partitions.find(lost)
        if (state !== undefined) state.lost = lost
        this.#feed.reset(lost.topic)
      },
      topics: pattern === '' ? topics.filter((topic) => topic !== '') : new JavaPattern(pattern).whole,
      signal,
      onAssigned: (partitions) => {
        for (const partition of partitions) this.#leaving.delete(keyOf(partition))
        return this.#rebalance(() => this.#open(partitions))
      },
      onLeaving: (partitions) => {
        for (const partition of partitions) this.#leaving.add(keyOf(partition))
      },
      onRevoked: (partitions) => this.#rebalance(() => this.#close(partitions, { isLost: false })),
      onLost: (partitions) => this.#rebalance(() => this.#close(partitions, { isLost: true })),
    })
    this.#scope.onClose(() => consumer.close({ timeoutMs: 0 }))
    return consumer
  }

  /**
   * The consumer of a killed worker keeps its partitions until its session expires. With the client's default of 45
   * seconds, the restarted task would be running long before that, without getting any records.
   */
  #sessionDefaults(given: Readonly<Record<string, unknown>>): ConsumerOptions {
    const isChosen = ['session.timeout.ms', 'heartbeat.interval.ms', 'group.instance.id'].some((name) => name in given)
    if (isChosen || /consumer/i.test(String(given['group.protocol']))) return {}
    return { 'session.timeout.ms': Math.max(SESSION_MS, Number(this.#scope.spec.worker['session.timeout.ms']) || 0) }
  }

  /** An empty batch shows that the task has caught up only if it could have had records. */
  #noteProgress(last: SinkRecord | undefined): void {
    const { clock, counters, isPaused } = this.#scope
    const { all } = this.#partitions
    if (last !== undefined) counters.set('caughtUpToMs', last.timestamp ?? clock.now())
    else if (!isPaused && all.length > 0 && !all.some((state) => state.isPaused || state.queue.length > 0))
      counters.set('caughtUpToMs', clock.now())
    else if (all.length === 0) counters.set('caughtUpToMs', 0)
  }

  #reader(): SinkReader {
    return {
      client: this.#log.client,
      isAwaited: () => this.#isAwaited,
      isUnparsed: (record) => this.#intake.isUnparsed(record),
      parse: (record) => this.#intake.parse(record),
      position: (partition) => {
        // A seek stays pending in a partition that the consumer has just lost.
        const { seekTo, read } = this.#partitions.get(partition)
        return seekTo ?? read
      },
      lostPositions: () => this.#partitions.all.flatMap(({ lost }) => lost ?? []),
      reportProblem: (problem) => this.#problems.set('task', problem ?? undefined),
    }
  }

  get #isAwaited(): boolean {
    return (
      this.#isIdle && this.#feed.hasBarrier && this.#partitions.all.some(({ read, committed }) => read !== committed)
    )
  }

  /** Whether queued records wait only for the fetch of other partitions. */
  get #isMerging(): boolean {
    const { all } = this.#partitions
    if (this.#retry || this.#feed.obstacle || all.some(({ lost }) => lost)) return false
    return !this.#feed.hasBarrier && all.some(({ isPaused, queue }) => !isPaused && queue.length > 0)
  }

  /** Moves the records that are due from the queues to the batch. */
  async #fillBatch(hasConsumed: boolean): Promise<void> {
    const { counters, host } = this.#scope
    const states = this.#readable().filter(
      ({ isPaused, seekTo, lost }) => !isPaused && seekTo === undefined && lost === undefined,
    )
    const needsKeyOrder = this.#task.needsKeyOrder ?? this.#task.preCommit === undefined
    const fetched = (await this.#findPositions(states)).map(
      (position): Fetched => ({ state: this.#partitions.get(position), offset: position.offset }),
    )
    const due = await this.#feed.take(fetched, { needsKeyOrder, isIdle: !hasConsumed })
    this.#isIdle = !hasConsumed && due.length === 0
    if (due.length > 0) {
      counters.add('read', due.length)
      for (const { topic, read, taken } of states) if (read > taken) host.usedTopic(topic)
      this.#batch = await this.#intake.convert(due)
      this.#partitions.addIncarnations(this.#batch)
    }
    if (!this.#plugin.tracksPositions) return
    // The consumer does not deliver transaction markers and aborted records.
    for (const { state, offset } of fetched) if (state.lost === undefined) state.read = state.queue[0]?.offset ?? offset
  }

  /**
   * Follows the partitions whose offsets no longer continue those that the task has. If they start again, the partition
   * is closed and opened, so that the task forgets them.
   */
  async #followTopics(): Promise<void> {
    const restarts: PartitionOffset[] = []
    for (const state of this.#readable()) {
      const { lost, read, queue } = state
      if (this.#watch.isReplaced(state)) {
        this.#scope.logger.warn({ ...nameOf(state) }, 'a topic was created again; reading it from its start')
        restarts.push({ ...nameOf(state), offset: 0 })
      } else if (lost !== undefined) {
        const offset = lost.truncatedTo ?? queue[0]?.offset ?? (await this.#findPosition(state))?.offset ?? read
        state.lost = undefined
        if (offset < read) restarts.push({ ...nameOf(state), offset })
        this.#scope.reportGap(
          offset < read
            ? `${keyOf(state)} was truncated after it was read up to offset ${read}. Write the lost records to the topic again, or rebuild the copy`
            : `records of ${keyOf(state)} from offset ${read} on were deleted before they were read. Have their source send them again, as with a snapshot`,
        )
      }
    }
    if (restarts.length === 0) return
    await this.#close(restarts, { isLost: false, isRestart: true })
    const assigned = restarts.filter((one) => !this.#leaving.has(keyOf(one)))
    await Promise.all(assigned.map((one) => this.#consumer.seek(one, one.offset)))
    await this.#open(assigned)
  }

  #context(): SinkContext {
    const setPaused = (isPaused: boolean) => (partitions: readonly TopicPartition[]) => {
      for (const partition of partitions) this.#partitions.get(partition).isPaused = isPaused
      this.#applyPauses()
    }
    return {
      ...this.#scope.context,
      ...(this.#plugin.tracksPositions && { reader: this.#reader() }),
      isAwaited: () => this.#isAwaited,
      canReportErrors: this.#intake.canReportErrors,
      reportError: (record, error) => this.#intake.report(record, error),
      readAt: (partition, offsets) => this.#intake.preview(this.#log.readAt(partition, offsets)),
      assignment: () => this.#partitions.all.map(nameOf),
      pause: setPaused(true),
      resume: setPaused(false),
      seek: (offsets) => {
        for (const wanted of offsets) this.#partitions.get(wanted).seekTo = wanted.offset
      },
      requestCommit: () => {
        this.#commitAtMs = 0
      },
      timeout: (waitMs) => {
        this.#timeoutMs = waitMs
      },
    }
  }

  /**
   * Handles a rebalance callback. A stopping task keeps its partitions until its last commit completes or it is
   * cancelled.
   */
  async #rebalance(work: () => Promise<void>): Promise<void> {
    const scope = this.#scope
    await this.#runExclusive(work)
    await scope.changes.until(() => !scope.signal.aborted || scope.isClosed)
  }

  /**
   * Runs `work` under the mutex that serializes calls to the sink task. Once the task is stopping, `work` is skipped,
   * so that only the `run` method still calls the task.
   */
  async #runExclusive(work: () => Promise<void>): Promise<void> {
    const scope = this.#scope
    if (scope.signal.aborted) return
    await this.#mutex.runExclusive(async () => {
      if (!scope.signal.aborted) await work().catch((error: unknown) => scope.fail(error))
    })
  }

  /** Polls the consumer, even while all partitions are paused, so that it stays in its group. */
  async #poll(): Promise<ConsumedRecord[]> {
    const { clock, logger, signal, isPaused } = this.#scope
    const retryAtMs = isPaused ? undefined : this.#retry?.atMs
    const untilDueMs = Math.min(this.#commitAtMs, retryAtMs ?? Infinity) - clock.monotonicMs()
    const hasWork = !this.#isIdle && this.#partitions.all.some(({ queue }) => queue.length > 0)
    const waitMs = hasWork ? 1 : this.#feed.hasBarrier ? BARRIER_POLL_MS : POLL_MS
    const timeoutMs = Math.max(1, Math.min(waitMs, untilDueMs, this.#timeoutMs ?? Infinity))
    this.#timeoutMs = undefined
    try {
      this.#applyPauses()
      return await this.#consumer.poll({ timeoutMs })
    } catch (error) {
      if (isRetriableError(error)) logger.warn({ error }, 'could not read records; retrying')
      else this.#scope.fail(error)
      await pause(clock, RETRY_MIN_MS, signal)
      return []
    }
  }

  async #deliver(consumed: readonly ConsumedRecord[]): Promise<void> {
    const { clock, config, signal } = this.#scope
    this.#partitions.admit(consumed)
    this.#isIdle = true
    if (this.#batch.length === 0 && this.#retry === undefined) {
      if (!this.#plugin.tracksPositions) await this.#followTopics()
      await this.#fillBatch(consumed.length > 0)
    }
    await this.#applySeeks()
    const isMerging = this.#isMerging
    // An empty batch would tell the task that it has caught up.
    const isHeld = this.#batch.length > 0 ? this.#scope.isPaused : isMerging
    if (!isHeld && !signal.aborted && clock.monotonicMs() >= (this.#retry?.atMs ?? 0)) await this.#put()
    const wait =
      isMerging && this.#isIdle ? 'waiting for the older records of a partition that cannot be fetched' : undefined
    this.#problems.noteStall(this.#scope.isPaused ? undefined : (this.#retry?.reason ?? this.#feed.obstacle ?? wait))
    if (this.#retry === undefined && this.#isAwaited) this.#commitAtMs = 0
    await this.#applySeeks()
    if (clock.monotonicMs() < this.#commitAtMs || signal.aborted) return
    this.#commitAtMs = clock.monotonicMs() + config['offset.flush.interval.ms']
    void this.#committer.commit(this.#consumer, await this.#flush(this.#partitions.all))
    await this.#applySeeks()
  }

  async #put(): Promise<void> {
    const { clock, counters, logger } = this.#scope
    const records = this.#batch
    const count = records.length
    const sinceMs = clock.monotonicMs()
    try {
      await this.#scope.call('put', () => this.#task.put(records))
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error
      const failureCount = (this.#retry?.failureCount ?? 0) + 1
      const backoffMs = backoffAfter(failureCount, { backoffMs: RETRY_MIN_MS, backoffMaxMs: RETRY_MAX_MS })
      this.#retry = {
        atMs: clock.monotonicMs() + (this.#timeoutMs ?? backoffMs),
        failureCount,
        reason: `retrying, because ${error.message}`,
      }
      logger.warn({ error }, 'a put failed; retrying')
      return
    }
    this.#batch = []
    this.#retry = undefined
    for (const state of this.#partitions.all) state.taken = state.read
    this.#countActive()
    this.#noteProgress(records.at(-1))
    if (count === 0) return
    counters.add('written', count)
    counters.record('activeCount', counters.get('active'))
    counters.record('batchSize', count)
    counters.record('batchMs', clock.monotonicMs() - sinceMs)
  }

  async #flush(partitions: readonly SinkPartition[]): Promise<SinkPartition[]> {
    if (partitions.length === 0) return []
    const flushed = await this.#committer.flush(this.#task, partitions)
    return (await this.#intake.settle()) ? flushed : []
  }

  async #open(partitions: readonly TopicPartition[]): Promise<void> {
    const positions = await this.#findPositions(partitions)
    if (positions.length === 0) return
    for (const topic of new Set(positions.map((position) => position.topic))) {
      const identity = this.#plugin.tracksPositions
        ? undefined
        : await this.#retrying(() =>
            this.#watch.identify(this.#consumer, topic, this.#task.identifiesByOffset ?? false),
          )
      for (const position of positions) if (position.topic === topic) this.#partitions.add(position, identity)
      this.#feed.reset(topic)
    }
    const states = positions
      .map((position) => this.#partitions.get(position))
      .filter(({ origin, read }) => origin && read > 0)
    for (const stale of await this.#retrying(() => this.#watch.findStaleCommits(this.#consumer, states)))
      this.#partitions.get(stale).seekTo = 0
    this.#applyPauses()
    await this.#scope.call('open', () => this.#task.open?.(positions.map(nameOf)))
    await this.#applySeeks()
  }

  /** Omits lost partitions. Their `onLost` callback cannot run while the caller holds the mutex. */
  async #findPositions(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    const positions = await Promise.all(partitions.map((partition) => this.#findPosition(nameOf(partition))))
    return positions.filter((position) => position !== undefined)
  }

  async #findPosition(partition: TopicPartition): Promise<PartitionOffset | undefined> {
    try {
      return { ...partition, offset: await this.#retrying(() => this.#consumer.position(partition)) }
    } catch (error) {
      if (error instanceof ClientError && error.kind === 'invalid-state' && this.#leaving.has(keyOf(partition)))
        return undefined
      throw error
    }
  }

  async #retrying<Result>(request: () => Result | Promise<Result>): Promise<Result> {
    const { clock, signal } = this.#scope
    for (;;) {
      try {
        return await request()
      } catch (error) {
        if (!(isRetriableError(error) || error instanceof RetriableError) || signal.aborted) throw error
        await pause(clock, RETRY_MIN_MS, signal)
      }
    }
  }

  /** Closes partitions. Nothing is committed for a lost partition, because another task may already be reading it. */
  async #close(
    partitions: readonly TopicPartition[],
    { isLost, isRestart = false }: { readonly isLost: boolean; readonly isRestart?: boolean },
  ): Promise<void> {
    const closing = partitions.flatMap((partition) => this.#partitions.find(partition) ?? [])
    if (closing.length === 0) return
    const gone = closing.filter((state) => isRestart || this.#watch.isGone(state))
    if (!isLost) {
      if (gone.length > 0)
        await this.#retrying(() => this.#scope.call('flush', () => this.#task.drain?.(gone.map(nameOf))))
      await this.#committer.commit(
        this.#consumer,
        (await this.#flush(closing)).filter((state) => !gone.includes(state)),
      )
    }
    for (const { topic } of closing) this.#feed.reset(topic)
    this.#dropFromBatch(closing)
    try {
      await this.#scope.call('close', () => this.#task.close?.(closing.map(nameOf)))
    } finally {
      for (const partition of closing) this.#partitions.delete(partition)
    }
  }

  async #applySeeks(): Promise<void> {
    const moved = this.#readable().filter(({ seekTo }) => seekTo !== undefined)
    if (moved.length === 0) return
    this.#dropFromBatch(moved)
    const seeks = moved.map((state) => {
      const offset = state.seekTo!
      Object.assign(state, {
        read: offset,
        taken: offset,
        flushed: offset,
        seekTo: undefined,
        lost: undefined,
        queue: [],
      })
      this.#feed.reset(state.topic)
      return this.#consumer.seek(state, offset)
    })
    await Promise.all(seeks)
  }

  #applyPauses(): void {
    const isAllPaused = this.#scope.isPaused || this.#retry !== undefined
    const readable = this.#readable()
    const isHeld = (state: SinkPartition) => isAllPaused || state.isPaused || isQueueFull(state)
    this.#consumer.pause(readable.filter(isHeld))
    if (!isAllPaused) this.#consumer.resume(readable.filter((state) => !isHeld(state)))
  }

  /**
   * Returns the open partitions that are still assigned. The consumer drops a lost partition before the task has closed
   * it.
   */
  #readable(): SinkPartition[] {
    return this.#consumer.assigned.flatMap((partition) => this.#partitions.find(partition) ?? [])
  }

  #dropFromBatch(partitions: readonly SinkPartition[]): void {
    const dropped = new Set<SinkPartition | undefined>(partitions)
    this.#batch = this.#batch.filter(
      ({ originalTopic: topic, originalPartition: partition }) =>
        !dropped.has(this.#partitions.find({ topic, partition })),
    )
  }

  #countActive(): void {
    const { all } = this.#partitions
    const unflushed = all.reduce((sum, { taken, flushed }) => sum + taken - flushed, 0)
    this.#scope.counters.set('partitions', all.length)
    this.#scope.counters.set('active', unflushed)
  }
}

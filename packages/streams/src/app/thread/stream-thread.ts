import { PartitionFeeds } from '@ottla/client/parts'
import { AssertionError } from '@ottla/platform'
import { StreamsError } from '../../errors.ts'
import { inOrder, type MaybePromise } from '../../maybe-promise.ts'
import { type ThreadSensors, threadSensors } from '../../metrics/sensors.ts'
import type { CallSpec } from '../../operators/call.ts'
import { ThreadCallQueue } from '../../runtime/calls/call-queue.ts'
import type { HostPartitions } from '../../runtime/instance-view.ts'
import { Rollback, Setbacks } from '../../runtime/setbacks.ts'
import { ClassicTaskGroup } from '../group/classic-task-group.ts'
import { StreamsTaskGroup } from '../group/streams-task-group.ts'
import type { GroupChange } from '../group/task-group.ts'
import type { Instance } from '../instance.ts'
import { reportInput } from '../tasks/input-checks.ts'
import type { ThreadParts } from '../tasks/local-task.ts'
import { ThreadTasks } from '../tasks/thread-tasks.ts'
import { Wakeup } from '../wakeup.ts'
import { Committer } from './committer.ts'
import { Output } from './output.ts'
import { isRecoverable } from './recoverable.ts'

export type ThreadState = 'STARTING' | 'PARTITIONS_REVOKED' | 'PARTITIONS_ASSIGNED' | 'RUNNING' | 'PENDING_SHUTDOWN'

export interface ThreadEvents {
  /** Called when the thread's state or tasks have changed. */
  onChange(): void
  onHosts(hosts: readonly HostPartitions[]): void
}

/** How long a failed thread waits for its last writes, including the dead letter for the failure. */
const LAST_WRITES_MS = 5000
const RECOVERY_PAUSE_MS = 100
/** The longest sleep of a thread that waits only for records, whose arrival wakes it. */
const IDLE_REST_MS = 2000
const LAG_REFRESH_MS = 5000
/**
 * How many times the final commit of revoked tasks is attempted. If all attempts fail, the uncommitted records are
 * processed again.
 */
const LAST_COMMIT_ATTEMPTS = 5

/** One group member: a loop that restores, processes and commits its tasks. No other code modifies those tasks. */
export class StreamThread {
  readonly name: string
  readonly startMs: number
  readonly tasks: ThreadTasks
  readonly sensors: ThreadSensors
  /** By the name of their step. */
  readonly callQueues = new Map<string, ThreadCallQueue>()
  /** What the loop is doing, if that can take long, and since when on the monotonic clock. */
  activity: { readonly name: 'processing' | 'committing'; readonly sinceMs: number } | undefined
  readonly #index: number
  readonly #instance: Instance
  readonly #events: ThreadEvents
  readonly #parts: ThreadParts
  readonly #committer: Committer
  #output: Output | undefined
  #lastChange: GroupChange['kind'] | undefined
  #isStopping = false
  #unconfirmedCount = 0
  #isFinishingCalls = false
  #lagDueMs = 0
  #failingSinceMs: number | undefined

  constructor(instance: Instance, index: number, events: ThreadEvents) {
    this.name = `${instance.clientId}-StreamThread-${index}`
    this.startMs = instance.client.clock.now()
    this.#index = index
    this.#instance = instance
    this.#events = events
    this.sensors = threadSensors(instance.client.clock)
    this.#parts = this.#makeParts()
    this.tasks = new ThreadTasks(this.#parts, this.sensors, events.onChange)
    this.#committer = new Committer(instance, this.#parts.group, this.sensors.commit)
  }

  get state(): ThreadState {
    if (this.#isStopping) return 'PENDING_SHUTDOWN'
    if (this.#lastChange === undefined) return 'STARTING'
    if (this.#lastChange === 'lost') return 'PARTITIONS_REVOKED'
    return this.tasks.areAllRunning && !this.#parts.group.lacksTopics ? 'RUNNING' : 'PARTITIONS_ASSIGNED'
  }

  /** Since when the thread's writes or commits have been failing, on the monotonic clock. */
  get failingSinceMs(): number | undefined {
    return this.#failingSinceMs
  }

  /** True while a stopping thread waits for its calls, with its tasks still running. */
  get isFinishingCalls(): boolean {
    return this.#isFinishingCalls
  }

  /** True if other members may own the active tasks, which the thread cannot close while it waits for a broker. */
  get hasLostTasks(): boolean {
    return this.#parts.group.change?.kind === 'lost'
  }

  /** Runs until `stop` or a failure, then closes the tasks. The thread stays in the group until `leave`. */
  async run(): Promise<void> {
    let lastWritesMs = LAST_WRITES_MS
    try {
      this.#parts.group.join()
      while (!this.#isStopping) await this.#runOnce().catch((error: unknown) => this.#recover(error))
      if (this.callQueues.size > 0) {
        this.#isFinishingCalls = true
        await this.#finishCalls().finally(() => {
          this.#isFinishingCalls = false
        })
      }
      await this.#commitOrRollBack()
      await this.tasks.closeAll({ isCommitted: true })
    } catch (error) {
      this.#isStopping = true
      if (error instanceof AssertionError) lastWritesMs = 0
      await this.tasks.closeAll({ isCommitted: false }).catch((cause: unknown) => {
        this.#instance.logger.error({ thread: this.name, error: cause }, 'could not close the tasks of a failed thread')
      })
      throw error
    } finally {
      for (const queue of this.callQueues.values()) queue.close()
      this.#parts.inputFeeds.close()
      this.#parts.changelogFeeds.close()
      await this.#output?.close(lastWritesMs)
      await this.#committer.close(LAST_WRITES_MS)
    }
  }

  stop(): void {
    this.#isStopping = true
    this.#parts.wakeup.wake()
  }

  async leave(options: { readonly isForGood: boolean; readonly stopsApplication: boolean }): Promise<void> {
    if (options.stopsApplication) await this.#parts.group.requestShutdown()
    await this.#parts.group.close(options)
  }

  #makeParts(): ThreadParts {
    const instance = this.#instance
    const { client, settings, planner, processId } = instance
    const name = `${processId}-${this.#index}`
    const wakeup = new Wakeup(client.clock)
    const feeds = { cluster: client.cluster, onData: wakeup.wake, onFailed: wakeup.fail }
    const offsetSums = () => this.tasks.offsetSums()
    const endOffsetSums = () => this.tasks.endOffsetSums()
    const Group = settings.groupProtocol === 'streams' ? StreamsTaskGroup : ClassicTaskGroup
    return {
      instance,
      wakeup,
      group: new Group({ instance, name, wakeup, offsetSums, endOffsetSums, threadIndex: this.#index }),
      inputFeeds: new PartitionFeeds({
        ...feeds,
        name,
        config: settings.consumer,
        resetOf: (topic, lostOffset) => planner.sources.resetOf(topic, lostOffset),
        onLost: (verdict) => reportInput(instance, verdict),
        isSubscribed: (topic) => planner.sources.nodeOf(topic) !== undefined,
      }),
      changelogFeeds: new PartitionFeeds({
        ...feeds,
        name: `${name}-restore`,
        config: { ...settings.consumer, isolationLevel: 'read_committed' },
      }),
      output: {
        setbacks: new Setbacks(),
        wake: wakeup.wake,
        callQueueOf: (step, spec) => this.#callQueueOf(step, spec),
        send: (record) => this.#output!.send(record),
        sendResult: (record, isBorrowed) => this.#output!.sendResult(record, isBorrowed),
        threadState: () => this.#output!.shared,
        isInterrupted: () => this.#isStopping || this.#parts.group.change !== undefined,
      },
      writes: {
        oldestUnacknowledged: (topic) => this.#output!.oldestUnacknowledged(topic),
        acknowledgedEndOf: (partition) => this.#output!.acknowledgedEndOf(partition),
      },
    }
  }

  #callQueueOf(step: string, spec: CallSpec): ThreadCallQueue {
    const { watch, settings } = this.#instance
    const { wake, fail } = this.#parts.wakeup
    const queue =
      this.callQueues.get(step) ??
      new ThreadCallQueue(step, spec, { watch, policy: settings.callPolicy, onChanged: wake, onFatal: fail })
    this.callQueues.set(step, queue)
    return queue
  }

  /** Gives the running calls the time of `close`, and processes their results, so that the next owner does not repeat them. */
  async #finishCalls(): Promise<void> {
    const { client, closeTimeoutMs } = this.#instance
    const deadlineMs = client.clock.monotonicMs() + closeTimeoutMs()
    const queues = [...this.callQueues.values()]
    for (const queue of queues) queue.stop()
    while (client.clock.monotonicMs() < deadlineMs) {
      const isCalling = queues.some((queue) => queue.isCalling)
      if (!isCalling) this.#parts.wakeup.wake()
      const count = await this.#runOnce().catch((error: unknown) => this.#recover(error))
      const hasResults = this.tasks.running.some(({ input }) => input!.hasCallResults)
      if (!isCalling && !(count && hasResults)) return
    }
  }

  /** Returns the number of records that were processed. */
  async #runOnce(): Promise<number> {
    const { group, wakeup } = this.#parts
    const { client, settings } = this.#instance
    for (let change = group.change; change !== undefined; change = group.change) await this.#apply(change)
    const output = this.#output ?? (await this.#openOutput())
    const restoredCount = await this.tasks.restore()
    const isHeld = this.#instance.isPaused() || this.#unconfirmedCount > 0
    const mayProcess = !isHeld && !output.isFull && group.change === undefined
    const processedCount = mayProcess ? await this.#watch(() => this.#process()) : 0
    output.push()
    const isRequested = output.needsCommit || this.tasks.running.some(({ task }) => task.isCommitRequested)
    if (isRequested || client.clock.monotonicMs() >= this.#committer.dueMs) await this.#commit()
    const restMs = client.clock.monotonicMs()
    if (processedCount > 0 || restMs >= this.#lagDueMs) {
      if (processedCount === 0) this.#refreshLag()
      this.#lagDueMs = restMs + LAG_REFRESH_MS
    }
    const untilCommitMs = settings.commitIntervalMs === 0 ? settings.pollMs : Math.ceil(this.#committer.dueMs - restMs)
    await wakeup.rest(restoredCount + processedCount > 0 ? 0 : Math.min(this.#chooseRestMs(), untilCommitMs))
    this.sensors.poll.record(1, client.clock.monotonicMs() - restMs)
    return processedCount
  }

  /** Looks up the end offsets of a paused or stalled thread, whose fetches stop when their buffers are full. */
  #refreshLag(): void {
    const partitions = this.tasks.running.flatMap(({ input }) => input!.partitions)
    if (!partitions.some(({ lag = 0 }) => lag > 0)) return
    for (const { cursor } of partitions) cursor.feed.confirmEnd(Number.POSITIVE_INFINITY)
  }

  #chooseRestMs(): number {
    const { pollMs } = this.#instance.settings
    return this.tasks.needsOnlyInput ? Math.max(pollMs, IDLE_REST_MS) : pollMs
  }

  async #apply(change: GroupChange): Promise<void> {
    const { client, logger } = this.#instance
    const startMs = client.clock.monotonicMs()
    if (change.kind === 'lost') {
      logger.warn({ thread: this.name }, 'lost the active tasks; discarding their uncommitted work')
      this.#lastChange = 'lost'
      await this.tasks.loseActive()
      await this.#discardOutput()
    } else {
      const { active, standby, hosts } = change.assignment
      logger.info(
        { thread: this.name, active: active.map(({ id }) => id), standby: standby.map(({ id }) => id) },
        'assigned tasks',
      )
      await this.tasks.assign(change.assignment, () => this.#commitOrRollBack())
      this.#lastChange = 'assigned'
      this.#events.onHosts(hosts)
      if (active.length > 0) this.#holdUntilConfirmed()
    }
    this.sensors[change.kind].record(1, client.clock.monotonicMs() - startMs)
    this.#parts.group.acknowledge(change)
    this.#events.onChange()
  }

  #holdUntilConfirmed(): void {
    const confirming = this.#instance.listeners.confirmAssignment?.()
    if (confirming === undefined) return
    this.#unconfirmedCount++
    void confirming.then(() => {
      this.#unconfirmedCount--
      this.#parts.wakeup.wake()
    }, this.#parts.wakeup.fail)
  }

  async #process(): Promise<number> {
    const { client, settings } = this.#instance
    const startMs = client.clock.monotonicMs()
    if (settings.hasWatermarks && (await this.tasks.advanceWatermarks())) this.#parts.wakeup.wake()
    const count = await this.tasks.process()
    this.sensors.process.record(count, client.clock.monotonicMs() - startMs)
    if (count > 0) this.sensors.processRecords.record(1, count)
    await this.tasks.punctuate()
    return count
  }

  /**
   * Runs work that calls user functions. Heartbeats continue while one hangs, so a watchdog leaves the group after
   * `max.poll.interval.ms`.
   */
  async #watch<T>(work: () => MaybePromise<T>): Promise<T> {
    const { client, settings, logger } = this.#instance
    const { maxPollIntervalMs } = settings.consumer
    this.activity = { name: 'processing', sinceMs: client.clock.monotonicMs() }
    let resigning: Promise<void> | undefined
    const watchdog = client.clock.setTimer(maxPollIntervalMs, () => {
      logger.warn({ thread: this.name, maxPollIntervalMs }, 'leaving the group: a record has taken too long')
      resigning = this.#parts.group.resign('max.poll.interval.ms has passed')
    })
    try {
      return await work()
    } finally {
      this.activity = undefined
      watchdog.cancel()
      await resigning?.then(() => this.#parts.group.join())
    }
  }

  async #commit(): Promise<boolean> {
    const { running } = this.tasks
    const commitsBefore = this.sensors.commit.total
    const { clock } = this.#instance.client
    const startMs = clock.monotonicMs()
    if (this.#output !== undefined) await this.#watch(() => inOrder(running, ({ task }) => task.flush()))
    let isCommitted: boolean
    this.activity = { name: 'committing', sinceMs: clock.monotonicMs() }
    try {
      isCommitted = this.#output === undefined || (await this.#committer.commit(running, this.#output, startMs))
    } finally {
      this.activity = undefined
    }
    const isIdle =
      this.tasks.areAllRunning && running.every(({ input }) => input!.partitions.every(({ lag }) => lag === 0))
    if (isIdle || this.sensors.commit.total > commitsBefore) this.#failingSinceMs = undefined
    if (isCommitted)
      this.#parts.output.setbacks.markCommitted((id) => this.tasks.open.get(id)?.input?.hasBegun === true)
    return isCommitted
  }

  async #commitOrRollBack(): Promise<void> {
    try {
      for (let left = LAST_COMMIT_ATTEMPTS; left > 0 && this.#parts.group.change?.kind !== 'lost'; left--) {
        if (await this.#commit()) return
        await this.#instance.client.clock.sleep(RECOVERY_PAUSE_MS)
      }
      await this.#rollBack(new StreamsError('timeout', 'the group did not accept the offsets'))
    } catch (error) {
      if (!isRecoverable(error)) throw error
      await this.#rollBack(error)
    }
  }

  async #recover(error: unknown): Promise<void> {
    if (error instanceof Rollback) return this.#rollBack(error)
    if (!isRecoverable(error)) throw error
    const { client, settings } = this.#instance
    this.#failingSinceMs ??= client.clock.monotonicMs()
    if (client.clock.monotonicMs() - this.#failingSinceMs >= settings.taskTimeoutMs) {
      const text = `${this.name} has made no progress within task.timeout.ms (${settings.taskTimeoutMs})`
      throw new StreamsError('timeout', `${text}: ${(error as Error).message}`, { cause: error })
    }
    await this.#rollBack(error)
    await client.clock.sleep(RECOVERY_PAUSE_MS)
  }

  /**
   * Discards uncommitted work. The outcome of the last commit may be unknown, so the tasks read their offsets and
   * changelogs again.
   */
  async #rollBack(error: unknown): Promise<void> {
    this.#instance.logger.warn({ thread: this.name, error }, 'rolling the active tasks back to their last commit')
    this.#parts.output.setbacks.markRolledBack(error)
    await this.tasks.rollBack()
    await this.#discardOutput()
  }

  async #openOutput(): Promise<Output> {
    this.#output = new Output(this.#instance, this.#index, this.#parts.wakeup.wake)
    await this.#output.begin()
    return this.#output
  }

  async #discardOutput(): Promise<void> {
    await this.#output?.close(0)
    this.#output = undefined
  }
}

import { ConfigError, ConnectError } from '@ottla/connect-data'
import { messageOf } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import { launchInThread } from '../../node/thread-task.ts'
import { launchTask } from '../../runtime/launch-task.ts'
import type { Diagnosis, LoginScope } from '../../runtime/outage-policy.ts'
import type { TaskHandle, TaskHost, TaskLaunch, TaskSpec } from '../../runtime/task.ts'
import { TaskCounters, taskCalls } from '../../runtime/task-counters.ts'
import { policyOf, stopError } from '../../runtime/task-gaps.ts'
import type { Wait } from '../../runtime/task-waits.ts'
import { parseTaskSettings } from '../../settings/worker-settings.ts'
import type { ConnectorOffsets } from '../../storage/connector-offsets.ts'
import { parseJob } from '../../storage/job.ts'
import { TopicOffsetStore, WORKER_NOTES } from '../../storage/offset-store.ts'
import { partitionId } from '../../storage/offset-table.ts'
import type { JobState } from '../../storage/status-record.ts'
import { ConnectorGaps } from '../connector-gaps.ts'
import { openOffsets } from '../internal-topics.ts'
import { contextOf, isExactlyOnce, transactionalIdOf } from '../worker-parts.ts'
import { JobRun } from './job-run.ts'

const LAG_PUBLISHED_MIN_MS = 10_000
const DEAD_LETTERS_PUBLISHED_EVERY_MS = 10_000
/** A task waits if one call takes this long, or if the brokers acknowledge none of its records for this long. */
const SILENCE_MS = 20_000
/** A restarted task that has nothing to deliver counts as working after this long without a failure. */
const PROBATION_MS = 10_000

/** Runs a task on its assigned worker. */
export class TaskRun extends JobRun {
  readonly taskId = parseJob(this.options.job).task
  readonly counters = new TaskCounters()
  publishedLagMs = 0
  readonly #properties = this.options.parts.configs.state.configOf(this.options.job)!
  readonly #gaps = new ConnectorGaps(this.options.parts, this.name)
  /** The gaps at which this run has stopped. It is empty if an earlier run had, and undefined if none did. */
  #stoppedAt: Gap[] | undefined
  #handle: TaskHandle | undefined
  #offsets: ConnectorOffsets | undefined
  #startedMs: number | undefined
  #isCutOff = false
  readonly #connector = this.options.parts.configs.state.connectors.get(this.name)
  #reportedWait: Wait | null = null
  #failure: Diagnosis | undefined
  #publishedDeadLetters = { count: 0, timeMs: 0 }
  /** When a source last had no unacknowledged records, or got an acknowledgement. */
  #progress = { written: 0, timeMs: this.options.parts.platform.clock.now() }

  get isCurrent(): boolean {
    return this.options.parts.configs.state.configOf(this.options.job) === this.#properties
  }

  override update(): void {
    const isPaused = this.target !== 'STARTED'
    this.#handle?.setPaused(isPaused)
    if (isPaused || this.#startedMs !== undefined) this.#reportStatus(isPaused ? 'PAUSED' : 'RUNNING')
    super.update()
  }

  /** How far the task is behind its input, or null if it has not read from it. */
  get lagMs(): number | null {
    const timeMs = this.counters.get('caughtUpToMs')
    return timeMs > 0 ? Math.max(0, Math.round(this.options.parts.platform.clock.now() - timeMs)) : null
  }

  /** Returns true once, when the task has stopped at gaps and somebody has acknowledged them all. */
  takePass(): boolean {
    const gaps = this.#stoppedAt
    if (gaps === undefined || this.state !== 'FAILED') return false
    if (
      gaps.length > 0
        ? !gaps.every((gap) => this.#gaps.isAcknowledged(gap))
        : this.#gaps.listStopping(this.taskId).length > 0
    )
      return false
    this.#stoppedAt = undefined
    return true
  }

  /** Publishes the lag for other workers when it has changed by a quarter, so that a healthy task writes no statuses. */
  checkLag(): void {
    if (this.state !== 'RUNNING' || this.stopping.signal.aborted) return
    const lagMs = (this.lagMs ?? 0) < LAG_PUBLISHED_MIN_MS ? 0 : this.lagMs!
    if (Math.abs(lagMs - this.publishedLagMs) <= this.publishedLagMs / 4) return
    this.publishedLagMs = lagMs
    this.options.onStatus()
  }

  /** Brings the status up to date with the task's waits and gaps. */
  checkStatus(): void {
    const written = this.counters.get('written')
    const isSource = this.options.parts.plugins.findConnector(this.#connector)?.kind === 'source'
    if (!isSource || written !== this.#progress.written || this.counters.get('active') === 0)
      this.#progress = { written, timeMs: this.options.parts.platform.clock.now() }
    this.#reportStatus(this.state)
    this.#publishDeadLetters()
  }

  protected override diagnose(error: unknown): Diagnosis {
    const failure = this.#failure ?? super.diagnose(error)
    return this.#stoppedAt === undefined ? failure : { ...failure, kind: 'final' }
  }

  protected override get fields() {
    return { connector: this.name, task: this.taskId, call: this.#call }
  }

  protected async run(): Promise<void> {
    const { parts } = this.options
    const { signal } = this.stopping
    this.update()
    await this.changes.until(() => this.target === 'STARTED' || signal.aborted)
    if (!signal.aborted && this.isCurrent) await this.#awaitHandover()
    if (signal.aborted || !this.isCurrent) return
    const spec = this.#spec()
    if (spec.transactionalId !== undefined) await this.retry('fencing', () => this.#fence(), isRetriable)
    if (policyOf(spec.worker, spec.connector) === 'stop') await this.#rejectOpenGaps()
    const offsets = await openOffsets(parts, spec.connector)
    this.#offsets = offsets
    // The task does not wait for these, because a source's open transaction can delay the store.
    Promise.all([this.#gaps.release(this.taskId), this.#gaps.adoptEarlier(this.taskId)]).catch((error: unknown) =>
      parts.platform.logger.warn({ ...this.fields, error }, "could not update a task's earlier gaps"),
    )
    try {
      signal.throwIfAborted()
      const { logger } = contextOf(parts, { properties: spec.connector, secrets: spec.secrets }, signal)
      const handle = this.#launch({
        spec: { ...spec, gaps: this.#gaps.entries },
        host: this.#host(offsets),
        counters: this.counters,
        logger: logger.child({ task: this.taskId }),
      })
      this.#handle = handle
      // After an uncaught error the task may have lost records that it accepted, so cancel it without committing.
      signal.addEventListener('abort', () => (this.hasFailed ? void this.cutOff() : handle.stop()), {
        once: true,
      })
      this.update()
      await handle.ended
    } finally {
      await offsets.close()
    }
  }

  protected override async cutOff(): Promise<void> {
    this.#isCutOff = true
    await Promise.all([this.#handle?.kill(), this.#offsets?.close()])
  }

  #reportStatus(state: JobState | undefined): void {
    // Until a restarted task has started, the status of its last run stays.
    if (this.stopping.signal.aborted || (state === undefined && this.options.restart !== undefined)) return
    const { config, platform } = this.options.parts
    const found = state === 'PAUSED' ? undefined : this.#findWait()
    const wait = found && {
      ...this.continueWait(found.reason, found.sinceMs),
      ...(found.remedy && { remedy: found.remedy }),
    }
    const sinceMs = this.counters.get('callSinceMs')
    const isBlocked =
      this.#reportedWait === null && sinceMs > 0 && platform.clock.now() - sinceMs >= config['task.blocked.warn.ms']
    const waiting = wait && `waiting since ${new Date(wait.sinceMs).toISOString()}: ${wait.reason}`
    const trace = isBlocked
      ? `The task has been in ${this.#call} since ${new Date(sinceMs).toISOString()}.`
      : [waiting, ...this.#gaps.describe(this.taskId)].filter(Boolean).join('; ') || null
    if (isBlocked && trace !== this.trace) platform.logger.warn(this.fields, 'a task is blocked')
    if (state !== undefined || trace !== null) this.report(state ?? 'UNASSIGNED', trace, wait)
  }

  #publishDeadLetters(): void {
    const nowMs = this.options.parts.platform.clock.now()
    const { count, timeMs } = this.#publishedDeadLetters
    if (this.deadLetters === undefined || this.deadLetters.count === count || this.stopping.signal.aborted) return
    if (nowMs - timeMs < DEAD_LETTERS_PUBLISHED_EVERY_MS) return
    this.#publishedDeadLetters = { count: this.deadLetters.count, timeMs: nowMs }
    this.options.onStatus()
  }

  #findWait(): Wait | undefined {
    if (this.#reportedWait !== null) return this.#reportedWait
    const { config, platform, properties } = this.options.parts
    const nowMs = platform.clock.now()
    const sinceMs = this.counters.get('callSinceMs')
    const callMsMax = properties['task.blocked.warn.ms'] === undefined ? SILENCE_MS : config['task.blocked.warn.ms']
    if (sinceMs > 0 && nowMs - sinceMs >= callMsMax)
      return { reason: `the call of ${this.#call} has not returned`, sinceMs }
    if (nowMs - this.#progress.timeMs >= SILENCE_MS)
      return { reason: 'the brokers do not acknowledge its records', sinceMs: this.#progress.timeMs }
    // A call that began during the probation may be hanging like the one before the restart.
    const isUnproven =
      this.counters.get('written') === 0 && (sinceMs || nowMs) - (this.#startedMs ?? nowMs) < PROBATION_MS
    return isUnproven ? this.options.restart?.wait : undefined
  }

  #noteLogin(scope: LoginScope): void {
    const { configs, notes, platform } = this.options.parts
    if (configs.state.connectors.get(this.name) !== this.#connector || notes.all('login', this.name).has(scope)) return
    notes
      .put('login', this.name, { [scope]: { timeMs: platform.clock.now() } })
      .catch((error: unknown) => platform.logger.warn({ ...this.fields, error }, 'could not note that a login works'))
  }

  get #call(): string | undefined {
    return this.counters.get('callSinceMs') > 0 ? taskCalls[this.counters.get('call')] : undefined
  }

  /**
   * Waits for the previous tasks to stop. New task configs may move a source partition to this task, and its previous
   * owner must store its offset first.
   */
  async #awaitHandover(): Promise<void> {
    const { parts, retire } = this.options
    const { connectorProperties, jobsOffset } = parts.configs.state.taskSets.get(this.name)!
    if (parts.plugins.findConnector(connectorProperties)?.kind !== 'source') return
    await Promise.race([
      Promise.all([retire(this.name), parts.membership.rebalanced(jobsOffset)]),
      this.changes.until(() => this.stopping.signal.aborted),
    ])
  }

  /** A restart must not pass a gap, although the next run may not find it again. */
  async #rejectOpenGaps(): Promise<void> {
    await this.options.parts.notes.catchUp()
    const [gap] = this.#gaps.listStopping(this.taskId)
    if (gap === undefined) return
    this.#stoppedAt = []
    throw stopError(gap.message)
  }

  #spec(): Omit<TaskSpec, 'gaps'> {
    const { parts } = this.options
    const { name, taskId } = this
    const connector = parts.secrets.resolve({ ...parts.configs.state.connectors.get(name), name })
    const task = parts.secrets.resolve(this.#properties)
    this.secrets = [...new Set([...connector.secrets, ...task.secrets])]
    const isTransactional = parts.plugins.connectorOf(connector.properties).kind === 'source' && isExactlyOnce(parts)
    return {
      connectorName: name,
      taskId,
      worker: parts.properties,
      connection: parts.connection,
      connector: connector.properties,
      task: task.properties,
      transactionalId: isTransactional ? transactionalIdOf(parts, name, taskId) : undefined,
      secrets: this.secrets,
    }
  }

  #launch(launch: TaskLaunch): TaskHandle {
    const { parts } = this.options
    const isolation = parseTaskSettings(launch.spec.worker, launch.spec.connector)
    if (isolation['task.isolation'].toLowerCase() === 'none') return launchTask(launch, parts)
    if (parts.taskModule === undefined)
      throw new ConfigError('task.isolation is thread, but this worker was started without a taskModule')
    return launchInThread(launch, { module: parts.taskModule, heapMb: isolation['task.thread.heap.mb'] })
  }

  async #fence(): Promise<void> {
    const { parts, leader } = this.options
    if (parts.configs.state.unfenced.has(this.name)) await leader.fence(this.name)
  }

  #host(offsets: ConnectorOffsets): TaskHost {
    const { job, parts } = this.options
    return {
      started: () => {
        this.#startedMs = parts.platform.clock.now()
        this.update()
      },
      usedTopic: (topic) => {
        if (parts.config['topic.tracking.enable'] && this.isCurrent) parts.statuses.trackTopic(job, topic)
      },
      reportWait: (wait) => {
        this.#reportedWait = wait
      },
      noteDeadLetter: (lastError) => {
        this.deadLetters = { count: (this.deadLetters?.count ?? 0) + 1, lastMs: parts.platform.clock.now(), lastError }
      },
      loggedIn: (scope) => this.#noteLogin(scope),
      failing: (failure) => {
        this.#failure = failure
      },
      reportGap: ({ gap, policy }) => {
        if (policy === 'stop') this.#stoppedAt = [...(this.#stoppedAt ?? []), gap]
        return this.#gaps.report(gap, policy, this.taskId)
      },
      closeGaps: (repaired) => this.#gaps.close(repaired),
      listGapsOf: async (connector) =>
        new ConnectorGaps(parts, connector).list().map(({ code, subject, lastMs }) => ({ code, subject, lastMs })),
      readNotes: async ({ kind, isFresh }) => {
        if (isFresh) await parts.notes.catchUp()
        return parts.notes.all(kind, this.name)
      },
      storeNotes: ({ kind, changes }) => parts.notes.put(kind, this.name, changes),
      readNote: (key) => parts.offsets.get(WORKER_NOTES, key),
      storeNote: (note) => parts.offsets.put(WORKER_NOTES, [note]),
      readOffset: async (partition) => {
        const offset = await offsets.get(partition)
        // The task's next commit removes the mark, so the gap must be stored first.
        if (offset && parts.offsets instanceof TopicOffsetStore && parts.offsets.table.isRestored(this.name, partition))
          await this.#gaps.report(
            { code: 'SOURCE_AHEAD_OF_RESTORE', subject: this.name, at: partitionId(offset) },
            'continue',
            this.taskId,
          )
        return offset
      },
      storeOffsets: async (stored) => {
        if (this.#isCutOff) throw new ConnectError('the task was abandoned, and its successor owns the offsets')
        await offsets.put(stored)
      },
      prepareOffsets: (stored) => offsets.prepare(stored),
      committedOffsets: (stored) => offsets.committed(stored),
      checkCurrent: async () => {
        await parts.configs.refresh()
        if (!this.isCurrent || !parts.membership.owns(job))
          throw new ConnectError('the task was replaced while it started')
      },
    }
  }
}

/**
 * Whether a fencing error is retriable. Fencing fails in many ways during a leader change. Only authentication and
 * authorization errors are permanent, and a remote leader reports those only in the message.
 */
function isRetriable(error: unknown): boolean {
  return !/authoriz|authenticat/i.test(messageOf(error))
}

import { endsWithin, shorten } from '@ottla/platform'
import { type Diagnosis, delayAfter, diagnose, OutagePolicy } from '../../runtime/outage-policy.ts'
import { redact, traceOf } from '../../runtime/redaction.ts'
import type { Wait } from '../../runtime/task-waits.ts'
import { Changes, pause } from '../../runtime/waiting.ts'
import type { TargetState } from '../../storage/config-record.ts'
import { type Job, parseJob } from '../../storage/job.ts'
import type { JobState, JobStatus } from '../../storage/status-record.ts'
import type { LeaderRequests } from '../leader.ts'
import type { WorkerParts } from '../worker-parts.ts'

export interface RunOptions {
  readonly parts: WorkerParts
  readonly leader: LeaderRequests
  readonly job: Job
  /** Called when the state or the trace changes. */
  readonly onStatus: () => void
  /** Resolves when a connector's outdated tasks have stopped on this worker. */
  readonly retire: (name: string) => Promise<void>
  /** Set if the worker starts this run by itself, because the last one has failed. */
  readonly restart?: Restart | undefined
}

/** What a failed run passes to the next. */
export interface Restart {
  /** When it is due, on the monotonic clock. */
  readonly atMs: number
  readonly kind: Diagnosis['kind']
  /** The number of consecutive failures of this kind. */
  readonly failureCount: number
  readonly wait: Wait | undefined
}

/** A run that has worked for this long starts the count of failures again. */
const RECOVERED_MS = 60_000
const REASON_LENGTH_MAX = 1_000

/** One run of a connector or task on this worker, with one config. Its code runs in the background and may hang. */
export abstract class JobRun {
  readonly name: string
  /** The reported state, or undefined while starting. */
  state: JobState | undefined
  trace: string | null = null
  wait: Wait | undefined
  deadLetters: JobStatus['dead_letters']
  /** Set when this run has failed, and the worker will start another. */
  restart: Restart | undefined
  protected readonly options: RunOptions
  protected readonly stopping = new AbortController()
  protected readonly changes = new Changes()
  protected secrets: readonly string[] = []
  readonly #stateMs = new Map<JobState | undefined, number>()
  #countedUntilMs: number
  #workedMs = 0
  #ended: Promise<void> = Promise.resolve()

  constructor(options: RunOptions) {
    this.options = options
    this.#countedUntilMs = options.parts.platform.clock.monotonicMs()
    this.name = parseJob(options.job).connector
    this.wait = options.restart?.wait
  }

  /** False once the config topic has a change that requires this connector or task to be restarted. */
  abstract get isCurrent(): boolean

  /** A pause or a stop does not wait for the backoff. */
  get isRestartDue(): boolean {
    if (this.restart === undefined) return false
    return (
      (this.state === 'RESTARTING' && this.target !== 'STARTED') ||
      this.options.parts.platform.clock.monotonicMs() >= this.restart.atMs
    )
  }

  get hasFailed(): boolean {
    return this.state === 'FAILED' || this.restart !== undefined
  }

  start(): void {
    const { guard } = this.options.parts
    const fail = (error: unknown) => this.fail(error)
    const run = () => this.run().catch(fail)
    this.#ended = guard === undefined ? run() : guard(fail, run)
  }

  /** Called when the connector's config or target state changes in the config topic. */
  update(): void {
    this.changes.notify()
  }

  /** Resolves when the start has succeeded or failed. */
  started(): Promise<void> {
    return this.changes.until(() => this.state !== undefined || this.stopping.signal.aborted)
  }

  /** Stops the job. Resolves when it has ended, or has been cancelled after the graceful timeout. */
  async stop(): Promise<void> {
    const { config, platform } = this.options.parts
    const timeoutMs = config['task.shutdown.graceful.timeout.ms']
    this.stopping.abort()
    this.changes.notify()
    if (await endsWithin(platform.clock, timeoutMs, this.#ended)) return
    platform.logger.error({ ...this.fields, timeoutMs }, 'a connector or task did not stop in time, and was abandoned')
    await endsWithin(platform.clock, timeoutMs, this.cutOff())
  }

  /** Returns the fraction of this run's time that was spent in a state. */
  shareOf(state: JobState): number {
    this.#countTime()
    const lifeMs = [...this.#stateMs.values()].reduce((sum, ms) => sum + ms)
    return lifeMs === 0 ? 0 : (this.#stateMs.get(state) ?? 0) / lifeMs
  }

  protected abstract run(): Promise<void>

  protected cutOff(): Promise<void> {
    return Promise.resolve()
  }

  protected get target(): TargetState {
    return this.options.parts.configs.state.targetState(this.name)
  }

  protected get fields(): Readonly<Record<string, unknown>> {
    return { connector: this.name }
  }

  protected report(state: JobState, trace: string | null = null, wait?: Wait): void {
    const isSame = state === this.state && trace === this.trace && wait?.reason === this.wait?.reason
    if (this.stopping.signal.aborted || isSame) return
    this.#countTime()
    this.state = state
    this.trace = trace
    this.wait = wait
    this.options.onStatus()
    this.changes.notify()
  }

  /** Returns a wait for the status. One that follows another without a break keeps its start. */
  protected continueWait(reason: string, sinceMs = this.options.parts.platform.clock.now()): Wait {
    return { reason: shorten(redact(reason, this.secrets), REASON_LENGTH_MAX), sinceMs: this.wait?.sinceMs ?? sinceMs }
  }

  protected diagnose(error: unknown): Diagnosis {
    return diagnose(error, 'connector', this.options.parts.platform.clock.now())
  }

  protected fail(error: unknown): void {
    const { signal } = this.stopping
    if (signal.aborted && error === signal.reason) return
    const trace = traceOf(error, this.secrets)
    const { logger } = this.options.parts.platform
    if (!signal.aborted) this.restart = this.#planRestart(this.diagnose(error))
    const wait = this.restart?.wait
    if (wait === undefined) logger.error({ ...this.fields, trace }, 'a connector or task failed')
    else
      logger.warn({ ...this.fields, reason: wait.reason }, 'a connector or task was interrupted, and will be restarted')
    this.report(wait === undefined ? 'FAILED' : 'RESTARTING', trace, wait)
    this.stopping.abort()
    this.changes.notify()
  }

  /** Retries until the work succeeds or the job stops. Errors for which `isRetriable` is false are thrown. */
  protected async retry(
    step: string,
    work: () => Promise<void>,
    isRetriable: (error: unknown) => boolean,
  ): Promise<void> {
    const { clock, logger } = this.options.parts.platform
    const { signal } = this.stopping
    for (let failureCount = 1; !signal.aborted; failureCount++) {
      try {
        return await work()
      } catch (error) {
        if (signal.aborted) return
        if (!isRetriable(error)) throw error
        const delayMs = delayAfter(diagnose(error, 'pipeline'), failureCount)
        logger.warn({ ...this.fields, step, delayMs, trace: traceOf(error, this.secrets) }, 'a step failed; retrying')
        await pause(clock, delayMs, signal)
      }
    }
  }

  #planRestart(failure: Diagnosis): Restart | undefined {
    const { parts, restart: last } = this.options
    const { kind, reason, scope } = failure
    this.#countTime()
    const failureCount = last?.kind === kind && this.#workedMs < RECOVERED_MS ? last.failureCount + 1 : 1
    const hasLoggedIn = parts.notes.all('login', this.name).has(scope)
    const policy = new OutagePolicy(parts.properties, parts.configs.state.connectors.get(this.name) ?? {})
    const plan = policy.planRestart(failure, { failureCount, hasLoggedIn })
    if (plan === undefined) return undefined
    const wait = plan.isWaiting ? this.continueWait(reason) : undefined
    return { atMs: parts.platform.clock.monotonicMs() + plan.delayMs, kind, failureCount, wait }
  }

  #countTime(): void {
    const nowMs = this.options.parts.platform.clock.monotonicMs()
    this.#stateMs.set(this.state, (this.#stateMs.get(this.state) ?? 0) + nowMs - this.#countedUntilMs)
    if (this.state === 'RUNNING' && this.wait === undefined) this.#workedMs += nowMs - this.#countedUntilMs
    this.#countedUntilMs = nowMs
  }
}

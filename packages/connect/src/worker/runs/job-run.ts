import { backoffAfter, endsWithin } from '@ottla/platform'
import { traceOf } from '../../runtime/redaction.ts'
import { Changes, pause } from '../../runtime/waiting.ts'
import type { TargetState } from '../../storage/config-record.ts'
import { type Job, parseJob } from '../../storage/job.ts'
import type { JobState } from '../../storage/status-record.ts'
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
}

const RETRY_BACKOFF = { backoffMs: 250, backoffMaxMs: 60_000 }

/** One run of a connector or task on this worker, with one config. Its code runs in the background and may hang. */
export abstract class JobRun {
  readonly name: string
  /** The reported state, or undefined while starting. */
  state: JobState | undefined
  trace: string | null = null
  protected readonly options: RunOptions
  protected readonly stopping = new AbortController()
  protected readonly changes = new Changes()
  protected secrets: readonly string[] = []
  readonly #stateMs = new Map<JobState | undefined, number>()
  #countedUntilMs: number
  #ended: Promise<void> = Promise.resolve()

  constructor(options: RunOptions) {
    this.options = options
    this.#countedUntilMs = options.parts.platform.clock.monotonicMs()
    this.name = parseJob(options.job).connector
  }

  /** False once the config topic has a change that requires this connector or task to be restarted. */
  abstract get isCurrent(): boolean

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

  protected report(state: JobState, trace: string | null = null): void {
    if (this.stopping.signal.aborted || (state === this.state && trace === this.trace)) return
    this.#countTime()
    this.state = state
    this.trace = trace
    this.options.onStatus()
    this.changes.notify()
  }

  protected fail(error: unknown): void {
    const { signal } = this.stopping
    if (signal.aborted && error === signal.reason) return
    const trace = traceOf(error, this.secrets)
    this.options.parts.platform.logger.error({ ...this.fields, trace }, 'a connector or task failed')
    this.report('FAILED', trace)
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
        const delayMs = backoffAfter(failureCount, RETRY_BACKOFF)
        logger.warn({ ...this.fields, step, delayMs, trace: traceOf(error, this.secrets) }, 'a step failed; retrying')
        await pause(clock, delayMs, signal)
      }
    }
  }

  #countTime(): void {
    const nowMs = this.options.parts.platform.clock.monotonicMs()
    this.#stateMs.set(this.state, (this.#stateMs.get(this.state) ?? 0) + nowMs - this.#countedUntilMs)
    this.#countedUntilMs = nowMs
  }
}

import type { Timer } from '@ottla/platform'
import { endsWithin } from '@ottla/platform'
import { findPlugin } from '../../plugin-name.ts'
import type { AnyPlugin } from '../../runtime/plugins.ts'
import { KeyedMutex } from '../../runtime/waiting.ts'
import type { ConfigRecord, RestartOptions } from '../../storage/config-record.ts'
import { isTask, type Job, jobOf, parseJob } from '../../storage/job.ts'
import type { JobState } from '../../storage/status-record.ts'
import type { LeaderRequests } from '../leader.ts'
import type { WorkerParts } from '../worker-parts.ts'
import { ConnectorRun } from './connector-run.ts'
import type { JobRun, Restart } from './job-run.ts'
import { TaskRun } from './task-run.ts'

const CLASS_SETTING = /^(connector\.class|\w+\.converter|(transforms|predicates)\..+\.type)$/
const CHECK_EVERY_MS = 1_000
/** How long a request to a standalone worker waits for the connector and tasks that it started. */
const START_WAIT_MS = 5_000

/**
 * Reconciles the jobs that run on this worker with the config topic and the assignment.
 *
 * Every event triggers the same reconciliation, under a per-job mutex. A job therefore never runs twice on one worker,
 * however restarts, rebalances and config changes interleave, and a slow job delays only itself.
 */
export class Supervisor {
  readonly runs = new Map<Job, JobRun>()
  readonly startups = { connector: { successes: 0, failures: 0 }, task: { successes: 0, failures: 0 } }
  readonly #parts: WorkerParts
  readonly #leader: LeaderRequests
  readonly #mutexes = new KeyedMutex()
  #checkTimer: Timer | undefined
  #isStopped = false

  constructor(parts: WorkerParts, leader: LeaderRequests) {
    this.#parts = parts
    this.#leader = leader
    parts.configs.onRecord((record) => this.#onRecord(record))
    parts.statuses.onStatus((job) => this.#correctStatus(job))
  }

  /** Applies a new assignment. Resolves when the connectors and tasks that this worker lost have stopped. */
  async reassign(): Promise<void> {
    const { configs, membership, statuses } = this.#parts
    for (const job of configs.state.jobs()) if (membership.owns(job) && !this.runs.has(job)) void this.#sync(job)
    // The leader deletes the statuses of removed connectors and tasks, because the worker that ran them may have died.
    for (const job of membership.isLeader ? statuses.statuses.keys() : []) {
      if (configs.state.configOf(job) === undefined) statuses.put(job, null)
      else if (!membership.owns(job) && membership.ownerUrl(job) === undefined) this.#noteOrphan(job)
    }
    const lost = [...this.runs.keys()].filter((job) => !this.#isWanted(job))
    await Promise.all(lost.map((job) => this.#sync(job)))
  }

  /** Resolves when the tasks with outdated configs have stopped on this worker, either for one connector or for all. */
  async retire(name?: string): Promise<void> {
    for (;;) {
      const stale = [...this.runs].filter(
        ([job, run]) => (name ?? run.name) === run.name && isTask(job) && !run.isCurrent,
      )
      if (stale.length === 0) return
      await Promise.all(stale.map(([job]) => this.#sync(job)))
    }
  }

  async restart(job: Job): Promise<void> {
    await this.#sync(job, { isRestart: true })
    await this.#started([job])
  }

  /** Replaces plug-ins, and restarts the connectors and tasks on this worker that name one of them. */
  async replacePlugins(plugins: readonly AnyPlugin[]): Promise<void> {
    const { configs, properties } = this.#parts
    this.#parts.plugins.add(plugins)
    const replaced = new Map(plugins.map((plugin) => [plugin.className, plugin]))
    const isAffected = ({ name }: JobRun) =>
      Object.entries({ ...properties, ...configs.state.connectors.get(name) }).some(
        ([setting, value]) => CLASS_SETTING.test(setting) && findPlugin(replaced, value?.trim() ?? ''),
      )
    const jobs = [...this.runs].filter(([, run]) => isAffected(run))
    await Promise.all(jobs.map(([job]) => this.#sync(job, { isRestart: true })))
  }

  /** Returns the jobs that a restart request covers (KIP-745). */
  restartPlan(name: string, { includeTasks, onlyFailed }: RestartOptions): Job[] {
    const { configs, statuses } = this.#parts
    const hasFailed = (job: Job) => {
      const { state, wait } = this.runs.get(job) ?? statuses.statuses.get(job) ?? {}
      return state === 'FAILED' || (state === 'RESTARTING' && wait !== undefined)
    }
    return configs.state.jobsOf(name).filter((job) => (includeTasks || !isTask(job)) && (!onlyFailed || hasFailed(job)))
  }

  /** Resolves when a connector's jobs on this worker match its config. */
  async settled(name: string): Promise<void> {
    await this.#sync(jobOf(name))
    await this.#started([jobOf(name)])
    await this.#syncConnector(name)
    await this.#started(this.#parts.configs.state.jobsOf(name).filter(isTask))
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#checkTimer?.cancel()
    await Promise.all([...this.runs.keys()].map((job) => this.#sync(job)))
  }

  #onRecord(record: ConfigRecord): void {
    const { type } = record
    if (type === 'connector' || type === 'target-state' || type === 'commit') void this.#syncConnector(record.name)
    else if (type === 'logger-cluster') this.#parts.loggers.set(record.name, record.level)
    else if (type === 'restart-connector') {
      for (const job of this.restartPlan(record.name, record)) void this.#sync(job, { isRestart: true })
    }
  }

  async #syncConnector(name: string): Promise<void> {
    const running = [...this.runs].filter(([, run]) => run.name === name).map(([job]) => job)
    const jobs = new Set([...this.#parts.configs.state.jobsOf(name), ...running])
    await Promise.all([...jobs].map((job) => this.#sync(job)))
  }

  #sync(job: Job, { isRestart = false } = {}): Promise<void> {
    return this.#mutexes.run(job, async () => {
      const run = this.runs.get(job)
      if (run?.isCurrent && this.#isWanted(job) && !isRestart && !run.isRestartDue) return run.update()
      const restart = run?.isCurrent && !isRestart ? run.restart : undefined
      if (run instanceof ConnectorRun) run.forgetOutdatedLogins()
      if (run !== undefined) {
        if (isRestart) this.#putStatus(job, 'RESTARTING')
        await run.stop()
        this.runs.delete(job)
        if (!(isRestart || restart) || !this.#isWanted(job)) this.#release(job)
      }
      if (this.#isWanted(job)) this.#start(job, restart)
    })
  }

  #isWanted(job: Job): boolean {
    const { configs, membership } = this.#parts
    return !this.#isStopped && membership.owns(job) && configs.state.configOf(job) !== undefined
  }

  #start(job: Job, restart: Restart | undefined): void {
    const options = {
      parts: this.#parts,
      leader: this.#leader,
      job,
      restart,
      onStatus: () => this.#publish(job),
      retire: (name: string) => this.retire(name),
    }
    const run = isTask(job) ? new TaskRun(options) : new ConnectorRun(options)
    this.runs.set(job, run)
    if (this.#checkTimer === undefined) this.#checkRuns()
    run.start()
    void run.started().then(() => {
      this.startups[isTask(job) ? 'task' : 'connector'][run.hasFailed ? 'failures' : 'successes'] += 1
    })
  }

  async #started(jobs: readonly Job[]): Promise<void> {
    await endsWithin(
      this.#parts.platform.clock,
      START_WAIT_MS,
      Promise.all(jobs.map((job) => this.runs.get(job)?.started())),
    )
  }

  /** A worker that has died cannot say that its jobs no longer run. Their states stay, as in Kafka. */
  #noteOrphan(job: Job): void {
    const { membership, platform, statuses } = this.#parts
    const stored = statuses.statuses.get(job)
    if (stored?.state !== 'RUNNING' || !membership.awaitsLostWorkers) return
    const reason = `its worker ${stored.worker_id} has left. Another takes over after scheduled.rebalance.max.delay.ms`
    if (stored.wait?.reason !== reason)
      statuses.put(job, { ...stored, wait: { reason, sinceMs: platform.clock.now() } })
  }

  #release(job: Job): void {
    const { configs, statuses, membership, workerId } = this.#parts
    const stored = statuses.statuses.get(job)
    const hasSuccessor =
      stored !== undefined && stored.worker_id !== workerId && stored.generation > membership.generation
    if (configs.state.configOf(job) === undefined) statuses.put(job, null)
    else if (!hasSuccessor) this.#putStatus(job, 'UNASSIGNED')
  }

  /**
   * Publishes the status of a connector or task again if a stale status overwrote it. The last status from the worker
   * that ran it before can arrive after the first status from this worker.
   */
  #correctStatus(job: Job): void {
    const { statuses, membership, workerId } = this.#parts
    const stored = statuses.statuses.get(job)
    const isStale =
      stored === undefined || (stored.worker_id !== workerId && stored.generation <= membership.generation)
    // The leader's note that this worker had left can arrive after its return.
    const isOutdatedWait = stored?.wait !== undefined && stored.generation < membership.generation
    if ((isStale || isOutdatedWait) && this.#isWanted(job)) this.#publish(job)
  }

  #publish(job: Job): void {
    const run = this.runs.get(job)
    if (run?.state !== undefined) this.#putStatus(job, run.state, run)
  }

  #putStatus(job: Job, state: JobState, { trace = null, wait }: Partial<Pick<JobRun, 'trace' | 'wait'>> = {}): void {
    const { configs, plugins, statuses, membership, workerId } = this.#parts
    const version = plugins.findConnector(configs.state.connectors.get(parseJob(job).connector))?.version ?? null
    const run = this.runs.get(job)
    const lag = run instanceof TaskRun && run.publishedLagMs > 0 && { lag_ms: run.publishedLagMs }
    statuses.put(job, {
      state,
      trace,
      worker_id: workerId,
      generation: membership.generation,
      version,
      ...lag,
      ...(wait && { wait }),
      ...(run?.deadLetters && { dead_letters: run.deadLetters }),
    })
  }

  #checkRuns(): void {
    for (const [job, run] of this.runs) {
      if (run.isRestartDue) void this.#sync(job)
      if (!(run instanceof TaskRun)) continue
      if (run.takePass()) void this.#sync(job, { isRestart: true })
      run.checkStatus()
      run.checkLag()
    }
    this.#checkTimer =
      this.runs.size === 0 ? undefined : this.#parts.platform.clock.setTimer(CHECK_EVERY_MS, () => this.#checkRuns())
  }
}

import { ConfigError } from '@ottla/connect-data'
import { HttpError } from '@ottla/http-server'
import { maxOf } from '@ottla/platform'
import type { WorkStatus } from '@ottla/platform/gaps'
import type { Properties } from '../config/config-def.ts'
import { definedEntries, sameProperties } from '../config/properties.ts'
import type { PlaceOffset } from '../define/connector.ts'
import type { ConfigRecord, RestartOptions, TargetState } from '../storage/config-record.ts'
import { isTask, type Job, jobOf, parseJob } from '../storage/job.ts'
import type { JobState } from '../storage/status-record.ts'
import { type ConnectorGap, ConnectorGaps } from './connector-gaps.ts'
import { findHealth } from './job-health.ts'
import { connectorNamed, Leader, type LeaderRequests, NotLeaderError } from './leader.ts'
import { OffsetAdmin } from './offset-admin.ts'
import { Supervisor } from './runs/supervisor.ts'
import { TaskRun } from './runs/task-run.ts'
import { inheritDefaults, rememberDefaults } from './stored-defaults.ts'
import { type GivenProperties, validateConnector } from './validation/validation.ts'
import { isExactlyOnce, type WorkerParts } from './worker-parts.ts'

/** A connector's config and task IDs, as `GET /connectors/{name}` returns them. */
export interface ConnectorInfo {
  readonly name: string
  readonly config: Properties
  readonly tasks: readonly { readonly connector: string; readonly task: number }[]
  readonly type: 'source' | 'sink' | 'unknown'
}

/** The state of one connector or task, and the worker that reported it. */
export interface StateInfo {
  readonly state: JobState
  readonly worker_id: string
  readonly version: string | null
  readonly trace?: string
  /** How far a task, or a connector's slowest task, is behind its input. It is null if that is unknown. */
  readonly lag_ms?: number | null
  /** Whether it works, waits or has stopped. Only `withHealth` adds it. */
  readonly health?: WorkStatus
}

/** The state of a connector and its tasks, as `GET /connectors/{name}/status` returns it. */
export interface ConnectorStatus {
  readonly name: string
  readonly connector: StateInfo
  readonly tasks: readonly (StateInfo & { readonly id: number })[]
  readonly type: ConnectorInfo['type']
}

/** Options for `Herder.putConnector`. */
export interface PutOptions {
  /** Whether to reject an existing connector name with status 409. */
  readonly mustBeNew?: boolean
  readonly initialState?: TargetState | undefined
  /**
   * Whether to reject the unsupported settings that a task can run without. If false, they are only
   * warnings. The default is false on a standalone worker, which creates its connectors again at every start: a connector
   * that ran before an upgrade must still start. It is true on a distributed worker and in the REST API.
   */
  readonly isStrict?: boolean
}

/**
 * Manages a cluster's connectors. It offers every operation of the REST API as a method. Invalid settings throw a
 * ConfigError, and other rejected requests an HttpError. A change that another worker must make throws a
 * NotLeaderError.
 */
export class Herder {
  readonly parts: WorkerParts
  readonly leader: Leader
  readonly supervisor: Supervisor

  /** `remoteLeader` forwards requests to the leader while this worker is a follower. */
  constructor(parts: WorkerParts, remoteLeader?: LeaderRequests) {
    this.parts = parts
    this.leader = new Leader(parts)
    const current = () => (this.isLeader ? this.leader : (remoteLeader ?? this.leader))
    this.supervisor = new Supervisor(parts, {
      putTasks: (name, configs) => current().putTasks(name, configs),
      fence: (name) => current().fence(name),
    })
  }

  get isLeader(): boolean {
    return this.parts.membership.isLeader
  }

  /** Returns the names of all connectors in the cluster. */
  connectorNames(): string[] {
    return [...this.parts.configs.state.connectors.keys()]
  }

  /** Returns a connector's config and task IDs. Throws a 404 HttpError if it does not exist. */
  info(name: string): ConnectorInfo {
    const config = connectorNamed(this.parts, name)
    const tasks = this.parts.configs.state.taskConfigs(name).map((_, task) => ({ connector: name, task }))
    return { name, config, tasks, type: this.parts.plugins.findConnector(config)?.kind ?? 'unknown' }
  }

  /** Returns a connector's status, or undefined until a worker has reported one. */
  status(name: string): ConnectorStatus | undefined {
    return this.#status(name, new Set())
  }

  /** Like `status`, with `lag_ms` for the connector and each task. */
  statusWithLag(name: string): ConnectorStatus | undefined {
    const status = this.status(name)
    if (status === undefined) return undefined
    const tasks = status.tasks.map((task) => {
      const job = jobOf(name, task.id)
      const run = this.supervisor.runs.get(job)
      if (run instanceof TaskRun) return { ...task, lag_ms: run.lagMs }
      // A status with this worker's ID but without a run was left by its previous process.
      const isLive = task.worker_id !== this.parts.workerId && task.state === 'RUNNING'
      return { ...task, lag_ms: isLive ? (this.parts.statuses.statuses.get(job)?.lag_ms ?? 0) : null }
    })
    const known = tasks.flatMap(({ lag_ms }) => lag_ms ?? [])
    return {
      ...status,
      connector: { ...status.connector, lag_ms: known.length > 0 ? maxOf(known) : null },
      tasks,
    }
  }

  /** Adds `health` to the connector and to each task of a status. */
  withHealth(status: ConnectorStatus): ConnectorStatus {
    const healthOf = (job: Job) => findHealth(this.parts, job, this.supervisor.runs.get(job))
    const own = healthOf(jobOf(status.name))
    // As in Kafka, a status lists a task only after its first start.
    const lacksTasks = status.tasks.length < this.parts.configs.state.taskConfigs(status.name).length
    const health: WorkStatus =
      own.state === 'working' && lacksTasks
        ? { state: 'waiting', reason: 'a task has not started yet', sinceMs: null }
        : own
    return {
      ...status,
      connector: { ...status.connector, health },
      tasks: status.tasks.map((task) => ({ ...task, health: healthOf(jobOf(status.name, task.id)) })),
    }
  }

  /** Returns the gaps that nobody has acknowledged, of one connector or of all. */
  async gaps(name?: string): Promise<ConnectorGap[]> {
    if (name !== undefined) connectorNamed(this.parts, name)
    await this.parts.notes.catchUp()
    return (name === undefined ? this.connectorNames() : [name]).flatMap((one) =>
      new ConnectorGaps(this.parts, one).list(),
    )
  }

  /** Returns the gaps of the tables that a sink has stopped and not resumed, including the acknowledged ones. */
  async stoppedTables(name: string): Promise<ConnectorGap[]> {
    connectorNamed(this.parts, name)
    await this.parts.notes.catchUp()
    return new ConnectorGaps(this.parts, name).listStoppedTopics()
  }

  /** Acknowledges a gap, on any worker. A task that has stopped at it starts again, and passes it. */
  async acknowledgeGap(name: string, id: string): Promise<void> {
    connectorNamed(this.parts, name)
    await this.parts.notes.catchUp()
    if (!(await new ConnectorGaps(this.parts, name).acknowledge(id)))
      throw new HttpError(404, `Connector ${name} has no gap with the ID ${id}`)
  }

  /** Validates a connector config on any worker. Throws one ConfigError that lists all problems. */
  async checkConnector(
    properties: GivenProperties,
    { isStrict = true }: Pick<PutOptions, 'isStrict'> = {},
  ): Promise<void> {
    const { configs } = await validateConnector(this.parts, await inheritDefaults(this.parts, properties), isStrict)
    const problems = configs.flatMap(({ value }) =>
      value.errors.map((error) => (error.includes(value.name) ? error : `${value.name}: ${error}`)),
    )
    if (problems.length > 0) throw new ConfigError([...new Set(problems)].join('; '))
  }

  /** Validates a config, then creates the connector or replaces its config. */
  async putConnector(
    name: string,
    given: GivenProperties,
    options: PutOptions = {},
  ): Promise<{ readonly info: ConnectorInfo; readonly isNew: boolean }> {
    const isNew = await this.#change(name, () => this.#put(name, given, options))
    return { info: this.info(name), isNew }
  }

  /** Updates some settings of a connector. A null value removes its setting (KIP-477). */
  async patchConnector(name: string, patch: GivenProperties): Promise<ConnectorInfo> {
    await this.#change(name, () => {
      const merged = { ...connectorNamed(this.parts, name), ...patch } as Properties
      return this.#put(name, Object.fromEntries(definedEntries(merged)), { isStrict: true })
    })
    return this.info(name)
  }

  /** Deletes a connector and stops its tasks. Its offsets are kept. */
  async deleteConnector(name: string): Promise<void> {
    await this.#write(name, [
      { type: 'connector', name, properties: null },
      { type: 'target-state', name, state: null },
    ])
    if (this.parts.config['topic.tracking.allow.reset']) this.parts.statuses.resetTopics(name)
  }

  /**
   * Pauses, resumes or stops a connector. Any worker can pause and resume, but only the leader can stop, because that
   * removes the tasks.
   */
  async setTargetState(name: string, state: TargetState): Promise<void> {
    const record = { type: 'target-state', name, state } as const
    if (state === 'STOPPED') return this.#write(name, [{ type: 'commit', name, count: 0 }, record])
    connectorNamed(this.parts, name)
    await this.parts.configs.write([record])
    await this.#settle(name)
  }

  /**
   * Restarts a connector and its tasks on whichever workers run them. In the returned status, the affected ones are
   * RESTARTING.
   */
  async restartAll(name: string, options: RestartOptions): Promise<ConnectorStatus | undefined> {
    const planned = this.#status(name, new Set(this.supervisor.restartPlan(name, options)))
    await this.#write(name, [{ type: 'restart-connector', name, ...options }])
    return planned
  }

  /** Restarts one task, or only the connector. It must be called on the worker that runs it. */
  async restart(name: string, task?: number): Promise<void> {
    const { configs, membership } = this.parts
    const job = jobOf(name, task)
    await membership.stable()
    connectorNamed(this.parts, name)
    if (configs.state.configOf(job) === undefined) throw new HttpError(404, `Unknown task: ${name}-${task}`)
    if (!membership.owns(job)) throw new NotLeaderError(this.isLeader ? membership.ownerUrl(job) : membership.leaderUrl)
    await this.supervisor.restart(job)
  }

  /** Returns a source's stored offsets, or a sink's committed offsets. */
  async offsets(name: string): Promise<readonly PlaceOffset[]> {
    return new OffsetAdmin(this.parts, name).read()
  }

  /**
   * Alters a stopped connector's offsets, or resets all of them if `offsets` is omitted. Returns false if the connector
   * may keep other offsets in its external system.
   */
  alterOffsets(name: string, offsets?: readonly PlaceOffset[]): Promise<boolean> {
    return this.#change(name, async () => {
      const { state } = this.parts.configs
      const admin = new OffsetAdmin(this.parts, name)
      if (state.targetState(name) !== 'STOPPED' || state.taskConfigs(name).length > 0) {
        throw new HttpError(
          400,
          `Connectors must be in the STOPPED state before their offsets can be modified: PUT /connectors/${name}/stop`,
        )
      }
      // Wait for the tasks to stop, because the final commit of a stopping task would undo the change.
      await this.parts.membership.released()
      if (admin.plugin.kind === 'source' && isExactlyOnce(this.parts)) await this.leader.fenceZombies(name)
      return admin.alter(offsets)
    })
  }

  /** Stops all tasks on this worker and commits their progress. */
  stop(): Promise<void> {
    this.leader.stop()
    return this.supervisor.stop()
  }

  async #put(name: string, given: GivenProperties, options: PutOptions): Promise<boolean> {
    const { mustBeNew, initialState, isStrict = this.parts.distributed !== undefined } = options
    const { state } = this.parts.configs
    const properties = await inheritDefaults(this.parts, { ...given, name } as Properties)
    const stored = state.connectors.get(name)
    if (stored !== undefined && mustBeNew) throw new HttpError(409, `Connector ${name} already exists`)
    await this.checkConnector(properties, { isStrict })
    // A pause that raced with the deletion of an earlier connector of the same name may have left a stale target state.
    const target =
      initialState ?? (stored === undefined && state.targetState(name) !== 'STARTED' ? 'STARTED' : undefined)
    const records: ConfigRecord[] = target === undefined ? [] : [{ type: 'target-state', name, state: target }]
    // If the config is unchanged, restart the connector instead of writing the config again. After compaction, a
    // rewritten config record would come after its task config records, and new workers would ignore those tasks.
    if (stored !== undefined && sameProperties(stored, properties))
      records.push({ type: 'restart-connector', name, includeTasks: false, onlyFailed: false })
    else records.push({ type: 'connector', name, properties })
    await rememberDefaults(this.parts, name, properties)
    await this.leader.write(records)
    return stored === undefined
  }

  #write(name: string, records: readonly ConfigRecord[]): Promise<void> {
    return this.#change(name, () => {
      connectorNamed(this.parts, name)
      return this.leader.write(records)
    })
  }

  async #change<T>(name: string, change: () => Promise<T>): Promise<T> {
    await this.leader.demand()
    const result = await this.leader.exclusive(name, change)
    await this.#settle(name)
    return result
  }

  /**
   * On a standalone worker, waits until a change has taken effect. A distributed worker responds as soon as the change
   * is stored.
   */
  async #settle(name: string): Promise<void> {
    if (this.parts.distributed === undefined) await this.supervisor.settled(name)
  }

  #status(name: string, restarting: ReadonlySet<Job>): ConnectorStatus | undefined {
    const { configs, statuses } = this.parts
    const infoOf = (job: Job): StateInfo | undefined => {
      const status = statuses.statuses.get(job)
      if (status === undefined) return undefined
      const { state, worker_id, version, trace } = status
      return { state: restarting.has(job) ? 'RESTARTING' : state, worker_id, version, ...(trace ? { trace } : {}) }
    }
    const connector = infoOf(jobOf(name))
    if (connector === undefined || !configs.state.connectors.has(name)) return undefined
    const tasks = configs.state
      .jobsOf(name)
      .filter(isTask)
      .flatMap((job) => {
        const info = infoOf(job)
        return info === undefined ? [] : [{ id: parseJob(job).task, ...info }]
      })
    return { name, connector, tasks, type: this.info(name).type }
  }
}

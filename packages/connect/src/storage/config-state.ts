import type { Properties } from '../config/config-def.ts'
import type { ConfigRecord, SessionKey, TargetState } from './config-record.ts'
import { CONNECTOR, type Job, jobOf, parseJob } from './job.ts'

/** A connector's task configs, as completed by one commit record in the config topic. */
export interface TaskSet {
  readonly configs: readonly Properties[]
  /** The connector's settings at the time of the commit. */
  readonly connectorProperties: Properties
  /**
   * An offset in the config topic. Once a rebalance has completed at or after this offset, the previous generation of
   * tasks is known to have stopped.
   */
  readonly jobsOffset: number
}

/**
 * The state built from the config topic. Each record creates new objects, so object identity shows whether a config was
 * rewritten.
 */
export class ConfigState {
  /** The offset after the last applied record, or -1 if there is none. Workers compare it during a rebalance. */
  offset = -1
  /**
   * The offset after the last config record that added or removed a connector or task, or that may have moved work
   * between tasks.
   */
  jobsOffset = -1
  sessionKey: SessionKey | undefined
  readonly connectors = new Map<string, Properties>()
  readonly taskSets = new Map<string, TaskSet>()
  /**
   * For each connector, how many of its tasks may have a transactional producer. It is kept after the connector is
   * deleted, because zombie tasks may remain.
   */
  readonly fencedCounts = new Map<string, number>()
  /** Connectors whose earlier tasks have not been fenced since their task configs changed. */
  readonly unfenced = new Set<string>()
  readonly #targetStates = new Map<string, TargetState>()
  readonly #uncommitted = new Map<string, Map<number, Properties>>()

  targetState(name: string): TargetState {
    return this.#targetStates.get(name) ?? 'STARTED'
  }

  taskConfigs(name: string): readonly Properties[] {
    return this.taskSets.get(name)?.configs ?? []
  }

  /** Returns the config of a connector or task, or undefined if it does not exist. */
  configOf(job: Job): Properties | undefined {
    const { connector, task } = parseJob(job)
    return task === CONNECTOR ? this.connectors.get(connector) : this.taskConfigs(connector)[task]
  }

  /** Returns a connector's jobs: the connector itself, then its tasks. */
  jobsOf(name: string): Job[] {
    if (!this.connectors.has(name)) return []
    return [jobOf(name), ...this.taskConfigs(name).map((_, task) => jobOf(name, task))]
  }

  jobs(): Job[] {
    return [...this.connectors.keys()].sort().flatMap((name) => this.jobsOf(name))
  }

  apply(record: ConfigRecord): void {
    switch (record.type) {
      case 'connector':
        this.#setConnector(record.name, record.properties)
        break
      case 'target-state':
        if (record.state === null) this.#targetStates.delete(record.name)
        else this.#targetStates.set(record.name, record.state)
        break
      case 'task': {
        const tasks = this.#uncommitted.get(record.name) ?? new Map<number, Properties>()
        this.#uncommitted.set(record.name, tasks.set(record.task, record.properties))
        break
      }
      case 'commit':
        this.#commit(record.name, record.count)
        break
      case 'tasks-fencing':
        this.fencedCounts.set(record.name, record.count)
        this.unfenced.delete(record.name)
        break
      case 'session-key':
        this.sessionKey = record
        break
      case 'restart-connector':
      case 'logger-cluster':
        break
    }
  }

  #setConnector(name: string, properties: Properties | null): void {
    if (properties === null || !this.connectors.has(name)) this.jobsOffset = this.offset
    if (properties !== null) this.connectors.set(name, properties)
    else for (const map of [this.connectors, this.taskSets, this.#uncommitted]) map.delete(name)
  }

  #commit(name: string, count: number): void {
    const written = this.#uncommitted.get(name)
    this.#uncommitted.delete(name)
    const connectorProperties = this.connectors.get(name)
    // A deleted connector leaves its task records behind. A later connector of the same name must not run them.
    if (connectorProperties === undefined) return
    const countBefore = this.taskConfigs(name).length
    const configs = Array.from({ length: count }, (_, task) => written?.get(task))
    const isComplete = configs.every((config) => config !== undefined)
    if (count > 1 || (isComplete ? count : 0) !== countBefore) this.jobsOffset = this.offset
    // Compaction after an interrupted write can leave a commit record without all of its task configs. Discard the
    // incomplete set, so that the connector writes its task configs again.
    if (isComplete) this.taskSets.set(name, { configs, connectorProperties, jobsOffset: this.jobsOffset })
    else this.taskSets.delete(name)
    this.unfenced.add(name)
  }
}

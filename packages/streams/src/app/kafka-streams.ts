import type { Health } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import { requireStore } from '../query/local-store.ts'
import { QueryError } from '../query/query-error.ts'
import { instanceView, Queryable } from '../query/queryable.ts'
import type { InstanceView } from '../runtime/instance-view.ts'
import type { StateStore } from '../state/state-store.ts'
import type { Topology } from '../topology/topology.ts'
import { type ResetOptions, type ResetResult, resetApplication } from './application-reset.ts'
import { connectApplication } from './connection.ts'
import { Lifecycle } from './lifecycle.ts'
import type { StreamsListeners, StreamsState } from './listeners.ts'
import { checkHealth } from './monitoring/health.ts'
import { readMetrics, type StreamsMetric } from './monitoring/metrics.ts'
import { formatWork, toPrometheus } from './monitoring/prometheus.ts'
import { type ApplicationReport, reportOf, type ThreadReport, threadReport } from './monitoring/report.ts'
import { type StoreLag, storeLags } from './monitoring/store-lags.ts'
import { type RunOptions, toServerOptions, toStreamsOptions } from './run-options.ts'
import { openStateDirectory, RunningInstance } from './running-instance.ts'
import { type AppSettings, type StreamsOptions, toAppSettings } from './settings.ts'

/** The settings and listeners of a `KafkaStreams` instance. */
export interface KafkaStreamsOptions extends StreamsOptions, StreamsListeners {}

/** Options for closing an instance. */
export interface CloseOptions {
  /**
   * Makes static members leave the group, so that their tasks move immediately. Dynamic members always leave. Default:
   * false.
   */
  readonly leaveGroup?: boolean
  /** How long the running calls of `call` steps may take to finish before they are aborted. Default: 30 seconds. */
  readonly timeoutMs?: number
}

const CLOSE_TIMEOUT_MS = 30_000

/**
 * Runs a topology against a cluster. All instances with the same `applicationId` share its tasks.
 *
 * @example
 * ```ts
 * import { KafkaStreams, type Topology } from '@ottla/streams'
 *
 * declare const topology: Topology
 * await using app = new KafkaStreams(topology, { applicationId: 'revenue', bootstrapServers: 'localhost:9092' })
 * await app.start()
 * await app.waitUntil('stopped')
 * ```
 */
export class KafkaStreams extends Queryable {
  readonly #topology: Topology
  readonly #options: KafkaStreamsOptions
  #settings: AppSettings
  readonly #view: InstanceView
  readonly #lifecycle: Lifecycle
  #opening: Promise<RunningInstance> | undefined
  #running: RunningInstance | undefined
  #isPaused = false
  #closeTimeoutMs = CLOSE_TIMEOUT_MS
  /** The reason why the start has last had to wait for the brokers. */
  #startError: unknown

  constructor(topology: Topology, options: KafkaStreamsOptions) {
    super()
    this.#topology = topology
    this.#options = options
    this.#settings = toAppSettings(options)
    this.#lifecycle = new Lifecycle({
      onStateChange: (state, before) => options.onStateChange?.(state, before),
      stop: async ({ leaveGroup }) => {
        // If the instance could not be opened, `start` has reported that, or `close` has interrupted it.
        const running = await this.#opening?.catch(() => undefined)
        await running?.stop({ isForGood: leaveGroup })
      },
    })
    this.#view = this.#makeView()
  }

  /** The state of this instance, such as `running` or `rebalancing`. */
  get state(): StreamsState {
    return this.#lifecycle.state
  }

  /** The error that stopped the application, if any. */
  get failure(): unknown {
    return this.#lifecycle.failure?.error
  }

  /** Whether processing has been stopped with `pause`. */
  get isPaused(): boolean {
    return this.#isPaused
  }

  /**
   * With `tracksCatchUp`, true until the application has processed all of its input once since its first start or its last
   * reset. Its stores and results are partial until then.
   */
  get isCatchingUp(): boolean {
    return this.#settings.tracksCatchUp && this.#running?.instance.hasCaughtUp !== true
  }

  /** The ids of the active tasks that this instance is processing. */
  get taskIds(): string[] {
    const running = this.#running?.pool.tasks.filter(({ role }) => role === 'active') ?? []
    return running.map(({ task }) => task.id).sort()
  }

  /**
   * Starts the instance. Resolves when the topics exist, global stores are restored and the threads have started. Tasks
   * arrive with the first rebalance.
   */
  start(): Promise<void> {
    return this.#lifecycle.start(async () => {
      this.#opening = RunningInstance.open({
        topology: this.#topology,
        options: this.#options,
        settings: this.#settings,
        isPaused: () => this.#isPaused,
        isClosing: () => this.#lifecycle.isClosing,
        closeTimeoutMs: () => this.#closeTimeoutMs,
        onWaiting: (error) => {
          this.#startError = error
          this.#running?.instance.logger.warn({ error }, 'waiting for the brokers')
        },
        onChange: () => this.#update(),
        onFailed: (error) => this.#lifecycle.fail(error),
      })
      this.#running = await this.#opening
      this.#startError = undefined
      if (!this.#lifecycle.isClosing) await this.#running.start()
    })
  }

  /**
   * Starts the instance, and resolves when it has been closed, by `close` or by a signal. Rejects if it fails. The HTTP
   * server starts first, so that its probes respond while the instance waits for the brokers.
   *
   * @example
   * ```ts
   * import { KafkaStreams, type Topology } from '@ottla/streams'
   *
   * declare const topology: Topology
   * const app = new KafkaStreams(topology, { applicationId: 'pay', bootstrapServers: 'localhost:9092', defaults: 'safe-v2' })
   * await app.run({ onFailure: { deadLetterTopic: 'pay-dead' }, http: { port: 8080, stores: ['totals'] } })
   * ```
   */
  async run(options: RunOptions = {}): Promise<void> {
    if (this.state !== 'created') throw new StreamsError('config', `an application that is ${this.state} cannot start`)
    const { onFailure, http, closeOn = ['SIGINT', 'SIGTERM'] } = options
    this.#settings = toAppSettings({ ...this.#options, ...toStreamsOptions(options, this.#settings) }, onFailure)
    const server =
      http && (await (await import('../rest/query-server.ts')).QueryServer.start(this, toServerOptions(http)))
    const close = () => void this.close()
    // Under `npm start`, a signal arrives twice, and the second must not end the process in the middle of the close.
    for (const signal of closeOn) process.on(signal, close)
    try {
      if (!this.#lifecycle.isClosing) await this.start()
      this.#running?.watchBrokers()
      await this.waitUntil('stopped')
    } finally {
      for (const signal of closeOn) process.off(signal, close)
      await server?.close()
    }
  }

  /**
   * Says whether the instance works, waits or has stopped, and why. An idle instance learns of an outage of the brokers
   * from a check every five seconds, which `run` or the first call of this method starts.
   */
  health(): Health {
    this.#running?.watchBrokers()
    return checkHealth(this.#lifecycle, this.#running, this.#startError)
  }

  /** Returns `metrics()`, the status and the metrics of calls in the text format of Prometheus. */
  prometheusMetrics(): string {
    return (
      toPrometheus(this.metrics()) + formatWork(this.#settings.applicationId, this.health(), this.#running?.instance)
    )
  }

  /**
   * Resolves when the instance reaches the state. Rejects if it fails, or if it stops while the caller waits for
   * `running`.
   */
  waitUntil(state: 'running' | 'stopped'): Promise<void> {
    return this.#lifecycle.waitUntil(state)
  }

  /** Returns the local stores with this name: one for each active task, or the global store. */
  stores<S extends StateStore = StateStore>(name: string): S[] {
    const current = this.#view.localStores(name).filter(({ role }) => role === 'active' || role === 'global')
    return current.map(({ store }) => store as S)
  }

  /**
   * Resolves when all writes so far to a partition of a local store are committed, and starts that commit early. Call it
   * right after a read, with no `await` in between. Rejects with a retriable `QueryError` if the writes are rolled back.
   *
   * @example
   * ```ts
   * import { type KafkaStreams, QueryableStoreTypes } from '@ottla/streams'
   *
   * declare const app: KafkaStreams
   * const balance = app.store('balances', QueryableStoreTypes.keyValueStore(), { partition: 0 }).get('a-17')
   * await app.whenCommitted('balances', 0)
   * console.log(balance)
   * ```
   */
  async whenCommitted(store: string, partition: number): Promise<void> {
    requireStore(this.#view, store)
    const local = this.#running?.pool.tasks.find(
      ({ task, assigned }) => assigned.plan.partition === partition && task.stores.has(store),
    )
    if (!(await local?.commitWrites()))
      throw new QueryError(
        'migrated',
        `partition ${partition} of the store ${store} was rolled back or is not on this instance`,
      )
  }

  /** Stops processing, punctuation and standby updates. The instance keeps its tasks, commits, and answers queries. */
  pause(): void {
    this.#isPaused = true
  }

  /** Resumes processing after `pause`. */
  resume(): void {
    this.#isPaused = false
  }

  /**
   * Adds a stream thread and returns its name. Returns undefined if the instance is not started or the topology has
   * only global stores.
   */
  addStreamThread(): string | undefined {
    const canAdd =
      !this.#lifecycle.isClosing && this.#running?.isStarted && this.#running.instance.planner.subtopologies.length > 0
    return canAdd ? this.#running?.pool.add() : undefined
  }

  /** Commits and stops the newest thread. Resolves with its name, or undefined if there is none. */
  async removeStreamThread(): Promise<string | undefined> {
    return this.#running?.pool.remove()
  }

  /** Returns the state and tasks of each stream thread of this instance. */
  metadataForLocalThreads(): ThreadReport[] {
    return this.#running?.pool.threads.map(threadReport) ?? []
  }

  /** Returns how far each local store is behind its changelog. Fetches the end offsets from the brokers. */
  async allLocalStorePartitionLags(): Promise<StoreLag[]> {
    return this.#running === undefined ? [] : storeLags(this.#running)
  }

  /** Returns the current metrics, under Kafka's names. */
  metrics(): StreamsMetric[] {
    return this.#running === undefined
      ? []
      : readMetrics(this.#running, this.#lifecycle.state, this.#lifecycle.failure !== undefined)
  }

  /** Returns the topology with its rates and the local tasks with their lag, as plain data for the console. */
  report(): ApplicationReport {
    return reportOf(this.#view, this.#running, this.#isPaused)
  }

  /** Deletes the local state, so that the next start restores it from the changelogs. The instance must not be running. */
  async cleanUp(): Promise<void> {
    if (!['created', 'stopped', 'failed'].includes(this.#lifecycle.state)) {
      throw new StreamsError('state', `an application that is ${this.#lifecycle.state} cannot clean up its state`)
    }
    const { NodeClock, NodeRandom } = await import('@ottla/platform/node')
    const world = { clock: new NodeClock(), random: new NodeRandom(), disk: this.#options.disk }
    const directory = await openStateDirectory(this.#settings, world)
    await directory.cleanUp().finally(() => directory.close())
  }

  /**
   * Resets the application: calls `resetApplication` for this topology, then `cleanUp`. All instances must be stopped.
   *
   * @example
   * ```ts
   * import type { KafkaStreams } from '@ottla/streams'
   *
   * declare const app: KafkaStreams
   * await app.reset()
   * await app.start()
   * ```
   */
  async reset(options: ResetOptions = {}): Promise<ResetResult> {
    if (!['created', 'stopped', 'failed'].includes(this.#lifecycle.state)) {
      throw new StreamsError('state', `an application that is ${this.#lifecycle.state} cannot be reset`)
    }
    const { client: given } = this.#options
    const client = given ?? (await connectApplication(this.#options, this.#settings))
    try {
      const { applicationId } = this.#settings
      const result = await resetApplication(client, { ...options, applicationId, topology: this.#topology })
      if (!options.dryRun) await this.cleanUp()
      return result
    } finally {
      if (given === undefined) await client.close()
    }
  }

  /**
   * Commits, checkpoints the stores, leaves the group and closes the connections. An error during shutdown is stored in
   * `failure`.
   */
  close(options: CloseOptions = {}): Promise<void> {
    rejectMisspelt('close', options, ['leaveGroup', 'timeoutMs'])
    const { leaveGroup = false, timeoutMs = CLOSE_TIMEOUT_MS } = options
    if (!(timeoutMs >= 0)) throw new StreamsError('config', `close: timeoutMs must be at least 0, not ${timeoutMs}`)
    if (!this.#lifecycle.isClosing) this.#closeTimeoutMs = timeoutMs
    return this.#lifecycle.close({ leaveGroup })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  override [instanceView](): InstanceView {
    return this.#view
  }

  #makeView(): InstanceView {
    const stateOf = () => this.#lifecycle.state
    const hostOf = () => this.#settings.host
    const isCatchingUp = () => this.isCatchingUp
    const isFinishingCalls = () => this.#running?.pool.threads.some((thread) => thread.isFinishingCalls) === true
    return {
      applicationId: this.#settings.applicationId,
      topology: this.#topology,
      get host() {
        return hostOf()
      },
      get state() {
        return stateOf()
      },
      get isCatchingUp() {
        return isCatchingUp()
      },
      get isFinishingCalls() {
        return isFinishingCalls()
      },
      localStores: (name, onlyPartition) => this.#running?.localStores(name, onlyPartition) ?? [],
      hosts: () => this.#running?.pool.hosts ?? [],
      inputOf: (store) => this.#running?.inputOf(store),
      onChange: (listener) => this.#lifecycle.onChange(listener),
    }
  }

  #update(): void {
    const isRunning = this.#running?.isStarted && this.#running.pool.threads.every(({ state }) => state === 'RUNNING')
    this.#lifecycle.update({ isRunning: isRunning === true })
  }
}

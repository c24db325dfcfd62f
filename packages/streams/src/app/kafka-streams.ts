import { connect } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { instanceView, Queryable } from '../query/queryable.ts'
import type { InstanceView } from '../runtime/instance-view.ts'
import type { StateStore } from '../state/state-store.ts'
import type { Topology } from '../topology/topology.ts'
import { type ResetOptions, type ResetResult, resetApplication } from './application-reset.ts'
import { Lifecycle } from './lifecycle.ts'
import type { StreamsListeners, StreamsState } from './listeners.ts'
import { readMetrics, type StreamsMetric } from './monitoring/metrics.ts'
import { type ApplicationReport, reportOf, type ThreadReport, threadReport } from './monitoring/report.ts'
import { type StoreLag, storeLags } from './monitoring/store-lags.ts'
import { openStateDirectory, RunningInstance } from './running-instance.ts'
import { type AppSettings, type StreamsOptions, toAppSettings } from './settings.ts'

export interface KafkaStreamsOptions extends StreamsOptions, StreamsListeners {}

export interface CloseOptions {
  /** Makes static members give up their place, so that their tasks move at once. Other members always leave. */
  readonly leaveGroup?: boolean
}

/**
 * Runs a topology on brokers. Instances with one `applicationId`, here or on other machines, share its tasks.
 *
 *     await using app = new KafkaStreams(builder.build(), { applicationId: 'revenue', bootstrapServers })
 *     await app.start()
 */
export class KafkaStreams extends Queryable {
  readonly #topology: Topology
  readonly #options: KafkaStreamsOptions
  readonly #settings: AppSettings
  readonly #view: InstanceView
  readonly #life: Lifecycle
  #opening: Promise<RunningInstance> | undefined
  #running: RunningInstance | undefined
  #isPaused = false

  constructor(topology: Topology, options: KafkaStreamsOptions) {
    super()
    this.#topology = topology
    this.#options = options
    this.#settings = toAppSettings(options)
    this.#life = new Lifecycle({
      onStateChange: (state, before) => options.onStateChange?.(state, before),
      stop: async ({ leaveGroup }) => (await this.#opening)?.stop({ isForGood: leaveGroup }),
    })
    this.#view = this.#makeView()
  }

  get state(): StreamsState {
    return this.#life.state
  }

  /** What ended the application, if something did. */
  get failure(): unknown {
    return this.#life.failure?.error
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** The active tasks that this instance is processing. */
  get taskIds(): string[] {
    const running = this.#running?.pool.tasks.filter(({ role }) => role === 'active') ?? []
    return running.map(({ task }) => task.id).sort()
  }

  /** Resolves when the topics exist, global stores are filled and the threads are started. Tasks follow with the first rebalance. */
  start(): Promise<void> {
    return this.#life.start(async () => {
      this.#opening = RunningInstance.open({
        topology: this.#topology,
        options: this.#options,
        settings: this.#settings,
        isPaused: () => this.#isPaused,
        onChange: () => this.#update(),
        onFailed: (error) => this.#life.fail(error),
      })
      this.#running = await this.#opening
      if (!this.#life.isClosing) await this.#running.start()
    })
  }

  /** Resolves when the instance is in this state. Rejects with its failure, or if it stops before it runs. */
  waitUntil(state: 'running' | 'stopped'): Promise<void> {
    return this.#life.waitUntil(state)
  }

  /** The stores of this name that this instance has: one for each of its active tasks, or the global one. */
  stores<S extends StateStore = StateStore>(name: string): S[] {
    const current = this.#view.localStores(name).filter(({ role }) => role === 'active' || role === 'global')
    return current.map(({ store }) => store as S)
  }

  /** Stops processing, punctuation and standby updates. The instance keeps its tasks, commits, and answers queries. */
  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
  }

  /** Returns the name of the new thread, or undefined unless the instance is started and has tasks to share. */
  addStreamThread(): string | undefined {
    const canAdd =
      !this.#life.isClosing && this.#running?.isStarted && this.#running.instance.planner.subtopologies.length > 0
    return canAdd ? this.#running?.pool.add() : undefined
  }

  /** Commits and stops the newest thread. Resolves with its name, or undefined if there is none. */
  async removeStreamThread(): Promise<string | undefined> {
    return this.#running?.pool.remove()
  }

  metadataForLocalThreads(): ThreadReport[] {
    return this.#running?.pool.threads.map(threadReport) ?? []
  }

  /** How far each local store is behind its changelog. It asks the brokers for the end offsets. */
  async allLocalStorePartitionLags(): Promise<StoreLag[]> {
    return this.#running === undefined ? [] : storeLags(this.#running)
  }

  /** The current values, under Kafka's names. */
  metrics(): StreamsMetric[] {
    return this.#running === undefined
      ? []
      : readMetrics(this.#running, this.#life.state, this.#life.failure !== undefined)
  }

  /** The topology with its rates, and the local tasks with their lag, as plain data for a console. */
  report(): ApplicationReport {
    return reportOf(this.#view, this.#running, this.#isPaused)
  }

  /** Deletes the local state, so that the next start restores it from the changelogs. The instance must not be running. */
  async cleanUp(): Promise<void> {
    if (!['created', 'stopped', 'failed'].includes(this.#life.state)) {
      throw new StreamsError('state', `an application that is ${this.#life.state} cannot clean up its state`)
    }
    const { NodeClock, NodeRandom } = await import('@ottla/platform/node')
    const world = { clock: new NodeClock(), random: new NodeRandom(), disk: this.#options.disk }
    const directory = await openStateDirectory(this.#settings, world)
    await directory.cleanUp().finally(() => directory.close())
  }

  /**
   * Makes the application start over: `resetApplication` for this topology, then `cleanUp`. All instances must be stopped.
   *
   * @example
   * await app.reset()
   * await app.start()
   */
  async reset(options: ResetOptions = {}): Promise<ResetResult> {
    if (!['created', 'stopped', 'failed'].includes(this.#life.state)) {
      throw new StreamsError('state', `an application that is ${this.#life.state} cannot be reset`)
    }
    const { client: given, bootstrapServers, connection } = this.#options
    const client = given ?? (await connect({ bootstrapServers, ...connection }))
    try {
      const { applicationId } = this.#settings
      const result = await resetApplication(client, { ...options, applicationId, topology: this.#topology })
      if (!options.dryRun) await this.cleanUp()
      return result
    } finally {
      if (given === undefined) await client.close()
    }
  }

  /** Commits, checkpoints the stores, leaves the group and closes the connections. A failure on the way is in `failure`. */
  close({ leaveGroup = false }: CloseOptions = {}): Promise<void> {
    return this.#life.close({ leaveGroup })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  override [instanceView](): InstanceView {
    return this.#view
  }

  #makeView(): InstanceView {
    const stateOf = () => this.#life.state
    return {
      applicationId: this.#settings.applicationId,
      topology: this.#topology,
      host: this.#settings.host,
      get state() {
        return stateOf()
      },
      localStores: (name) => this.#running?.localStores(name) ?? [],
      hosts: () => this.#running?.pool.hosts ?? [],
      inputOf: (store) => this.#running?.inputOf(store),
      onChange: (listener) => this.#life.onChange(listener),
    }
  }

  #update(): void {
    const isRunning = this.#running?.isStarted && this.#running.pool.threads.every(({ state }) => state === 'RUNNING')
    this.#life.update({ isRunning: isRunning === true })
  }
}

import { HandlerWatch } from '@ottla/client/internal/user-code'
import { maxOf, type Timer } from '@ottla/platform'
import { formatProcessId } from '../assignment/subscription-info.ts'
import { StateDirectory, type StateDirectoryOptions } from '../disk/state-directory.ts'
import type { InstanceView, LocalStore } from '../runtime/instance-view.ts'
import type { Topology } from '../topology/topology.ts'
import { waitForFirstCatchUp } from './catch-up.ts'
import { connectApplication, retryUntilClosed, type StartWait } from './connection.ts'
import { InstanceGaps } from './gaps.ts'
import { GLOBAL_TASK_ID, GlobalStores } from './global-stores.ts'
import { checkStreamsGroupUse } from './group/group-topology.ts'
import type { Instance } from './instance.ts'
import { prepareTopics, reportOrphanedChangelogs, warnOfInternalNames } from './internal-topics.ts'
import type { StreamsListeners } from './listeners.ts'
import { reportNewStores } from './new-stores.ts'
import type { AppSettings, StreamsOptions } from './settings.ts'
import { type PoolEvents, ThreadPool } from './thread/thread-pool.ts'
import { TimedOutTransactions } from './timed-out-transactions.ts'
import { TopicPlanner } from './topic-plan.ts'

export interface RunningInstanceParts extends PoolEvents, StartWait {
  readonly topology: Topology
  readonly options: StreamsOptions & StreamsListeners
  readonly settings: AppSettings
  isPaused(): boolean
  closeTimeoutMs(): number
}

type StoreInput = ReturnType<InstanceView['inputOf']>

const CLEANUP_INTERVAL_MS_MIN = 1000
/** The delay before global stores are rebuilt, so that a disk that corrupts every file does not cause a busy loop. */
const REBUILD_PAUSE_MS = 500
const BROKER_CHECK_INTERVAL_MS = 5000

/** The resources of an instance between start and stop. */
export class RunningInstance {
  readonly instance: Instance
  readonly pool: ThreadPool
  /** True once the topics exist, the global stores are restored and the threads have started. */
  isStarted = false
  /** Since when no broker has responded to `watchBrokers`, on the wall clock. */
  brokersAwaySinceMs: number | undefined
  readonly #parts: RunningInstanceParts
  /** The last known partition count of each topic, used while the client has no metadata for it. */
  readonly #partitionCounts = new Map<string, number>()
  /** The input of each store, with the immutable cluster metadata from which it was computed. */
  readonly #inputs = new Map<string, { readonly metadata: object; readonly input: StoreInput }>()
  #globals: GlobalStores | undefined
  #globalsEnded: Promise<void> | undefined
  /** The number of threads to start once the global stores are restored. */
  #threadCount = 0
  #cleanup: Timer | undefined
  #brokerCheck: Timer | undefined
  readonly #stopping = new AbortController()

  static async open(parts: RunningInstanceParts): Promise<RunningInstance> {
    const { topology, options, settings, isPaused, closeTimeoutMs } = parts
    const client = options.client ?? (await connectApplication(options, settings, parts))
    try {
      const { clock, random } = client.cluster
      const chosen = client.hasDefaultLogger ? undefined : client.cluster.logger
      const logger = chosen ?? (await import('./console-logger.ts')).consoleLogger
      const world = { clock, random, logger, disk: options.disk }
      const directory = topology.stores.size > 0 ? await openStateDirectory(settings, world) : undefined
      const processId = formatProcessId(directory?.processId ?? random.bytes(16))
      return new RunningInstance(parts, {
        processId,
        client,
        logger,
        topology,
        settings,
        directory,
        isPaused,
        closeTimeoutMs,
        watch: new HandlerWatch(client.cluster, settings.applicationId),
        clientId: settings.clientId ?? `${settings.applicationId}-${processId}`,
        planner: new TopicPlanner(topology, settings),
        listeners: options,
        gaps: new InstanceGaps(clock, logger, settings.taskOnGap, options),
        timedOutTransactions: new TimedOutTransactions(client, logger, settings),
        globalStores: new Map(),
        openTasks: new Set(),
        hasCaughtUp: settings.tracksCatchUp ? false : undefined,
      })
    } catch (error) {
      if (options.client === undefined) await client.close()
      throw error
    }
  }

  private constructor(parts: RunningInstanceParts, instance: Instance) {
    this.#parts = parts
    this.instance = instance
    this.pool = new ThreadPool(instance, parts)
  }

  /**
   * Prepares the topics, restores global stores and starts the threads. Returns early if the instance is stopped
   * meanwhile.
   */
  async start(): Promise<void> {
    const { client, topology, planner, settings } = this.instance
    if (settings.groupProtocol === 'streams') checkStreamsGroupUse(this.instance)
    if (settings.stateCleanupDirMaxAgeMs >= 0)
      await this.instance.directory?.removeOutdatedTasks(settings.stateCleanupDirMaxAgeMs)
    const prepare = async () => {
      await client.retrying(() => reportNewStores(this.instance))
      await client.retrying(() => prepareTopics(this.instance))
    }
    await (settings.waitsForBrokers ? retryUntilClosed(prepare, this.#parts) : prepare())
    warnOfInternalNames(this.instance)
    // It may have to wait for a broker that is down, which must not delay the start.
    reportOrphanedChangelogs(this.instance).catch((error: unknown) => {
      if (!this.#isStopping) this.instance.logger.warn({ error }, 'could not look for changelogs without a store')
    })
    if (this.#isStopping) return
    this.#threadCount = planner.subtopologies.length === 0 ? 0 : settings.numStreamThreads
    this.#scheduleCleanup()
    if (settings.tracksCatchUp) this.#trackCatchUp().catch(this.#parts.onFailed)
    if (![...topology.stores.values()].some(({ isGlobal }) => isGlobal)) return this.#startThreads()
    await new Promise<void>((resolve, reject) => {
      this.#globalsEnded = this.#keepGlobalStores(resolve).then(resolve, (error: unknown) => {
        reject(error)
        this.#parts.onFailed(error)
      })
    })
  }

  async stop(options: { readonly isForGood: boolean }): Promise<void> {
    const { directory, client } = this.instance
    this.#stopping.abort()
    this.#cleanup?.cancel()
    this.#brokerCheck?.cancel()
    try {
      await this.pool.stopAll(options)
      this.#globals?.stop()
      await this.#globalsEnded
      await this.#globals?.close()
    } finally {
      await Promise.all([directory?.close(), this.#parts.options.client === undefined ? client.close() : undefined])
    }
  }

  /** Starts to check the brokers regularly, because an idle thread does not notice that they are away. */
  watchBrokers(): void {
    const { client } = this.instance
    const check = async () => {
      const isReady = await client.isReady({ timeoutMs: BROKER_CHECK_INTERVAL_MS })
      this.brokersAwaySinceMs = isReady ? undefined : (this.brokersAwaySinceMs ?? client.clock.now())
      if (!this.#isStopping) this.#brokerCheck = client.clock.setTimer(BROKER_CHECK_INTERVAL_MS, () => void check())
    }
    if (!this.#isStopping) this.#brokerCheck ??= client.clock.setTimer(0, () => void check())
  }

  localStores(name: string, onlyPartition?: number): LocalStore[] {
    const global = this.instance.globalStores.get(name)
    if (global !== undefined) {
      const position = this.#globals!.positionOf(name)
      return [{ store: global, taskId: GLOBAL_TASK_ID, partition: -1, role: 'global', position }]
    }
    // Every key lookup calls this method, and `flatMap` would cost more than the lookup.
    const locals: LocalStore[] = []
    for (const thread of this.pool.threads) {
      for (const local of thread.tasks.open.values()) {
        if (onlyPartition !== undefined && local.assigned.plan.partition !== onlyPartition) continue
        const { task, assigned, input } = local
        const role = local.role === 'active' && thread.hasLostTasks ? 'restoring' : local.role
        const store = task.stores.get(name)
        if (store === undefined) continue
        const position: LocalStore['position'][number][] = []
        for (const { topic, partition, processedOffset: offset } of input?.partitions ?? [])
          if (offset >= 0) position.push({ topic, partition, offset })
        locals.push({ store, taskId: task.id, partition: assigned.plan.partition, role, position })
      }
    }
    return locals
  }

  inputOf(store: string): StoreInput {
    const { metadata } = this.instance.client.cluster
    const known = this.#inputs.get(store)
    if (known?.metadata === metadata) return known.input
    const input = this.#findInput(store)
    if (input !== undefined) this.#inputs.set(store, { metadata, input })
    return input
  }

  #findInput(store: string): StoreInput {
    const { planner, client } = this.instance
    const subtopology = planner.subtopologies.find((one) => planner.storesOf(one).includes(store))
    if (subtopology === undefined) return undefined
    const { metadata } = client.cluster
    const topics = planner.sources.of(subtopology.nodes, metadata.topics)
    for (const topic of topics) {
      this.#partitionCounts.set(
        topic,
        metadata.topic(topic)?.partitions.length ?? this.#partitionCounts.get(topic) ?? 0,
      )
    }
    return { topics, partitionCount: Math.max(0, maxOf(topics.map((topic) => this.#partitionCounts.get(topic)!))) }
  }

  get #isStopping(): boolean {
    return this.#stopping.signal.aborted
  }

  async #trackCatchUp(): Promise<void> {
    await waitForFirstCatchUp(this.instance, this.#stopping.signal)
    if (this.#isStopping) return
    this.instance.hasCaughtUp = true
    this.#parts.onChange()
  }

  #startThreads(): void {
    if (this.#isStopping) return
    for (let index = 0; index < this.#threadCount; index++) this.pool.add()
    this.isStarted = true
    this.#parts.onChange()
  }

  /**
   * Maintains the global stores. Processors keep references to them, so the threads are stopped while corrupt stores
   * are rebuilt.
   */
  async #keepGlobalStores(onFilled: () => void): Promise<void> {
    const { client, logger } = this.instance
    while (!this.#isStopping) {
      this.#globals = new GlobalStores(this.instance)
      const damage = await this.#globals.run(() => {
        this.#startThreads()
        onFilled()
      })
      if (damage === undefined || this.#isStopping) return
      logger.warn({ error: damage }, 'stopping the threads to rebuild the global stores from their topics')
      if (this.isStarted) this.#threadCount = this.pool.threads.length
      this.isStarted = false
      this.#parts.onChange()
      await this.pool.stopAll({ isForGood: false })
      await this.#globals.close()
      await client.clock.sleep(REBUILD_PAUSE_MS)
    }
  }

  #scheduleCleanup(): void {
    const { client, directory, settings, logger } = this.instance
    if (directory === undefined) return
    this.#cleanup = client.clock.setTimer(Math.max(settings.stateCleanupDelayMs, CLEANUP_INTERVAL_MS_MIN), () => {
      this.#scheduleCleanup()
      // Cleanup is skipped during a rebalance, which may assign an idle task to this instance again.
      if (!this.isStarted || this.pool.threads.some(({ state }) => state !== 'RUNNING')) return
      directory
        .removeIdleTasks(settings.stateCleanupDelayMs)
        .catch((error: unknown) => logger.warn({ error }, 'could not delete the state of tasks that have moved away'))
    })
  }
}

export function openStateDirectory(
  { applicationId, stateDir, stateWriteBufferBytes, stateBlockCacheBytes }: AppSettings,
  world: Pick<StateDirectoryOptions, 'clock' | 'random' | 'logger' | 'disk'>,
): Promise<StateDirectory> {
  const sizes = { writeBufferBytes: stateWriteBufferBytes, blockCacheBytes: stateBlockCacheBytes }
  return StateDirectory.open({ applicationId, stateDir, ...sizes, ...world })
}

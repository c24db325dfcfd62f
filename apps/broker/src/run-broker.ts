import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { exitCode } from '@ottla/app-kit/exit-code'
import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { addressOf, listenFailureOf, reachableAddressOf } from '@ottla/app-kit/listen-address'
import { createProcessLogger, logLevels } from '@ottla/app-kit/log-level'
import { whenParentEnds } from '@ottla/app-kit/parent-watch'
import { reportSettingsFile } from '@ottla/app-kit/settings-file'
import { onStopSignal } from '@ottla/app-kit/signal-listener'
import { TextFileError } from '@ottla/app-kit/text-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import { version } from '@ottla/app-kit/version'
import {
  Broker,
  type BrokerConfig,
  ListenError,
  loadHandlers,
  MetadataError,
  registryPlaceOf,
  singleNodeSettings,
} from '@ottla/broker'
import {
  DiskError,
  type LogFields,
  type Logger,
  MetricRegistry,
  maskUrlPasswords,
  NetworkError,
  type Platform,
  pushAll,
} from '@ottla/platform'
import { FolderInUseError, FolderLock, FolderUnusableError } from '@ottla/platform/folder-lock'
import { nodePlatform } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { StorageError } from '@ottla/storage'
import type { LoadedConfig } from './broker-config.ts'
import type { BrokerMonitoring } from './monitoring/broker-monitoring.ts'
import { createThreadedNetwork, observeNetworkThreads } from './network-threads.ts'
import { NodeLink } from './node-link.ts'
import { BrokerSchemas, type LocalRegistry } from './schemas/broker-schemas.ts'
import { suggestCommands } from './suggested-commands.ts'

/**
 * Startup options, with which `ottla-broker` and `kafka-server-start` change the default behaviour of `ottla broker
 * start`.
 */
export interface StartOptions {
  /** The name of the command, for messages. */
  readonly command?: string
  readonly unformatted?: 'format' | 'refuse'
  /** The exit code for a usage error. */
  readonly usageCode?: number
  /** Called once this process has locked the log directories. */
  readonly onLocked?: (config: BrokerConfig) => void
}

/** Servers that run in the broker's process. They start after the broker and stop before it. */
export interface Sidecars {
  readonly hasRegistry: boolean
  findRegistry(): Promise<LocalRegistry | undefined>
  startAfter(starting: Promise<Broker | undefined>): void
  /** Resolves to the servers' banner lines once all have started. */
  bannerLines(): Promise<string[]>
  stop(): Promise<void>
}

/** Options for opening the log directories: the cluster id, and whether to format or reject unformatted directories. */
export interface StorageChoice extends Pick<StartOptions, 'unformatted'> {
  readonly clusterId?: string
}

/** The inputs for starting a broker, derived from the command line and the settings. */
export interface BrokerPlan {
  readonly loaded: LoadedConfig
  readonly createSidecars?: (config: BrokerConfig, platform: Platform) => Sidecars
  /** Called when the log directories are locked and not yet opened. */
  readonly prepareStorage?: (config: BrokerConfig, platform: Platform) => Promise<StorageChoice>
  /** Called when the broker serves requests, and before it reports that it is ready. Resolves to lines for the banner. */
  readonly finishStart?: (broker: Broker, platform: Platform, stopSignal: AbortSignal) => Promise<string[]>
}

/**
 * Starts a broker and runs it until a signal stops it. Resolves when the broker is ready. Errors from `plan` are
 * reported as startup errors.
 */
export async function runBroker(plan: (logger: Logger) => BrokerPlan, options: StartOptions = {}): Promise<void> {
  const { unformatted = 'format', usageCode = exitCode.usage, onLocked, command } = options
  const logger = createProcessLogger()
  exitOnBugs(logger)
  const level = process.env.OTTLA_LOG_LEVEL
  if (level !== undefined && !logLevels.includes(level)) {
    logger.warn({ value: level, expected: logLevels }, 'OTTLA_LOG_LEVEL is not a valid level; using info')
  }
  const locks: FolderLock[] = []
  try {
    const { loaded, createSidecars, prepareStorage, finishStart } = plan(logger)
    const config = checkConfig(loaded, logger)
    if (config === undefined) return
    pushAll(locks, lockFolders(config, logger))
    onLocked?.(config)
    const tasks = fileURLToPath(new URL('../tasks.cjs', import.meta.url))
    const workers = { taskScript: { filename: tasks, source: readFileSync(tasks, 'utf8') } }
    const metrics = new MetricRegistry()
    const node = NodeLink.open()
    const network = createThreadedNetwork(config, logger, node !== undefined)
    if (network !== undefined) observeNetworkThreads(network, metrics)
    const platform = nodePlatform({ logger, metrics, workers, network })
    const companions = createSidecars?.(config, platform)
    // A supervised broker does not listen for metrics itself; the supervisor serves those of all its brokers.
    const monitoring = await startMonitoring(config, platform, metrics)
    if (node === undefined) await monitoring?.listen()
    const onFatal = (error: Error) => exitOnFatal(logger, error)
    if (loaded.wasZooKeeperMode && loaded.entries !== undefined)
      await (await import('./other-brokers.ts')).watchZooKeeper(loaded.entries, config, platform, onFatal)
    const storage = await prepareStorage?.(config, platform)
    const stop = new AbortController()
    const findLocalRegistry = async () => companions?.findRegistry()
    const place = registryPlaceOf(config)
    const hasRegistry = place.urls !== undefined || companions?.hasRegistry
    const schemas = new BrokerSchemas(place, platform, findLocalRegistry)
    const starting = Broker.start({
      platform,
      config,
      unformatted: loaded.wasZooKeeperMode ? 'format' : unformatted,
      ...storage,
      workers: platform.workers,
      hasNetworkThreads: network !== undefined,
      s3ThreadModule: new URL('../s3-sdk.cjs', import.meta.url),
      onFatal,
      telemetry: monitoring?.exporter,
      stopSignal: stop.signal,
      ...(hasRegistry && { schemaIds: schemas, linkRegistries: schemas }),
    }).catch((error: unknown) => {
      if (stop.signal.aborted && error === stop.signal.reason) return undefined
      throw error
    })
    companions?.startAfter(starting)
    stopOnSignals({ starting, companions, stop, monitoring, locks, logger, node })
    const broker = await starting
    // A signal aborted the start, and its handler exits the process.
    if (broker === undefined) return
    const planLines = (await finishStart?.(broker, platform, stop.signal)) ?? []
    if (monitoring !== undefined) monitoring.broker = broker
    const companionLines = await Promise.resolve(companions?.bannerLines() ?? []).catch(async (error: unknown) => {
      if (stop.signal.aborted) {
        logger.warn({ error }, 'a companion did not start before shutdown')
        return undefined
      }
      await broker.stop()
      throw error
    })
    if (companionLines === undefined || stop.signal.aborted) return
    const networkThreads = broker.listeners.length > 0 ? (network?.threadsMax ?? 0) : 0
    const threadLines = networkThreads > 0 ? [`threads       up to ${networkThreads} for the network`] : []
    // On a terminal this log line would only repeat the banner.
    if (!(process.stdout.isTTY && process.stderr.isTTY)) logger.info({ ...factsOf(broker), networkThreads }, 'started')
    process.stdout.write(bannerOf(broker, config, monitoring, [...threadLines, ...companionLines, ...planLines]))
    if (node !== undefined) {
      // A rolling restart asks whether the broker is in sync, also if it has no metrics.
      node.serveMetrics(monitoring ?? { syncHealth: async () => broker.syncHealth })
      const [first] = broker.listeners
      node.ready({ clusterId: broker.clusterId, bootstrap: first && reachableAddressOf(first) })
    }
    limitHeapGrowth(GARBAGE_MIB)
    setTimeout(() => loadRemainingCode(logger), LOAD_REMAINING_AFTER_MS).unref()
  } catch (error) {
    for (const lock of locks) lock.release()
    process.stderr.write(`${command ?? 'ottla'}: ${maskUrlPasswords(explain(error, command ?? startCommand()))}\n`)
    process.exit(error instanceof UsageError || error instanceof TextFileError ? usageCode : exitCode.failed)
  }
}

/**
 * The delay before the broker loads its lazily imported code. It is long enough not to slow down startup or the first
 * clients.
 */
const LOAD_REMAINING_AFTER_MS = 1_000
/** More than other servers allow, because the buffers of all records count as garbage. */
const GARBAGE_MIB = 64

/**
 * Loads the code that is otherwise imported lazily, so that the broker no longer depends on files that an upgrade or a
 * build may replace.
 */
function loadRemainingCode(logger: Logger): void {
  loadHandlers().then(
    () => logger.debug({}, 'the whole program is loaded'),
    (error: unknown) => logger.warn({ error }, 'the program files have changed; restart the broker'),
  )
}

/**
 * Creates the monitoring before the broker, so that a port conflict fails early and a long recovery can be monitored.
 */
async function startMonitoring(
  config: BrokerConfig,
  platform: Platform,
  metrics: MetricRegistry,
): Promise<BrokerMonitoring | undefined> {
  if (config.metricsListen === undefined && config.metricsJmxExporterConfig !== undefined)
    throw new UsageError('metrics.jmx.exporter.config needs metrics.listen, such as metrics.listen=0.0.0.0:9404')
  if (config.metricsListen === undefined && config.otlpEndpoint === undefined) return undefined
  const { BrokerMonitoring } = await import('./monitoring/broker-monitoring.ts')
  return new BrokerMonitoring(config, platform, metrics)
}

function exitOnFatal(logger: Logger, error: Error): never {
  logger.error({ error }, 'the broker cannot continue')
  process.stderr.write(`ottla: ${error.message}\n`)
  process.exit(exitCode.failed)
}

const NO_KERNEL_LOCK = 'the data directory is locked by a lease, which keeps out Ottla but not Apache Kafka'

/**
 * Locks the log directories. A directory on a failed disk is skipped, unless it holds the metadata log or is the only
 * log directory.
 */
function lockFolders({ metadataLogDir, logDirs }: BrokerConfig, logger: Logger): FolderLock[] {
  const locks: FolderLock[] = []
  for (const folder of new Set([metadataLogDir, ...logDirs])) {
    try {
      const lock = FolderLock.take(folder, { onLost: (error) => exitOnFatal(logger, error) })
      locks.push(lock)
      if (lock.fallbackReason !== undefined) logger.warn({ folder, reason: lock.fallbackReason }, NO_KERNEL_LOCK)
    } catch (error) {
      if (!(error instanceof FolderUnusableError) || folder === metadataLogDir) {
        for (const lock of locks) lock.release()
        throw error
      }
      logger.error({ folder, error }, 'cannot use the data directory')
    }
  }
  return locks
}

/**
 * Reports warnings and returns the configuration. If the settings are invalid, prints all problems and returns
 * `undefined`.
 */
function checkConfig({ parsed, ...file }: LoadedConfig, logger: Logger): BrokerConfig | undefined {
  reportSettingsFile(file, logger)
  for (const { message, settings } of parsed.warnings) logger.warn({ settings }, message)
  if (parsed.config !== undefined) return parsed.config
  const lines = parsed.problems.map((problem) => `  ${maskUrlPasswords(problem)}\n`)
  const hint = parsed.problems.some((problem) => problem.includes(' is missing: ')) ? singleNodeHint() : ''
  process.stderr.write(`ottla: the broker cannot start with these settings:\n${lines.join('')}${hint}`)
  process.exitCode = exitCode.failed
  return undefined
}

/** Returns a hint for files that lack the settings that KRaft needs. */
function singleNodeHint(): string {
  const needed = ['process.roles', 'node.id', 'controller.listener.names', 'listeners']
  const lines = needed.map((name) => `  ${name}=${singleNodeSettings.get(name)}\n`)
  return `A file for a single node has, for example:\n${lines.join('')}  allow.insecure.listeners=false\n`
}

function factsOf({ nodeId, clusterId, listeners, controllerListeners, logDirectories }: Broker) {
  const addresses = (opened: Broker['listeners']) =>
    opened.map(({ name, host, port }) => `${name}://${addressOf(host, port)}`)
  const [forClients, forController] = [addresses(listeners), addresses(controllerListeners)]
  return { version, nodeId, clusterId, listeners: forClients, controllerListeners: forController, logDirectories }
}

function bannerOf(
  broker: Broker,
  config: BrokerConfig,
  monitoring: BrokerMonitoring | undefined,
  moreLines: readonly string[],
): string {
  const { listeners, controllerListeners } = broker
  const addresses = (opened: Broker['listeners']) =>
    opened.map(({ name, host, port }) => `${addressOf(host, port)} (${name})`).join(', ')
  const folders = broker.logDirectories.join(', ')
  return [
    `ottla ${version}  node ${broker.nodeId} of cluster ${broker.clusterId}`,
    ...(listeners.length > 0 ? [`listening on  ${addresses(listeners)}`] : []),
    ...(controllerListeners.length > 0 ? [`controller on ${addresses(controllerListeners)}`] : []),
    `data in       ${folders}${broker.isNewlyFormatted ? ' (new)' : ''}`,
    ...(monitoring?.listeners ?? []).map(({ host, port }) => `metrics on    http://${addressOf(host, port)}/metrics`),
    ...moreLines,
    ...suggestCommands(listeners, config).map((command) => `try           ${command}`),
    `ready in      ${Math.round(performance.now() - launchMs())} ms`,
    '',
  ].join('\n')
}

/**
 * Returns the launch time on the `performance` clock. It is later than the process start if `npm start` ran a build in
 * this process first.
 */
function launchMs(): number {
  return performance.getEntriesByName('ottla:launch')[0]?.startTime ?? 0
}

interface Stoppable {
  /** Resolves to `undefined` if `stop` aborted the start. */
  readonly starting: Promise<Broker | undefined>
  readonly companions: Sidecars | undefined
  readonly stop: AbortController
  readonly monitoring: BrokerMonitoring | undefined
  readonly locks: readonly FolderLock[]
  readonly logger: Logger
  readonly node: NodeLink | undefined
}

/**
 * Stops the broker on a signal. A start that is waiting for other nodes is aborted at once. A start that is working on
 * its log directories finishes first, since interrupting it would require recovery.
 */
function stopOnSignals({ starting, companions, stop: ending, monitoring, locks, logger, node }: Stoppable): void {
  let isStopping = false
  const begin = (why: LogFields) => {
    isStopping = true
    logger.info(why, 'stopping')
    ending.abort()
    const stop = async () => {
      await companions?.stop()
      await (await starting)?.stop()
      await monitoring?.stop()
    }
    stop().then(
      () => {
        for (const lock of locks) lock.release()
        logger.info({}, 'stopped')
        process.exit(exitCode.done)
      },
      (error: unknown) => {
        logger.error({ error }, 'did not stop cleanly')
        process.exit(exitCode.failed)
      },
    )
  }
  const onStop = (signal: NodeJS.Signals) => {
    if (!isStopping) begin({ signal })
  }
  const onForce = (signal: NodeJS.Signals) => {
    // A supervised broker may get the signal twice: from a service manager, and forwarded by the supervisor.
    if (node !== undefined) return
    logger.warn({ signal }, 'second stop signal; exiting at once')
    process.exit(exitCode.failed)
  }
  onStopSignal({ onStop, onForce })
  whenParentEnds(() => {
    if (!isStopping) begin({ reason: 'npm has ended' })
  })
  node?.onNodeEnded(() => {
    if (!isStopping) begin({ reason: 'the node that started it has ended' })
  })
}

/** Exits on a failed assertion or an unexpected error, because continuing could lose data. */
function exitOnBugs(logger: Logger): void {
  const onBug = (error: unknown) => {
    logger.error({ error }, 'the broker failed and exits')
    process.exit(exitCode.failed)
  }
  process.on('uncaughtException', onBug)
  process.on('unhandledRejection', onBug)
}

/** Formats a startup error, with advice if the user can fix it. Only unexpected errors include a stack. */
function explain(error: unknown, command: string): string {
  if (error instanceof ListenError && error.kind === 'address-in-use') {
    const { host, port } = error
    const other = addressOf(host, port < 50_000 ? port + 10_000 : 0).replace('*', '')
    return (
      `port ${port} is taken: another program listens on ${addressOf(host, port)}.\nStop that program, or use ` +
      `another port: ${command} --override listeners=${error.listenerName}://${other}`
    )
  }
  if (error instanceof ListenError) {
    const { listenerName, host, port } = error
    return `listener ${listenerName} cannot listen on ${addressOf(host, port)}: ${listenFailureOf(error)}`
  }
  // A network error that is not tied to a Kafka listener can only come from the metrics server.
  if (error instanceof NetworkError) {
    return `metrics.listen=${addressOf(error.host, error.port)}: ${listenFailureOf(error)}`
  }
  if (error instanceof FolderInUseError) {
    return `${error.message}.\nStop that process, or use another directory: ${command} --override log.dirs=FOLDER`
  }
  if (error instanceof KafkaError) return `${error.errorName}: ${withCauses(error)}`
  const isKnown = [StorageError, MetadataError, DiskError, UsageError, TextFileError, FolderUnusableError].some(
    (type) => error instanceof type,
  )
  // These errors are recognized by name, because their classes are loaded only if security or tiered storage is configured.
  if (isKnown || (error instanceof Error && ['SecurityConfigError', 'RemoteStorageError'].includes(error.name)))
    return (error as Error).message
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}

/** Formats an error's message, followed by those of its causes. */
function withCauses(error: Error): string {
  const { cause } = error
  return cause instanceof Error ? `${error.message} (${withCauses(cause)})` : error.message
}

/** Returns the command that started this process, for use in suggested commands. */
function startCommand(): string {
  return process.env.npm_lifecycle_event === 'start' ? 'npm start --' : 'ottla broker start'
}

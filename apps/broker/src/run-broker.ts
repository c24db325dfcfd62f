import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { exitCode } from '@ottla/app-kit/exit-code'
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
} from '@ottla/platform'
import { FolderInUseError, FolderLock, FolderUnusableError } from '@ottla/platform/folder-lock'
import { nodePlatform } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { StorageError } from '@ottla/storage'
import type { LoadedConfig } from './broker-config.ts'
import { growHeapByFixedStep } from './heap-growth.ts'
import type { BrokerMonitoring } from './monitoring/broker-monitoring.ts'
import { NodeLink } from './node-link.ts'
import { BrokerSchemas, type LocalRegistry } from './schemas/broker-schemas.ts'

/** Where `ottla-broker` and `kafka-server-start` differ from `ottla broker start`. */
export interface StartOptions {
  /** The name of the command, for messages. */
  readonly command?: string
  readonly unformatted?: 'format' | 'refuse'
  /** The exit code for a wrong command line. */
  readonly usageCode?: number
  /** Called when this process holds the data folders. */
  readonly onLocked?: (config: BrokerConfig) => void
}

/** Servers that run in the process of the broker. They start after it and stop before it. */
export interface Sidecars {
  readonly hasRegistry: boolean
  findRegistry(): Promise<LocalRegistry | undefined>
  startAfter(starting: Promise<Broker | undefined>): void
  /** Resolves when all have started. */
  bannerLines(): Promise<string[]>
  stop(): Promise<void>
}

/** How the log directories are to be opened. */
export interface StorageChoice extends Pick<StartOptions, 'unformatted'> {
  readonly clusterId?: string
}

/** The result of reading a command line and the settings. */
export interface BrokerPlan {
  readonly loaded: LoadedConfig
  readonly createSidecars?: (config: BrokerConfig, platform: Platform) => Sidecars
  /** Called when the log directories are locked and not yet opened. */
  readonly prepareStorage?: (config: BrokerConfig, platform: Platform) => Promise<StorageChoice>
}

/** Starts a broker and runs it until a signal stops it. Resolves when it is ready. Errors of `plan` are reported like its own. */
export async function runBroker(plan: (logger: Logger) => BrokerPlan, options: StartOptions = {}): Promise<void> {
  const { unformatted = 'format', usageCode = exitCode.usage, onLocked, command } = options
  const logger = createProcessLogger()
  exitOnBugs(logger)
  const level = process.env.OTTLA_LOG_LEVEL
  if (level !== undefined && !logLevels.includes(level)) {
    logger.warn({ level, expected: logLevels }, 'OTTLA_LOG_LEVEL is not a valid level; using info')
  }
  const locks: FolderLock[] = []
  try {
    const { loaded, createSidecars, prepareStorage } = plan(logger)
    const config = checkConfig(loaded, logger)
    if (config === undefined) return
    locks.push(...lockFolders(config, logger))
    onLocked?.(config)
    const tasks = fileURLToPath(new URL('../tasks.cjs', import.meta.url))
    const workers = { taskScript: { filename: tasks, source: readFileSync(tasks, 'utf8') } }
    const metrics = new MetricRegistry()
    const platform = nodePlatform({ logger, metrics, workers })
    const companions = createSidecars?.(config, platform)
    // The processes of a node have one set of metrics, which the node serves.
    const node = NodeLink.open()
    const monitoring = await startMonitoring(config, platform, metrics)
    if (node === undefined) await monitoring?.listen()
    const storage = await prepareStorage?.(config, platform)
    const onFatal = (error: Error) => exitOnFatal(logger, error)
    const stop = new AbortController()
    const registryBeside = async () => companions?.findRegistry()
    const place = registryPlaceOf(config)
    const hasRegistry = place.urls !== undefined || companions?.hasRegistry
    const starting = Broker.start({
      platform,
      config,
      unformatted,
      ...storage,
      workers: platform.workers,
      onFatal,
      telemetry: monitoring?.exporter,
      stopSignal: stop.signal,
      ...(hasRegistry && { schemaIds: new BrokerSchemas(place, platform, registryBeside) }),
    }).catch((error: unknown) => {
      if (stop.signal.aborted && error === stop.signal.reason) return undefined
      throw error
    })
    companions?.startAfter(starting)
    stopOnSignals({ starting, companions, stop, monitoring, locks, logger, node })
    const broker = await starting
    // A signal has ended the start, and ends the process.
    if (broker === undefined) return
    if (monitoring !== undefined) monitoring.broker = broker
    const companionLines = await Promise.resolve(companions?.bannerLines() ?? []).catch(async (error: unknown) => {
      if (stop.signal.aborted) {
        logger.warn({ error }, 'a program beside the broker did not start before the stop')
        return undefined
      }
      await broker.stop()
      throw error
    })
    if (companionLines === undefined || stop.signal.aborted) return
    // In a terminal the banner says the same in the next line.
    if (!(process.stdout.isTTY && process.stderr.isTTY)) logger.info(factsOf(broker), 'started')
    process.stdout.write(bannerOf(broker, config, monitoring, companionLines))
    if (node !== undefined) {
      if (monitoring !== undefined) node.serveMetrics(monitoring)
      const [first] = broker.listeners
      node.ready({ clusterId: broker.clusterId, bootstrap: first && reachableAddressOf(first) })
    }
    growHeapByFixedStep()
    setTimeout(() => loadRest(logger), LOAD_REST_AFTER_MS).unref()
  } catch (error) {
    for (const lock of locks) lock.release()
    process.stderr.write(`${command ?? 'ottla'}: ${maskUrlPasswords(explain(error, command ?? startCommand()))}\n`)
    process.exit(error instanceof UsageError || error instanceof TextFileError ? usageCode : exitCode.failed)
  }
}

/** Late enough to be in the way of no start, and of no client that has waited for it. */
const LOAD_REST_AFTER_MS = 1_000

/** From here on the broker does without the files of the program, which an upgrade or a build replaces. */
function loadRest(logger: Logger): void {
  loadHandlers().then(
    () => logger.debug({}, 'the whole program is loaded'),
    (error: unknown) => logger.warn({ error }, 'the files of the program have changed; start the broker again'),
  )
}

/** Before the broker, so that an address that is taken stops nothing half-way, and a long recovery can be watched. */
async function startMonitoring(
  config: BrokerConfig,
  platform: Platform,
  metrics: MetricRegistry,
): Promise<BrokerMonitoring | undefined> {
  if (config.metricsListen === undefined && config.otlpEndpoint === undefined) return undefined
  const { BrokerMonitoring } = await import('./monitoring/broker-monitoring.ts')
  return new BrokerMonitoring(config, platform, metrics)
}

function exitOnFatal(logger: Logger, error: Error): never {
  logger.error({ error }, 'the broker cannot go on')
  process.stderr.write(`ottla: ${error.message}\n`)
  process.exit(exitCode.failed)
}

const NO_KERNEL_LOCK = 'the data folder is locked by a lease, which keeps out Ottla but not Apache Kafka'

/** A disk that has failed takes no lock. The broker does without it, unless the metadata log is on it or it is the only one. */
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
      logger.error({ folder, error }, 'data folder cannot be used')
    }
  }
  return locks
}

/** `undefined` where the settings are wrong; then all that is wrong has been said. */
function checkConfig({ parsed, ...file }: LoadedConfig, logger: Logger): BrokerConfig | undefined {
  reportSettingsFile(file, logger)
  for (const { message, settings } of parsed.warnings) logger.warn({ settings }, message)
  if (parsed.config !== undefined) return parsed.config
  const lines = parsed.problems.map((problem) => `  ${maskUrlPasswords(problem)}\n`)
  const hint = parsed.problems.some((problem) => problem.includes(' is missing: ')) ? singleNodeHint() : ''
  process.stderr.write(`ottla: the broker does not start with these settings:\n${lines.join('')}${hint}`)
  process.exitCode = exitCode.failed
  return undefined
}

/** Files from the time of ZooKeeper lack what a node needs today. */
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
  companionLines: readonly string[],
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
    ...companionLines,
    ...firstCommandsOf(listeners, config).map((command) => `try           ${command}`),
    `ready in      ${Math.round(performance.now() - launchMs())} ms`,
    '',
  ].join('\n')
}

/** A secured listener needs a login, which only the user has. */
function firstCommandsOf(listeners: Broker['listeners'], config: BrokerConfig): string[] {
  const plain = listeners.find(({ name }) =>
    config.listeners.some((each) => each.name === name && each.securityProtocol === 'PLAINTEXT'),
  )
  if (plain !== undefined) return [`kcat -L -b ${reachableAddressOf(plain)}`]
  return listeners
    .slice(0, 1)
    .map((first) => `ottla cluster describe -b ${reachableAddressOf(first)} --command-config client.properties`)
}

/** When the program was launched, on the clock of this process: `npm start` may have built it before, in this very process. */
function launchMs(): number {
  return performance.getEntriesByName('ottla:launch')[0]?.startTime ?? 0
}

interface Stoppable {
  /** `undefined` where the start was ended by `stop`. */
  readonly starting: Promise<Broker | undefined>
  readonly companions: Sidecars | undefined
  readonly stop: AbortController
  readonly monitoring: BrokerMonitoring | undefined
  readonly locks: readonly FolderLock[]
  readonly logger: Logger
  readonly node: NodeLink | undefined
}

/**
 * A start that waits for other nodes ends at once. One that works on its folders is let come to its end: cut off, it would leave them
 * to recover.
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
    // The node passes on what a service manager sends to all processes as well.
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

/** A broken assumption or an unexpected error: going on could cost data, so the process ends. */
function exitOnBugs(logger: Logger): void {
  const onBug = (error: unknown) => {
    logger.error({ error }, 'the broker failed and exits')
    process.exit(exitCode.failed)
  }
  process.on('uncaughtException', onBug)
  process.on('unhandledRejection', onBug)
}

/** What went wrong and, where a user can do something, what. Only bugs show their stack. */
function explain(error: unknown, command: string): string {
  if (error instanceof ListenError && error.kind === 'address-in-use') {
    const { host, port } = error
    const other = addressOf(host, port < 50_000 ? port + 10_000 : 0).replace('*', '')
    return (
      `port ${port} is taken: another program listens on ${addressOf(host, port)}.\n` +
      `Stop that program, or take another port: ${command} --override listeners=${error.listenerName}://${other}`
    )
  }
  if (error instanceof ListenError) {
    const { listenerName, host, port } = error
    return `listener ${listenerName} cannot listen on ${addressOf(host, port)}: ${listenFailureOf(error)}`
  }
  // Only the server of the metrics says it without a listener's name.
  if (error instanceof NetworkError) {
    return `metrics.listen=${addressOf(error.host, error.port)}: ${listenFailureOf(error)}`
  }
  if (error instanceof FolderInUseError) {
    return `${error.message}.\nStop that process, or use another folder: ${command} --override log.dirs=FOLDER`
  }
  if (error instanceof KafkaError) return `${error.errorName}: ${withCauses(error)}`
  const isKnown = [StorageError, MetadataError, DiskError, UsageError, TextFileError, FolderUnusableError].some(
    (type) => error instanceof type,
  )
  // By name, because the class is loaded only with TLS or SASL.
  if (isKnown || (error instanceof Error && error.name === 'SecurityConfigError')) return (error as Error).message
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}

/** An error and what led to it, as long as each says something of its own. */
function withCauses(error: Error): string {
  const { cause } = error
  return cause instanceof Error ? `${error.message} (${withCauses(cause)})` : error.message
}

/** The command that started this program, for lines that a user copies. */
function startCommand(): string {
  return process.env.npm_lifecycle_event === 'start' ? 'npm start --' : 'ottla broker start'
}

import { existsSync, statSync } from 'node:fs'
import { totalmem } from 'node:os'
import { dirname } from 'node:path'
import { exitCode } from '@ottla/app-kit/exit-code'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { onStopSignal } from '@ottla/app-kit/signal-listener'
import type { BrokerConfig } from '@ottla/broker'
import { formatCluster } from '@ottla/broker/format'
import type { HttpServer } from '@ottla/http-server'
import { type Logger, NetworkError } from '@ottla/platform'
import { availableCores, NodeClock, NodeDisk, NodeRandom } from '@ottla/platform/node'
import { isAnyFormatted, readMetaProperties } from '@ottla/storage/format'
import { loadBrokerConfig } from 'ottla-broker/broker-config'
import type { Monitored } from 'ottla-broker/metrics-server'
import { parseBrokerArguments } from '../companions/broker-arguments.ts'
import { InputError } from '../errors/report.ts'
import { chooseBrokerCount } from './broker-count.ts'
import { launchBroker, type Member } from './broker-process.ts'
import { BrokerProcesses, MemberStartError } from './broker-processes.ts'
import { divideNode, folderOf, type Share, ShareError } from './divide-node.ts'
import { monitoredNode, untilInSync } from './monitored-node.ts'

export interface NodeOptions {
  readonly override?: readonly string[]
  readonly brokers?: number
}

/** Runs `ottla node start`, which supervises several brokers of one cluster until it receives a signal. */
export async function runNode(file: string | undefined, { override = [], brokers }: NodeOptions): Promise<void> {
  const args = [...(file === undefined ? [] : [file]), ...override.flatMap((text) => ['--override', text])]
  const config = configOf(args)
  const shares = sharesOf(config, brokers)
  const logger = createProcessLogger({ level: 'info' })
  const clock = new NodeClock()
  const processes = new BrokerProcesses({
    clock,
    logger,
    launch: (member) => launchBroker(process.argv[1]!, member, logger),
    onAllFailed: () => isStarted && end(exitCode.failed),
  })
  let isStarted = false
  let isEnding = false
  const end = (code: number) => {
    if (isEnding) return
    isEnding = true
    processes.stop().then(
      () => process.exit(code),
      (error: unknown) => {
        logger.error({ error }, 'did not stop cleanly')
        process.exit(exitCode.failed)
      },
    )
  }
  onStopSignal({
    signals: ['SIGTERM', 'SIGINT', 'SIGHUP'],
    onStop(signal) {
      logger.info({ signal }, 'stopping')
      end(exitCode.done)
    },
    // On a second stop signal the supervisor exits at once. The brokers complete their shutdown without it.
    onForce: () => process.exit(exitCode.failed),
  })
  restartOnSignal(processes, clock, logger)
  let metricsServer: HttpServer | undefined
  try {
    metricsServer = await serveMetrics(
      config,
      monitoredNode(processes, () => isStarted),
      logger,
    )
    await startAll(processes, shares, config, args)
    isStarted = true
    process.stdout.write(bannerOf(processes, config))
  } catch (error) {
    if (isEnding) return
    await processes.stop()
    await metricsServer?.stop()
    throw error instanceof MemberStartError ? new InputError(error.message, { cause: error }) : error
  }
}

/** Serves the combined metrics of all brokers at the `metrics.listen` address. */
async function serveMetrics({ metricsListen: address }: BrokerConfig, monitored: Monitored, logger: Logger) {
  if (address === undefined) return undefined
  const { serveMetrics } = await import('ottla-broker/metrics-server')
  return serveMetrics({ address, monitored, clock: new NodeClock(), logger }).catch((error: unknown) => {
    if (!(error instanceof NetworkError)) throw error
    throw new InputError(`metrics.listen=${address.host}:${address.port}: ${error.kind}`, { cause: error })
  })
}

function configOf(args: readonly string[]): BrokerConfig {
  const { parsed } = loadBrokerConfig(parseBrokerArguments(args))
  if (parsed.config !== undefined) return parsed.config
  throw new InputError(`the brokers cannot start with these settings:\n  ${parsed.problems.join('\n  ')}`)
}

function sharesOf(config: BrokerConfig, requested: number | undefined): Share[] {
  // Use the container's memory limit, which may be lower than the machine's memory. If there is no limit,
  // `constrainedMemory` returns 0 or more than the machine has.
  const limit = process.constrainedMemory()
  const memoryBytes = limit > 0 ? Math.min(limit, totalmem()) : totalmem()
  try {
    const count = chooseBrokerCount(config, { requested, cores: availableCores() })
    const shares = divideNode({ config, count, memoryBytes })
    if (count > 1) for (const folder of config.logDirs) rejectMountPoint(folder)
    return shares
  } catch (error) {
    if (error instanceof ShareError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

/** Rejects a log directory that is a mount point, because its sibling directories would be on a different disk. */
function rejectMountPoint(folder: string): void {
  if (!existsSync(folder) || statSync(folder).dev === statSync(dirname(folder)).dev) return
  throw new ShareError(
    `log.dirs=${folder} is a mount point, and the other brokers need directories next to it: use a directory on that disk, such as ${folder}/ottla`,
  )
}

/**
 * Formats and starts all brokers. In a new cluster the first broker starts alone, because the others need the cluster
 * id that it generates.
 */
async function startAll(
  processes: BrokerProcesses,
  shares: readonly Share[],
  config: BrokerConfig,
  args: readonly string[],
) {
  const [first, ...others] = shares.map((share) => memberOf(share, config, args))
  const known = await readMetaProperties(new NodeDisk(), config.metadataLogDir)
  let clusterId = known?.clusterId
  if (clusterId === undefined) {
    const [facts] = await processes.start([first!])
    clusterId = facts!.clusterId
  }
  for (const { id } of others) await format(config, id, clusterId)
  await processes.start(known === undefined ? others : [first!, ...others])
}

function memberOf({ id, overrides, heapMb }: Share, config: BrokerConfig, args: readonly string[]): Member {
  return {
    id,
    isController: id === config.nodeId && config.processRoles.includes('controller'),
    args: [...args, ...[...overrides].flatMap(([name, value]) => ['--override', `${name}=${value}`])],
    nodeFlags: [`--max-old-space-size=${Math.min(heapMb, HEAP_MB_MAX)}`],
  }
}

/** Node's default heap limit on a machine with plenty of memory. */
const HEAP_MB_MAX = 4096

async function format({ logDirs, metadataLogDir }: BrokerConfig, nodeId: number, clusterId: string): Promise<void> {
  const disk = new NodeDisk()
  const directories = [...new Set([metadataLogDir, ...logDirs])].map((folder) => folderOf(folder, nodeId))
  if (await isAnyFormatted(disk, directories)) return
  const random = new NodeRandom()
  // A joining broker gets its feature levels from the cluster.
  const features = new Map<string, number>()
  await formatCluster({
    disk,
    random,
    nowMs: Date.now(),
    directories,
    nodeId,
    clusterId,
    formatted: 'refuse',
    features,
  })
}

/** Performs a rolling restart on SIGUSR2. The new processes load the current code and settings. */
function restartOnSignal(processes: BrokerProcesses, clock: NodeClock, logger: Logger): void {
  let isRestarting = false
  process.on('SIGUSR2', () => {
    if (isRestarting) {
      logger.warn({}, 'a rolling restart is already in progress')
      return
    }
    isRestarting = true
    processes
      .restartInTurn((id) => untilInSync(processes, id, clock))
      .catch((error: unknown) =>
        logger.error({ error }, 'the rolling restart failed; the remaining brokers keep running'),
      )
      .finally(() => {
        isRestarting = false
      })
  })
}

function bannerOf(processes: BrokerProcesses, { metricsListen }: BrokerConfig): string {
  const { states } = processes
  const addresses = states.map(({ bootstrap }) => bootstrap)
  return [
    `${states.length === 1 ? '1 broker runs' : `${states.length} brokers run`}: ${states.map(({ id }) => id).join(', ')}`,
    `connect to    ${addresses.join()}`,
    ...(metricsListen === undefined
      ? []
      : [`metrics on    http://${metricsListen.host}:${metricsListen.port}/metrics`]),
    `restart with  kill -USR2 ${process.pid}`,
    '',
  ].join('\n')
}

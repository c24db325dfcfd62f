import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type BrokerConfig, processMetrics } from '@ottla/broker'
import type { Logger, MetricRegistry } from '@ottla/platform'
import { availableCores, ThreadedNetwork } from '@ottla/platform/node'

interface Machine {
  readonly platform: string
  readonly isSupervised: boolean
  readonly countCores: () => number
}

/** Returns the most network threads that the broker may start, or the reason why it has none. */
export function limitNetworkThreads(mode: string, { platform, isSupervised, countCores }: Machine): number | string {
  if (mode === 'off') return 'network.threads.mode is off'
  if (platform !== 'linux') return 'network threads need Linux'
  if (mode === 'on') return countCores()
  if (isSupervised) return 'ottla node start gives the other cores to other brokers'
  const cores = countCores()
  return cores > 2 ? cores - 1 : 'network threads need more than two cores'
}

/** Returns a network with threads, or `undefined` if the main thread serves all connections. */
export function createThreadedNetwork(
  config: BrokerConfig,
  logger: Logger,
  isSupervised: boolean,
): ThreadedNetwork | undefined {
  const machine = {
    platform: process.platform,
    isSupervised,
    countCores: availableCores,
  }
  const limit = limitNetworkThreads(config.networkThreadsMode, machine)
  if (typeof limit === 'string') {
    const isWanted = config.networkThreadsMode === 'on' || config.layers.static.has('num.network.threads')
    if (isWanted) logger.warn({ settings: ['num.network.threads'], reason: limit }, 'the broker has no network threads')
    return undefined
  }
  // Threads start later, and must run this version's code even if an upgrade has replaced the file.
  const filename = fileURLToPath(new URL('../network-thread.cjs', import.meta.url))
  return new ThreadedNetwork({
    logger,
    script: { filename, source: readFileSync(filename, 'utf8') },
    threadsMax: limit,
  })
}

export function observeNetworkThreads(network: ThreadedNetwork, registry: MetricRegistry): void {
  const ofEach = (read: (thread: ThreadedNetwork['threads'][number]) => number) => () =>
    network.threads.map((thread, index) => ({ labels: { thread: String(index) }, value: read(thread) }))
  registry.observeAll(
    processMetrics.networkThreadConnections,
    ofEach(({ socketCount }) => socketCount),
  )
  registry.observeAll(
    processMetrics.networkThreadBusySeconds,
    ofEach(({ busyMs }) => busyMs / 1_000),
  )
  registry.observeAll(processMetrics.networkThreadDeaths, () => [{ labels: {}, value: network.deathCount }])
}

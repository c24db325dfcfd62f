import { once } from 'node:events'
import type { ClusterAccess } from '@ottla/app-kit/cluster-access'
import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { parseListenAddress } from '@ottla/app-kit/listen-address'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { InputError, UsageError } from '@ottla/app-kit/user-errors'
import { ConfigError, type Properties } from '@ottla/connect'
import { modeOf, type RunningWorker, type WorkerOptions } from '@ottla/connect/worker'
import { readConnector } from './connector-file.ts'
import { openWorker } from './open-worker.ts'
import { withUsersFile } from './worker-properties.ts'

export interface WorkerArguments extends ClusterAccess, Pick<WorkerOptions, 'mode'> {
  readonly listen?: string
  readonly watch?: boolean
}

/** How long the process may linger after shutdown, since an abandoned task may still hold sockets or timers. */
export const EXIT_AFTER_MS = 1_000

/** Runs a worker until it receives a signal, then stops it and commits its tasks' offsets. */
export async function runConnectWorker(
  given: WorkerArguments,
  file: string,
  connectorFiles: readonly string[],
): Promise<void> {
  const connection = given.commandConfig === undefined ? {} : readProperties(given.commandConfig)
  const properties = workerProperties(given, readProperties(file), connection)
  const connectors = connectorFiles.map(readConnector)
  const mode = given.mode ?? modeOf(properties)
  if (mode === 'standalone' && properties['offset.storage.file.filename'] === undefined) {
    throw new InputError(`${file}: offset.storage.file.filename has to be set, or group.id for a distributed worker`)
  }
  if (mode === 'distributed' && connectors.length > 0)
    throw new UsageError('a distributed worker takes no connector files; use ottla connect create')
  const worker = await openWorker({ properties, connection, mode })
  limitHeapGrowth()
  await untilStopped(async (stop) => {
    try {
      await Promise.all(connectors.map((connector) => create(worker, connector)))
      process.stdout.write(`connect worker on ${worker.url}, connectors: ${worker.herder.connectorNames().length}\n`)
      if (!stop.aborted) await Promise.race([once(stop, 'abort'), worker.failed.then((error) => Promise.reject(error))])
    } finally {
      await worker.stop()
      setTimeout(() => process.exit(), EXIT_AFTER_MS).unref()
    }
  })
}

async function create(
  { herder }: RunningWorker,
  { name, settings, path, initialState }: ReturnType<typeof readConnector>,
): Promise<void> {
  await herder
    .putConnector(name, settings, { initialState: initialState === 'RUNNING' ? 'STARTED' : initialState })
    .catch((cause: unknown) => {
      throw cause instanceof ConfigError ? new InputError(`${path}: ${cause.message}`, { cause }) : cause
    })
}

function workerProperties(
  { bootstrapServer, listen, defaults, watch }: WorkerArguments,
  written: Properties,
  connection: Properties,
): Properties {
  if (listen !== undefined && parseListenAddress(listen) === undefined)
    throw new UsageError(`${listen} is not a valid HOST:PORT`)
  const protocol = /^https:/i.test(written.listeners ?? '') ? 'https' : 'http'
  return {
    ...withUsersFile(written, process.env),
    ...(defaults && { defaults }),
    ...(watch && { 'plugin.watch': 'true' }),
    'bootstrap.servers': bootstrapServer ?? written['bootstrap.servers'] ?? connection['bootstrap.servers'],
    listeners: listen === undefined ? written.listeners : `${protocol}://${listen}`,
  }
}

export function readProperties(path: string): Properties {
  return Object.fromEntries(readSettingsFile(path).entries)
}

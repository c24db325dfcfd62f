import { rmSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { onStopSignal } from '@ottla/app-kit/signal-listener'
import { Broker, ListenError } from '@ottla/broker'
import { copyBackup, readBackup, StorageToolError, verifyBackup } from '@ottla/log-tools/storage'
import { MetricRegistry } from '@ottla/platform'
import { NodeDisk, nodePlatform } from '@ottla/platform/node'
import { MemoryObjectStore, type ObjectStore, openRemoteStorage } from '@ottla/tiered-storage'
import { loadBrokerConfig } from 'ottla-broker/broker-config'
import { type OutputFormat, printOutcome, tableOf } from '../output/format.ts'
import { requireStopped } from './recover-quorum.ts'

export interface OpenBackupOptions {
  readonly port: number
  readonly workDir?: string
  readonly serverConfig?: string
}

const STORE_SETTINGS = /^(remote\.log\.storage\.|rsm\.config\.|config\.providers)/
const PARTITION_COUNTS = {
  __consumer_offsets: 'offsets.topic.num.partitions',
  __transaction_state: 'transaction.state.log.num.partitions',
  __share_group_state: 'share.coordinator.state.topic.num.partitions',
}

/** Runs `ottla backup verify`. */
export async function verify(directories: readonly string[], output: OutputFormat): Promise<void> {
  requireStopped(directories)
  const disk = new NodeDisk()
  const backup = await readBackup(disk, directories)
  const { topics, problems, notes } = await verifyBackup(disk, backup)
  const { clusterId, image } = backup
  const lines = [
    `cluster ${clusterId}, metadata up to offset ${image.offset}`,
    tableOf(topics, ['topic', 'partitions', 'missing', 'records']).trimEnd(),
    ...notes.map((note) => `note: ${note}`),
    ...problems.map((problem) => `problem: ${problem}`),
  ]
  printOutcome(lines.join('\n'), { clusterId, metadataOffset: image.offset, topics, problems, notes }, output)
  if (problems.length > 0) throw new StorageToolError('the backup is damaged or incomplete')
}

/** Runs `ottla backup open` until a signal stops it. */
export async function open(directories: readonly string[], options: OpenBackupOptions): Promise<void> {
  requireStopped(directories)
  const platform = nodePlatform({ logger: createProcessLogger(), metrics: new MetricRegistry() })
  const backup = await readBackup(platform.disk, directories)
  const given = options.serverConfig === undefined ? [] : [...readSettingsFile(options.serverConfig).entries]
  const directory = await mkdtemp(join(options.workDir ?? tmpdir(), 'ottla-backup-')).catch((error: Error) => {
    throw new StorageToolError(`the work directory cannot be used (${error.message}); choose another with --work-dir`)
  })
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  let onStop = (): void => process.exit(1)
  onStopSignal({ signals: ['SIGINT', 'SIGTERM', 'SIGHUP'], onStop: () => onStop(), onForce: () => process.exit(1) })
  const overrides = new Map([
    ...given.filter(([name]) => STORE_SETTINGS.test(name)),
    ...Object.entries(PARTITION_COUNTS).flatMap(([topic, setting]) => {
      const count = backup.image.topicsByName.get(topic)?.partitions.length
      return count === undefined ? [] : [[setting, String(count)] as const]
    }),
    ['log.dirs', directory],
    ['listeners', `PLAINTEXT://127.0.0.1:${options.port},CONTROLLER://127.0.0.1:0`],
    ['log.cleaner.enable', 'false'],
    ['auto.create.topics.enable', 'false'],
    ['offsets.retention.minutes', String(2 ** 31 - 1)],
  ])
  const { config, problems } = loadBrokerConfig({ file: undefined, overrides }).parsed
  if (config === undefined) throw new StorageToolError(problems.join('; '))
  await copyBackup(platform, backup, { directory, nodeId: config.nodeId })
  const remote = config.remoteLogStorageSystemEnable
    ? await openRemoteStorage({ platform, settings: config.layers.static })
    : undefined
  const objects = remote && withoutWrites(remote.objects, new MemoryObjectStore(platform.clock))
  const broker = await Broker.start({ platform, config, unformatted: 'refuse', objects }).catch((error: unknown) => {
    throw error instanceof ListenError
      ? new StorageToolError(`port ${options.port} cannot be used; choose another with --port`)
      : error
  })
  const missing = backup.partitions.filter(({ directories: found }) => found.length === 0).length
  if (missing > 0) process.stderr.write(`warning: ${missing} partitions are not in this backup, and appear empty\n`)
  process.stdout.write(`the backup is open at 127.0.0.1:${broker.listeners[0]!.port}; Ctrl-C closes it\n`)
  await new Promise<void>((resolve) => {
    onStop = resolve
  })
  await broker.stop()
  remote?.close()
}

/** Reads from `store`. The broker's few writes, such as its check at startup, go to `scratch`, as do its deletions. */
function withoutWrites(store: ObjectStore, scratch: ObjectStore): ObjectStore {
  const written = new Set<string>()
  return {
    location: `${store.location} (read only)`,
    isFileSystem: true,
    get: (key, range, signal) => (written.has(key) ? scratch : store).get(key, range, signal),
    list: (prefix, signal) => store.list(prefix, signal),
    put: (key, content) => scratch.put(key, content).then(() => void written.add(key)),
    delete: (key) => scratch.delete(key),
  }
}

import { existsSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import type { BrokerPlace, BrokerProgram } from './broker-program.ts'
import { runProgram } from './child-program.ts'
import { findJava, kafkaJars } from './java.ts'
import { kafkaArchiveFlags, QUICK_START_FLAGS, START_SCRIPT_FLAGS, writeLogSettings } from './kafka-program.ts'
import { networkThreadFlags, ottla, ottlaFile } from './ottla-program.ts'

export interface ClusterNodeOptions {
  readonly id: number
  /** A combined node needs two ports: the first for clients and the second for its controller. */
  readonly role: 'broker' | 'controller' | 'broker,controller'
  readonly clusterId: string
  /** Controller ports by node ID. */
  readonly controllerPorts: ReadonlyMap<number, number>
  /** Returns the address of a node. Defaults to loopback. */
  readonly hostOf?: (id: number) => string
  /** The release whose feature levels the cluster is formatted with. Defaults to the newest supported. */
  readonly release?: string
  /** The voters of a dynamic quorum (KIP-853), as `id@host:port:directory,...`. */
  readonly initialControllers?: string
  /** A directory with more jars for an Apache Kafka node. */
  readonly extraJars?: string | undefined
  /**
   * Whether an Apache Kafka node gets the JVM flags of Kafka's start script. Otherwise it has a small heap and no
   * optimizing compiler, so it starts sooner but runs much slower.
   */
  readonly isForBenchmark?: boolean
}

/**
 * Describes an Ottla cluster node, whose directory is formatted before the first start. `fileOf` is called on each
 * start, so that the node can restart with another build.
 */
export function ottlaNode(options: ClusterNodeOptions, fileOf: () => string = ottlaFile): BrokerProgram {
  const base = ottla()
  return {
    name: `ottla ${options.role} ${options.id}`,
    settings: {},
    portCount: listenersOf(options).length,
    async prepare(place) {
      await base.prepare(place)
      await prepareNode(place, options, (args) => runProgram(process.execPath, [fileOf(), 'storage', ...args]))
    },
    command: (place) => ({
      file: process.execPath,
      args: [fileOf(), 'broker', 'start', propertiesFile(place), ...networkThreadFlags()],
    }),
  }
}

/** Describes an Apache Kafka cluster node. */
export async function kafkaNode(version: string, options: ClusterNodeOptions): Promise<BrokerProgram> {
  const { java } = await findJava()
  const folders = [await kafkaJars(version), ...(options.extraJars === undefined ? [] : [options.extraJars])]
  const classPath = folders.map((folder) => join(folder, '*')).join(delimiter)
  const quickStart = [...QUICK_START_FLAGS, ...(options.isForBenchmark ? [] : await kafkaArchiveFlags(version))]
  return {
    name: `kafka ${version} ${options.role} ${options.id}`,
    settings: {},
    portCount: listenersOf(options).length,
    async prepare(place) {
      writeLogSettings(place)
      const storageTool = [...quickStart, '-cp', classPath, 'kafka.tools.StorageTool']
      // Format one node at a time, because each JVM uses all available CPU.
      const storage: StorageProgram = (args) => runProgram(java, [...storageTool, ...args], { timeoutMs: 180_000 })
      formatting = formatting.catch(() => {}).then(() => prepareNode(place, options, storage))
      await formatting
    },
    command: (place) => ({
      file: java,
      args: [
        ...(options.isForBenchmark ? START_SCRIPT_FLAGS : ['-Xmx256M', '-Xms64M', ...quickStart]),
        `-Dlog4j.configuration=file:${join(place.folder, 'log4j.properties')}`,
        `-Dlog4j2.configurationFile=${join(place.folder, 'log4j2.properties')}`,
        ...['-cp', classPath, 'kafka.Kafka', propertiesFile(place)],
      ],
    }),
  }
}

let formatting: Promise<void> = Promise.resolve()

type StorageProgram = (args: readonly string[]) => Promise<{ code: number; stdout: Buffer; stderr: string }>

async function prepareNode(place: BrokerPlace, options: ClusterNodeOptions, storage: StorageProgram): Promise<void> {
  writeFileSync(propertiesFile(place), propertiesOf(place, options))
  if (existsSync(join(place.folder, 'data', 'meta.properties'))) return
  const release = options.release === undefined ? [] : ['--release-version', options.release]
  const isDynamic = options.initialControllers !== undefined && options.role !== 'broker'
  const voters = isDynamic ? ['--initial-controllers', options.initialControllers!] : []
  const format = ['format', '--cluster-id', options.clusterId, '--config', propertiesFile(place), ...release, ...voters]
  const { code, stdout, stderr } = await storage(format)
  if (code !== 0) throw new Error(`${options.role} ${options.id} could not be formatted: ${stdout}${stderr}`)
}

function propertiesFile({ folder }: BrokerPlace): string {
  return join(folder, 'server.properties')
}

function listenersOf({ role }: ClusterNodeOptions): string[] {
  return role.split(',').map((one) => (one === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'))
}

function propertiesOf(place: BrokerPlace, options: ClusterNodeOptions): string {
  const { role, id, controllerPorts, initialControllers, hostOf = () => '127.0.0.1' } = options
  const addresses = [...controllerPorts].map(([voter, port]) => ({ voter, address: `${hostOf(voter)}:${port}` }))
  const quorum =
    initialControllers === undefined
      ? { 'controller.quorum.voters': addresses.map(({ voter, address }) => `${voter}@${address}`).join() }
      : { 'controller.quorum.bootstrap.servers': addresses.map(({ address }) => address).join() }
  const settings = {
    'process.roles': role,
    'node.id': id,
    listeners: listenersOf(options)
      .map((name, index) => `${name}://${hostOf(id)}:${place.ports[index]}`)
      .join(),
    'controller.listener.names': 'CONTROLLER',
    ...quorum,
    'log.dirs': join(place.folder, 'data'),
    ...place.settings,
  }
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('')
}

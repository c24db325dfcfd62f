import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { delimiter, join } from 'node:path'
import { connect } from '@ottla/client'
import { adopt, BrokerProcess, type BrokerProgram, kafkaTieringJars, workspaceFolder } from '@ottla/rig'
import { AIVEN_CLASS } from '@ottla/tiered-storage'
import { startMinio } from '@ottla/tiered-storage/testing'
import type { Contestant } from '../contest.ts'
import { type CommonOptions, parentFolderOf, settingsOf } from '../options.ts'

type Settings = Readonly<Record<string, string>>

const MIB = 1024 * 1024
const READY_WITHIN_MS = 300_000

const common: Settings = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '100',
  'log.segment.delete.delay.ms': '0',
}

/**
 * Both brokers use Aiven's layout in their working directory. The cache is large enough for the plug-in to prefetch for all
 * consumers. Ottla reads plain files through the page cache instead.
 */
export const directoryStore: Settings = {
  'remote.log.storage.manager.class.name': AIVEN_CLASS,
  'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
  'rsm.config.storage.root': '.',
  'rsm.config.key.prefix': 'store/',
  'rsm.config.chunk.size': String(4 * MIB),
  'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.MemoryChunkCache',
  'rsm.config.fetch.chunk.cache.size': String(256 * MIB),
  'rsm.config.fetch.chunk.cache.prefetch.max.size': String(16 * MIB),
}

/** Adds Aiven's plug-in to the class path of an Apache Kafka broker. Other programs are returned unchanged. */
export async function withPlugIn(program: BrokerProgram, kafkaVersion: string): Promise<BrokerProgram> {
  if (!program.name.startsWith('kafka')) return program
  const jars = join(await kafkaTieringJars(kafkaVersion), '*')
  return {
    ...program,
    command(place) {
      const { args, ...command } = program.command(place)
      return { ...command, args: args.map((arg, index) => (args[index - 1] === '-cp' ? arg + delimiter + jars : arg)) }
    },
  }
}

/** Runs `use` with the settings for a new MinIO, behind a proxy that adds `delayMs` to each request if that is not 0. */
export async function withS3(delayMs: number, use: (store: Settings) => Promise<void>): Promise<void> {
  const minio = await startMinio()
  const script = join(workspaceFolder(), 'tools/bench/drivers/delay-proxy.mjs')
  const proxy =
    delayMs === 0 ? undefined : spawn(process.execPath, [script, new URL(minio.endpoint).port, String(delayMs)])
  try {
    if (proxy !== undefined) adopt(proxy)
    const endpoint =
      proxy === undefined ? minio.endpoint : `http://127.0.0.1:${Number(await once(proxy.stdout, 'data'))}`
    await use(await minio.createStore('bench', endpoint))
  } finally {
    proxy?.kill()
    await minio.stop()
  }
}

export async function withTieredBroker(
  program: BrokerProgram,
  store: Settings,
  options: CommonOptions,
  use: (contestant: Contestant, broker: BrokerProcess) => Promise<void>,
): Promise<void> {
  const settings = { ...common, ...store, ...settingsOf(options) }
  const broker = await BrokerProcess.launch(program, {
    settings,
    readyWithinMs: READY_WITHIN_MS,
    ...parentFolderOf(options),
  })
  try {
    const client = await connect({ bootstrapServers: broker.bootstrap, clientId: 'bench' })
    await use({ name: broker.name, target: broker, pid: broker.pid, client }, broker).finally(() => client.close())
  } finally {
    await broker.dispose()
  }
}

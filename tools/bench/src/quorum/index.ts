import { randomUUID } from 'node:crypto'
import { type Client, connect, succeeded } from '@ottla/client'
import { incrementalAlterConfigsApi, metadataApi } from '@ottla/protocol/messages'
import { memoryOf, ToolError } from '@ottla/rig'
import { Pipeline } from '../load/pipeline.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'
import { BenchCluster, CLUSTER_ID } from './bench-cluster.ts'
import { MetadataOnlyBroker } from './metadata-only-broker.ts'

export interface QuorumOptions extends CommonOptions {
  readonly topics: number
  readonly changes: number
  readonly partitions: number
  readonly only?: readonly string[]
}

export const quorumColumns: readonly Column[] = [
  { measure: 'tookMs', title: 'took ms', digits: 0, better: 'less' },
  { measure: 'perSecond', title: 'per s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

interface Row {
  readonly name: string
  run(cluster: BenchCluster, options: QuorumOptions): Promise<Measures>
}

/** Measures controller failover and metadata changes with three controllers and two brokers. */
export async function benchQuorum(options: QuorumOptions, onRound: (round: Round) => void): Promise<void> {
  const makes = makesOf(options)
  const startRow = { name: `a start with ${options.partitions} partitions` }
  const chosen = chooseRows([...rows(options), startRow], options)
  const wanted = chosen.filter((row): row is Row => row !== startRow)
  const clusters: BenchCluster[] = []
  try {
    for (const kafkaVersion of wanted.length === 0 ? [] : makes) {
      clusters.push(
        await BenchCluster.launch({ kafkaVersion, controllerCount: 3, brokerCount: 2, settings: settingsOf(options) }),
      )
    }
    for (const { name, run } of wanted) {
      for (let round = 0; round < options.rounds; round++) {
        for (const cluster of inTurn(clusters, round)) {
          onRound({ row: name, broker: cluster.name, measures: await run(cluster, options) })
        }
      }
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.dispose()))
  }
  if (!chosen.includes(startRow)) return
  for (let round = 0; round < options.rounds; round++) {
    for (const kafkaVersion of inTurn(makes, round)) {
      const { broker, measures } = await startWithPartitions(kafkaVersion, options)
      onRound({ row: startRow.name, broker, measures })
    }
  }
}

/** Lists the implementations to benchmark: undefined for Ottla, and a version for Apache Kafka. */
export function makesOf({ bootstrap, peer, kafkaVersion }: CommonOptions): (string | undefined)[] {
  if (bootstrap !== undefined) throw new ToolError('this command starts its clusters itself and takes no --bootstrap')
  if (peer !== undefined && peer !== 'kafka') throw new ToolError('the only peer of this command is kafka')
  return peer === undefined ? [undefined] : [undefined, kafkaVersion]
}

function rows({ topics }: QuorumOptions): Row[] {
  return [
    { name: 'a new leader after kill -9', run: (cluster) => change(cluster, 'kill') },
    { name: 'a new leader after a stop', run: (cluster) => change(cluster, 'stop') },
    { name: `${topics} topics in one request`, run: createAtOnce },
    { name: `${topics} topics one by one`, run: createOneByOne },
    { name: 'settings changed', run: alter },
    { name: 'known to the other broker', run: learn },
  ]
}

/** Measures the time from signalling the leader until another controller reports a new leader. */
async function change(cluster: BenchCluster, ending: 'kill' | 'stop'): Promise<Measures> {
  const leader = await cluster.leader()
  const node = cluster.controllers.get(leader)!
  const startedAt = performance.now()
  const ended = node[ending]()
  await cluster.leader(leader)
  const tookMs = performance.now() - startedAt
  await ended
  await node.start()
  // Wait for the quorum to recover before the next round.
  await cluster.leader()
  return { tookMs }
}

async function createAtOnce(cluster: BenchCluster, { topics }: QuorumOptions): Promise<Measures> {
  return withClient(cluster, async (client) => {
    const named = Array.from({ length: topics }, () => ({ name: randomUUID(), partitions: 1, replicationFactor: 1 }))
    const startedAt = performance.now()
    const outcomes = await client.admin.topics.create(named)
    const tookMs = performance.now() - startedAt
    const failed = outcomes.find(({ error }) => error !== undefined)
    if (failed !== undefined) throw failed.error
    succeeded(await client.admin.topics.delete(named.map(({ name }) => name)))
    return { tookMs }
  })
}

async function createOneByOne(cluster: BenchCluster, { topics }: QuorumOptions): Promise<Measures> {
  return withClient(cluster, async (client) => {
    const names = Array.from({ length: topics }, () => randomUUID())
    const latencies = new Latencies()
    const startedAt = performance.now()
    for (const name of names) {
      const askedAt = performance.now()
      succeeded(await client.admin.topics.create([{ name, partitions: 1, replicationFactor: 1 }]))
      latencies.add(performance.now() - askedAt)
    }
    const tookMs = performance.now() - startedAt
    succeeded(await client.admin.topics.delete(names))
    return { tookMs, ...latencies.summary() }
  })
}

const ALTER_VERSION = 1
const ALTER_PIPELINES = 100
const TOPIC = 2
const SET = 0

/** Measures metadata changes over many connections, each with one change in flight. */
async function alter(cluster: BenchCluster, { changes }: QuorumOptions): Promise<Measures> {
  return withClient(cluster, async (client) => {
    const name = randomUUID()
    succeeded(await client.admin.topics.create([{ name, partitions: 1, replicationFactor: 1 }]))
    const pipelines = await Promise.all(
      Array.from({ length: ALTER_PIPELINES }, () => Pipeline.open(cluster.brokers[0]!)),
    )
    const latencies = new Latencies()
    let count = 0
    const startedAt = performance.now()
    const run = async (pipeline: Pipeline) => {
      while (count < changes) {
        count += 1
        const configs = [{ name: 'retention.ms', configOperation: SET, value: String(1_000_000 + count) }]
        const askedAt = performance.now()
        const { responses } = await pipeline.ask(incrementalAlterConfigsApi, ALTER_VERSION, {
          resources: [{ resourceType: TOPIC, resourceName: name, configs }],
        })
        if (responses[0]?.errorCode !== 0) throw new Error(`a setting was rejected: ${responses[0]?.errorMessage}`)
        latencies.add(performance.now() - askedAt)
      }
    }
    await Promise.all(pipelines.map(run))
    const seconds = (performance.now() - startedAt) / 1000
    for (const pipeline of pipelines) pipeline.close()
    succeeded(await client.admin.topics.delete([name]))
    return { perSecond: changes / seconds, ...latencies.summary() }
  })
}

const METADATA_VERSION = 9
const LEARN_COUNT = 100

/** Measures the time from one broker's CreateTopics response until the other broker knows the topic. */
async function learn(cluster: BenchCluster): Promise<Measures> {
  const [first, second] = cluster.brokers
  const client = await connect({ bootstrapServers: first!.bootstrap })
  const pipeline = await Pipeline.open(second!)
  const latencies = new Latencies()
  try {
    for (let index = 0; index < LEARN_COUNT; index += 1) {
      const name = randomUUID()
      succeeded(await client.admin.topics.create([{ name, partitions: 1, replicationFactor: 1 }]))
      const answeredAt = performance.now()
      for (;;) {
        const asked = { topics: [{ name }], allowAutoTopicCreation: false }
        const { topics } = await pipeline.ask(metadataApi, METADATA_VERSION, asked)
        if (topics[0]?.errorCode === 0) break
      }
      latencies.add(performance.now() - answeredAt)
    }
    return latencies.summary()
  } finally {
    pipeline.close()
    await client.close()
  }
}

/** Measures the startup of one controller with many partitions, whose broker exists only in the metadata. */
async function startWithPartitions(
  kafkaVersion: string | undefined,
  { partitions, ...options }: QuorumOptions,
): Promise<{ broker: string; measures: Measures }> {
  const settings = {
    // Snapshot often, so that the restarted controller loads all metadata from a snapshot.
    'metadata.log.max.snapshot.interval.ms': '5000',
    'broker.session.timeout.ms': '3600000',
    ...settingsOf(options),
  }
  const cluster = await BenchCluster.launch({ kafkaVersion, controllerCount: 1, brokerCount: 0, settings })
  try {
    const controller = cluster.controllers.get(1)!
    const broker = await MetadataOnlyBroker.register(controller, CLUSTER_ID)
    const topic = await broker.createPartitions(partitions)
    await broker.untilSnapshot(controller.folder)
    broker.close()
    await controller.kill()
    const startedAt = performance.now()
    await controller.start()
    await MetadataOnlyBroker.untilKnown(controller, topic)
    const tookMs = performance.now() - startedAt
    const { residentBytes } = await memoryOf(controller.pid)
    return { broker: cluster.name, measures: { tookMs, residentMb: residentBytes / 1024 / 1024 } }
  } finally {
    await cluster.dispose()
  }
}

async function withClient<T>(cluster: BenchCluster, job: (client: Client) => Promise<T>): Promise<T> {
  const client = await connect({ bootstrapServers: cluster.brokers[0]!.bootstrap, retryTimeoutMs: 60_000 })
  try {
    return await job(client)
  } finally {
    await client.close()
  }
}

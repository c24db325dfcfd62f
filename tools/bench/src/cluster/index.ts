import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'
import { type BrokerProcess, cpuSecondsOf } from '@ottla/rig'
import { settleDisk } from '../contest.ts'
import { Pipeline } from '../load/pipeline.ts'
import { type LoadResult, runProduceLoad } from '../load/produce-load.ts'
import { type BuiltBatch, buildBatches } from '../load/workload.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from '../options.ts'
import { BenchCluster, FIRST_BROKER_ID } from '../quorum/bench-cluster.ts'
import { makesOf } from '../quorum/index.ts'
import type { Column, Measures, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'
import { untilAll, untilKnown } from './topic-metadata.ts'

export interface ClusterOptions extends CommonOptions {
  readonly bytes: number
  readonly batchBytes: number
  /** The number of partitions that change leader at once. */
  readonly partitions: number
  /** The number of partitions that the restarted or idle broker follows. */
  readonly followed: number
  readonly only?: readonly string[]
}

export const clusterColumns: readonly Column[] = [
  { measure: 'mbPerSecond', title: 'MB/s', digits: 0, better: 'more' },
  { measure: 'perSecond', title: 'writes/s', digits: 0, better: 'more' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 1, better: 'less' },
  { measure: 'share', title: '% of one', digits: 0, better: 'more' },
  { measure: 'tookMs', title: 'took ms', digits: 0, better: 'less' },
  { measure: 'corePercent', title: '% of a core', digits: 1, better: 'less' },
]

/** A three-broker cluster, and a client for unmeasured setup. */
interface Stage {
  readonly cluster: BenchCluster
  readonly client: Client
  readonly options: ClusterOptions
  readonly batches: readonly BuiltBatch[]
  /** Topics that later rounds reuse, because creating them is slow. */
  readonly topics: Map<string, string>
}

interface Row {
  readonly name: string
  run(stage: Stage): Promise<Measures>
}

const [FIRST, SECOND, THIRD] = [0, 1, 2].map((index) => FIRST_BROKER_ID + index) as [number, number, number]
const TOGETHER = 100
const LOAD_PARTITIONS = 9
const IDLE_MS = 10_000
const WRITE_MS = 3_000

/** Measures replication cost and failover time with three brokers and a controller on this machine. */
export async function benchCluster(options: ClusterOptions, onRound: (round: Round) => void): Promise<void> {
  const wanted = chooseRows(rowsOf(options), options)
  const batches = await buildBatches({ name: '', recordBytes: 1_000, compression: 'none' }, options.batchBytes, 8)
  const stages: Stage[] = []
  try {
    for (const kafkaVersion of makesOf(options)) {
      const settings = { 'auto.leader.rebalance.enable': 'false', ...settingsOf(options) }
      const cluster = await BenchCluster.launch({ kafkaVersion, controllerCount: 1, brokerCount: 3, settings })
      const bootstrapServers = cluster.brokers.map(({ bootstrap }) => bootstrap).join()
      stages.push({
        cluster,
        client: await connect({ bootstrapServers, retryTimeoutMs: 300_000 }),
        options,
        batches,
        topics: new Map(),
      })
    }
    for (const { name, run } of wanted) {
      for (let round = 0; round < options.rounds; round++) {
        for (const stage of inTurn(stages, round)) {
          onRound({ row: name, broker: stage.cluster.name, measures: await run(stage) })
        }
      }
      await Promise.all(stages.map(removeTopics))
    }
  } finally {
    await Promise.all(stages.map(({ client }) => client.close()))
    await Promise.all(stages.map(({ cluster }) => cluster.dispose()))
  }
}

function rowsOf({ partitions, followed }: ClusterOptions): Row[] {
  return [
    { name: 'acks=all, min ISR 2', run: produce },
    { name: 'a new leader after a stop', run: (stage) => stopLeader(stage, TOGETHER) },
    { name: `${partitions} new leaders after a stop`, run: (stage) => stopLeader(stage, partitions) },
    { name: `back in ${followed} ISRs after a restart`, run: restartFollower },
    { name: `an idle follower of ${followed}`, run: idleFollower },
    { name: 'one busy partition', run: (stage) => writeBesideIdle(stage, 0) },
    { name: `one busy partition and ${partitions} idle`, run: (stage) => writeBesideIdle(stage, partitions) },
  ]
}

/**
 * Produces the same amount of data to one broker with `acks=1`, and then with `acks=all` to three brokers that each
 * lead a third of the partitions and follow the rest.
 */
async function produce(stage: Stage): Promise<Measures> {
  const { options } = stage
  const one = await fill(stage, [{ ids: [FIRST], partitions: LOAD_PARTITIONS, bytes: options.bytes }], 1)
  const third = { partitions: LOAD_PARTITIONS / 3, bytes: options.bytes / 3 }
  const orders = [
    [FIRST, SECOND, THIRD],
    [SECOND, THIRD, FIRST],
    [THIRD, FIRST, SECOND],
  ]
  const all = await fill(
    stage,
    orders.map((ids) => ({ ids, ...third })),
    -1,
  )
  return { ...all, share: (100 * all.mbPerSecond) / one.mbPerSecond }
}

interface Part {
  /** The replicas of the partitions. The first is the leader. */
  readonly ids: readonly number[]
  readonly partitions: number
  readonly bytes: number
}

const CONNECTIONS = 6

async function fill({ cluster, client, batches }: Stage, parts: readonly Part[], acks: number) {
  const configs = { 'min.insync.replicas': String(Math.min(2, parts.length)), 'file.delete.delay.ms': '1000' }
  const topics = parts.map(({ ids, partitions }) => ({
    name: randomUUID(),
    assignment: Array.from({ length: partitions }, () => ids),
    configs,
  }))
  succeeded(await client.admin.topics.create(topics))
  for (const { name, assignment } of topics) {
    await untilKnown(cluster.brokers, name, assignment.length)
    // Wait for the partitions' leaders, because the load generator does not retry.
    await Promise.all(assignment.map((_, partition) => client.admin.partitions.bounds({ topic: name, partition })))
  }
  await settleDisk()
  const startedAt = performance.now()
  const results = await Promise.all(
    parts.map(({ ids, partitions, bytes }, index): Promise<LoadResult> => {
      const connections = CONNECTIONS / parts.length
      const load = { topic: topics[index]!.name, partitions, batches, connections, inFlight: 5, acks, bytes }
      return runProduceLoad(brokerOf(cluster, ids[0]!), { ...load, isIdempotent: false })
    }),
  )
  const seconds = (performance.now() - startedAt) / 1000
  succeeded(await client.admin.topics.delete(topics.map(({ name }) => name)))
  const bytes = results.reduce((sum, { valueBytes }) => sum + valueBytes, 0)
  const latencies = new Latencies()
  for (const result of results) latencies.addAll(result.latencies)
  return { mbPerSecond: bytes / 1e6 / seconds, p99Ms: latencies.summary().p99Ms }
}

/** Measures the time from sending SIGTERM to the leader until another broker reports new leaders for all partitions. */
async function stopLeader(stage: Stage, count: number): Promise<Measures> {
  const { cluster } = stage
  const topic = await topicOn(stage, count, [THIRD, FIRST])
  const pipeline = await Pipeline.open(brokerOf(cluster, FIRST))
  const stopping = brokerOf(cluster, THIRD)
  const startedAt = performance.now()
  const stopped = stopping.stop()
  await untilAll(pipeline, topic, ({ leaderId }) => leaderId === FIRST)
  const tookMs = performance.now() - startedAt
  await stopped
  await stopping.start()
  await untilAll(pipeline, topic, ({ isrNodes }) => isrNodes.length === 2)
  pipeline.close()
  // Restore the preferred leaders for the next round.
  await stage.client.admin.partitions.electLeaders('preferred')
  return { tookMs }
}

/** Measures the time from a follower's process start until it is in every ISR. */
async function restartFollower(stage: Stage): Promise<Measures> {
  const { cluster, options } = stage
  const topic = await topicOn(stage, options.followed, [FIRST, THIRD])
  const pipeline = await Pipeline.open(brokerOf(cluster, FIRST))
  const follower = brokerOf(cluster, THIRD)
  await follower.stop()
  await untilAll(pipeline, topic, ({ isrNodes }) => isrNodes.length === 1)
  const startedAt = performance.now()
  await follower.start()
  await untilAll(pipeline, topic, ({ isrNodes }) => isrNodes.length === 2)
  const tookMs = performance.now() - startedAt
  pipeline.close()
  return { tookMs }
}

async function idleFollower(stage: Stage): Promise<Measures> {
  await topicOn(stage, stage.options.followed, [FIRST, THIRD])
  const { pid } = brokerOf(stage.cluster, THIRD)
  // Let background work from startup and topic creation finish.
  await delay(IDLE_MS / 2)
  const [before, startedAt] = [await cpuSecondsOf(pid), performance.now()]
  await delay(IDLE_MS)
  const seconds = (performance.now() - startedAt) / 1000
  return { corePercent: (100 * ((await cpuSecondsOf(pid)) - before)) / seconds }
}

/** Writes one record at a time with `acks=all`, so that each waits for two fetches of the follower. */
async function writeBesideIdle(stage: Stage, idleCount: number): Promise<Measures> {
  const topic = await topicOn(stage, idleCount + 1, [FIRST, THIRD])
  const producer = stage.client.producer({ lingerMs: 0 })
  const record = { partition: 0, value: 'x'.repeat(200) }
  const write = async () => {
    const latencies = new Latencies()
    let count = 0
    for (const endMs = performance.now() + WRITE_MS; performance.now() < endMs; count++) {
      const startMs = performance.now()
      await producer.send(topic, [record])
      latencies.add(performance.now() - startMs)
    }
    return { perSecond: (1000 * count) / WRITE_MS, p99Ms: latencies.summary().p99Ms }
  }
  // The first run warms up.
  return write()
    .then(write)
    .finally(() => producer.close())
}

const PARTITIONS_PER_REQUEST = 1_000

/** Returns a topic whose partitions all have the same replicas, creating it on first use. */
async function topicOn({ client, cluster, topics }: Stage, count: number, ids: readonly number[]): Promise<string> {
  const key = `${count} ${ids.join()}`
  const known = topics.get(key)
  if (known !== undefined) return known
  const name = randomUUID()
  const assignmentOf = (size: number) => Array.from({ length: size }, () => ids)
  const first = Math.min(count, PARTITIONS_PER_REQUEST)
  succeeded(await client.admin.topics.create([{ name, assignment: assignmentOf(first) }]))
  for (let made = first; made < count;) {
    const more = Math.min(PARTITIONS_PER_REQUEST, count - made)
    made += more
    succeeded(
      await client.admin.topics.createPartitions([{ topic: name, count: made, assignment: assignmentOf(more) }]),
    )
  }
  const pipeline = await Pipeline.open(brokerOf(cluster, FIRST))
  await untilAll(
    pipeline,
    name,
    ({ isrNodes, leaderId }) => isrNodes.length === ids.length && leaderId === ids[0],
    count,
  )
  pipeline.close()
  topics.set(key, name)
  return name
}

async function removeTopics({ client, topics }: Stage): Promise<void> {
  const names = [...topics.values()]
  topics.clear()
  if (names.length > 0) succeeded(await client.admin.topics.delete(names))
}

function brokerOf({ brokers }: BenchCluster, id: number): BrokerProcess {
  return brokers[id - FIRST_BROKER_ID]!
}

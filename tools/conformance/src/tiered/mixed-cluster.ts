import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import type { Client } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { alterPartitionReassignmentsApi, createTopicsApi, listOffsetsApi } from '@ottla/protocol/messages'
import { kafkaTieringJars } from '@ottla/rig'
import { BrokerCluster, until } from '../cluster/broker-cluster.ts'
import { viewPartition } from '../view/partition-view.ts'
import type { OnStep } from './recording.ts'

export const LAYOUTS = ['aiven', 'aiven-zstd', 'local'] as const
export type Layout = (typeof LAYOUTS)[number]

/** Aiven's plug-in needs a class that Kafka 4.4 no longer has. */
const KAFKA_VERSION = '4.3.1'
const TOPIC = 'orders'
const [EARLIEST_LOCAL, LATEST] = [-4, -1]
const TOPIC_SETTINGS = {
  'remote.storage.enable': 'true',
  'local.retention.bytes': '1',
  'retention.ms': '-1',
  'min.insync.replicas': '1',
  // A segment rolls when its index is full, which is the only way to get segments below 1 MiB.
  'segment.index.bytes': '72',
  'index.interval.bytes': '500',
}

/**
 * Lets an Ottla and a Kafka broker take turns in leading a tiered topic. Each has to start a replica from the other's
 * remote segments, and to serve them. Finally Kafka takes over Ottla's log directory.
 */
export async function judgeMixedTiering(layout: Layout, onStep: OnStep): Promise<void> {
  const store = mkdtempSync(join(tmpdir(), 'ottla-store-'))
  const cluster = await BrokerCluster.launch({
    kafkaVersion: KAFKA_VERSION,
    extraJars: await kafkaTieringJars(KAFKA_VERSION),
    controller: 'ottla',
    brokers: ['ottla', 'kafka'],
    settings: settingsFor(layout, store),
  })
  try {
    const client = await cluster.client()
    const committed: string[] = []
    const step = async (name: string, act: () => Promise<unknown>) => {
      await act()
      onStep(layout, name, await compareRecords(client, committed))
    }
    const assign = (replicas: number[]) => reassign(cluster, replicas)
    await createTopic(client)
    await step('Ottla tiers a topic', () => writeAndTier(client, committed))
    await step("Kafka starts a replica from Ottla's segments and serves them", () => assign([2, 1]))
    await step('Kafka tiers more of it', () => writeAndTier(client, committed))
    await step("Ottla starts a replica from Kafka's segments and serves them", async () => {
      await assign([2])
      await assign([1, 2])
    })
    await step('Ottla tiers more of it', () => writeAndTier(client, committed))
    await step("Kafka takes over Ottla's log directory", async () => {
      await assign([1])
      await cluster.replace(1, 'kafka', 'same')
      await cluster.settle()
      // Until then, Kafka fails a remote read with an error that clients do not retry.
      await until('Kafka has loaded its remote metadata', () =>
        compareRecords(client, committed).then(
          () => [],
          (error: unknown) => {
            if (error instanceof KafkaError && error.errorName === 'UNKNOWN_SERVER_ERROR') return [String(error)]
            throw error
          },
        ),
      )
    })
    await step('Kafka tiers more of it', () => writeAndTier(client, committed))
    await client.admin.topics.delete([TOPIC])
    await until('the segments of the deleted topic are gone', async () =>
      readdirSync(store, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.log')),
    )
    onStep(layout, 'Kafka deletes the segments of both', [])
  } catch (error) {
    const outputs = cluster.nodes.map(({ name, output }) => `${name}:\n${output}`)
    const evidence = await keepEvidence(cluster, store).then(
      (kept) => `The store and the logs are in ${kept}`,
      (copyError: unknown) => `Cannot keep the store and the logs: ${copyError}`,
    )
    throw new Error([error, ...outputs, evidence].join('\n'), { cause: error })
  } finally {
    await cluster.dispose()
    rmSync(store, { recursive: true, force: true })
  }
}

/**
 * Copies the store and the nodes' folders to a new directory, and returns its path. Only the objects and the remote log
 * metadata show which broker has deleted a segment.
 */
async function keepEvidence({ nodes }: BrokerCluster, store: string): Promise<string> {
  // A running broker deletes files during the copy, and a graceful shutdown would change the state of the failure.
  await Promise.all(nodes.map((node) => node.kill()))
  const kept = mkdtempSync(join(tmpdir(), 'ottla-failed-tiering-'))
  for (const folder of [store, ...nodes.map((node) => node.folder)])
    cpSync(folder, join(kept, basename(folder)), { recursive: true })
  return kept
}

function settingsFor(layout: Layout, store: string): Record<string, string> {
  const aiven = {
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'rsm.config.storage.root': store,
    'rsm.config.storage.overwrite.enabled': 'true',
    'rsm.config.chunk.size': '1000',
    'rsm.config.compression.enabled': String(layout === 'aiven-zstd'),
    ...(layout === 'aiven-zstd' && { 'rsm.config.custom.metadata.fields.include': 'REMOTE_SIZE,OBJECT_KEY' }),
  }
  const local = {
    'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
    'rsm.config.dir': store,
  }
  return {
    ...(layout === 'local' ? local : aiven),
    'remote.log.storage.system.enable': 'true',
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '2',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'remote.log.manager.task.interval.ms': '500',
    'remote.fetch.max.wait.ms': '30000',
    'log.retention.check.interval.ms': '500',
    // A Kafka follower appends a whole response to one segment, and fails if the index fills up meanwhile. A response
    // within the index interval adds at most one entry.
    'replica.fetch.max.bytes': TOPIC_SETTINGS['index.interval.bytes'],
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'offsets.topic.replication.factor': '1',
  }
}

async function createTopic(client: Client): Promise<void> {
  const configs = Object.entries(TOPIC_SETTINGS).map(([name, value]) => ({ name, value }))
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
  const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs }]
  const { errorCode, errorMessage } = (await client.send(createTopicsApi, { topics, timeoutMs: 30_000 })).topics[0]!
  const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
  if (error !== undefined) throw error
}

/**
 * Moves the partition to `replicas`, and waits until the first of them leads it.
 *
 * Kafka must not lead when its replica is removed. It renames the partition's directory before it cancels a running copy.
 * `LocalTieredStorage` skips files that are gone, so Kafka can record a finished copy that has no records.
 */
async function reassign(cluster: BrokerCluster, replicas: number[]): Promise<void> {
  const client = await cluster.client()
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }]
  await client.send(alterPartitionReassignmentsApi, { topics, timeoutMs: 30_000 })
  await until(`broker ${replicas[0]} leads the replicas ${replicas}`, async () => {
    await cluster.settle()
    // A broker with older metadata describes the previous replicas as settled, so one response must show the whole result.
    const found = (await cluster.partitions()).find(({ topic }) => topic === TOPIC)
    if (found === undefined) return [`${TOPIC} is not listed`]
    const isDone =
      `${found.replicas}` === `${replicas}` && found.isr.length === replicas.length && found.leader === replicas[0]
    return isDone ? [] : [`broker ${found.leader} leads ${found.replicas}, with ${found.isr} in sync`]
  })
  client.metadata.forget(TOPIC)
}

/** Writes transactions that span segments, aborts every second one, and waits until most are only in the store. */
async function writeAndTier(client: Client, committed: string[]): Promise<void> {
  const startOffset = await offsetAt(client, LATEST)
  const producer = client.producer({ transactionalId: 'checkout' })
  for (let number = 0; number < 6; number += 1) {
    const values = Array.from({ length: 8 }, (_, at) => `order ${startOffset}/${number}/${at}`.padEnd(300, '.'))
    const cancelled = new Error('the order was cancelled')
    try {
      await producer.transaction(async (transaction) => {
        for (const value of values) await transaction.send(TOPIC, { value })
        if (number % 2 === 0) throw cancelled
      })
      committed.push(...values)
    } catch (error) {
      if (error !== cancelled) throw error
    }
  }
  await producer.close()
  await until('the records have left the disk', async () => {
    const localStart = await offsetAt(client, EARLIEST_LOCAL)
    return localStart > startOffset + 30 ? [] : [`the local log starts at ${localStart}`]
  })
}

function offsetAt(client: Client, timestamp: number): Promise<number> {
  return client.retrying(async () => {
    client.metadata.forget(TOPIC)
    const leader = await client.leaderOf(TOPIC, 0)
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }]
    const { errorCode, offset } = (await leader.send(listOffsetsApi, { replicaId: -1, topics })).topics[0]!
      .partitions[0]!
    const error = KafkaError.fromCode(errorCode)
    if (error !== undefined) throw error
    return offset
  })
}

async function compareRecords(client: Client, committed: readonly string[]): Promise<string[]> {
  await until('the last transaction marker is written', async () => {
    const [stable, end] = await Promise.all([
      client.admin.partitions.offsetAt({ topic: TOPIC, partition: 0 }, 'latest', 'read-committed'),
      offsetAt(client, LATEST),
    ])
    return stable === end ? [] : [`${stable} of ${end}`]
  })
  const { start, records } = await viewPartition(client, TOPIC, 0, 'read_committed')
  const isSame = start === 0 && records.map(({ value }) => value).join() === committed.join()
  return isSame ? [] : [`${records.length} records from offset ${start}, and not the ${committed.length} committed`]
}

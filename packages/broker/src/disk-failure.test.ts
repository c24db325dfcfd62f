// @module-tag slow
import { Client } from '@ottla/client'
import type { Connection } from '@ottla/client/connection'
import { MetadataVersion, metadataRecord, newestFeatures, UNASSIGNED_DIRECTORY } from '@ottla/metadata'
import { encodeRecords, formatCluster } from '@ottla/metadata/log'
import { World } from '@ottla/platform/simulated'
import { errorCodes, type Uuid } from '@ottla/protocol'
import {
  alterReplicaLogDirsApi,
  createTopicsApi,
  deleteTopicsApi,
  describeLogDirsApi,
  electLeadersApi,
  incrementalAlterConfigsApi,
  metadataApi,
  produceApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { describe, expect, it } from 'vitest'
import { logStoreOn, SimulatedBroker, SimulatedCluster } from './testing/index.ts'

const PARTITIONS = 4
const twoDisks = { 'log.dirs': '/data,/other' }

async function createTopic(connection: Connection, name: string): Promise<number> {
  const { topics } = await connection.send(createTopicsApi, {
    topics: [{ name, numPartitions: PARTITIONS, replicationFactor: 1 }],
    timeoutMs: 10_000,
  })
  return topics[0]!.errorCode
}

async function partitionsOf(connection: Connection, name: string) {
  const { topics } = await connection.send(metadataApi, { topics: [{ name }] })
  return topics[0]!.partitions.toSorted((left, right) => left.partitionIndex - right.partitionIndex)
}

/** Produces one record to each partition, and returns the error codes and offsets. */
async function produceToAll(connection: Connection, name: string): Promise<{ codes: number[]; offsets: number[] }> {
  const { responses } = await connection.send(
    produceApi,
    {
      acks: -1,
      timeoutMs: 5_000,
      topicData: [
        {
          name,
          partitionData: Array.from({ length: PARTITIONS }, (_, index) => {
            const builder = new RecordBatchBuilder({})
            builder.append(1_000, null, Buffer.from('v'))
            return { index, records: builder.buildSync() }
          }),
        },
      ],
    },
    { versionMax: 12 },
  )
  const partitions = responses[0]!.partitionResponses.toSorted((left, right) => left.index - right.index)
  return {
    codes: partitions.map(({ errorCode }) => errorCode),
    offsets: partitions.map(({ baseOffset }) => Number(baseOffset)),
  }
}

/** Returns each log directory's error code and its partitions, as `topic-partition`. */
async function foldersOf(connection: Connection) {
  const { results } = await connection.send(describeLogDirsApi, { topics: null })
  return new Map(
    results.map(({ logDir, errorCode, topics }) => [
      logDir,
      {
        errorCode,
        logs: topics.flatMap(({ name, partitions }) => partitions.map((p) => `${name}-${p.partitionIndex}`)),
      },
    ]),
  )
}

async function inWorld(
  seed: string,
  work: (simulated: SimulatedBroker, world: World) => Promise<void>,
  settings: Readonly<Record<string, string>> = twoDisks,
): Promise<void> {
  const world = new World(seed)
  const simulated = await SimulatedBroker.prepare(world, { settings })
  await world.run(() => work(simulated, world))
}

/** Edits a stopped broker's metadata log as if the controller had never received the directory assignments. */
async function forgetAssignments(simulated: SimulatedBroker, topicId: Uuid): Promise<void> {
  const platform = simulated.node.restart()
  const { disk, clock } = platform
  const logs = await openTestManager(platform, { directories: ['/data', '/other'], unformatted: 'refuse' })
  const store = logStoreOn({ log: await logs.openMetadataLog(DEFAULT_LOG_CONFIG), disk })
  const records = Array.from({ length: PARTITIONS }, (_, partitionId) =>
    metadataRecord('partitionChange', 2, { topicId, partitionId, directories: [UNASSIGNED_DIRECTORY] }),
  )
  const place = {
    baseOffset: store.endOffset,
    epoch: store.epochs.at(-1)!.epoch,
    timestampMs: clock.now(),
    hasTransactions: false,
  }
  await store.append(encodeRecords(records, place).bytes)
  await store.flush()
  await logs.shutdown({ brokerEpoch: -1 })
}

function gaugesOf(simulated: SimulatedBroker): Record<string, number> {
  const { metrics } = simulated.node.platform
  const wanted = ['kafka_log_offline_directories', 'kafka_controller_offline_partitions']
  const values = metrics.snapshot().filter(({ name }) => wanted.includes(name))
  return Object.fromEntries(values.map(({ name, value }) => [name, value]))
}

describe('a broker with a failed disk', () => {
  it("takes that disk's partitions offline, serves the others, and leads all again after a restart", () =>
    inWorld('a disk fails', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      expect((await produceToAll(connection, 't')).codes).toEqual([0, 0, 0, 0])
      const before = await partitionsOf(connection, 't')
      expect(before.map(({ leaderId }) => leaderId)).toEqual([1, 1, 1, 1])

      const heal = simulated.node.disk.faults.add({ operations: ['write'], path: /^\/other\//, kind: 'io' })
      const { codes } = await produceToAll(connection, 't')
      expect(codes.toSorted()).toEqual([0, 0, errorCodes.KAFKA_STORAGE_ERROR, errorCodes.KAFKA_STORAGE_ERROR])
      await world.sleep(100)
      for (const [index, partition] of (await partitionsOf(connection, 't')).entries()) {
        const isLost = codes[index] !== 0
        expect(partition).toMatchObject({
          errorCode: isLost ? errorCodes.LEADER_NOT_AVAILABLE : 0,
          leaderId: isLost ? -1 : 1,
          leaderEpoch: before[index]!.leaderEpoch + (isLost ? 1 : 0),
          isrNodes: isLost ? [] : [1],
          replicaNodes: [1],
          offlineReplicas: isLost ? [1] : [],
        })
      }
      // A client that produces anyway gets a storage error, not a redirect to another leader.
      expect((await produceToAll(connection, 't')).codes).toEqual(codes)
      expect(gaugesOf(simulated)).toEqual({ kafka_log_offline_directories: 1, kafka_controller_offline_partitions: 2 })

      expect(await createTopic(connection, 'later')).toBe(0)
      expect((await produceToAll(connection, 'later')).codes).toEqual([0, 0, 0, 0])
      const folders = await foldersOf(connection)
      expect(folders.get('/other')).toEqual({ errorCode: errorCodes.KAFKA_STORAGE_ERROR, logs: [] })
      expect(folders.get('/data')!.errorCode).toBe(0)
      expect(folders.get('/data')!.logs).toHaveLength(6)

      await simulated.stop()
      heal()
      await simulated.start()
      const after = await simulated.connect()
      for (const [index, partition] of (await partitionsOf(after, 't')).entries()) {
        expect(partition).toMatchObject({ errorCode: 0, leaderId: 1, isrNodes: [1], offlineReplicas: [] })
        expect(partition.leaderEpoch).toBeGreaterThan(before[index]!.leaderEpoch)
      }
      const { offsets } = await produceToAll(after, 't')
      expect(offsets).toEqual(codes.map((code) => (code === 0 ? 3 : 1)))
      expect(gaugesOf(simulated)).toEqual({ kafka_log_offline_directories: 0, kafka_controller_offline_partitions: 0 })
    }))

  it('notices within seconds that an idle log directory was removed', () =>
    inWorld('a folder is gone', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      const { disk } = simulated.node.platform
      await disk.rename('/other', '/elsewhere')
      await world.sleep(6_000)
      const leaders = (await partitionsOf(connection, 't')).map(({ leaderId }) => leaderId)
      expect(leaders.toSorted()).toEqual([-1, -1, 1, 1])
      await simulated.stop()
      await simulated.node.restart().disk.rename('/elsewhere', '/other')
      await simulated.start()
      expect((await produceToAll(await simulated.connect(), 't')).codes).toEqual([0, 0, 0, 0])
    }))

  it('accepts an empty log directory only after it is formatted, and recreates its partitions there', () =>
    inWorld('a new disk', async (simulated, world) => {
      const { clusterId } = await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      await produceToAll(connection, 't')
      await simulated.stop()
      const { disk, random, clock } = simulated.node.restart()
      await disk.remove('/other')
      await expect(simulated.start()).rejects.toThrow('/other has no meta.properties: its disk is not mounted')
      await formatCluster({
        disk: simulated.node.restart().disk,
        random,
        nowMs: clock.now(),
        directories: ['/data', '/other'],
        nodeId: 1,
        clusterId,
        formatted: 'skip',
        features: newestFeatures,
      })
      await simulated.start()
      await world.sleep(100)
      const after = await simulated.connect()
      expect((await partitionsOf(after, 't')).map(({ leaderId }) => leaderId)).toEqual([1, 1, 1, 1])
      const { codes, offsets } = await produceToAll(after, 't')
      expect(codes).toEqual([0, 0, 0, 0])
      expect(offsets.toSorted()).toEqual([0, 0, 1, 1])
    }))

  it('creates the logs of a new topic in another directory if the first choice fails', () =>
    inWorld('no new folders', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      simulated.node.disk.faults.add({ operations: ['make directory'], path: /^\/other\//, kind: 'io' })
      expect(await createTopic(connection, 't')).toBe(0)
      await world.sleep(100)
      expect((await produceToAll(connection, 't')).codes).toEqual([0, 0, 0, 0])
      expect((await foldersOf(connection)).get('/other')!.errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
      simulated.kill()
      await simulated.start()
      const partitions = await partitionsOf(await simulated.connect(), 't')
      expect(partitions.map(({ leaderId }) => leaderId)).toEqual([1, 1, 1, 1])
    }))

  it('deletes topics on the failed disk, and treats their directories as stray when it returns (KAFKA-16157)', () =>
    inWorld('deleted meanwhile', async (simulated) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      const heal = simulated.node.disk.faults.add({ path: /^\/other/, kind: 'io' })
      await produceToAll(connection, 't')
      const { responses } = await connection.send(deleteTopicsApi, { topics: [{ name: 't' }], timeoutMs: 5_000 })
      expect(responses[0]!.errorCode).toBe(0)
      expect(await createTopic(connection, 't')).toBe(0)
      expect((await produceToAll(connection, 't')).offsets).toEqual([0, 0, 0, 0])
      await simulated.stop()
      heal()
      await simulated.start()
      const after = await simulated.connect()
      expect((await produceToAll(after, 't')).offsets).toEqual([1, 1, 1, 1])
      const folders = simulated.node.disk.volume.directory('/other', 'list').entries()
      expect(folders.filter(([name]) => name.endsWith('-stray'))).toHaveLength(2)
    }))

  it('does not lead partitions created just before a crash in a directory that is offline afterwards', () =>
    inWorld('not assigned yet', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      await produceToAll(connection, 't')
      const { topicId } = (await connection.send(metadataApi, { topics: [{ name: 't' }] })).topics[0]!
      // Simulate a crash before the controller received the directory assignments.
      await simulated.stop()
      await forgetAssignments(simulated, topicId)
      const heal = simulated.node.disk.faults.add({ operations: ['read'], path: /^\/other\//, kind: 'io' })
      await simulated.start()
      const without = await simulated.connect()
      const partitions = await partitionsOf(without, 't')
      expect(partitions.map(({ leaderId }) => leaderId).toSorted()).toEqual([-1, -1, 1, 1])
      const { codes } = await produceToAll(without, 't')
      expect(codes.map((code) => code === 0)).toEqual(partitions.map(({ leaderId }) => leaderId === 1))
      await simulated.stop()
      heal()
      await simulated.start()
      await world.sleep(100)
      const after = await simulated.connect()
      expect((await partitionsOf(after, 't')).map(({ leaderId }) => leaderId)).toEqual([1, 1, 1, 1])
      expect((await produceToAll(after, 't')).codes).toEqual([0, 0, 0, 0])
    }))

  it('neither creates nor moves replicas into a cordoned directory', () =>
    inWorld('cordoned', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 'before')
      const cordon = async (value: string) => {
        const { responses } = await connection.send(incrementalAlterConfigsApi, {
          resources: [
            { resourceType: 4, resourceName: '1', configs: [{ name: 'cordoned.log.dirs', configOperation: 0, value }] },
          ],
        })
        await world.sleep(100)
        return responses[0]!
      }
      expect(await cordon('/nowhere')).toMatchObject({ errorCode: errorCodes.INVALID_REQUEST })
      expect(await cordon('*,/data')).toMatchObject({ errorCode: errorCodes.INVALID_REQUEST })
      expect((await cordon('/other')).errorCode).toBe(0)
      await createTopic(connection, 'after')
      const folders = await foldersOf(connection)
      expect(folders.get('/data')!.logs).toHaveLength(6)
      const { results } = await connection.send(describeLogDirsApi, { topics: null })
      expect(results.map(({ logDir, isCordoned }) => [logDir, isCordoned])).toEqual([
        ['/data', false],
        ['/other', true],
      ])
      const dirs = [{ path: '/other', topics: [{ name: 'after', partitions: [0] }] }]
      const moved = await connection.send(alterReplicaLogDirsApi, { dirs })
      expect(moved.results[0]!.partitions[0]!.errorCode).toBe(errorCodes.INVALID_REPLICA_ASSIGNMENT)
      expect((await produceToAll(connection, 'before')).codes).toEqual([0, 0, 0, 0])
      expect((await cordon('*')).errorCode).toBe(0)
      expect(await createTopic(connection, 'nowhere')).toBe(errorCodes.INVALID_REPLICATION_FACTOR)
      expect((await cordon('')).errorCode).toBe(0)
      expect(await createTopic(connection, 'again')).toBe(0)
      expect((await foldersOf(connection)).get('/other')!.logs).toHaveLength(6)
    }))

  it('keeps running and leading when a disk is only full', () =>
    inWorld('full', async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      const heal = simulated.node.disk.faults.add({ operations: ['write'], path: /^\/other\//, kind: 'full' })
      const { codes } = await produceToAll(connection, 't')
      expect(codes.toSorted()).toEqual([0, 0, errorCodes.KAFKA_STORAGE_ERROR, errorCodes.KAFKA_STORAGE_ERROR])
      await world.sleep(20_000)
      expect((await partitionsOf(connection, 't')).map(({ leaderId }) => leaderId)).toEqual([1, 1, 1, 1])
      heal()
      expect((await produceToAll(connection, 't')).codes).toEqual([0, 0, 0, 0])
    }))
})

it('puts no partition into a separate metadata directory, where it would have no leader', () =>
  inWorld(
    'separate metadata',
    async (simulated, world) => {
      await simulated.start()
      const connection = await simulated.connect()
      await createTopic(connection, 't')
      await world.sleep(5_000)
      expect((await produceToAll(connection, 't')).codes).toEqual([0, 0, 0, 0])
      const dirs = [{ path: '/data', topics: [{ name: 't', partitions: [0] }] }]
      const { results } = await connection.send(alterReplicaLogDirsApi, { dirs })
      expect(results[0]!.partitions[0]!.errorCode).toBe(errorCodes.LOG_DIR_NOT_FOUND)
    },
    { 'log.dirs': '/one,/two', 'metadata.log.dir': '/data' },
  ))

describe('a broker shuts down', () => {
  it.each([
    ['the disk of the metadata log fails', twoDisks, /^\/data\//, 'the metadata log directory, /data, has failed'],
    ['its only disk fails', {}, /^\/data\//, 'the metadata log directory, /data, has failed'],
    [
      'all disks with replicas have failed',
      { 'log.dirs': '/one,/two', 'metadata.log.dir': '/data' },
      /^\/(one|two)\//,
      'all log directories have failed',
    ],
  ])('when %s', (_, settings, path, words) =>
    inWorld(
      'the end',
      async (simulated, world) => {
        await simulated.start()
        const connection = await simulated.connect()
        await createTopic(connection, 't')
        simulated.node.disk.faults.add({ operations: ['write'], path, kind: 'io' })
        const lost = produceToAll(connection, 't').then(
          () => 'answered',
          (error: Error) => error.name,
        )
        await world.sleep(30_000)
        expect(simulated.lastWords).toContain(words)
        expect(await lost).not.toBe('answered')
      },
      settings,
    ),
  )

  it('does not start if no log directory can be read', () =>
    inWorld(
      'none left',
      async (simulated) => {
        await simulated.start()
        await simulated.stop()
        const heal = simulated.node.disk.faults.add({ operations: ['read'], path: /^\/one\/meta/, kind: 'io' })
        await expect(simulated.start()).rejects.toThrow('all log directories have failed')
        heal()
        await simulated.start()
      },
      { 'log.dirs': '/one', 'metadata.log.dir': '/data' },
    ))
})

const LEVELS = {
  '3.9': new Map([
    ['metadata.version', MetadataVersion.V3_9],
    ['eligible.leader.replicas.version', 0],
    ['transaction.version', 0],
    ['group.version', 0],
    ['share.version', 0],
    ['streams.version', 0],
  ]),
  newest: new Map<string, number>(),
}
const VALUES = Array.from({ length: 20 }, (_, index) => `order ${index}`)

/** Broker 1 leads both partitions of a topic. Broker 2 follows, and has one replica on a disk that the test breaks. */
async function setUpReplicas(world: World, cluster: SimulatedCluster) {
  await cluster.node(2).format()
  await cluster.start()
  const assignments = [0, 1].map((partitionIndex) => ({ partitionIndex, brokerIds: [1, 2] }))
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }]
  await (await cluster.connect(1)).send(createTopicsApi, { topics, timeoutMs: 20_000 })
  const connect = () => new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
  const client = connect()
  const producer = client.producer()
  await Promise.all([0, 1].flatMap((partition) => VALUES.map((value) => producer.send('t', { partition, value }))))
  await client.close()
  const partition = (await cluster.node(2).node.platform.disk.stat('/other/t-0')) === undefined ? 1 : 0
  return {
    partition,
    async stateOn(id: number) {
      const { topics } = await (await cluster.connect(id)).send(metadataApi, { topics: [{ name: 't' }] })
      return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)!
    },
    async breakDisk() {
      await cluster.node(2).node.platform.disk.rename('/other', '/gone')
      await world.sleep(20_000)
    },
    async replaceDisk() {
      await cluster.node(2).stop()
      await cluster.node(2).format()
      await cluster.node(2).start()
      await world.sleep(3_000)
    },
    async storedBytes(id: number) {
      const { disk } = cluster.node(id).node.platform
      const paths = ['/data', '/other'].map((directory) => `${directory}/t-${partition}/${'0'.repeat(20)}.log`)
      const found = await Promise.all(paths.map((path) => disk.stat(path)))
      return found.reduce((sum, file) => sum + (file?.sizeBytes ?? 0), 0)
    },
  }
}

async function play(
  features: ReadonlyMap<string, number>,
  body: (stage: Awaited<ReturnType<typeof setUpReplicas>>, cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  const world = new World('failed replica')
  const cluster = await SimulatedCluster.prepare(world, {
    controllerIds: [9],
    brokerIds: [1, 2],
    features,
    settingsOf: (id) => (id === 2 ? { 'log.dirs': '/data,/other' } : {}),
  })
  await world.run(async () => body(await setUpReplicas(world, cluster), cluster))
}

describe.each(['3.9', 'newest'] as const)('at %s feature levels', (release) => {
  it('an idle follower on a failed disk stays out of the ISR, and copies everything to its new disk', () =>
    play(LEVELS[release], async ({ stateOn, breakDisk, replaceDisk, storedBytes }, cluster) => {
      const sizeBytes = await storedBytes(1)
      expect(sizeBytes).toBeGreaterThan(0)
      await breakDisk()
      expect(await stateOn(1)).toMatchObject({ leaderId: 1, isrNodes: [1], offlineReplicas: [2] })
      await cluster.node(1).stop()
      await replaceDisk()
      expect(await stateOn(2)).toMatchObject({ leaderId: -1 })
      await cluster.node(1).start()
      await cluster.until('both are in sync', async () => (await stateOn(1)).isrNodes.length === 2)
      expect([await storedBytes(1), await storedBytes(2)]).toEqual([sizeBytes, sizeBytes])
    }))

  it('the last in-sync replica does not lead from a new disk, so the other replica keeps its records', () =>
    play(LEVELS[release], async ({ partition, stateOn, breakDisk, replaceDisk, storedBytes }, cluster) => {
      const sizeBytes = await storedBytes(1)
      await cluster.node(1).stop()
      await breakDisk()
      await replaceDisk()
      await cluster.node(1).start()
      expect(await stateOn(1)).toMatchObject({ leaderId: -1, isrNodes: [] })
      const election = { electionType: 1, topicPartitions: [{ topic: 't', partitions: [partition] }], timeoutMs: 5_000 }
      await (await cluster.connect(1)).send(electLeadersApi, election)
      await cluster.until('both are in sync', async () => (await stateOn(1)).isrNodes.length === 2)
      expect([await storedBytes(1), await storedBytes(2)]).toEqual([sizeBytes, sizeBytes])
    }))
})

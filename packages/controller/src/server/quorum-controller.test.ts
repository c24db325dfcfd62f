import {
  featureEntries,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  newestFeatures,
  supportedFeatures,
} from '@ottla/metadata'
import { encodeRecords, logStoreOn, type MetadataLogParts, metadataLogConfig, metadataLogOn } from '@ottla/metadata/log'
import { World } from '@ottla/platform/simulated'
import { errorNameOf, newUuid } from '@ottla/protocol'
import {
  allocateProducerIdsRequest,
  brokerHeartbeatRequest,
  brokerRegistrationRequest,
  createPartitionsRequest,
  createTopicsRequest,
  deleteTopicsRequest,
  incrementalAlterConfigsRequest,
} from '@ottla/protocol/messages'
import { openTestManager } from '@ottla/storage/testing'
import { describe, expect, it } from 'vitest'
import type { ControllerContext } from '../api/controller.ts'
import { startBrokerLifecycle } from '../client/broker-lifecycle.ts'
import { startLoneController } from '../testing/lone-controller.ts'
import { brokerRecord, CLUSTER_ID, directory, featureRecords, incarnation, testConfig } from '../testing/test-state.ts'
import type { RunningController } from './quorum-controller.ts'

const CONTEXT: ControllerContext = { apiVersion: 0, principal: 'User:ANONYMOUS' }
const CONTROLLER_ENDPOINT = { name: 'CONTROLLER', host: '127.0.0.1', port: 9093, securityProtocol: 0 }

type Platform = ReturnType<World['node']>['platform']

type Settings = Readonly<Record<string, string>>

async function open(platform: Platform, settings: Settings = {}): Promise<MetadataLogParts> {
  const { disk } = platform
  const logs = await openTestManager(platform, { directories: ['/data'], clusterId: CLUSTER_ID })
  return { log: await logs.openMetadataLog(metadataLogConfig(testConfig(settings))), disk }
}

async function start(
  platform: Platform,
  settings: Settings = {},
  files?: MetadataLogParts,
): Promise<RunningController> {
  const { clock, random, logger } = platform
  return startLoneController({
    files: files ?? (await open(platform, settings)),
    nodeId: 1,
    clusterId: CLUSTER_ID,
    config: testConfig(settings),
    endpoints: [CONTROLLER_ENDPOINT],
    clock,
    random,
    logger,
  })
}

async function register(running: RunningController, { clock, logger, random }: Platform, previousBrokerEpoch = -1) {
  const lifecycle = await startBrokerLifecycle({
    ...running,
    clock,
    logger,
    brokerId: 1,
    clusterId: CLUSTER_ID,
    incarnationId: newUuid(random),
    endpoints: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9092, securityProtocol: 0 }],
    rack: null,
    directoryIds: [directory(1)],
    previousBrokerEpoch,
    registrationTimeoutMs: 1000,
    heartbeatIntervalMs: 2000,
    controlledShutdownTimeoutMs: 1000,
  })
  await lifecycle.unfence()
  return lifecycle
}

const createFoo = ({ controller }: RunningController, name = 'foo') =>
  controller.createTopics(
    createTopicsRequest.create({ topics: [{ name, numPartitions: 2, replicationFactor: 1 }] }),
    CONTEXT,
  )

type Node = ReturnType<World['node']>

async function onNode(test: (scene: { node: Node; world: World }) => Promise<void>): Promise<void> {
  const world = new World(1)
  await world.run(() => test({ world, node: world.node('a') }))
}

/** Writes records to the log, as an earlier controller would have. */
async function write({ platform }: Node, records: readonly MetadataRecord[]): Promise<void> {
  const store = logStoreOn(await open(platform))
  await store.append(encodeRecords(records, { baseOffset: 0, epoch: 1, timestampMs: 1, hasTransactions: true }).bytes)
  await store.flush()
}

function crashed(node: Node): Platform {
  node.crash()
  return node.restart()
}

/** Returns the content of an image without its log position. */
const content = ({ offset: _offset, epoch: _epoch, timestampMs: _time, ...rest }: MetadataImage) => rest

describe('a controller', () => {
  it('bootstraps a new cluster, registers itself and accepts its broker', () =>
    onNode(async ({ node }) => {
      const { platform } = node
      const running = await start(platform)
      const { image } = running.metadata
      expect(Object.fromEntries(image.features)).toEqual({
        'metadata.version': 33,
        'eligible.leader.replicas.version': 1,
        'group.version': 1,
        'share.version': 2,
        'streams.version': 1,
        'transaction.version': 2,
      })
      expect(image.controllers.get(1)!.endpoints).toEqual([CONTROLLER_ENDPOINT])
      expect(image.configs.get('4:')).toEqual(new Map([['min.insync.replicas', '1']]))
      const lifecycle = await register(running, platform)
      expect(running.metadata.image.brokers.get(1)).toMatchObject({ epoch: lifecycle.brokerEpoch, isFenced: false })
      lifecycle.stop()
      await running.stop()
    }))

  it('serves every request of its interface', () =>
    onNode(async ({ node }) => {
      const { platform } = node
      const running = await start(platform)
      const { controller, metadata } = running
      const lifecycle = await register(running, platform)
      const { brokerEpoch } = lifecycle
      await createFoo(running)
      await controller.createPartitions(
        createPartitionsRequest.create({ topics: [{ name: 'foo', count: 3, assignments: null }] }),
        CONTEXT,
      )
      expect(metadata.image.topicsByName.get('foo')!.partitions).toHaveLength(3)
      const configs = [{ name: 'retention.ms', configOperation: 0, value: '7' }]
      await controller.incrementalAlterConfigs(
        incrementalAlterConfigsRequest.create({ resources: [{ resourceType: 2, resourceName: 'foo', configs }] }),
        CONTEXT,
      )
      expect(metadata.image.configs.get('2:foo')).toEqual(new Map([['retention.ms', '7']]))
      const ids = await controller.allocateProducerIds(
        allocateProducerIdsRequest.create({ brokerId: 1, brokerEpoch }),
        CONTEXT,
      )
      expect(ids).toMatchObject({ producerIdStart: 0, producerIdLen: 1000 })
      await controller.deleteTopics(deleteTopicsRequest.create({ topicNames: ['foo'] }), CONTEXT)
      expect(metadata.image.topicsByName.size).toBe(0)
      lifecycle.stop()
      await running.stop()
      await expect(createFoo(running)).rejects.toMatchObject({ errorName: 'NOT_CONTROLLER' })
    }))

  it('recovers its metadata after a clean shutdown, and elects leaders with a higher epoch', () =>
    onNode(async ({ node }) => {
      const running = await start(node.platform)
      const lifecycle = await register(running, node.platform)
      await createFoo(running)
      await lifecycle.shutdown()
      await running.stop()
      const stopped = running.metadata.image
      expect(stopped.brokers.get(1)).toMatchObject({ isFenced: true, inControlledShutdown: true })
      expect(stopped.topicsByName.get('foo')!.partitions[0]).toMatchObject({ leader: -1, leaderEpoch: 1 })

      const again = await start(node.platform)
      expect(again.metadata.image.epoch).toBe(stopped.epoch + 1)
      await register(again, node.platform, lifecycle.brokerEpoch)
      const partitions = again.metadata.image.topicsByName.get('foo')!.partitions
      expect(partitions).toMatchObject(Array(2).fill({ leader: 1, isr: [1], leaderEpoch: 2, leaderRecoveryState: 0 }))
    }))

  it('accepts its own broker immediately after a crash, without waiting for the session to expire', () =>
    onNode(async ({ node }) => {
      const running = await start(node.platform)
      await register(running, node.platform)
      await createFoo(running)
      const again = await start(crashed(node))
      await register(again, node.platform)
      const partitions = again.metadata.image.topicsByName.get('foo')!.partitions
      expect(partitions).toMatchObject(Array(2).fill({ leader: 1, isr: [1], leaderEpoch: 2, leaderRecoveryState: 1 }))
    }))

  it('aborts a metadata transaction that the previous controller left open', () =>
    onNode(async ({ node }) => {
      await write(node, [...featureRecords(), metadataRecord('beginTransaction', 0, {}), brokerRecord({ id: 7 })])
      const running = await start(node.platform)
      expect(running.metadata.image.brokers.has(7)).toBe(false)
      await expect(start(node.platform)).resolves.toBeDefined()
    }))

  it('leaves a directory with an unsupported feature level unchanged', () =>
    onNode(async ({ node }) => {
      await write(node, [metadataRecord('featureLevel', 0, { name: 'metadata.version', featureLevel: 99 })])
      await expect(start(node.platform)).rejects.toThrow('level 99 of metadata.version')
      expect(metadataLogOn(await open(node.platform)).endOffset).toBe(1)
      expect(await node.platform.disk.stat('/data/__cluster_metadata-0/quorum-state')).toBeUndefined()
    }))

  it('fences a broker whose session expires, and unfences it when heartbeats resume', () =>
    onNode(async ({ node, world }) => {
      const { platform } = node
      const running = await start(platform)
      await register(running, platform)
      const { controller, metadata } = running
      const registration = brokerRegistrationRequest.create({
        brokerId: 2,
        clusterId: CLUSTER_ID,
        incarnationId: incarnation(2),
        features: featureEntries(supportedFeatures),
        logDirs: [directory(2)],
      })
      const { brokerEpoch } = await controller.registerBroker(registration, CONTEXT)
      const beat = () =>
        controller.brokerHeartbeat(
          brokerHeartbeatRequest.create({ brokerId: 2, brokerEpoch, currentMetadataOffset: metadata.image.offset }),
          CONTEXT,
        )
      expect((await beat()).isFenced).toBe(false)
      const taken = controller.registerBroker({ ...registration, incarnationId: incarnation(3) }, CONTEXT)
      await expect(taken).rejects.toMatchObject({ errorName: 'DUPLICATE_BROKER_REGISTRATION' })
      await world.sleep(20_000)
      expect(metadata.image.brokers.get(2)!.isFenced).toBe(true)
      expect(metadata.image.brokers.get(1)!.isFenced).toBe(false)
      expect((await beat()).isFenced).toBe(false)
      await running.stop()
    }))

  it('rejects a request whose deadline has passed, without applying it', () =>
    onNode(async ({ node }) => {
      const { platform } = node
      const running = await start(platform)
      const late = { ...CONTEXT, deadlineMs: platform.clock.monotonicMs() }
      const request = createTopicsRequest.create({ topics: [{ name: 'foo', numPartitions: 1, replicationFactor: 1 }] })
      await expect(running.controller.createTopics(request, late)).rejects.toMatchObject({
        errorName: 'REQUEST_TIMED_OUT',
      })
    }))
})

describe('a controller on the log engine', () => {
  /** Settings that write a snapshot every few operations and retain almost no log before it. */
  const eagerSnapshots: Settings = {
    'internal.metadata.log.segment.bytes': '2000',
    'metadata.log.max.record.bytes.between.snapshots': '700',
    'metadata.max.retention.bytes': '3000',
  }

  it('writes snapshots, deletes the log before them, and restarts from them', async () => {
    const world = new World(1)
    const node = world.node('a')
    const before = await world.run(async () => {
      const files = await open(node.platform, eagerSnapshots)
      const log = metadataLogOn(files)
      const running = await start(node.platform, eagerSnapshots, files)
      await register(running, node.platform)
      for (let index = 0; index < 30; index++) await createFoo(running, `topic-${index}`)
      await running.stop()
      const snapshots = await log.listSnapshots()
      expect(snapshots.length).toBeGreaterThan(0)
      expect(log.startOffset).toBe(snapshots[0]!.offset)
      await files.log.flush()
      return running.metadata.image
    })
    node.crash()
    const platform = node.restart()
    await world.run(async () => {
      const files = await open(platform, eagerSnapshots)
      expect(files.log.logStartOffset).toBeGreaterThan(0)
      const running = await start(platform, eagerSnapshots, files)
      const { controllers: _before, ...found } = content(running.metadata.image)
      const { controllers: _found, ...expected } = content(before)
      expect(found).toEqual(expected)
      await createFoo(running, 'another')
      await running.stop()
    })
  })

  const crashes = Array.from({ length: 24 }, (_, seed) => ({ seed, settings: seed < 12 ? {} : eagerSnapshots }))

  it.each(crashes)(
    'keeps all acknowledged changes through crashes, and no partial ones (seed $seed, $settings)',
    { tags: 'slow' },
    async ({ seed, settings }) => {
      const world = new World(seed)
      const node = world.node('a')
      /** The topics whose creation (true) or deletion (false) was acknowledged. */
      const acknowledged = new Map<string, boolean>()
      const unsure = new Set<string>()
      let nextName = 0
      let lastEpoch = 0
      for (let life = 0; life < 4; life++) {
        const platform = life === 0 ? node.platform : node.restart()
        // The controller runs longer before the last crash, so that at least one change is acknowledged.
        const crashAfterMs = (life === 3 ? 60 : 1) + world.random.integer(60)
        let isUp = true
        const work = (async () => {
          const running = await start(platform, settings)
          const { image } = running.metadata
          expect(image.epoch).toBeGreaterThan(lastEpoch)
          for (const [name, isThere] of acknowledged) {
            if (!unsure.has(name)) expect([name, image.topicsByName.has(name)]).toEqual([name, isThere])
          }
          for (const topic of image.topicsByName.values()) expect(topic.partitions).toHaveLength(2)
          for (const name of [...unsure]) {
            acknowledged.set(name, image.topicsByName.has(name))
            unsure.delete(name)
          }
          lastEpoch = image.epoch
          await register(running, platform)
          for (;;) {
            const names = Array.from({ length: 1 + world.random.integer(4) }, () => `topic-${nextName++}`)
            const victims = [...acknowledged].filter(([, isThere]) => isThere).slice(0, world.random.integer(2))
            await Promise.all([
              ...names.map(async (name) => {
                unsure.add(name)
                const { topics } = await createFoo(running, name)
                expect(topics.map(({ errorCode }) => errorNameOf(errorCode))).toEqual(['NONE'])
                unsure.delete(name)
                acknowledged.set(name, true)
              }),
              ...victims.map(async ([name]) => {
                unsure.add(name)
                await running.controller.deleteTopics(deleteTopicsRequest.create({ topicNames: [name] }), CONTEXT)
                unsure.delete(name)
                acknowledged.set(name, false)
              }),
            ])
          }
        })()
        let failure: unknown
        work.catch((error: unknown) => {
          failure = error
        })
        world.after(crashAfterMs, 'crash', () => {
          isUp = false
          if (seed % 2 === 0) node.crash()
          else node.kill()
        })
        await world.until(() => !isUp || failure !== undefined)
        if (failure !== undefined) throw failure
      }
      const platform = node.restart()
      const running = await world.run(() => start(platform, settings))
      for (const [name, isThere] of acknowledged) {
        if (!unsure.has(name)) expect([name, running.metadata.image.topicsByName.has(name)]).toEqual([name, isThere])
      }
      expect(acknowledged.size).toBeGreaterThan(0)
      expect(content(running.metadata.image).features.size).toBe(newestFeatures.size)
    },
  )
})

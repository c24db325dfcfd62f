import type { MetadataPublisher } from '@ottla/metadata'
import { World } from '@ottla/platform/simulated'
import { KafkaError, type Uuid } from '@ottla/protocol'
import {
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  type BrokerRegistrationRequest,
  brokerHeartbeatResponse,
  brokerRegistrationResponse,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import type { Controller } from '../api/controller.ts'
import { brokerRecord, CLUSTER_ID, directory, featureRecords, incarnation, TestState } from '../testing/test-state.ts'
import { type BrokerLifecycleOptions, startBrokerLifecycle } from './broker-lifecycle.ts'

/** Sets up a fake controller that returns the given heartbeat responses in order. */
async function setUp(answers: (Partial<BrokerHeartbeatResponse> | KafkaError)[] = [{ isFenced: false }]) {
  const world = new World(1)
  const { clock, logger } = world.node('a').platform
  const registrations: BrokerRegistrationRequest[] = []
  const heartbeats: BrokerHeartbeatRequest[] = []
  const controller = {
    async registerBroker(request: BrokerRegistrationRequest) {
      registrations.push(request)
      return brokerRegistrationResponse.create({ brokerEpoch: 42 })
    },
    async brokerHeartbeat(request: BrokerHeartbeatRequest) {
      const answer = answers[Math.min(heartbeats.length, answers.length - 1)]!
      heartbeats.push(request)
      if (answer instanceof KafkaError) throw answer
      return brokerHeartbeatResponse.create(answer)
    },
  } as unknown as Controller
  const start = async (options: Partial<BrokerLifecycleOptions> = {}) => {
    const lifecycle = await startBrokerLifecycle({
      controller,
      metadata: brokerWith([directory(1)]),
      clock,
      logger,
      brokerId: 1,
      clusterId: CLUSTER_ID,
      incarnationId: incarnation(1),
      endpoints: [{ name: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 0 }],
      rack: 'r',
      directoryIds: [directory(1)],
      previousBrokerEpoch: 7,
      registrationTimeoutMs: 1000,
      heartbeatIntervalMs: 2000,
      controlledShutdownTimeoutMs: 100,
      ...options,
    })
    await lifecycle.unfence()
    return lifecycle
  }
  return { world, start, registrations, heartbeats }
}

/** Published metadata that never changes, with this broker unfenced. */
function brokerWith(directoryIds: readonly Uuid[]): MetadataPublisher {
  const state = new TestState([...featureRecords(), brokerRecord({ id: 1, directoryIds })])
  return { image: { ...state.image, offset: 50 }, subscribe: () => () => {}, onMoved: () => () => {} }
}

describe('startBrokerLifecycle', () => {
  it('registers the broker and asks to be unfenced', async () => {
    const { start, registrations, heartbeats } = await setUp()
    const lifecycle = await start()
    expect(lifecycle.brokerEpoch).toBe(42)
    expect(registrations).toMatchObject([{ brokerId: 1, rack: 'r', logDirs: [directory(1)], previousBrokerEpoch: 7 }])
    expect(heartbeats).toMatchObject([
      { brokerEpoch: 42, currentMetadataOffset: 50, wantFence: false, wantShutDown: false },
    ])
  })

  it('fails if the broker stays fenced', async () => {
    const { start } = await setUp([{ isFenced: true }])
    await expect(start()).rejects.toMatchObject({ errorName: 'BROKER_NOT_AVAILABLE' })
  })

  it('sends heartbeats until it is stopped, and continues after a failed one', async () => {
    const { world, start, heartbeats } = await setUp([
      { isFenced: false },
      new KafkaError('NOT_CONTROLLER'),
      { isFenced: false },
    ])
    const lifecycle = await start()
    await world.advance(6500)
    expect(heartbeats).toHaveLength(4)
    expect(world.log.lines().map(({ message }) => message)).toContain('a heartbeat failed')
    lifecycle.stop()
    await world.advance(10_000)
    expect(heartbeats).toHaveLength(4)
  })

  it('requests shutdown until the controller allows it', async () => {
    const { world, start, heartbeats } = await setUp([
      { isFenced: false },
      { isFenced: false },
      { isFenced: false },
      { isFenced: true, shouldShutDown: true },
    ])
    const lifecycle = await start()
    await world.run(() => lifecycle.shutdown())
    expect(heartbeats.slice(1).map(({ wantShutDown }) => wantShutDown)).toEqual([true, true, true])
    await world.advance(10_000)
    expect(heartbeats).toHaveLength(4)
  })

  it('gives up on a controlled shutdown after the timeout', async () => {
    const { world, start } = await setUp([{ isFenced: false }])
    const lifecycle = await start()
    await world.run(() => lifecycle.shutdown())
    expect(world.nowMs).toBeLessThan(1000)
    expect(world.log.lines().map(({ message }) => message)).toContain('controlled shutdown timed out')
  })

  it('logs what a slow shutdown is waiting for', async () => {
    const { world, start } = await setUp([{ isFenced: false }])
    const lifecycle = await start({ controlledShutdownTimeoutMs: 10_000 })
    await world.run(() => lifecycle.shutdown())
    const [, , told] = world.log.lines()
    expect(told).toMatchObject({
      message: 'waiting for the active controller to move the partitions of this broker',
      fields: { brokerId: 1, atMostMs: 10_000 },
    })
  })
})

describe('a failed log directory', () => {
  it.each([
    { known: [directory(1), directory(2)], unheard: [directory(2)] },
    { known: [directory(1)], unheard: [] },
  ])('is escalated if the controller does not learn of it in time', async ({ known, unheard }) => {
    const { world, start } = await setUp([{ isFenced: false }, new KafkaError('KAFKA_STORAGE_ERROR')])
    const heard: Uuid[] = []
    const lifecycle = await start({
      metadata: brokerWith(known),
      directoryFailureTimeoutMs: 30_000,
      onDirectoryUnheard: (id) => heard.push(id),
    })
    lifecycle.tellOfDirectories(directory(2))
    await world.advance(29_000)
    expect(heard).toEqual([])
    await world.advance(2_000)
    expect(heard).toEqual(unheard)
    lifecycle.stop()
  })

  it('stops the broker if the metadata version has no directory ids', async () => {
    const { world, start } = await setUp()
    const metadata = brokerWith([])
    const heard: Uuid[] = []
    const lifecycle = await start({
      metadata: { ...metadata, image: { ...metadata.image, features: new Map([['metadata.version', 14]]) } },
      directoryFailureTimeoutMs: 30_000,
      onDirectoryUnheard: (id) => heard.push(id),
    })
    lifecycle.tellOfDirectories(directory(1))
    await world.advance(31_000)
    expect(heard).toEqual([directory(1)])
    lifecycle.stop()
  })

  it('does not come back online when the broker registers new listeners', async () => {
    const { start, registrations } = await setUp()
    const offline: Uuid[] = []
    const lifecycle = await start({ directoryIds: [directory(1), directory(2)], offlineDirectoryIds: () => offline })
    offline.push(directory(2))
    lifecycle.advertise([])
    expect(registrations.map(({ logDirs }) => logDirs)).toEqual([[directory(1), directory(2)], [directory(1)]])
    lifecycle.stop()
  })

  it('is not escalated after the lifecycle has stopped', async () => {
    const { world, start } = await setUp()
    const heard: Uuid[] = []
    const lifecycle = await start({
      metadata: brokerWith([directory(2)]),
      directoryFailureTimeoutMs: 30_000,
      onDirectoryUnheard: (id) => heard.push(id),
    })
    lifecycle.tellOfDirectories(directory(2))
    lifecycle.stop()
    await world.advance(60_000)
    expect(heard).toEqual([])
  })
})

import { Connection } from '@ottla/client/connection'
import type { Platform } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { apisByKey, errorNameOf } from '@ottla/protocol'
import {
  describeClusterApi,
  describeConfigsApi,
  describeQuorumApi,
  incrementalAlterConfigsApi,
  metadataApi,
} from '@ottla/protocol/messages'
import { synchronousCodecs } from '@ottla/storage'
import { describe, expect, it } from 'vitest'
import { Broker } from '../broker.ts'
import { nodeHandlers } from '../handlers/index.ts'
import { SimulatedBroker } from '../testing/index.ts'
import { testConfig } from '../testing/test-settings.ts'

const CONTROLLER_PORT = 9093
const metadataLog = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }

/** Creates a controller-only node. `connect` goes to its controller listener. */
const controllerAlone = (world: World) =>
  SimulatedBroker.prepare(world, {
    name: 'controller',
    port: CONTROLLER_PORT,
    settings: { 'process.roles': 'controller', listeners: `CONTROLLER://controller:${CONTROLLER_PORT}` },
  })

describe('a controller-only node', () => {
  it('describes itself on its listener, and serves no topic metadata there', async () => {
    const world = new World(1)
    const node = await controllerAlone(world)
    await world.run(async () => {
      const { clusterId, listeners, controllerListeners } = await node.start()
      expect([listeners, controllerListeners]).toMatchObject([[], [{ name: 'CONTROLLER', port: CONTROLLER_PORT }]])
      const connection = await node.connect()
      const quorum = await connection.send(describeQuorumApi, metadataLog)
      expect(quorum.topics[0]!.partitions[0]).toMatchObject({ leaderId: 1, currentVoters: [{ replicaId: 1 }] })
      const where = { host: 'controller', port: CONTROLLER_PORT }
      expect(await connection.send(describeClusterApi, { endpointType: 2 })).toMatchObject({
        errorCode: 0,
        endpointType: 2,
        clusterId,
        controllerId: 1,
        brokers: [{ brokerId: 1, ...where }],
      })
      const { errorCode } = await connection.send(describeClusterApi, { endpointType: 1 })
      expect(errorNameOf(errorCode)).toBe('MISMATCHED_ENDPOINT_TYPE')
      await expect(connection.send(metadataApi, { topics: null })).rejects.toThrow()
      await node.stop()
    })
  })

  const apis = nodeHandlers.map(({ key }) => apisByKey.get(key)!)
  it.each(apis.map(({ key, name }) => [name, key] as const))('handles %s without a broker', async (_name, key) => {
    const world = new World(1)
    const node = await controllerAlone(world)
    const { handler } = await nodeHandlers.find((entry) => entry.key === key)!.load()
    await world.run(async () => {
      await node.start()
      const connection = await node.connect()
      // An ACL request with UNKNOWN fields closes the connection.
      await connection.send(handler.api, handler.api.request.create({})).catch(() => undefined)
      await node.stop()
    })
    expect(world.log.lines().filter(({ level }) => level === 'error')).toEqual([])
  })

  it('keeps the metadata through a crash', async () => {
    const world = new World(1)
    const node = await controllerAlone(world)
    const resource = { resourceType: 4, resourceName: '1' }
    await world.run(async () => {
      await node.start()
      const configs = [{ name: 'log.cleaner.threads', configOperation: 0, value: '2' }]
      const connection = await node.connect()
      const { responses } = await connection.send(incrementalAlterConfigsApi, { resources: [{ ...resource, configs }] })
      expect(responses).toMatchObject([{ errorCode: 0 }])
      node.crash()
      await node.start()
      const { results } = await (await node.connect()).send(describeConfigsApi, {
        resources: [{ ...resource, configurationKeys: ['log.cleaner.threads'] }],
      })
      expect(results[0]!.configs).toMatchObject([{ name: 'log.cleaner.threads', value: '2' }])
    })
  })

  it('does not start if its port is taken, and formats nothing', async () => {
    const { platform, world } = withControllerPortTaken()
    const settings = { 'process.roles': 'controller', listeners: `CONTROLLER://a:${CONTROLLER_PORT}` }
    await world.run(async () => {
      await expect(startOn(platform, settings)).rejects.toMatchObject({
        listenerName: 'CONTROLLER',
        kind: 'address-in-use',
      })
      expect(await platform.disk.stat('/data')).toBeUndefined()
    })
  })
})

it('a standalone node waits for disk space, and can be stopped immediately while it waits', async () => {
  const world = new World('no room')
  const node = world.node('a')
  const config = testConfig({ host: 'a', port: 9092, directory: '/data' })
  await world.run(async () => {
    const options = { platform: node.platform, config, unformatted: 'format', codecs: synchronousCodecs } as const
    const stop = new AbortController()
    const heal = node.disk.faults.add({ operations: ['write'], path: /quorum-state/, kind: 'full' })
    const stopped = Broker.start({ ...options, stopSignal: stop.signal }).catch((error: unknown) => error)
    await world.sleep(5_000)
    stop.abort()
    expect(await stopped).toBe(stop.signal.reason)
    const started = Broker.start(options)
    await world.sleep(5_000)
    heal()
    await (await started).stop()
  })
  const told = world.log.lines().filter(({ level }) => level === 'error')
  expect(told[0]!.message).toBe('quorum-state cannot be written: this node waits until it can')
})

function withControllerPortTaken() {
  const world = new World(1)
  const { platform } = world.node('a')
  void platform.network.listen({ host: 'a', port: CONTROLLER_PORT, onConnection: () => undefined })
  return { world, platform }
}

function startOn(platform: Platform, settings: Readonly<Record<string, string>> = {}): Promise<Broker> {
  const config = testConfig({ host: 'a', port: 9092, directory: '/data', settings })
  return Broker.start({ platform, config, unformatted: 'format', codecs: synchronousCodecs })
}

describe('a combined broker and controller', () => {
  it('has both listeners, each with its own APIs', async () => {
    const world = new World(1)
    const node = await SimulatedBroker.prepare(world)
    await world.run(async () => {
      await node.start()
      const { network, clock, logger } = node.clientPlatform
      const where = { host: 'broker', port: CONTROLLER_PORT }
      const connection = await Connection.open({ network, clock, logger, ...where, clientId: 'admin' })
      const { brokers } = await connection.send(describeClusterApi, { endpointType: 2 })
      expect(brokers).toMatchObject([{ brokerId: 1, ...where }])
      const forClients = await (await node.connect()).send(describeClusterApi, {})
      expect(forClients.brokers).toMatchObject([{ brokerId: 1, port: 9092 }])
      await node.stop()
    })
  })

  it('starts without the controller listener if another process has the port', async () => {
    const { platform, world } = withControllerPortTaken()
    await world.run(async () => {
      const broker = await startOn(platform)
      expect([broker.listeners.length, broker.controllerListeners]).toEqual([1, []])
      await broker.stop()
    })
    const warnings = world.log.lines().filter(({ level }) => level === 'warn')
    expect(warnings).toMatchObject([{ fields: { listener: 'CONTROLLER', port: CONTROLLER_PORT } }])
  })
})

import { ConfigResourceType, EMPTY_IMAGE, type TopicImage } from '@ottla/metadata'
import { damageFile, fileDamages } from '@ottla/platform/testing'
import { errorCodes } from '@ottla/protocol'
import { createPartitionsApi, incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { batchOf, ServedBroker } from '../testing/served-broker.ts'
import { topicIdOfReplica } from './replica-metadata.ts'

const TOPIC = 2
const BROKER = 4
const SET = 0

async function alter(served: ServedBroker, resourceType: number, resourceName: string, name: string, value: string) {
  const { responses } = await served.send(incrementalAlterConfigsApi, {
    resources: [{ resourceType, resourceName, configs: [{ name, configOperation: SET, value }] }],
  })
  expect(responses[0]!.errorCode).toBe(0)
}

function foldersIn(served: ServedBroker): string[] {
  return served.simulated.node.disk.volume
    .directory('/data', 'list')
    .entries()
    .filter(([, { kind }]) => kind === 'directory')
    .map(([name]) => name)
    .sort()
}

describe('ReplicaMetadata', () => {
  it('applies topic configs and cluster-wide defaults as soon as they change', async () => {
    const served = await ServedBroker.start('changed settings')
    await served.createTopic('orders')
    await served.createTopic('others')
    const errorOf = async (topic: string) => (await served.produce(topic, batchOf(100))).errorCode
    expect(await errorOf('orders')).toBe(0)
    await alter(served, TOPIC, 'orders', 'max.message.bytes', '200')
    expect(await errorOf('orders')).toBe(errorCodes.MESSAGE_TOO_LARGE)
    expect(await errorOf('others')).toBe(0)
    await alter(served, BROKER, '', 'message.max.bytes', '200')
    expect(await errorOf('others')).toBe(errorCodes.MESSAGE_TOO_LARGE)
    expect(ConfigResourceType.TOPIC).toBe(TOPIC)
    await served.world.run(async () => {
      served.simulated.kill()
      await served.simulated.start()
    })
    await served.reconnect()
    expect(await errorOf('orders')).toBe(errorCodes.MESSAGE_TOO_LARGE)
    expect(await errorOf('others')).toBe(errorCodes.MESSAGE_TOO_LARGE)
  })

  it('creates logs for new partitions, and removes those of a deleted topic', async () => {
    const served = await ServedBroker.start('partitions')
    await served.createTopic('orders', 1, { 'file.delete.delay.ms': '1000' })
    await served.send(createPartitionsApi, {
      topics: [{ name: 'orders', count: 3, assignments: null }],
      timeoutMs: 1_000,
    })
    expect((await served.produce('orders', batchOf(1), { partition: 2 })).errorCode).toBe(0)
    expect(foldersIn(served)).toEqual(['__cluster_metadata-0', 'orders-0', 'orders-1', 'orders-2'])
    await served.world.run(() => served.deleteTopicOn(served.connection, 'orders'))
    expect(foldersIn(served).filter((name) => name.endsWith('-delete'))).toHaveLength(3)
    await served.createTopic('orders')
    expect((await served.fetch('orders', 0)).partition!.highWatermark).toBe(0)
    await served.world.advance(2_000)
    expect(foldersIn(served)).toEqual(['__cluster_metadata-0', 'orders-0'])
  })

  it.each(['too-many-files', 'full'] as const)(
    '%s: reports a storage error for the partition, and eventually creates its log',
    async (kind) => {
      const served = await ServedBroker.start(kind)
      const { faults } = served.simulated.node.disk
      const stop = faults.add({ operations: ['open'], path: /orders-1/, kind })
      await served.createTopic('orders', 2)
      expect((await served.produce('orders', batchOf(1), { partition: 0 })).errorCode).toBe(0)
      const rejected = await served.produce('orders', batchOf(1), { partition: 1 })
      expect(rejected.errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
      stop()
      await served.world.advance(5_000)
      expect((await served.produce('orders', batchOf(1), { partition: 1 })).errorCode).toBe(0)
    },
  )

  it('sets aside a log that is not in the metadata, so that its name can be reused', async () => {
    const served = await ServedBroker.start('strays')
    await served.createTopic('orders')
    await served.produce('orders', batchOf(3))
    await served.world.run(async () => {
      served.simulated.kill()
      await served.simulated.node.restart().disk.remove('/data/__cluster_metadata-0')
      await served.simulated.start()
    })
    await served.reconnect()
    expect(foldersIn(served).filter((name) => name.endsWith('-stray'))).toHaveLength(1)
    await served.createTopic('orders')
    expect((await served.produce('orders', batchOf(1))).baseOffset).toBe(0)
  })

  it.each(fileDamages)('keeps the records of a partition whose partition.metadata is %s', async (damage) => {
    const served = await ServedBroker.start('nameless folder')
    await served.createTopic('orders')
    await served.produce('orders', batchOf(3))
    await served.world.run(async () => {
      await served.simulated.stop()
      await damageFile(served.simulated.node.restart().disk, '/data/orders-0/partition.metadata', damage)
      await served.simulated.start()
    })
    await served.reconnect()
    expect((await served.produce('orders', batchOf(1))).baseOffset).toBe(3)
  })
})

describe('the topic id of a partition directory without partition.metadata', () => {
  const [own, other, gone] = ['own', 'other', 'gone']
  const partitionIn = (directory: string) => ({ replicas: [5, 1], directories: [gone, directory] }) as unknown
  const topic = { name: 't', id: 'id of t', partitions: [partitionIn(own), partitionIn(other), partitionIn(gone)] }
  const image = { ...EMPTY_IMAGE, topicsByName: new Map([['t', topic as TopicImage]]) }
  const found = (partition: number, { name = 't', brokerId = 1 } = {}) =>
    topicIdOfReplica(image, { topic: name, partition, directoryId: own, brokerId, ownIds: [own, other] })

  it('comes from the topic name if the replica is assigned to this directory or a removed one', () => {
    expect([found(0), found(2)]).toEqual(['id of t', 'id of t'])
  })

  it('is unknown if the replica is elsewhere or does not exist', () => {
    expect([found(1), found(3), found(0, { name: 'u' }), found(0, { brokerId: 2 })]).toEqual(Array(4).fill(undefined))
  })
})

// @module-tag slow
import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { endTxnApi, initProducerIdApi, produceApi, txnOffsetCommitApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'
import { RequestBatcher } from './request-batcher.ts'

const settings = {
  'offsets.topic.replication.factor': '2',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.replication.factor': '2',
  'transaction.state.log.num.partitions': '1',
  'add.partitions.to.txn.retry.backoff.max.ms': '5000',
}

/** With these settings a broker never asks the coordinator again, so the coordinator must wait for the markers. */
const withoutRetries = {
  'add.partitions.to.txn.retry.backoff.max.ms': '0',
  'add.partitions.to.txn.retry.backoff.ms': '5000',
}

it.each([
  ['records', {}],
  ['offsets', {}],
  ['records', withoutRetries],
] as const)(
  'accepts %s of back-to-back transactions at the first attempt when the coordinator is on another broker, with %j',
  async (kind, more) => {
    const world = new World('back to back')
    const cluster = await SimulatedCluster.prepare(world, {
      controllerIds: [1],
      brokerIds: [1, 2],
      settings: { ...settings, ...more },
    })
    await world.run(async () => {
      await cluster.start()
      const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
      await client.admin.createTopic({ name: 'orders', partitions: 2, replicationFactor: 2 })
      const transactionalId = 'checkout'
      const { nodeId } = await client.cluster.coordinator('transaction', transactionalId)
      const { partition: index, leader } = (await client.topic('orders')).partitions.find(
        (one) => one.leader !== nodeId,
      )!
      const groupId = (await client.cluster.coordinator('group', 'a')).nodeId === leader ? 'a' : 'b'
      await world.sleep(1_000)
      const [coordinator, other] = [await cluster.connect(nodeId), await cluster.connect(leader)]
      const init = { transactionalId, transactionTimeoutMs: 60_000 }
      let { producerId, producerEpoch } = await coordinator.send(initProducerIdApi, init)

      const writeRecord = async () => {
        const builder = new RecordBatchBuilder({ producerId, producerEpoch, baseSequence: 0, isTransactional: true })
        builder.append(1_000, null, Buffer.from('order'))
        const topicData = [{ name: 'orders', partitionData: [{ index, records: builder.buildSync() }] }]
        const request = { transactionalId, acks: -1, timeoutMs: 20_000, topicData }
        const { responses } = await other.send(produceApi, request, { versionMax: 12 })
        return responses[0]!.partitionResponses[0]!.errorCode
      }
      const writeOffset = async () => {
        const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }]
        const request = { transactionalId, groupId, producerId, producerEpoch, topics }
        return (await other.send(txnOffsetCommitApi, request, { versionMax: 5 })).topics[0]!.partitions[0]!.errorCode
      }
      for (let round = 0; round < 20; round += 1) {
        expect(errorNameOf(await (kind === 'records' ? writeRecord() : writeOffset()))).toBe('NONE')
        const end = { transactionalId, producerId, producerEpoch, committed: round % 3 !== 0 }
        ;({ producerId, producerEpoch } = await coordinator.send(endTxnApi, end))
      }
      await client.close()
    })
  },
)

it('sends the entries of one turn in one request for each broker, but never two with the same key', async () => {
  const world = new World('batches')
  const { clock } = world.node('broker').platform
  const batcher = new RequestBatcher<string, string>(clock, async (id, entries) => `${id}: ${entries.join(' ')}`)
  const responses = await world.run(async () => {
    const together = [
      batcher.add(1, 'a', 'a1'),
      batcher.add(2, 'a', 'a2'),
      batcher.add(1, 'b', 'b1'),
      batcher.add(1, 'a', 'a3'),
    ]
    return [...(await Promise.all(together)), await batcher.add(1, 'c', 'c1')]
  })
  expect(responses).toEqual(['1: a1 b1', '2: a2', '1: a1 b1', '1: a3', '1: c1'])
})

// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'

type Library = Pick<typeof ours, 'Kafka' | 'PartitionAssigners'>

let broker: DiskBroker

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(() => broker.stop())

/** Returns the result of every method of the cluster object that assigners receive. */
async function answersOf({ Kafka, PartitionAssigners }: Library, groupId: string): Promise<Record<string, unknown>> {
  const answers: Record<string, unknown> = {}
  const assigner: ours.PartitionAssigner = (context) => {
    const { cluster } = context
    return {
      ...PartitionAssigners.roundRobin(context),
      async assign(group) {
        const partitions = [{ partition: 0 }]
        const [found] = await Promise.all([cluster.findBroker({ nodeId: '1' }), cluster.findControllerBroker()])
        const topics = [{ topic: 't', partitions: [{ partition: 0, offset: '2' }] }]
        const messages = [{ value: 'written by an assigner', key: 'k' }]
        const produced = [{ topic: 't', partitions: [{ partition: 1, messages }] }]
        Object.assign(answers, {
          nodeIds: cluster.getNodeIds().map(Number),
          partitions: cluster.findTopicPartitionMetadata('t'),
          leaders: cluster.findLeaderForPartitions('t', [0, 1]),
          ends: await cluster.fetchTopicsOffset([{ topic: 't', partitions, fromBeginning: false }]),
          coordinator: (await cluster.findGroupCoordinatorMetadata({ groupId })).coordinator,
          state: (await found.describeGroups({ groupIds: [groupId] })).groups[0].state,
          versions: Object.keys(await found.apiVersions()).length > 20,
          topic: (await found.metadata(['t'])).topicMetadata,
          offsets: (await found.offsetFetch({ groupId, topics })).responses,
          written: (await found.produce({ topicData: produced, acks: -1 })).topics[0].partitions[0].errorCode,
        })
        const wanted = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: '1', maxBytes: 10_000 }] }]
        const { responses } = await found.fetch({ topics: wanted, maxWaitTime: 10, minBytes: 1, maxBytes: 100_000 })
        answers.messages = responses[0].partitions[0].messages.map(({ value }: ours.KafkaMessage) => String(value))
        return PartitionAssigners.roundRobin(context).assign(group)
      },
    }
  }
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: 0 })
  const consumer = kafka.consumer({ groupId, partitionAssigners: [assigner], maxWaitTimeInMs: 50 })
  await consumer.connect()
  await consumer.subscribe({ topic: 't' })
  await consumer.run({ eachMessage: async () => {} })
  await consumer.disconnect()
  return answers
}

it('passes assigners the same cluster object as KafkaJS', async () => {
  const kafka = new ours.Kafka({ brokers: [broker.bootstrap], logLevel: 0 })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await admin.createTopics({ topics: [{ topic: 't', numPartitions: 2 }] })
  await producer.send({ topic: 't', messages: ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })) })
  const own = await answersOf(ours, 'own')
  expect(own).toEqual(await answersOf(kafkajs as unknown as Library, 'theirs'))
  expect(own).toMatchObject({ messages: ['a', 'b', 'c'], written: 0, state: 'CompletingRebalance' })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})

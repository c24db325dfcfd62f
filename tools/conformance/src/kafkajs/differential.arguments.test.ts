// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Library, outcomeOf, sideBySide, type Untyped } from './side-by-side.ts'

let broker: DiskBroker

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(() => broker.stop())

function kafkaOf({ Kafka }: Library, config: object = {}): Untyped {
  return new Kafka({ brokers: [broker.bootstrap], logLevel: 0, connectionTimeout: 20_000, ...config })
}

/** Calls each method with each of its arguments, and returns the outcomes under readable names. */
async function callAll(target: Untyped, calls: Record<string, unknown[]>): Promise<Record<string, unknown>> {
  const outcomes: Record<string, unknown> = {}
  for (const [method, inputs] of Object.entries(calls)) {
    for (const input of inputs)
      outcomes[`${method}(${JSON.stringify(input)})`] = await outcomeOf(() => target[method](input))
  }
  return outcomes
}

const notArrays = [undefined, null, 'orders', 7, {}]
const notStrings = [undefined, null, '', 7]
const topic = 'orders'

describe('invalid arguments get the error class and message of KafkaJS', () => {
  it('in the admin', async () => {
    const topicLists = [...notArrays, [{ topic: 7 }], [{}], [{ topic }, { topic }]]
    const resource = { type: 2, name: topic }
    const resources = [
      ...notArrays,
      [],
      [{ ...resource, type: 99 }],
      [{ type: 2 }],
      [{ type: 2, name: 7 }, { type: 99 }],
    ]
    const acl = {
      resourceType: 2,
      resourceName: topic,
      resourcePatternType: 3,
      principal: 'User:a',
      host: '*',
      operation: 3,
      permissionType: 3,
    }
    const badAcls = [...Object.keys(acl).map((field) => ({ ...acl, [field]: 99 })), { ...acl, host: null }, {}]
    const aclLists = [
      ...notArrays,
      [],
      ...badAcls.map((one) => [one]),
      [
        { ...acl, operation: 99 },
        { ...acl, host: 1 },
      ],
    ]
    const groupAndTopic = [{}, { groupId: '' }, { groupId: 'g' }, { groupId: 'g', topic: null }]
    const assignments = [
      null,
      [{}],
      [{ partition: -1 }],
      [{ partition: '0' }],
      [{ partition: 0 }],
      [{ partition: 0, replicas: [-1] }],
      [{ partition: 0, replicas: ['1'] }],
    ]
    const calls = {
      createTopics: [
        ...topicLists,
        ...['x', [null], [7], [{ name: 'a' }], [{ value: 'b' }], [{ name: 'a', value: 1 }]].map((configEntries) => [
          { topic, configEntries },
        ]),
      ].map((topics) => ({ topics })),
      createPartitions: [...topicLists, []].map((topicPartitions) => ({ topicPartitions })),
      deleteTopics: [...notArrays, [7], [null]].map((topics) => ({ topics })),
      fetchTopicMetadata: notStrings.map((name) => ({ topics: [name] })),
      fetchTopicOffsets: notStrings,
      fetchTopicOffsetsByTimestamp: notStrings,
      fetchOffsets: [{}, { groupId: null }, { groupId: 'g', topics: topic }],
      resetOffsets: groupAndTopic,
      setOffsets: [...groupAndTopic, { groupId: 'g', topic }, { groupId: 'g', topic, partitions: [] }],
      deleteTopicRecords: [...notStrings.map((name) => ({ topic: name })), { topic }, { topic, partitions: [] }],
      describeConfigs: [...resources, [{ ...resource, configNames: 'a' }]].map((list) => ({ resources: list })),
      alterConfigs: [...resources, [resource], [{ ...resource, configEntries: [{ name: 'a', value: 1 }] }]].map(
        (list) => ({ resources: list }),
      ),
      deleteGroups: [...notArrays, [7]],
      createAcls: aclLists.map((list) => ({ acl: list })),
      deleteAcls: aclLists.map((filters) => ({ filters })),
      describeAcls: badAcls,
      alterPartitionReassignments: [
        ...topicLists,
        ...assignments.map((partitionAssignment) => [{ topic, partitionAssignment }]),
      ].map((topics) => ({ topics })),
      listPartitionReassignments: [
        ...topicLists.slice(2),
        [{ topic }],
        [{ topic, partitions: [-1] }],
        [{ topic, partitions: ['0'] }],
      ].map((topics) => ({ topics })),
      on: ['nothing'],
    }
    await sideBySide((library) => callAll(kafkaOf(library).admin(), calls))
  })

  it('in the producer', async () => {
    const messages = [{ value: 'v' }]
    const calls = {
      send: [
        {},
        { topic: '' },
        { topic },
        { topic, messages: null },
        { topic, messages: [{ key: 'k' }] },
        { topic, messages },
        { topic, acks: 1 },
      ],
      sendBatch: [{}, { topicMessages: [{ topic }, { messages }] }],
      transaction: [undefined],
      on: ['nothing'],
    }
    await sideBySide(async (library) => {
      const kafka = kafkaOf(library)
      const configs = [{}, { idempotent: true }, { transactionalId: '' }, { transactionalId: null }]
      return {
        calls: await Promise.all(configs.map((config) => callAll(kafka.producer(config), calls))),
        creation: await outcomeOf(() => kafka.producer({ idempotent: true, retry: { retries: 0 } })),
      }
    })
  })

  it('in a transaction', async () => {
    await sideBySide(async (library, side) => {
      const producer = kafkaOf(library).producer({ transactionalId: side })
      await producer.connect()
      const transaction = await producer.transaction()
      const record = { topic, messages: [{ value: 'v' }] }
      const open = await callAll(transaction, {
        send: [{ ...record, acks: 1 }],
        sendOffsets: [{}, { consumerGroupId: 'g' }],
      })
      const second = await outcomeOf(() => producer.transaction())
      await transaction.abort()
      const ended = await callAll(transaction, {
        send: [record],
        sendBatch: [{}],
        sendOffsets: [{}],
        commit: [0],
        abort: [0],
        isActive: [0],
      })
      await producer.disconnect()
      return { open, second, ended }
    })
  })

  it('in the consumer', async () => {
    const place = { topic, partition: 0, offset: '1' }
    const places = [
      {},
      place,
      ...[undefined, 'x'].map((partition) => ({ ...place, partition })),
      ...[undefined, null, 'x', '1.5', '-1', '-3'].map((offset) => ({ ...place, offset })),
    ]
    const paused = [
      undefined,
      [null],
      [{}],
      [{ topic }],
      [{ topic, partitions: 0 }],
      [{ topic, partitions: ['x'] }],
      [{ topic, partitions: null }],
    ]
    const calls = {
      subscribe: [
        {},
        { topic: '' },
        { topic: 7 },
        { topics: topic },
        { topics: [null] },
        { topics: [{}] },
        { topic, topics: '' },
      ],
      seek: places,
      commitOffsets: [undefined, ...places.map((one) => [one]), [{ ...place, metadata: 7 }], [{ metadata: 7 }]],
      pause: paused,
      resume: paused,
      paused: [undefined],
      on: ['nothing'],
    }
    await sideBySide(async (library) => {
      const kafka = kafkaOf(library)
      const configs = [undefined, {}, { groupId: '' }, { groupId: 'g', heartbeatInterval: 10, sessionTimeout: 10 }]
      return {
        ...(await callAll(kafka, { consumer: configs })),
        ...(await callAll(kafka.consumer({ groupId: 'g' }), calls)),
      }
    })
  })

  it.each([[undefined], [[]], [[7]], [['']], [() => null], [() => []]])('for the brokers %s', async (brokers) => {
    const outcome = await sideBySide((library) => kafkaOf(library, { brokers }).admin().connect())
    expect(outcome).toHaveProperty('rejected')
  })
})

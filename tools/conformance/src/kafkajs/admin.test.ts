// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'

let broker: DiskBroker
let admins: { readonly ours: ours.Admin; readonly theirs: ours.Admin }

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const config = { brokers: [broker.bootstrap], logLevel: 0, retry: { retries: 1, initialRetryTime: 10 } }
  admins = { ours: new ours.Kafka(config).admin(), theirs: new kafkajs.Kafka(config).admin() }
  await Promise.all([admins.ours.connect(), admins.theirs.connect()])
})

afterAll(async () => {
  await Promise.all([admins.ours.disconnect(), admins.theirs.disconnect()])
  await broker.stop()
})

/** Returns a call's result or its rejection. */
async function outcomeOf(act: (admin: ours.Admin) => Promise<unknown>, admin: ours.Admin) {
  try {
    return { result: await act(admin) }
  } catch (error) {
    const { name, type, code, errors } = error as { name: string; type?: string; code?: number; errors?: Error[] }
    return { name, type, code, errors: errors?.map(({ name }) => name) }
  }
}

/** Makes the call with both Ottla and KafkaJS, and expects the same outcome. */
async function both(act: (admin: ours.Admin) => Promise<unknown>): Promise<unknown> {
  const outcome = await outcomeOf(act, admins.ours)
  expect(outcome).toEqual(await outcomeOf(act, admins.theirs))
  return 'result' in outcome ? outcome.result : outcome
}

it('creates, alters and describes topics as KafkaJS does', async () => {
  const created = { topic: 'one', numPartitions: 2, configEntries: [{ name: 'retention.ms', value: '1000000' }] }
  expect(await admins.ours.createTopics({ topics: [created, { topic: 'two' }] })).toBe(true)
  expect(await both((admin) => admin.createTopics({ topics: [{ topic: 'one' }] }))).toBe(false)
  expect(await both((admin) => admin.createTopics({ topics: [{ topic: 'bad name' }] }))).toMatchObject({
    name: 'KafkaJSAggregateError',
    errors: ['KafkaJSCreateTopicError'],
  })
  await both((admin) => admin.createTopics({ topics: [{ topic: 'a' }, { topic: 'a' }] }))
  await admins.ours.createPartitions({ topicPartitions: [{ topic: 'one', count: 3 }] })
  await both((admin) => admin.createPartitions({ topicPartitions: [{ topic: 'one', count: 1 }] }))
  expect(await both(async (admin) => (await admin.listTopics()).sort())).toEqual(['one', 'two'])
  expect(await both((admin) => admin.fetchTopicMetadata({ topics: ['one'] }))).toMatchObject({
    topics: [{ name: 'one', partitions: [{ partitionId: 0 }, { partitionId: 1 }, { partitionId: 2 }] }],
  })
  await both((admin) => admin.describeCluster())
  await admins.ours.deleteTopics({ topics: ['two'] })
  expect(await admins.ours.listTopics()).toEqual(['one'])
})

it('describes and changes settings as KafkaJS does', async () => {
  await admins.ours.createTopics({ topics: [{ topic: 'settings' }] })
  const topic = { type: ours.ConfigResourceTypes.TOPIC, name: 'settings' }
  const broker = { type: ours.ConfigResourceTypes.BROKER, name: '1' }
  for (const configValue of ['5000', '6000']) {
    const configEntries = [{ name: 'retention.ms', value: configValue }]
    await both((admin) => admin.alterConfigs({ resources: [{ ...topic, configEntries }], validateOnly: false }))
    const described = await both(async (admin) => {
      const resources = [{ ...topic, configNames: ['retention.ms'] }, broker]
      return (await admin.describeConfigs({ resources, includeSynonyms: true })).resources
    })
    expect(described).toContainEqual(
      expect.objectContaining({ configEntries: [expect.objectContaining({ configValue })] }),
    )
  }
  await both((admin) => admin.describeConfigs({ resources: [{ ...topic, name: 'none' }], includeSynonyms: false }))
})

it('fetches and sets offsets, including those of groups that KafkaJS has reset', async () => {
  await admins.ours.createTopics({ topics: [{ topic: 'offsets', numPartitions: 2 }] })
  const producer = new ours.Kafka({ brokers: [broker.bootstrap], logLevel: 0 }).producer()
  await producer.connect()
  const messages = [1_000, 2_000, 3_000].map((timestamp) => ({
    value: 'v',
    partition: 0,
    timestamp: String(timestamp),
  }))
  await producer.send({ topic: 'offsets', messages })
  await producer.disconnect()
  await both(async (admin) => (await admin.fetchTopicOffsets('offsets')).sort((a, b) => a.partition - b.partition))
  for (const time of [1_500, 9_000]) {
    const found = await both(async (admin) => {
      return (await admin.fetchTopicOffsetsByTimestamp('offsets', time)).sort((a, b) => a.partition - b.partition)
    })
    expect(found).toMatchObject([{ offset: time === 1_500 ? '1' : '3' }, { offset: '0' }])
  }
  const fetch = (resolveOffsets = false) =>
    both((admin) => admin.fetchOffsets({ groupId: 'g', topics: ['offsets'], resolveOffsets }))
  expect(await fetch()).toMatchObject([{ partitions: [{ offset: '-1' }, { offset: '-1' }] }])
  await admins.ours.setOffsets({ groupId: 'g', topic: 'offsets', partitions: [{ partition: 0, offset: '2' }] })
  expect(await fetch()).toMatchObject([{ partitions: [{ offset: '2' }, { offset: '-1' }] }])
  await admins.ours.resetOffsets({ groupId: 'g', topic: 'offsets', earliest: false })
  expect(await fetch()).toMatchObject([{ partitions: [{ offset: '3' }, { offset: '0' }] }])
  // Recreate the state that KafkaJS leaves after resetting a group.
  const client = await connect({ bootstrapServers: broker.bootstrap })
  await client.admin.groups.commit(
    'g',
    [0, 1].map((partition) => ({ topic: 'offsets', partition, offset: -2 })),
  )
  await client.close()
  expect(await admins.ours.fetchOffsets({ groupId: 'g', resolveOffsets: true })).toMatchObject([
    { topic: 'offsets', partitions: [{ offset: '0' }, { offset: '0' }] },
  ])
  await admins.ours.deleteTopicRecords({ topic: 'offsets', partitions: [{ partition: 0, offset: '2' }] })
  expect(await admins.ours.fetchTopicOffsets('offsets')).toMatchObject([{ low: '2', high: '3' }, { low: '0' }])
  const missing = { topic: 'offsets', partitions: [{ partition: 7, offset: '1' }] }
  await expect(admins.ours.deleteTopicRecords(missing)).rejects.toMatchObject({
    name: 'KafkaJSDeleteTopicRecordsError',
  })
})

it('describes and deletes groups as KafkaJS does', async () => {
  await admins.ours.createTopics({ topics: [{ topic: 'read' }] })
  const consumer = new ours.Kafka({ brokers: [broker.bootstrap], logLevel: 0 }).consumer({ groupId: 'readers' })
  await consumer.subscribe({ topic: 'read' })
  await consumer.run({ eachMessage: async () => {} })
  const described = await both((admin) => admin.describeGroups(['readers', 'unknown']))
  expect(described).toMatchObject({
    groups: [
      { state: 'Stable', members: [{}] },
      { state: 'Dead', members: [] },
    ],
  })
  await both(async (admin) => (await admin.listGroups()).groups.filter(({ groupId }) => groupId === 'readers'))
  const taken = { groupId: 'readers', topic: 'read', partitions: [{ partition: 0, offset: '0' }] }
  expect(await both((admin) => admin.setOffsets(taken))).toMatchObject({ name: 'KafkaJSNonRetriableError' })
  expect(await both((admin) => admin.deleteGroups(['readers']))).toMatchObject({ name: 'KafkaJSDeleteGroupsError' })
  await consumer.disconnect()
  expect(await admins.ours.deleteGroups(['readers'])).toEqual([{ groupId: 'readers', errorCode: 0 }])
})

it('handles reassignments and ACLs as KafkaJS does', async () => {
  await admins.ours.createTopics({ topics: [{ topic: 'moved' }] })
  await both((admin) => admin.listPartitionReassignments({}))
  const move = (replicas: number[]) => ({
    topics: [{ topic: 'moved', partitionAssignment: [{ partition: 0, replicas }] }],
  })
  await both((admin) => admin.alterPartitionReassignments(move([1])))
  await both((admin) => admin.alterPartitionReassignments(move([17])))
  const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = ours
  const entry = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: 'moved',
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:ann',
    host: '*',
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  }
  await both((admin) => admin.createAcls({ acl: [entry] }))
  await both((admin) => admin.describeAcls(entry))
  await both((admin) => admin.deleteAcls({ filters: [entry] }))
  await both((admin) => admin.createAcls({ acl: [{ ...entry, operation: 77 as ours.AclOperationTypes }] }))
})

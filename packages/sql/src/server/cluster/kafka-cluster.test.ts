// @ts-nocheck
import { KafkaError } from '@ottla/protocol'
import { expect, test, vi } from 'vitest'
import { planTopic } from '../../engine/topics.ts'
import { createStubContext } from '../../testing/stub-context.ts'
import { deleteTopic, describeTopic, ensureTopic, KafkaCluster } from './kafka-cluster.ts'

const failed = (name) => [{ error: new KafkaError(name) }]
const missing = failed('UNKNOWN_TOPIC_OR_PARTITION')
const clientOf = (topics, configs) => createStubContext({}, { admin: { topics, configs } }).client

test.each([
  [[{ settings: [{ value: '5' }] }], 5],
  [[{ settings: [{ value: '9223372036854775807' }] }], Number.MAX_SAFE_INTEGER],
  [[{ settings: [{ value: null }] }], undefined],
])('describes a topic whose settings are %j', async (configs, retentionMs) => {
  const describe = vi.fn(async () => configs)
  const client = clientOf({ describe: async () => [{ partitions: [{ replicas: [1, 2, 3] }] }] })
  const cluster = new KafkaCluster({ client: clientOf({}, { describe }) }, { client })
  expect(await cluster.describeTopic('t')).toEqual({ partitions: 1, replicas: 3, retentionMs })
  expect(describe).toHaveBeenCalledWith([{ type: 'topic', name: 't' }], { names: ['retention.ms'] })
})

test.each([
  [[{ settings: [{ value: '-1' }] }], { retentionMs: -1 }],
  [failed('TOPIC_AUTHORIZATION_FAILED'), { hiddenRetentionOf: 't' }],
])("asks with the caller's login for a retention that the server may not read: %j", async (configs, expected) => {
  const own = clientOf({}, { describe: async () => failed('TOPIC_AUTHORIZATION_FAILED') })
  const client = clientOf(
    { describe: async () => [{ partitions: [{ replicas: [1] }] }] },
    { describe: async () => configs },
  )
  expect(await new KafkaCluster({ client: own }, { client }).describeTopic('t')).toEqual({
    partitions: 1,
    replicas: 1,
    ...expected,
  })
})

test('creates no topic that should inherit a retention which nobody may read', async () => {
  const plan = (type, retentionMs) => {
    const properties = { integer: (name) => (name === 'RETENTION_MS' ? retentionMs : undefined) }
    return planTopic(
      { topic: 'credits', type },
      properties,
      { partitions: 1, hiddenRetentionOf: 'ledger' },
      { describeTopic() {} },
    )
  }
  await expect(plan('STREAM')).rejects.toThrow('DescribeConfigs on the topic ledger')
  expect([await plan('STREAM', -1), await plan('TABLE')]).toMatchObject([
    [{ kind: 'createTopic' }],
    [{ kind: 'createTopic' }],
  ])
})

test('a forbidden topic does not count as missing', async () => {
  await expect(
    describeTopic(clientOf({ describe: async () => failed('TOPIC_AUTHORIZATION_FAILED') }), 't'),
  ).rejects.toMatchObject({ kind: 'deniedByKafka' })
})

test.each([
  [undefined, -1],
  [3, 3],
])('creates a topic with %s replicas once, even in a race', async (replicas, replicationFactor) => {
  const create = vi.fn(async () => failed('TOPIC_ALREADY_EXISTS'))
  const client = clientOf({ create, describe: vi.fn(async () => [{}]).mockResolvedValueOnce(missing) })
  const cluster = new KafkaCluster({}, { client })
  const topic = { name: 't', partitions: 2, configs: { a: 'b' } }
  await cluster.createTopic({ ...topic, replicas })
  await cluster.createTopic(topic)
  expect(create.mock.calls).toEqual([[[{ ...topic, replicationFactor }]]])
})

test.each([
  [failed('POLICY_VIOLATION'), 'POLICY_VIOLATION'],
  [[{}], 'UNKNOWN_TOPIC_OR_PARTITION'],
])('fails if a topic does not appear after the response %j', async (created, errorName) => {
  await expect(
    ensureTopic(clientOf({ create: async () => created, describe: async () => missing }), { name: 't' }),
  ).rejects.toMatchObject({ errorName })
})

test('a deletion ignores only that the topic is gone', async () => {
  const attempt = (name) => deleteTopic(clientOf({ delete: async () => failed(name) }), 't')
  await attempt('UNKNOWN_TOPIC_OR_PARTITION')
  await attempt('UNKNOWN_TOPIC_ID')
  await expect(attempt('TOPIC_DELETION_DISABLED')).rejects.toThrow(KafkaError)
})

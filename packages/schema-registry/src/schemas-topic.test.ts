import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import type { Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { SchemasTopic } from './schemas-topic.ts'

let kafka: DiskBroker
let client: Client

beforeAll(async () => {
  kafka = await startDiskBroker()
  client = await connect({ bootstrapServers: kafka.bootstrap })
})

afterAll(async () => {
  await client?.close()
  await kafka?.stop()
})

/** Returns a client whose principal may only read and write topics. */
function withFewRights(): Client {
  const reject = async () => [{ error: new KafkaError('TOPIC_AUTHORIZATION_FAILED') }]
  const { cluster, partitions } = client.admin
  const admin = { cluster, partitions, topics: { create: reject }, configs: { describe: reject } }
  return new Proxy(client, {
    get(target, name) {
      const value: unknown = name === 'admin' ? admin : Reflect.get(target, name, target)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}

const open = (topic: string, by = client) =>
  SchemasTopic.open({ ...kafka.platform, client: by, topic, apply: () => undefined })

it('needs no permission to create or describe the configs of an existing topic', async () => {
  await client.admin.createTopic({ name: 'there', partitions: 1, configs: { 'cleanup.policy': 'compact' } })
  const topic = await open('there', withFewRights())
  await topic.close()
  await expect(open('missing', withFewRights())).rejects.toThrow(
    'There is no topic missing, and it cannot be created; grant this login the Create permission on it',
  )
})

it('rejects a topic that would lose schemas or their order', async () => {
  await client.admin.createTopic({ name: 'deleting', partitions: 1 })
  await client.admin.createTopic({ name: 'wide', partitions: 2, configs: { 'cleanup.policy': 'compact' } })
  await expect(open('deleting')).rejects.toThrow('has cleanup.policy=delete, which deletes schemas')
  await expect(open('wide')).rejects.toThrow('has 2 partitions, but must have exactly one')
})

it('reports once that its topic was replaced, and applies nothing from the new one', async () => {
  const wanted = [{ name: 'replaced', partitions: 1, configs: { 'cleanup.policy': 'compact' } }]
  succeeded(await client.admin.topics.create(wanted))
  await client.produce('replaced', [{ key: 'old', value: '1' }])
  const keys: string[] = []
  const errors: string[] = []
  const ignore = () => undefined
  const logger = { debug: ignore, info: ignore, warn: ignore, error: (_: unknown, text: string) => errors.push(text) }
  const topic = await SchemasTopic.open({
    client,
    topic: 'replaced',
    logger: logger as unknown as Logger,
    apply: ({ key }) => keys.push(key),
  })
  succeeded(await client.admin.topics.delete(['replaced']))
  succeeded(await client.admin.topics.create(wanted))
  await client.produce('replaced', [
    { key: 'new', value: '2' },
    { key: 'newer', value: '3' },
  ])
  await topic.caughtUpWith(1)
  await topic.close()
  expect(keys).toEqual(['old'])
  expect(errors).toEqual([expect.stringContaining('The topic replaced was deleted while the registry was running')])
})

it.each([
  { brokerCounts: [1, 1, 2, 4], created: 3, warnings: 0 },
  { brokerCounts: [1, 2], created: 2, warnings: 1 },
])('waits for the brokers of the replication factor: %o', async ({ brokerCounts, created, warnings }) => {
  const counts = [...brokerCounts]
  const seen = { created: 0, warnings: 0 }
  const admin = {
    cluster: { describe: async () => ({ brokers: Array(counts.length > 1 ? counts.shift() : counts[0]) }) },
    topics: {
      async create([topic]: { replicationFactor: number }[]) {
        seen.created = topic!.replicationFactor
        return [{ error: new KafkaError('TOPIC_AUTHORIZATION_FAILED') }]
      },
    },
  }
  const starting = {
    admin,
    clock: { sleep: async () => undefined },
    topic: client.topic.bind(client),
  } as unknown as Client
  const logger = { warn: () => void seen.warnings++ } as unknown as Logger
  const opening = SchemasTopic.open({ client: starting, topic: 'replicated', replicationFactor: 3, logger, apply() {} })
  await expect(opening).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
  expect(seen).toEqual({ created, warnings })
})

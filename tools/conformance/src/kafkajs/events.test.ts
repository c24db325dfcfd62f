// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { until } from './until.ts'

type Payload = Record<string, unknown> | null
type Library = Pick<typeof ours, 'Kafka' | 'logLevel'>

let broker: DiskBroker

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(() => broker.stop())

/** Returns the last payload of each event from a producer, a consumer and an admin client. */
async function eventsOf({ Kafka, logLevel }: Library, topic: string): Promise<Map<string, Payload>> {
  const kafka = new Kafka({ brokers: [broker.bootstrap], clientId: 'me', logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: `group of ${topic}`, maxWaitTimeInMs: 50, heartbeatInterval: 50 })
  const seen = new Map<string, Payload>()
  const types: string[] = []
  for (const one of [admin, producer, consumer]) {
    for (const name of Object.values(one.events)) {
      const on = one.on as (name: string, listener: (event: ours.InstrumentationEvent<Payload>) => void) => () => void
      on(name, ({ type, payload, timestamp }) => {
        expect(timestamp).toBeGreaterThan(1_700_000_000_000)
        types.push(type)
        seen.set(type, payload)
      })
    }
  }
  await admin.connect()
  await admin.createTopics({ topics: [{ topic }] })
  await admin.disconnect()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'a' }] })
  await producer.disconnect()
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await until(() =>
    expect([...seen.keys()]).toEqual(expect.arrayContaining(['consumer.heartbeat', 'consumer.commit_offsets'])),
  )
  await consumer.disconnect()
  expect(types.filter((type) => /connect$|stop$/.test(type)).slice(-2)).toEqual([
    'consumer.stop',
    'consumer.disconnect',
  ])
  return seen
}

const lasting = /Offset|^offsetLag|highWatermark|batchSize|groupProtocol|isLeader|memberAssignment|topics/

/** Reduces a payload to the parts that do not depend on time or machine. */
function shapeOf(payload: Payload, topic: string): unknown {
  if (payload === null || payload === undefined) return payload
  const text = JSON.stringify(payload).replaceAll(`"${topic}"`, '"topic"')
  const entries = Object.entries(JSON.parse(text) as object).sort(([left], [right]) => (left < right ? -1 : 1))
  return Object.fromEntries(entries.map(([name, value]) => [name, lasting.test(name) ? value : typeof value]))
}

it('emits the same events as KafkaJS', async () => {
  const own = await eventsOf(ours, 'own')
  const theirs = await eventsOf(kafkajs as unknown as Library, 'theirs')
  const names = [...theirs.keys()].filter((name) => !name.endsWith('request_queue_size'))
  expect(names.length).toBeGreaterThan(15)
  for (const name of names) {
    expect([...own.keys()], name).toContain(name)
    expect(shapeOf(own.get(name)!, 'own'), name).toEqual(shapeOf(theirs.get(name)!, 'theirs'))
  }
})

it('removes listeners, and logs errors that listeners throw', async () => {
  const log: string[] = []
  const logCreator: ours.logCreator = () => (entry) => log.push(`${entry.namespace}: ${entry.log.message}`)
  const kafka = new ours.Kafka({ brokers: [broker.bootstrap], logLevel: ours.logLevel.ERROR, logCreator })
  const admin = kafka.admin()
  let count = 0
  const remove = admin.on(admin.events.CONNECT, () => {
    count += 1
    throw new Error('of the program')
  })
  await admin.connect()
  remove()
  await admin.connect()
  await admin.disconnect()
  expect(count).toBe(1)
  expect(log).toEqual(['Admin: Failed to execute listener: of the program'])
  expect(() => admin.on('no.event' as 'admin.connect', () => {})).toThrow('admin.events.CONNECT')
})

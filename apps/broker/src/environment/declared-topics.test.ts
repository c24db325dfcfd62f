import { defineLogger, type LogFields } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { createDeclaredTopics, readDeclaredTopics } from './declared-topics.ts'

let logged: LogFields[]
beforeEach(() => {
  logged = []
})
const logger = defineLogger({ isEnabled: () => true, write: (level, fields) => logged.push({ level, ...fields }) })

it('reads the well-formed topics, and logs the others', () => {
  expect(readDeclaredTopics({ KAFKA_CREATE_TOPICS: '"orders:3:2, events,bad:x:1,"' }, logger)).toEqual([
    { name: 'orders', numPartitions: 3, replicationFactor: 2, configs: [] },
    { name: 'events', numPartitions: -1, replicationFactor: -1, configs: [] },
  ])
  expect(logged).toMatchObject([{ level: 'error', entry: 'bad:x:1' }])
})

it.each(['\n', "$'\n'", "$'\\n'"])('splits the list at the separator %j', (separator) => {
  const env = { KAFKA_CREATE_TOPICS: 'news:1:1:compact,delete\nb:1:1', KAFKA_CREATE_TOPICS_SEPARATOR: separator }
  expect(readDeclaredTopics(env, logger)).toMatchObject([
    { name: 'news', configs: [{ value: 'compact,delete' }] },
    { name: 'b' },
  ])
})

it('retries a topic until it has enough brokers, and gives up on an invalid one', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  let brokerCount = 1
  const createTopic = async ({ name = '', replicationFactor = 1 }) => {
    if (name === '..') throw new KafkaError('INVALID_TOPIC_EXCEPTION')
    if (replicationFactor > brokerCount) throw new KafkaError('INVALID_REPLICATION_FACTOR')
  }
  const topics = readDeclaredTopics({ KAFKA_CREATE_TOPICS: '..:1:1,orders:1:2' }, logger)
  await createDeclaredTopics(topics, { createTopic }, { clock: new NodeClock(), logger }, new AbortController().signal)
  await vi.advanceTimersByTimeAsync(5_000)
  brokerCount = 2
  await vi.advanceTimersByTimeAsync(5_000)
  expect(logged.map(({ level, topic }) => `${level} ${topic}`)).toEqual(['error ..', 'warn orders', 'info orders'])
})

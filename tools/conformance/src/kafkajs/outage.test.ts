// @module-tag conformance
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { Kafka } from '@ottla/client/kafkajs'
import { expect, it } from 'vitest'
import { until } from './until.ts'

it('reports an outage according to the retry settings, and recovers afterwards', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-outage-'))
  let broker = await startDiskBroker({ directory, settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const { port } = broker.broker.listeners[0]!
  const retry = { retries: 3, initialRetryTime: 20 }
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: 0, retry })
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 't', messages: [{ value: 'before' }] })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 100, heartbeatInterval: 100 })
  const crashes: unknown[] = []
  consumer.on(consumer.events.CRASH, ({ payload }) => void crashes.push(payload))
  await consumer.subscribe({ topic: 't', fromBeginning: true })
  const seen: string[] = []
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
  await until(() => expect(seen).toEqual(['before']))
  await broker.stop()

  const sending = producer.send({ topic: 't', messages: [{ value: 'lost' }] })
  await expect(sending).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded', retryCount: 3 })
  const error = expect.objectContaining({ name: 'KafkaJSNumberOfRetriesExceeded' })
  await until(() => expect(crashes).toContainEqual({ error, groupId: 'g', restart: true }))

  const listeners = `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:9093`
  broker = await startDiskBroker({ directory, settings: { listeners, 'group.initial.rebalance.delay.ms': '0' } })
  await until(() => producer.send({ topic: 't', messages: [{ value: 'after' }] }))
  await until(() => expect(seen.at(-1)).toBe('after'))
  expect(seen.filter((value) => value === 'before')).toHaveLength(1)
  await Promise.all([producer.disconnect(), consumer.disconnect()])
  await broker.stop()
  rmSync(directory, { recursive: true, force: true })
})

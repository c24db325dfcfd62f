// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'

let broker: DiskBroker
let client: Client

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'num.partitions': '3' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
})

afterAll(async () => {
  await client.close()
  await broker.stop()
})

function kafka() {
  return new ours.Kafka({ brokers: [broker.bootstrap], logLevel: ours.logLevel.NOTHING })
}

/** Returns a partition's records without the topic name. */
async function recordsOf(topic: string, partition: number) {
  const records: object[] = []
  const { latest } = await client.admin.offsets(topic, partition)
  if (latest === 0) return []
  for await (const record of client.read({ topic, partition, from: 'earliest' })) {
    records.push({ ...record, topic: undefined })
    if (record.offset === latest - 1) break
  }
  return records
}

describe('the producer of the KafkaJS API', () => {
  it('writes the same records to the same partitions as KafkaJS', async () => {
    const messages = Array.from({ length: 50 }, (_, index) => ({
      key: index % 7 === 0 ? Buffer.from([0xff, index]) : `key ${index} ü`,
      value: index % 5 === 0 ? null : `value ${index}`,
      headers: { plain: 'text', bytes: Buffer.from([1, 2]), many: ['a', Buffer.from('b')] },
      timestamp: String(1_700_000_000_000 + index),
    }))
    const makers = {
      ours: { library: ours, partitioner: ours.Partitioners },
      kafkajs: { library: kafkajs, partitioner: kafkajs.Partitioners },
    }
    for (const name of ['DefaultPartitioner', 'LegacyPartitioner'] as const) {
      for (const [maker, { library, partitioner }] of Object.entries(makers)) {
        const kafka = new library.Kafka({ brokers: [broker.bootstrap], logLevel: 0 })
        const producer = kafka.producer({ createPartitioner: partitioner[name] })
        await producer.connect()
        const sent = await producer.send({ topic: `${maker}-${name}`, messages })
        expect(sent.map(({ errorCode, baseOffset }) => [errorCode, baseOffset])).toEqual(Array(3).fill([0, '0']))
        await producer.disconnect()
      }
      for (const partition of [0, 1, 2]) {
        const written = await recordsOf(`ours-${name}`, partition)
        expect(written.length).toBeGreaterThan(0)
        expect(written).toEqual(await recordsOf(`kafkajs-${name}`, partition))
      }
    }
  })

  it("returns each partition's base offset, and spreads messages without keys", async () => {
    const producer = kafka().producer()
    await producer.connect()
    const messages = Array.from({ length: 6 }, (_, index) => ({ value: String(index) }))
    const send = () =>
      producer.sendBatch({
        topicMessages: [
          { topic: 'one', messages },
          { topic: 'two', messages },
        ],
        compression: ours.CompressionTypes.GZIP,
      })
    await send()
    const places = await send()
    expect(places).toHaveLength(6)
    for (const place of places) {
      expect(place).toMatchObject({ errorCode: 0, baseOffset: '2', logAppendTime: '-1', logStartOffset: '0' })
    }
    expect(await producer.send({ topic: 'one', messages, acks: 0 })).toEqual([])
    await producer.disconnect()
    await expect(producer.send({ topic: 'one', messages })).rejects.toThrow('disconnected')
  })
})

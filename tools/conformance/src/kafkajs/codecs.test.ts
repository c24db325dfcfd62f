// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { CompressionCodecs, CompressionTypes, Kafka } from '@ottla/client/kafkajs'
// @ts-expect-error: it has no types
import SnappyCodec from 'kafkajs-snappy'
import { afterAll, beforeAll, expect, it } from 'vitest'

let broker: DiskBroker
beforeAll(async () => {
  broker = await startDiskBroker()
})
afterAll(() => broker.stop())

it('uses a codec that the application has registered', async () => {
  const { Snappy } = CompressionTypes
  const before = CompressionCodecs[Snappy]
  const calls: string[] = []
  CompressionCodecs[Snappy] = () => {
    const codec = SnappyCodec()
    return {
      compress: (encoder: { buffer: Buffer }) => calls.push('compress') && codec.compress(encoder),
      decompress: (bytes: Buffer) => calls.push('decompress') && codec.decompress(bytes),
    }
  }
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: 0 })
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'readers' })]
  await Promise.all([producer.connect(), consumer.connect()])
  const messages = ['a', 'b'].map((value) => ({ value: value.repeat(200) }))
  await producer.send({ topic: 'packed', messages, compression: Snappy })
  await consumer.subscribe({ topic: 'packed', fromBeginning: true })
  const values = await new Promise<string[]>((resolve, reject) => {
    const seen: string[] = []
    const eachMessage = async ({ message }: { message: { value: Buffer | null } }) => {
      if (seen.push(String(message.value)) === messages.length) resolve(seen)
    }
    consumer.run({ eachMessage }).catch(reject)
  })
  expect(values).toEqual(messages.map(({ value }) => value))
  expect(calls).toEqual(['compress', 'decompress'])
  CompressionCodecs[Snappy] = before
  await Promise.all([producer.disconnect(), consumer.disconnect()])
})

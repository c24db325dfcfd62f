import { expectTypeOf, it } from 'vitest'
import {
  type Client,
  type ConsumedBatch,
  type ConsumedRecord,
  json,
  type RunOptions,
  type StandardSchema,
  type Transaction,
  topic,
} from '../index.ts'

declare const client: Client
declare const schema: StandardSchema<{ total: string }, { cents: number }>
type Value = { cents: number } | null

it("gives producers a validator's input, and handlers its output", async () => {
  const orders = topic('orders', { value: json({ schema }) })
  const producer = client.producer()
  const consumer = client.consumer({ topics: [orders] })
  const onFailure = { retryTopics: [{ topic: 'retry', delayMs: 1 }], deadLetterTopic: 'dead' }
  await producer.send(orders, { value: { total: '7' } })
  // @ts-expect-error the total is a string
  await producer.send(orders, [{ value: { total: 7 } }])
  await consumer.run({ eachRecords: (records) => expectTypeOf(records[0]!.value).toEqualTypeOf<Value>() })
  await consumer.run({
    producer,
    eachRecords: (_, transaction) => expectTypeOf(transaction).toEqualTypeOf<Transaction>(),
  })
  await consumer.run({
    producer,
    onFailure,
    eachRecord({ value }, transaction) {
      expectTypeOf(value).toEqualTypeOf<Value>()
      expectTypeOf(transaction).toEqualTypeOf<Transaction>()
    },
  })
})

it('rejects options that exclude each other, and misspelt ones', async () => {
  const consumer = client.consumer({ topics: ['orders'] })
  const worker = client.shareConsumer({ groupId: 'g', topics: ['orders'] })
  const handle = () => undefined
  // @ts-expect-error there are two handlers
  await consumer.run({ eachRecord: (record) => record.offset, eachRecords: (records) => records.length })
  // @ts-expect-error there are two handlers
  await worker.run({ eachRecord: handle, eachBatch: handle })
  // @ts-expect-error eachBatch has no failure policy
  await consumer.run({ eachBatch: handle, onFailure: { deadLetterTopic: 'dead' } })
  // @ts-expect-error a batch has many keys
  await consumer.run({ eachRecords: handle, by: 'key' })
  // @ts-expect-error eachRecord has no batches
  await consumer.run({ eachRecord: handle, batch: { maxRecords: 5 } })
  // @ts-expect-error retry topics need a dead letter topic
  await consumer.run({ eachRecord: handle, onFailure: { retryTopics: [{ topic: 'retry', delayMs: 1 }] } })
  // @ts-expect-error evidence is a way to wait for an outage
  await worker.run({ eachRecord: handle, onFailure: { waitsForOutages: false, needsEvidence: true } })
  // @ts-expect-error the option is misspelt
  await consumer.run({ eachRecord: handle, concurency: 2 })
  // @ts-expect-error the option is misspelt
  await consumer.run({ eachRecord: handle, onFailure: { deadLetter: 'dead' } })
})

it('accepts options whose handler is chosen at run time', async () => {
  const consumer = client.consumer({ topics: ['orders'] })
  const options: RunOptions<ConsumedRecord, ConsumedBatch> = {}
  await consumer.run(options)
  await consumer.run({ eachRecord: options.eachRecord, eachBatch: options.eachBatch, onFailure: options.onFailure })
  await consumer.run({
    eachRecord: (_, { signal }) => expectTypeOf(signal).toEqualTypeOf<AbortSignal>(),
    eachBatch: undefined,
  })
  await consumer.run({ producer: client.producer(), eachRecord: () => undefined, batch: { maxRecords: 5 } })
})

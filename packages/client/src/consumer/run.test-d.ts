import { expectTypeOf, it } from 'vitest'
import { type Client, json, type StandardSchema, type Transaction, topic } from '../index.ts'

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

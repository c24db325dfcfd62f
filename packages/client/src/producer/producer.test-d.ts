import type { KafkaError } from '@ottla/protocol'
import { expectTypeOf, it } from 'vitest'
import type { Client } from '../client.ts'
import type { RecordOf } from '../consumer/topics.ts'
import { json, string, topic } from '../serde/index.ts'
import type { ProducedRecord } from './produced-record.ts'
import type { Producer } from './producer.ts'

interface Order {
  readonly id: number
}

declare const producer: Producer
const orders = topic('orders', { key: string(), value: json<Order>() })

it('takes the types of key and value from the topic', () => {
  expectTypeOf(producer.send(orders, { key: 'a', value: { id: 1 } })).resolves.toEqualTypeOf<ProducedRecord>()
  expectTypeOf(producer.send(orders, [{ value: { id: 1 } }])).resolves.toEqualTypeOf<ProducedRecord[]>()
  // A tombstone.
  void producer.send(orders, { key: 'a', value: null })
  // @ts-expect-error the key is a string
  void producer.send(orders, { key: 7, value: { id: 1 } })
  // @ts-expect-error an order has an id
  void producer.send(orders, { key: 'a', value: {} })
  // @ts-expect-error a null value must be explicit
  void producer.send(orders, { key: 'a' })
})

it('accepts strings and bytes for a topic given by name', () => {
  void producer.send('orders', { key: 'a', value: new Uint8Array(1), headers: { trace: 'x' } })
  // @ts-expect-error an object needs a serde
  void producer.send('orders', { value: { id: 1 } })
})

it('accepts a consumer and its records in sendOffsets', () => {
  const client = {} as Client
  const consumer = client.consumer({ groupId: 'billing', topics: [orders] })
  const bill = (order: RecordOf<typeof orders, never, never>) =>
    producer.transaction(async (transaction) => {
      await transaction.send('bills', { key: order.key, value: `${order.value?.id}` })
      await transaction.sendOffsets([order], consumer)
      return order.offset
    })
  expectTypeOf(bill).returns.resolves.toEqualTypeOf<number>()
  // @ts-expect-error an offset belongs to a partition
  void producer.sendOffsets([{ topic: 'orders', offset: 1 }], consumer)
})

it('narrows an outcome by its error field', async () => {
  const [created] = await ({} as Client).admin.topics.create([{ name: 'orders' }])
  if (created?.error === undefined) expectTypeOf(created!.replicationFactor).toEqualTypeOf<number | undefined>()
  else expectTypeOf(created.error).toEqualTypeOf<KafkaError>()
})

import type { Client } from '@ottla/client'
import { type Order, orders } from './schema.ts'

/** Saves orders until the client closes. An order can arrive twice, so `save` must be idempotent. */
export function saveOrders(client: Client, save: (orders: Order[]) => Promise<unknown>) {
  return client.consumer({ groupId: 'order-store', topics: [orders] }).run({
    batch: { maxRecords: 500, maxWaitMs: 1000 },
    eachRecords: (records) => save(records.flatMap(({ value }) => value ?? [])),
    onFailure: { deadLetterTopic: 'orders-dead' },
  })
}

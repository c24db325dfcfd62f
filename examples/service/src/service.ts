import type { Client } from '@ottla/client'
import { type Order, orders } from './schema.ts'

/** Saves orders until the client closes. An order can arrive twice, so `save` must be idempotent. */
export function saveOrders(client: Client, save: (orders: Order[]) => Promise<unknown>) {
  return client.consumer({ groupId: 'order-store', topics: [orders] }).run({
    batch: { maxRecords: 500, maxWaitMs: 1000 },
    async eachRecords(records) {
      const batch = records.flatMap(({ value }) => value ?? []) // a tombstone has no value
      if (batch.length > 0) await save(batch)
    },
    onFailure: { deadLetterTopic: 'orders-dead' },
  })
}

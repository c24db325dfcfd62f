import { expectTypeOf } from 'vitest'
import type { Client } from '../client.ts'
import { json, string, topic } from '../serde/index.ts'

interface Order {
  readonly total: number
}

/** Checks at compile time the record types that topics give a consumer. This function is never called. */
export async function typesOfRecords(client: Client): Promise<void> {
  const orders = topic('orders', { key: string(), value: json<Order>() })
  const audits = topic('audits', { value: string() })
  for await (const record of client.consumer({ groupId: 'g', topics: [orders] })) {
    expectTypeOf(record.key).toEqualTypeOf<string | null>()
    // A tombstone has no value.
    expectTypeOf(record.value).toEqualTypeOf<Order | null>()
  }
  for await (const record of client.consumer({ topics: [orders, audits] })) {
    expectTypeOf(record.value).toEqualTypeOf<Order | string | null>()
    if (record.topic === 'orders') expectTypeOf(record.value).toEqualTypeOf<Order | null>()
    else expectTypeOf(record.value).toEqualTypeOf<string | null>()
  }
  await client.consumer({ topics: [orders, audits] }).run({
    eachRecord(record) {
      if (record.topic === 'audits') expectTypeOf(record.value).toEqualTypeOf<string | null>()
    },
  })
  await client.consumer({ topics: [orders, audits] }).run({
    onFailure: { retryTopics: [{ topic: 'retries', delayMs: 1_000 }], deadLetterTopic: 'dead' },
    eachRecord(record) {
      if (record.topic === 'retries') expectTypeOf(record.value).toEqualTypeOf<Order | string | null>()
    },
  })
  // Topics with different names stay interchangeable.
  const topics = [audits]
  topics.push(topic('older-audits', { value: string() }))
  for await (const record of client.consumer({ topics: 'orders' })) {
    expectTypeOf(record.value).toEqualTypeOf<Uint8Array | null>()
  }
  for await (const record of client.consumer({ topics: /^orders/, value: json<Order>() })) {
    expectTypeOf(record.value).toEqualTypeOf<Order | null>()
  }
  for await (const batch of client.consumer({ topics: orders }).batches()) {
    for (const record of batch) expectTypeOf(record.value).toEqualTypeOf<Order | null>()
  }
  for await (using batch of client.consumer({ topics: orders }).batches()) {
    expectTypeOf(batch.records[0]!.key).toEqualTypeOf<string | null>()
  }
  await client.consumer({ topics: orders }).run({
    eachRecord: ({ value }) => expectTypeOf(value).toEqualTypeOf<Order | null>(),
  })
  // @ts-expect-error: not a valid offset reset policy
  client.consumer({ topics: orders, autoOffsetReset: 'newest' })
}

import { expectTypeOf } from 'vitest'
import type { Client } from '../client.ts'
import { json, string, topic } from '../serde/index.ts'

/** Checks at compile time the record types that topics give a share consumer. This function is never called. */
export async function typesOfShareRecords(client: Client): Promise<void> {
  const mails = topic('mails', { key: string(), value: json<{ to: string }>() })
  const consumer = client.shareConsumer({ groupId: 'g', topics: [mails] })
  for await (const { key, value } of consumer) {
    expectTypeOf(key).toEqualTypeOf<string | null>()
    expectTypeOf(value).toEqualTypeOf<{ to: string } | null>()
  }
  await consumer.run({ eachBatch: ({ records }) => expectTypeOf(records[0]!.key).toEqualTypeOf<string | null>() })
  for await (const { key, value } of client.shareConsumer({ groupId: 'g', topics: 'mails', value: string() })) {
    expectTypeOf(key).toEqualTypeOf<Uint8Array | null>()
    expectTypeOf(value).toEqualTypeOf<string | null>()
  }
  // @ts-expect-error: share groups have no patterns
  client.shareConsumer({ groupId: 'g', topics: /mails/ })
}

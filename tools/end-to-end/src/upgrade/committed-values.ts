import type { Client } from '@ottla/client'

/** Returns the committed JSON values of a topic's partitions, without tombstones. */
export async function readCommittedValues<T>(
  client: Client,
  topic: string,
  partitions: readonly number[],
): Promise<T[]> {
  const values: T[] = []
  for (const partition of partitions)
    for await (const { value } of client.read({
      topic,
      partition,
      from: 'earliest',
      until: 'end',
      isolation: 'read-committed',
    }))
      if (value !== null) values.push(JSON.parse(Buffer.from(value).toString()))
  return values
}

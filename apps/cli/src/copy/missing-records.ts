import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '@ottla/client'
import { headersJson } from '@ottla/record-io'

/**
 * Returns, in order, the records of an interrupted write that did not reach the target. Each target record matches at
 * most one sent record, so identical records are neither lost nor duplicated. Records from other producers are ignored.
 */
export async function missingRecords(
  sent: readonly ConsumedRecord[],
  arrived: AsyncIterable<readonly ConsumedRecord[]>,
): Promise<ConsumedRecord[]> {
  const waiting = new Map<string, ConsumedRecord[]>()
  for (const record of sent) {
    const digest = digestOf(record)
    const equal = waiting.get(digest)
    if (equal === undefined) waiting.set(digest, [record])
    else equal.push(record)
  }
  const missing = new Set(sent)
  for await (const records of arrived) {
    for (const record of records) {
      const equal = waiting.get(digestOf(record)) ?? []
      // With LogAppendTime the broker has replaced the timestamp, so it is not compared.
      const index = equal.findIndex(
        (one) => record.timestampType === 'append' || one.timestampMs === record.timestampMs,
      )
      if (index >= 0) missing.delete(equal.splice(index, 1)[0]!)
    }
    if (missing.size === 0) break
  }
  return [...missing]
}

function digestOf({ key, value, headers }: ConsumedRecord): string {
  const hash = createHash('sha256').update(`${key?.length} ${value?.length} ${headersJson(headers)}`)
  return hash
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64')
}

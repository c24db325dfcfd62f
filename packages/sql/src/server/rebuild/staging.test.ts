import type { ConsumedRecord } from '@ottla/client'
import { expect, test } from 'vitest'
import { listLatestRows } from './staging.ts'

const topicOf = (keys: string) =>
  async function* () {
    for (const [offset, key] of [...keys].entries())
      yield {
        key: Buffer.from(key),
        value: Buffer.from(`${offset}`),
        partition: 0,
        offset,
        headers: [],
      } as unknown as ConsumedRecord
  }

test.each([1, 2, 100])('copies the last row of each key once, with room for %i keys', async (keysMax) => {
  const rows = []
  for await (const { key, value } of listLatestRows(topicOf('abacdb'), topicOf('xaxy'), keysMax))
    rows.push(`${key}=${value}`)
  expect(rows.sort()).toEqual(['a=2', 'b=5', 'c=3', 'd=4', 'x=null', 'y=null'])
})

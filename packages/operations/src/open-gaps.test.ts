import { expect, it } from 'vitest'
import { restGapSource, withoutDuplicateGaps } from './open-gaps.ts'

it("lists a table's gap once, and keeps the same gap of another connector", async () => {
  const gap = { id: '3fa85f6457', code: 'TOPIC_RECREATED', firstMs: 5, connector: 'table-default.orders' }
  const lists = await Promise.all([
    restGapSource('connect', async () => ({ gaps: [gap, { ...gap, connector: 'copy' }] })).list(),
    restGapSource('tables', async () => ({ gaps: [{ ...gap, table: 'default.orders' }] })).list(),
  ])
  expect(withoutDuplicateGaps(lists.flat()).map(({ owner }) => owner)).toEqual(['copy', 'default.orders'])
})

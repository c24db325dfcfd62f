// @module-tag sim
import { describe, expect, it } from 'vitest'
import { checkTable } from '../checkers/table-rows.ts'
import { itRunsSeeds } from './seed-tests.ts'
import { tablesWorkload } from './tables.ts'

describe('tables', { tags: 'long' }, () => itRunsSeeds(tablesWorkload, 1, 20))

it('reports doubled rows, and missing rows unless the table admits the gap', () => {
  const at = (offset: number) => ({
    topics: [{ topic: 'orders', topicId: 't', clusterId: 'c', offsets: { 0: offset } }],
  })
  const place = { key: 'a', partition: 0, offset: 0 }
  const row = { id: 1, _kafka: place }
  const check =
    (rows: (typeof row)[], message = '') =>
    () =>
      checkTable(
        { history: [at(0), { ...at(1), gaps: [{ timestampMs: 0, message }] }], rows, deadLetters: [] },
        [{ ...place, topicId: 't', value: '{"id":1}' }],
        false,
      )
  expect(check([row])).not.toThrow()
  expect(check([row, row])).toThrow('doubled')
  expect(check([])).toThrow('lacks 1 rows')
  expect(check([], 'offsets 0 to 0 of orders-0 were deleted')).not.toThrow()
})

import { expect, it } from 'vitest'
import { summarize } from './verify-sync.ts'

const equal = {
  table: 'orders',
  rowCount: 9,
  differences: [],
  missingColumns: [],
  skippedColumns: [],
  changingCount: 0,
}

it('does not call a table equal if some rows changed too often to be compared', () => {
  expect(summarize('shop', [equal, equal])).toBe('all 2 tables are equal')
  expect(summarize('shop', [equal, { ...equal, changingCount: 3 }])).toContain('1 of 2 tables have columns or rows')
})

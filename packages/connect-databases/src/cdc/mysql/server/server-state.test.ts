import { expect, test } from 'vitest'
import { findFilterProblem } from './server-state.ts'

test.each([
  ['', '', undefined],
  ['billing,shop', 'shop', undefined],
  ['billing', '', 'binlog-do-db keeps shop out of the binlog'],
  ['', 'tmp,shop', 'binlog-ignore-db keeps shop out of the binlog'],
])('judges a binlog that logs "%s" and ignores "%s"', (logged, ignored, problem) => {
  expect(findFilterProblem(['binlog.000001', '4', logged, ignored], 'shop')).toBe(problem)
})

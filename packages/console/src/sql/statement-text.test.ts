import { expect, test } from 'vitest'
import { classify, hideValues } from './statement-text.ts'

test.each([
  ["SET 'a' = 'b'; select * from t emit changes; -- live", 'push'],
  ["SELECT 'EMIT; DROP' FROM t", 'pull'],
  ['/* all */ SHOW STREAMS;\n', 'listing'],
  ['SHOW STREAMS; DROP STREAM s', 'change'],
  ['-- SHOW\nDROP STREAM s;', 'change'],
  ['CREATE STREAM s AS SELECT * FROM t EMIT CHANGES;', 'change'],
])('classifies %j as a %s', (text, kind) => {
  expect(classify(text)).toBe(kind)
})

test('hides strings, numbers and comments from the audit', () => {
  expect(hideValues("INSERT INTO `t 1` (a1, b) VALUES (4111.5, 'it''s') -- pin")).toBe(
    'INSERT INTO `t 1` (a1, b) VALUES (?, ??)  ',
  )
})

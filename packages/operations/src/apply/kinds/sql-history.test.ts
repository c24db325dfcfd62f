// @ts-nocheck
import { expect, it } from 'vitest'
import { changesTypes, warnOfUnfilledColumns } from './sql-history.ts'

it.each([
  ['ID BIGINT, WEIGHT INTEGER', 'ID BIGINT, WEIGHT DOUBLE', true],
  ['WEIGHT INTEGER', 'WEIGHT DOUBLE, COUNT INTEGER', true],
  ['BOX STRUCT<A INTEGER>', 'BOX STRUCT<A BIGINT>', true],
  ['BOX STRUCT<A INTEGER>, ID BIGINT', 'BOX STRUCT<A INTEGER, B STRING>, ID BIGINT, NOTE STRING', false],
])('says whether %s changes a type as %s', (from, to, expected) => {
  expect(changesTypes({ from, to })).toBe(expected)
})

it('warns that the earlier records of a table lack its new column', () => {
  const warnings = []
  const preview = { columns: { from: 'ID BIGINT', to: 'ID BIGINT, QUANTITY INTEGER' } }
  for (const definition of ['TABLE ITEMS', 'STREAM ITEMS'])
    warnOfUnfilledColumns(
      { key: 'ITEMS', definition, sources: [], preview },
      { warn: (_, text) => warnings.push(text) },
    )
  expect(warnings).toEqual([expect.stringContaining('ITEMS gains QUANTITY INTEGER, which its earlier records lack')])
})

// @module-tag tools
// @ts-nocheck
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fillMarkers, renderPublished } from './pages.ts'
import { formatCommand, readResults } from './results.ts'
import { publishedTables } from './tables.ts'

test('the tables, the quoted figures and the chart show the results file', () => {
  for (const [path, text] of renderPublished(readResults()))
    expect(readFileSync(path, 'utf8'), `run pnpm bench publish, which writes ${path}`).toBe(text)
})

test('every table has results of its present command', () => {
  const results = Object.entries(readResults()).map(([name, { command }]) => [name, command])
  const wanted = Object.entries(publishedTables).map(([name, { args }]) => [name, formatCommand(args)])
  expect(results.sort()).toEqual(wanted.sort())
})

const peak = (row, broker, peakMb) => ({ row, broker, rounds: 3, median: { peakMb } })
const results = {
  broker: { summary: [peak('a', 'ottla', 261.4), peak('a', 'kafka', 1289), peak('b', 'ottla', 145.2)] },
}

test('replaces an outdated figure with the range of the rows', () => {
  const page = 'It uses <!-- bench broker-peak-mb -->1<!-- end --> MB, not <!-- bench kafka-peak-mb --><!-- end -->.'
  expect(fillMarkers(page, results).replace(/<!--.*?-->/g, '')).toBe('It uses 145 to 261 MB, not 1,290.')
})

test.each([
  ['<!-- bench speed --><!-- end -->', 'the marker speed names neither a table nor a quoted figure'],
  ['<!-- bench client --><!-- end -->', 'client has no results; run pnpm bench publish client'],
  ['<!-- bench broker --><!-- end -->', 'the results of broker have no figure for the column "Records/s"'],
  ['<!-- bench setup --> text <!-- bench setup --><!-- end -->', 'the marker setup has no <!-- end -->'],
  ['<!-- bench setup --> text', 'the marker setup has no <!-- end -->'],
])('rejects %s', (page, message) => {
  expect(() => fillMarkers(page, results)).toThrow(message)
})

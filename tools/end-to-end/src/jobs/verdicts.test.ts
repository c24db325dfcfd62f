import { expect, it } from 'vitest'
import { type FailingCell, failingCells } from './failing-cells.ts'
import { formatTable, isUnexpected, judge } from './verdicts.ts'

const list: FailingCell[] = [{ job: 'replica', events: ['kill'], symptom: /missed/, cause: 'It drops the table.' }]

it.for([
  ['restart', undefined, 'ok', false],
  ['restart', 'missed 3 rows', 'FAILED', true],
  ['kill', 'missed 3 rows', 'known', false],
  ['kill', 'its status is clean', 'FAILED', true],
  ['kill', 'could not run: before the event, missed 3 rows', 'FAILED', true],
  ['kill', undefined, 'FIXED', true],
] as const)('judges %s with the failure "%s" as %s', ([event, failure, outcome, failsRun]) => {
  const verdict = judge('replica', event, failure, list)
  expect([verdict.outcome, isUnexpected(verdict)]).toEqual([outcome, failsRun])
})

it('prints the cause of a failing cell below the table', () => {
  const lines = formatTable([judge('replica', 'kill', 'missed', list)], new Map([['replica', '1 of 1 commands']]))
  expect(lines.join('\n')).toMatch(/replica\nkill +known \[1\]\n +1 of 1 commands\n\n\[1\] It drops the table\.$/)
})

it('lists no cell twice', () => {
  const names = failingCells.flatMap(({ job, events }) => events.map((event) => `${job} ${event}`))
  expect(names).toEqual([...new Set(names)])
})

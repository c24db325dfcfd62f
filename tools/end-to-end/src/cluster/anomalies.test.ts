// @module-tag end-to-end
import { expect, test } from 'vitest'
import { anomaliesOf } from './anomalies.ts'
import { History, idOf, type Stored, type Write } from './history.ts'

/** Two idempotent records in epoch 0, then a committed and an aborted transaction of two records in epoch 1. */
function goodRun(): { history: History; log: Stored[] } {
  const writes: Write[] = [
    { writer: 'idempotent', number: 0, partition: 0, fate: 'acknowledged', offset: 0, acknowledgedMs: 10 },
    { writer: 'idempotent', number: 1, partition: 0, fate: 'acknowledged', offset: 1, acknowledgedMs: 20 },
    { writer: 'transactional', number: 0, partition: 0, transaction: 0, fate: 'acknowledged', acknowledgedMs: 30 },
    { writer: 'transactional', number: 1, partition: 0, transaction: 0, fate: 'acknowledged', acknowledgedMs: 30 },
    { writer: 'transactional', number: 2, partition: 0, transaction: 1, fate: 'aborted' },
    { writer: 'transactional', number: 3, partition: 0, transaction: 1, fate: 'aborted' },
  ]
  const log = writes.map((write, offset) => {
    return { partition: 0, offset, id: idOf(write), leaderEpoch: offset < 2 ? 0 : 1, isVisible: offset < 4 }
  })
  const history = new History()
  history.writes.push(...writes, { writer: 'plain', number: 0, partition: 0, fate: 'unknown' })
  history.readings.push({ reader: 'reader', isolation: 'read_committed', records: log.slice(0, 4) })
  return { history, log }
}

type Change = (history: History, log: Stored[]) => unknown

function kindsAfter(change: Change): string[] {
  const { history, log } = goodRun()
  change(history, log)
  return Object.entries(anomaliesOf(history, log)).flatMap(([kind, lines]) => (lines.length > 0 ? [kind] : []))
}

const end = { partition: 0, nodeId: 1, leaderEpoch: 0 }

test.for<[string, Change]>([
  ['a run without faults', () => {}],
  ['records that a member reads again', ({ readings }, log) => readings[0]!.records.push(log[2]!, log[3]!)],
  ['an end from before an acknowledgement', ({ ends }) => ends.push({ ...end, end: 1, askedMs: 15 })],
  ['the old end of a replaced leader', ({ ends }) => ends.push({ ...end, end: 2, askedMs: 40 })],
])('reports no anomaly for %s', ([, change]) => {
  expect(kindsAfter(change)).toEqual([])
})

test.for<[string, Change, string[]]>([
  ['a record that is gone', (_, log) => log.splice(1, 1), ['lost writes', 'wrong reads']],
  ['a record at another offset', ({ writes }) => Object.assign(writes[1]!, { offset: 7 }), ['lost writes']],
  ['an end below an acknowledged record', ({ ends }) => ends.push({ ...end, end: 1, askedMs: 25 }), ['stale reads']],
  [
    'a new leader whose end lies before that of the old one',
    ({ ends }) => ends.push({ ...end, leaderEpoch: 1, end: 1, askedMs: 25 }),
    ['stale reads'],
  ],
  ['a reader of an aborted record', ({ readings }, log) => readings[0]!.records.push(log[4]!), ['aborted reads']],
  [
    'an aborted record that is committed',
    (_, log) => Object.assign(log[4]!, { isVisible: true }),
    ['aborted reads', 'torn transactions', 'wrong reads'],
  ],
  ['a record that is there twice', (_, log) => log.push({ ...log[5]!, offset: 6 }), ['duplicates']],
  ['records that changed places', ({ writes }) => writes.unshift(...writes.splice(1, 1)), ['order']],
  ['a reader that skips', ({ readings }) => readings[0]!.records.splice(1, 1), ['wrong reads']],
  ['a reader that reads backwards', ({ readings }) => readings[0]!.records.reverse(), ['wrong reads']],
  [
    'two leaders in one epoch',
    ({ ends }) => ends.push({ ...end, end: 0, askedMs: 1 }, { ...end, nodeId: 2, end: 0, askedMs: 2 }),
    ['two leaders'],
  ],
])('detects %s', ([, change, kinds]) => {
  expect(kindsAfter(change)).toEqual(kinds)
})

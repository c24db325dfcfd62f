// @ts-nocheck
import { QueryError } from '@ottla/streams'
import { expect, test } from 'vitest'
import { SteppedClock } from '../../testing/stub-context.ts'
import { findLocalTable, readLocalRows } from './table-read.ts'

test('a table can be read during a rebalance, and a failed query says where to look', () => {
  const find = (runner) => findLocalTable({ runners: new Map([['Q', runner]]) }, 'Q')
  expect(find({ current: { table: 't', app: { state: 'rebalancing' } } }).reader).toBe('t')
  for (const current of [{ table: 't', app: { state: 'stopped' } }, { app: { state: 'running' } }])
    expect(() => find({ current })).toThrow(new QueryError('not-started', 'The query Q is not running on this server'))
  expect(() => find({ state: 'ERROR' })).toThrow('EXPLAIN Q shows why')
})

test.each([
  [257, false, true, ['read 256', 256, 'read 1', 1]],
  [256, false, true, ['read 256', 256]],
  [257, false, false, ['read 257', 256, 1]],
  [4097, true, false, ['read 4097', 'commit', 4096, 'commit', 1]],
  [0, true, true, ['commit']],
])(
  'a read of %i keys (committed: %s, by key: %s) has the steps %j',
  async (count, isCommitted, findsKeys, expected) => {
    const steps = []
    const bounds = { windowStart: { min: 1 }, windowEnd: { min: 2 }, isStale: true }
    const read = (_app, { keys, ...others }) => {
      expect(others).toEqual({ ...bounds, partition: 3 })
      steps.push(`read ${keys.length}`)
      return keys
    }
    const table = { app: { whenCommitted: () => steps.push('commit') }, reader: { findsKeys, read } }
    for await (const rows of readLocalRows(
      table,
      { ...bounds, isCommitted, partitions: [3], keys: Array(count).fill(['k']) },
      new SteppedClock(),
    ))
      steps.push(rows.length)
    expect(steps).toEqual(expected)
  },
)

test('a committed read is routed again if no commit comes', async () => {
  const clock = new SteppedClock()
  const table = { app: { whenCommitted: () => new Promise(() => {}) }, reader: { read: () => [] } }
  const reading = readLocalRows(table, { table: 'Q', isCommitted: true, partitions: [0] }, clock).next()
  clock.advance(2500)
  await expect(reading).rejects.toEqual(
    new QueryError('migrated', 'The query Q has not committed its updates within 2500 ms'),
  )
})

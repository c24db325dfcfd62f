import { sourceContext } from '@ottla/connect'
import { expect, it } from 'vitest'
import { parseRowChange, testCapture } from '../../testing/captured-table.ts'
import { testContext } from '../../testing/fixtures.ts'
import { KeyRanges } from '../signals/key-ranges.ts'
import { valueAt } from '../transforms/change-record.ts'
import { type CopySource, TableBusy } from './copy-source.ts'
import type { CopyState } from './copy-states.ts'
import { TableCopies } from './table-copies.ts'

/** Reads the rows 1 to 3 in one chunk, which is due when the log has passed `changes`. */
async function readBeside(changes: readonly string[]): Promise<string[]> {
  const { settings, events, table } = testCapture({
    'copy.exact': true,
    'skipped.operations': ['none'],
    'tombstones.on.delete': false,
  })
  const origin = { source: {} }
  const rows = ['1', '2', '3'].map((id) => [id, 'old', '0'])
  const database = {
    quoteName: String,
    quoteCell: String,
    query: async (sql: string) => (sql.includes('DESC') ? rows.slice(-1) : rows),
  }
  const log = [...changes]
  const source: CopySource<string, object> = {
    open: async () => ({
      table,
      origin,
      mark: {},
      rowsEstimate: 3,
      ranges: new KeyRanges(database, { table, select: '' }, ['id']),
    }),
    findEnd: async () => () => log.length === 0,
    readTime: async () => 0,
    readTypes: async () => new Map(),
  }
  const read = async () => log.splice(0, 1).flatMap((change) => events.ofChange(table, parseRowChange(change), origin))
  const copies = new TableCopies<string, object>(settings, sourceContext(), events)
  copies.request(table.definition, 'it is new')
  const summaries: string[] = []
  while (/waiting|reading/.test(copies.states.get(table.name)!.state))
    for (const { key, value = null, headers } of await copies.poll(source, {
      read,
      offset: () => ({}),
      isBetweenTransactions: () => true,
    }))
      summaries.push(
        `${valueAt(value as Parameters<typeof valueAt>[0], 'op')}${key?.id ?? ''} ${String(headers!.at(-1)!.value).replace(/^\w+\./, '')}`,
      )
  return summaries
}

/** A table that has been read, and a log without changes that is complete up to the time 5000. */
function startIdle(changes: Partial<CopyState<object>>) {
  const { settings, events, table } = testCapture({
    'copy.exact': true,
    'copy.alter.mode': 'always',
    'skipped.operations': ['none'],
  })
  const source: CopySource<string, object> = {
    open: () => Promise.reject(new Error('no read can begin within a transaction')),
    findEnd: async () => () => true,
    readTime: async () => 5000,
    readTypes: async () => new Map(),
  }
  const log = { read: async () => [], offset: () => ({}), isBetweenTransactions: () => false }
  const copies = new TableCopies<string, object>(settings, sourceContext(), events)
  return { copies, table, state: copies.states.update(table.definition, changes), poll: () => copies.poll(source, log) }
}

it('dates an alteration before the changes that follow it in the log', async () => {
  const { copies, table, state, poll } = startIdle({ state: 'streaming' })
  await poll()
  copies.tryAlter(state, {}, { table, origin: { source: { ts_ms: 9000 } }, fills: [undefined, undefined, '0'] })
  expect(await poll()).toMatchObject([{ value: { source: { ts_ms: 5000 } } }])
})

it.each([
  [40, true],
  [1e6, false],
])('refreshes %d rows at the usual interval after a slow read: %s', async (rows, isDue) => {
  const { copies, poll } = startIdle({
    state: 'polled',
    stale: true,
    rows,
    read_ms: Date.now() - 61_000,
    took_ms: 30_000,
  })
  await poll()
  expect(copies.isDue).toBe(isDue)
})

it('holds a chunk back for the log, and leaves out the rows that have changed meanwhile', async () => {
  expect(await readBeside(['1,old,0>1,new,0', '3,old,0>'])).toEqual(['t 0', 'u1 1', 'd3 2', 'r2 3.end'])
})

it('ends a read with a repeat of the latest change if its last chunk has no row left', async () => {
  expect(await readBeside(['1,old,0>', '2,old,0>', '3,old,0>3,new,0'])).toEqual([
    't 0',
    'd1 1',
    'd2 2',
    'u3 3',
    'u3 4.end',
  ])
})

it.each(['the lock ends', 'the connection fails'])('shows a locked table in the status until %s', async (end) => {
  const { settings, events, table } = testCapture({ 'copy.exact': true, 'skipped.operations': ['none'] })
  const waits: (string | null)[] = []
  const context = testContext({ reportWait: (reason) => void waits.push(reason) })
  const source: CopySource<string, object> = {
    open: () => Promise.reject(new TableBusy('it is locked')),
    findEnd: async () => () => true,
    readTime: async () => 0,
    readTypes: async () => new Map(),
  }
  const log = { read: async () => [], offset: () => ({}), isBetweenTransactions: () => true }
  const copies = new TableCopies<string, object>(settings, context, events)
  copies.request(table.definition, 'it is new')
  for (let attempt = 0; attempt < 3; attempt++) {
    expect(waits).toEqual([])
    await copies.poll(source, log)
    context.time.ms += 10_000
  }
  const open = async () => ({ table, origin: { source: {} }, mark: undefined, rowsEstimate: 0 })
  if (end === 'the lock ends') await copies.poll({ ...source, open }, log)
  else copies.rewind()
  expect(waits).toEqual([`the read of ${table.name} waits: it is locked`, null])
})

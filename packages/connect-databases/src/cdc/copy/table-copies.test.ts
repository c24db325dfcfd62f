import { sourceContext } from '@ottla/connect'
import { expect, it } from 'vitest'
import { parseRowChange, testCapture } from '../../testing/captured-table.ts'
import { KeyRanges } from '../signals/key-ranges.ts'
import { valueAt } from '../transforms/change-record.ts'
import type { CopySource } from './copy-source.ts'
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

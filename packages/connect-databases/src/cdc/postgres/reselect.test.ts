import type { Properties } from '@ottla/connect'
import { expect, it } from 'vitest'
import type { PostgresClient } from '../../postgres/postgres-client.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { testCapture } from '../../testing/captured-table.ts'
import { CurrentRows } from './current-rows.ts'
import type { Relation } from './pgoutput.ts'
import { Reselector } from './reselect.ts'

const [RUNNING, VISIBLE] = [
  ['t', 't'],
  ['t', 'f'],
]

/** Creates a reselector whose queries have these results. After them, the transaction seems to run forever. */
function open(results: (unknown[] | Error)[], more: Properties = {}, keyNames = ['id']) {
  const { context, tableOf } = testCapture(
    {},
    { 'r.type': 'io.debezium.processors.reselect.ReselectColumnsPostProcessor ', ...more },
  )
  const table = tableOf('t', keyNames)
  const rows = async () => (results[0] instanceof Error ? Promise.reject(results[0]) : [results.shift() ?? RUNNING])
  const reselector = new Reselector('r', context, new CurrentRows({ rows } as unknown as PostgresClient, context))
  const complete = (transactionId = 1, oid = 1) =>
    reselector.complete(table, {
      relation: { ...table.definition, oid } as unknown as Relation,
      transactionId,
      row: ['1', undefined, null],
    })
  return { complete, context }
}

it('waits until a transaction is visible, once for each table', async () => {
  const { complete, context } = open([RUNNING, VISIBLE, ['a', '2'], ['b', '3'], VISIBLE, ['c', '4']])
  expect([await complete(), await complete(), await complete(1, 2)].join(' ')).toBe('1,a,2 1,b,3 1,c,4')
  await expect(complete(2, 2)).rejects.toMatchObject({ kind: 'transient' })
  expect(context.time.ms).toBeGreaterThan(10_000)
})

it.each<[(unknown[] | Error)[], Properties, string, string[]?]>([
  [[VISIBLE, ['2']], { 'r.reselect.unavailable.values': 'false' }, '1,,2'],
  [[], { 'r.reselect.null.values': 'false', 'r.reselect.columns.exclude.list': 's.t:name' }, '1,,'],
  [[], {}, '1,,,the table has no key', []],
  [[[null, 'f']], {}, '1,,,the row no longer exists'],
  [[VISIBLE, new SqlError('dropped', { kind: 'other', code: '42703' })], {}, '1,,,dropped'],
  [[VISIBLE, new SqlError('denied', { kind: 'other' })], {}, 'cannot reselect the row with id = "1" of s.t: denied'],
])('completes a row, warns or fails: %#', async (results, properties, expected, keyNames = ['id']) => {
  const { complete, context } = open(results, properties, keyNames)
  const row = await complete().catch((error) => [error.message])
  expect([...row, ...context.warnings.map(({ reason }) => reason)].join()).toBe(expected)
})

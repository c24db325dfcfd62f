import { expect, it } from 'vitest'
import { mysql } from '../../mysql/mysql-dialect.ts'
import { postgres } from '../../postgres/postgres-dialect.ts'
import type { Dialect, SqlRow } from '../../sql/database.ts'
import { sqlite } from '../../sqlite/sqlite-dialect.ts'
import { hex, sinkRecord } from '../../testing/fixtures.ts'
import type { RowPlan } from './row-plan.ts'
import { columnOfValue, statementsOf } from './statements.ts'

function planOf(operation: RowPlan['operation'], names: string, more: Partial<RowPlan> = {}): RowPlan {
  const columns = [...names].map((name) => ({ name }))
  return {
    table: { schema: 's', name: 't' },
    operation,
    columns,
    keyCount: 1,
    casts: columns.map(() => ''),
    ...more,
  } as RowPlan
}

const record = sinkRecord()
const build = (plan: RowPlan, rows: SqlRow[], dialect = postgres, batchSize = 3000) =>
  statementsOf(
    rows.map((values) => ({ record, plan, values })),
    dialect,
    batchSize,
    () => {},
  )
const large = 'x'.repeat(600_000)

it.each<[string, RowPlan, SqlRow[], number[], Dialect?, number?]>([
  ['the batch size', planOf('insert', 'a'), [[1], [1], [1], [1], [1]], [2, 2, 1], postgres, 2],
  ['a batch size of zero', planOf('insert', 'a'), [[1], [2]], [1, 1], postgres, 0],
  [
    'the limit of parameters',
    planOf('insert', 'ab'),
    [
      [1, 1],
      [2, 2],
      [3, 3],
    ],
    [2, 1],
    { ...postgres, valuesMax: 5 },
  ],
  ['a megabyte', planOf('insert', 'a'), [[large], [1], [Buffer.from(large)]], [2, 1]],
  ['500 deletes', planOf('delete', 'a'), Array(501).fill([1]), [500, 1]],
  ['no number of inserts below the batch size', planOf('insert', 'a'), Array(501).fill([1]), [501], sqlite],
  [
    'a repeated key',
    planOf('upsert', 'ab'),
    [
      [hex('01'), 1],
      [hex('02'), 1],
      [hex('01'), 2],
    ],
    [2, 1],
  ],
  [
    'a repeated composite key',
    planOf('upsert', 'abc', { keyCount: 2 }),
    [
      [1, hex('fe'), 1],
      [1, hex('ff'), 1],
      [1, hex('fe'), 2],
    ],
    [2, 1],
  ],
  ['no repeated key in SQLite', planOf('upsert', 'a'), [[1], [1]], [2], sqlite],
  [
    'each update',
    planOf('update', 'ab'),
    [
      [1, 1],
      [2, 2],
    ],
    [1, 1],
  ],
  ['no update without a column to change', planOf('update', 'a'), [[1]], []],
])('starts a new statement at %s', (_title, plan, rows, expected, dialect = postgres, batchSize = 3000) => {
  expect(build(plan, rows, dialect, batchSize).map(({ values }) => values!.length / plan.columns.length)).toEqual(
    expected,
  )
})

it.each([
  ['TRUNCATE s.t', planOf('truncate', ''), postgres],
  ['DELETE FROM s.t', planOf('truncate', ''), mysql],
  ['DELETE FROM s.t WHERE a IN (1)', planOf('delete', 'a'), mysql],
  ['DELETE FROM s.t WHERE (a=1 AND b=2)', planOf('delete', 'ab', { keyCount: 2 }), mysql],
  ['UPDATE s.t SET c=$1::x WHERE a=$2', planOf('update', 'abc', { kept: [1], casts: ['', '', '::x'] }), postgres],
  ['INSERT INTO s.t (a) VALUES ($1) ON CONFLICT (a) DO NOTHING', planOf('upsert', 'a'), postgres],
  ['INSERT INTO s.t (a) VALUES (1) ON DUPLICATE KEY UPDATE a=VALUES(a)', planOf('upsert', 'a'), mysql],
  ['INSERT INTO s.t (a,b) VALUES (1,2) ON DUPLICATE KEY UPDATE b=VALUES(b)', planOf('upsert', 'ab'), mysql],
])('builds %s', (expected, plan, dialect) => {
  const [statement] = build(plan, [plan.columns.map((_, index) => index + 1)], dialect)
  expect(statement!.sql.replace(/["`]/g, '')).toBe(expected)
  expect('onNoRows' in statement!).toBe('kept' in plan)
})

it.each([
  ['insert', 'abc'],
  ['update', 'bca'],
] as const)('finds the column of each parameter of an %s', (operation, expected) => {
  expect([0, 1, 2].map((index) => columnOfValue(planOf(operation, 'abc'), index)!.name).join('')).toBe(expected)
})

import { type SourcePosition, sourceContext } from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { expect, it, vi } from 'vitest'
import { mysql } from '../../mysql/mysql-dialect.ts'
import type { Column, ColumnKind, Connection } from '../../sql/database.ts'
import { settingsOf } from '../../testing/fixtures.ts'
import { sourceSettings } from './source-settings.ts'
import { TableReader } from './table-reader.ts'
import { Watermark } from './watermark.ts'

const column = (name: string, kind: ColumnKind, more: Partial<Column> = {}): Column => ({
  name,
  kind,
  isNullable: false,
  isAutoIncrement: false,
  ...more,
})
const columns = [
  column('id', 'int32', { isAutoIncrement: true }),
  column('n', 'decimal'),
  column('price', 'decimal', { scale: 2 }),
  column('maybe', 'int32', { isNullable: true }),
  column('at', 'timestamp'),
  column('utc', 'timestamp', { isNullable: true, isUtc: true }),
]
const optionsOf = (changes: object) => ({
  dialect: mysql,
  zone: TimeZone.of('Asia/Tokyo'),
  settings: settingsOf(sourceSettings, { mode: 'incrementing', ...changes }),
})
const timed = { mode: 'timestamp', 'timestamp.column.name': ['at'] }

/** Returns the end of the query that a reader sends ten seconds after 1970, if `partition` has this offset. */
async function queryOf(
  changes: object,
  offset: SourcePosition | null,
  partition: object = { protocol: '1', table: 's.t' },
): Promise<string> {
  const reader = new TableReader({ schema: 's', name: 't' }, optionsOf(changes))
  const offsetOf = async (asked: object) => (JSON.stringify(asked) === JSON.stringify(partition) ? offset : null)
  await reader.loadOffset(sourceContext({ offsetOf }), 'shop')
  const openCursor = vi.fn(async (_sql: string) => ({ columns, read: async () => [] }))
  await reader.read({ openCursor, nowMs: async () => 10_000 } as unknown as Connection)
  return openCursor.mock.lastCall![0].replace(/.* WHERE |source\.|`|1970-01-01 |\n/g, '')
}

it.each<[object, SourcePosition | null, string | RegExp]>([
  [{}, null, 'id IS NOT NULL ORDER BY id'],
  [{ 'incrementing.column.name': 'N' }, { incrementing: 5 }, 'n > 5 ORDER BY n'],
  [{ 'incrementing.column.mapping': ['u:id', 's.t:n'] }, null, 'n IS NOT NULL ORDER BY n'],
  [{ 'incrementing.column.name': 'price' }, null, /table s.t has decimal values/],
  [{ 'incrementing.column.name': 'at' }, null, /needs integers/],
  [{ 'incrementing.column.name': 'x' }, null, /no column x; it has id, n/],
  [{ 'incrementing.column.name': 'maybe' }, null, /allows null in maybe/],
  [{ ...timed, 'timestamp.delay.interval.ms': 1000 }, null, "at < '09:00:09.000' ORDER BY at"],
  [{ ...timed, 'timestamp.delay.interval.ms': 200 }, null, "at < '09:00:09.000' ORDER BY at"],
  [{ ...timed, 'timestamp.initial': -1 }, null, "at < '09:00:10.000' AND at > '09:00:10.000' ORDER BY at"],
  [{ ...timed, 'timestamp.initial': 0 }, null, "at < '09:00:10.000' AND at > '09:00:00.000' ORDER BY at"],
  [
    { ...timed, 'timestamp.initial': 0 },
    { timestamp: 1, timestamp_nanos: 1_002_000 },
    "at < '09:00:10.000' AND at > '09:00:00.001002' ORDER BY at",
  ],
  [
    { ...timed, 'timestamp.columns.mapping': ['t:[utc | at]'] },
    null,
    "COALESCE(utc, at) < '09:00:10.000' ORDER BY COALESCE(utc, at)",
  ],
  [
    { ...timed, 'timestamp.column.name': ['utc'], 'validate.non.null': false },
    null,
    "utc < '00:00:10.000' ORDER BY utc",
  ],
  [{ ...timed, 'timestamp.column.name': ['utc'] }, null, /allows null/],
  [{ ...timed, 'timestamp.column.name': ['at', 'id'] }, null, /timestamp column id/],
  [{ mode: 'timestamp', 'timestamp.columns.mapping': ['u:at'] }, null, /matches no entry/],
])('selects new rows with %j after %j', async (changes, offset, expected) => {
  if (expected instanceof RegExp) await expect(queryOf(changes, offset)).rejects.toThrow(expected)
  else expect(await queryOf(changes, offset)).toBe(expected)
})

it.each([{ protocol: '1', table: 'shop.s.t' }, { table: 't' }])(
  'resumes from an offset under the older partition %j',
  async (partition) => {
    expect(await queryOf({}, { incrementing: 5 }, partition)).toBe('id > 5 ORDER BY id')
  },
)

it('stores the whole fraction of a second, also before 1970', () => {
  const watermark = new Watermark(columns, undefined, optionsOf({ ...timed, mode: 'timestamp+incrementing' }))
  const row = ['x', '1970-01-01 08:59:58.250001', '7']
  expect(watermark.offsetOf(row)).toEqual({ timestamp: -1750, timestamp_nanos: 250_001_000, incrementing: 7 })
  expect(watermark.describe(row)).toBe('the row with id = 7')
})

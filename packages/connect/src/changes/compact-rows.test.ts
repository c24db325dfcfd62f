import { type ConnectValue, Decimal, RetriableError, schemas } from '@ottla/connect-data'
import { expect, it } from 'vitest'
import type { SinkRecord } from '../record.ts'
import { Pipeline } from '../runtime/pipeline.ts'
import { Plugins } from '../runtime/plugins.ts'
import { sinkRecord, testContext } from '../testing/sink-fixtures.ts'
import { CompactRows, compactHeader, compactSchemaOf } from './compact-rows.ts'
import { CopyCore, type CopyWriter } from './copy-core.ts'

const optional = { optional: true }
const named = (name: string) => ({ name: `io.debezium.time.${name}`, ...optional })
const id = schemas.int32()
const row = schemas.struct(
  {
    id,
    note: schemas.string(optional),
    total: schemas.decimal(2, optional),
    day: schemas.int32(named('Date')),
    at: schemas.int64(named('MicroTimestamp')),
    bytes: schemas.bytes(optional),
    tags: schemas.array(schemas.string(), optional),
  },
  optional,
)
const envelope = schemas.struct({ after: row, source: schemas.struct({ connector: schemas.string() }) })
const valueSchema = compactSchemaOf(schemas.struct({ id }), envelope)
const line = (key: number) => `${key}${'\t\\N'.repeat(6)}\n`

function compact(ops: string, rows: string, more: Partial<SinkRecord> = {}): SinkRecord {
  const value = { source: { connector: 'postgresql' }, ts_ms: 5, key: { id: 1 }, row: null, ops, rows }
  return sinkRecord({ valueSchema, value, headers: [compactHeader], ...more })
}

it('reads the cells that the format describes', () => {
  const cells = ['7', 'a\\tb\\\\N', '-1.5', '1970-01-03', '1970-01-01 00:00:01.25', '\\\\x00ff', '["x"]']
  const [created, deleted] = new CompactRows(compact('cd', `${cells.join('\t')}\n${line(8)}`)).expand()
  const after = {
    id: 7,
    note: 'a\tb\\N',
    total: new Decimal(-150n, 2),
    day: 2,
    at: 1_250_000,
    bytes: Buffer.from([0, 255]),
    tags: ['x'],
  }
  expect(created).toMatchObject({ key: { id: 7 }, headers: [], value: { op: 'c', before: null, after } })
  expect(deleted).toMatchObject({ key: { id: 8 }, value: { op: 'd', before: { id: 8 }, after: null } })
})

it.each<[SinkRecord, RegExp]>([
  [compact('cc', line(1)), /an operation for each row/],
  [compact('t', line(1)), /an operation for each row/],
  [compact('c', '1\n'), /1 cells for 7 fields/],
  [compact('c', line(1).replace('1', '1e3')), /"1e3" is not a valid integer/],
  [compact('c', line(1).replace('\\N', '\\q')), /not a valid string/],
  [compact('c', line(1), { valueSchema: null }), /lacks its schema/],
  [compact('c', line(1), { headers: [{ ...compactHeader, value: 'v2' }] }), /unknown version v2/],
])('writes no row of a malformed record: %#', async (record, message) => {
  const writer = { add: () => expect.unreachable(), flush: async () => {} }
  await expect(new CopyCore(testContext(), { onBadRecord: 'fail' }).write([record], writer)).rejects.toThrow(message)
})

it('skips the rows that are written when a batch is repeated, and keeps the order of the others', async () => {
  const core = new CopyCore(testContext())
  const added: ConnectValue[] = []
  const writer: CopyWriter = {
    add(record) {
      added.push((record.key as { id: number }).id)
      if (added.length === 2) throw new RetriableError('the target is away')
      core.settle(record)
    },
    flush: async () => {},
  }
  const batch = [compact('ccc', line(1) + line(2) + line(3)), sinkRecord({ key: { id: 4 }, offset: 1 })]
  await expect(core.write(batch, writer)).rejects.toThrow('away')
  await core.write(batch, writer)
  expect(added).toEqual([1, 2, 2, 3, 4])
})

it('is rejected by a sink whose IDs or versions are offsets', async () => {
  const core = new CopyCore(testContext(), { identifiesByOffset: true, onBadRecord: 'ignore' })
  const writer = { add: () => expect.unreachable(), flush: async () => {} }
  await expect(core.write([compact('c', line(1))], writer)).rejects.toThrow('copy.record.format=events')
})

it('passes a transform that only routes it, and fails in one that would miss its rows', () => {
  const worker = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' }
  const transform = (settings: Record<string, string>) =>
    new Pipeline(new Plugins([]), { worker, connector: { transforms: 'a', ...settings } }).transform(
      compact('c', line(1)),
    )
  const route = { 'transforms.a.type': 'RegexRouter', 'transforms.a.regex': '.*', 'transforms.a.replacement': 'u' }
  expect(transform(route)!.topic).toBe('u')
  expect(() => transform({ 'transforms.a.type': 'MaskField$Value', 'transforms.a.fields': 'note' })).toThrow(
    'compact form',
  )
})

import { type ConnectRecord, type ConnectValue, schemas, sourceRecord } from '@ottla/connect'
import { expect, it } from 'vitest'
import { testContext } from '../../testing/fixtures.ts'
import { envelopeSchema } from '../events/envelope.ts'
import { sourceSchema } from '../postgres/source-info.ts'
import { extractNewRecordState } from './extract-new-record-state.ts'

const row = schemas.struct({ id: schemas.int32(), to: schemas.string() }, { name: 'db.t.Value', optional: true })
const valueSchema = envelopeSchema('db.t.Envelope', row, sourceSchema)
const values = { id: 1, to: 'north' }

function event(op: string, before: ConnectValue, after: ConnectValue): ConnectRecord {
  return sourceRecord({
    topic: 'db.t',
    key: 1,
    valueSchema,
    value: { op, before, after, source: { table: 't', ts_ms: 5 } },
  })
}

const [created, deleted, tombstone] = [
  event('c', null, values),
  event('d', values, null),
  sourceRecord({ topic: 'db.t', key: 1 }),
]

it.each([
  [{}, [null]],
  [{ 'delete.tombstone.handling.mode': 'drop' }, []],
  [{ 'delete.tombstone.handling.mode': 'rewrite' }, [{ ...values, __deleted: 'true' }]],
  [{ 'delete.tombstone.handling.mode': 'rewrite-with-tombstone' }, [{ ...values, __deleted: 'true' }, null]],
  [{ 'drop.tombstones': 'false' }, [null]],
  [{ 'drop.tombstones': 'true' }, []],
  [{ 'delete.handling.mode': 'none', 'drop.tombstones': 'false' }, [null, null]],
])('with %j, a delete event and its tombstone become %j', (settings, expected) => {
  const transform = extractNewRecordState.create(settings)
  const kept = [deleted, tombstone].map((record) => transform.apply(record)).filter((record) => record !== null)
  expect(kept.map(({ value }) => value)).toEqual(expected)
})

it.each([{ 'delete.tombstone.handling.mode': 'tombstone' }, { 'delete.handling.mode': 'none' }])(
  "with %j, a delete keeps the row's schema only in Debezium's format",
  (settings) => {
    const schemaAfter = (more: object) =>
      extractNewRecordState.create(settings).apply({ ...deleted, ...more })!.valueSchema
    expect(schemaAfter({ sourceOffset: { record_format: 'debezium' } })).toEqual(row)
    expect(schemaAfter({ sourceOffset: { record_format: 'legacy' } })).toBeNull()
    expect(schemaAfter({ kind: 'sink' })).toBeNull()
  },
)

it('adds fields and headers of the event, and routes by a field, with or without a schema', () => {
  const transform = extractNewRecordState.create({
    'add.fields': 'op,table,source.ts_ms,ts_ms:seen',
    'add.headers': 'table',
    'add.headers.prefix': '',
    'route.by.field': 'to',
    'delete.handling.mode': 'rewrite',
  })
  const expected = {
    topic: 'north',
    key: 1,
    headers: [{ key: 'table', value: 't' }],
    value: { ...values, __deleted: 'false', __op: 'c', __table: 't', __source_ts_ms: 5, __seen: null },
  }
  const result = transform.apply(created)!
  expect(result).toMatchObject(expected)
  expect(result.valueSchema!.fields!.map(({ name }) => name)).toEqual(Object.keys(expected.value))
  expect(transform.apply(created)!.valueSchema).toBe(result.valueSchema)
  expect(transform.apply({ ...created, valueSchema: null })).toMatchObject({ ...expected, valueSchema: null })
})

it('drops truncate events, passes other records through, and reports an unknown field', () => {
  const other = sourceRecord({ topic: 'heartbeats', value: { ts_ms: 1 } })
  expect(extractNewRecordState.create({}).apply(event('t', null, null))).toBeNull()
  expect(extractNewRecordState.create({}).apply(other)).toBe(other)
  const { logger, warnings } = testContext()
  const transform = extractNewRecordState.create({ 'add.fields': 'tabel' }, logger)
  for (const _record of [1, 2]) transform.apply(created)
  expect(warnings).toMatchObject([{ entry: 'tabel' }])
  expect(() => extractNewRecordState.create({ 'add.fields': 'sorce.table' }).apply(created)).toThrow(
    'no field sorce.table',
  )
})

it.each(['__deleted', 'source.file', 'transaction.other', 'after.other'])(
  'leaves out %s, as Debezium 2.7.4 does',
  (name) => {
    const settings = { 'delete.handling.mode': 'rewrite', 'add.fields': `${name},op`, 'add.headers': `${name},op` }
    const { value, headers } = extractNewRecordState.create(settings).apply(created)!
    expect([value, headers.map(({ key }) => key)]).toEqual([{ ...values, __deleted: 'false', __op: 'c' }, ['__op']])
  },
)

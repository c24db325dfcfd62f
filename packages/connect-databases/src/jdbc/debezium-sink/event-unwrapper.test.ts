import { type ConnectValue, type SinkRecord, schemas } from '@ottla/connect'
import { decodeChange } from '@ottla/connect/internal/changes'
import { expect, it } from 'vitest'
import { expectOutcome, settingsOf, sinkRecord, testContext, testWorker } from '../../testing/fixtures.ts'
import { TRUNCATION } from '../sink/sink-variant.ts'
import { eventUnwrapper } from './event-unwrapper.ts'
import { debeziumSinkSettings, toSinkSettings } from './settings.ts'

const row = schemas.struct({ id: schemas.int32(), a: schemas.int32(), after: schemas.int32() })
const envelope = schemas.struct({ op: schemas.string(), after: row }, { name: 't.Envelope' })
const after = { id: 1, a: 2, after: 3 }
const event = (op: string, value: ConnectValue = after) => ({
  valueSchema: envelope,
  value: { op, after: value, source: { table: 'a.b', db: null } },
})
const named = (name: string) => ({ valueSchema: { ...row, name }, value: after })
const bySource = (field: string) => ({
  'collection.name.format': `\${topic}.\${source.${field}}`,
  'delete.enabled': true,
})
const byHeader = { 'primary.key.mode': 'record_header' }
const headers = [
  { key: 'a', schema: null, value: 'x' },
  { key: 'b', schema: schemas.int8(), value: 1 },
]
function unwrapper(...options: Parameters<typeof eventUnwrapper>) {
  const { isEvent, skips, unwrap } = eventUnwrapper(...options)
  return (record: SinkRecord) => {
    const change = decodeChange(record, isEvent(record))
    return skips(record, change) ? undefined : unwrap(record, change)
  }
}
const having = (parts: object) => expect.objectContaining(parts)

it.each<[object, Partial<SinkRecord>, unknown]>([
  [{}, event('c'), having({ topic: 'db_t', valueSchema: row, value: after })],
  [{}, named('t.Value'), having(named('t.Value'))],
  [{}, { value: after }, having({ valueSchema: null, value: after })],
  [{}, event('u', null), /op u is not a delete, but has no row/],
  [{}, event('d'), undefined],
  [{}, event('t'), undefined],
  [{}, { value: undefined }, undefined],
  [{}, named('io.debezium.connector.common.Heartbeat'), undefined],
  [{}, named('db.CloudEvents.Envelope'), /CloudEvents/],
  [{ 'delete.enabled': true }, event('d'), having({ valueSchema: null, value: null })],
  [{ 'delete.enabled': true }, {}, having({ topic: 'db_t', value: null })],
  [{ 'truncate.enabled': true }, event('t'), having({ valueSchema: TRUNCATION, value: {} })],
  [bySource('table'), event('c'), having({ topic: 'db_t.a_b' })],
  [bySource('table'), {}, undefined],
  [bySource('db'), event('c'), /no value for/],
  [bySource('constructor'), event('c'), /no value for/],
  [byHeader, event('c'), /no headers/],
  [
    byHeader,
    { ...event('c'), headers },
    having({ key: { a: 'x', b: 1 }, keySchema: schemas.struct({ a: schemas.string(), b: schemas.int8() }) }),
  ],
])('unwraps a record with %j: %#', (settings, record, expected) => {
  expectOutcome(
    () => unwrapper(settingsOf(debeziumSinkSettings, settings))(sinkRecord({ topic: 'db.t', ...record })),
    expected,
  )
})

it.each([
  [{ 'field.include.list': ['t:a'] }, ['id,a', 'id,a,after']],
  [{ 'field.exclude.list': ['id', 'a', 'u:after'] }, ['id,after', 'id']],
])('selects the fields of each topic with %j', (settings, expected) => {
  const unwrap = unwrapper(settingsOf(debeziumSinkSettings, { 'primary.key.fields': ['id'], ...settings }))
  const [first, second, again] = ['t', 'u', 't'].map((topic) => unwrap(sinkRecord({ topic, ...event('c') }))!)
  expect([first!, second!].map(({ valueSchema }) => valueSchema!.fields!.map(({ name }) => name).join())).toEqual(
    expected,
  )
  expect(second!.topic).toBe('u')
  expect(again!.valueSchema).toBe(first!.valueSchema)
})

it.each([
  [
    {},
    {
      'quote.sql.identifiers': 'never',
      'auto.create': false,
      'connection.attempts': 1,
      'replace.null.with.default': false,
      'pk.mode': 'none',
    },
  ],
  [
    { 'database.time_zone': 'CET', 'quote.identifiers': true },
    { 'db.timezone': 'CET', 'quote.sql.identifiers': 'always' },
  ],
  [{ 'database.time_zone': 'CET', 'use.time.zone': 'EET' }, { 'db.timezone': 'EET' }],
  [
    { ...byHeader, 'primary.key.fields': ['a'] },
    { 'pk.mode': 'record_key', 'pk.fields': ['a'] },
  ],
  [{ 'primary.key.mode': 'kafka', 'primary.key.fields': ['a'] }, { 'pk.fields': [] }],
])('translates the settings %j', (settings, expected) => {
  expect(toSinkSettings(settingsOf(debeziumSinkSettings, settings))).toMatchObject(expected)
})

it.each([
  ['upsert', ['Set truncate.enabled=true']],
  ['insert', []],
])('reports a skipped truncation only if the sink keeps a copy: %s', (mode, remedies) => {
  const worker = testWorker()
  const settings = settingsOf(debeziumSinkSettings, { 'insert.mode': mode, 'primary.key.mode': 'record_key' })
  expect(unwrapper(settings, testContext(worker))(sinkRecord(event('t')))).toBeUndefined()
  expect(worker.gaps).toEqual(remedies.map((remedy) => expect.stringContaining(remedy)))
})

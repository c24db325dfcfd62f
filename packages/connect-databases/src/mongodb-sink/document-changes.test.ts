import {
  type ConnectSchema,
  type ConnectValue,
  Decimal,
  float64,
  int32,
  type SinkRecord,
  schemas,
} from '@ottla/connect'
import { decodeChange } from '@ottla/connect/internal/changes'
import { it } from 'vitest'
import { documentJson, keyJson } from '../mongodb/json-writer.ts'
import { expectOutcome, hex, settingsOf, sinkRecord } from '../testing/fixtures.ts'
import { toDocument } from './connect-bson.ts'
import { type DocumentWrite, isEvent, planChanges } from './document-changes.ts'
import { mongoSinkSettings } from './sink-settings.ts'

const { string, struct } = schemas
const ids = (name: string) => ({ 'document.id.strategy': `strategy.${name}Strategy` })
const documents = { 'change.data.capture.handler': 'debezium.mongodb.MongoDbHandler' }
const rows = { 'change.data.capture.handler': 'debezium.rdbms.RdbmsHandler', 'unavailable.value.placeholder': '?' }
const documentEvent = (op: string, more: object = {}) => ({
  key: { id: '1' },
  value: { op, source: {}, after: null, ...more },
})
const rowEvent = (op: string, after: Record<string, string> = {}) => ({
  key: { k: 'x' },
  valueSchema: struct(
    { after: struct(Object.fromEntries(Object.keys(after).map((name) => [name, string()]))) },
    { name: 't.Envelope' },
  ),
  value: { op, after },
})
const businessKey = {
  ...ids('PartialValue'),
  'writemodel.strategy': 'ReplaceOneBusinessKeyStrategy',
  'value.projection.type': 'AllowList',
  'value.projection.list': ['a.b'],
}
const processed = (name: string) => ({
  'post.processor.chain': [name],
  'value.projection.list': ['a.b'],
  'field.renamer.mapping': '[{"oldName": "value.a", "newName": "z"}]',
})
const stream = { 'change.data.capture.handler': 'sink.cdc.mongodb.ChangeStreamHandler' }
const streamEvent = (operationType: string, more: object = {}) => ({
  value: JSON.stringify({ operationType, documentKey: { _id: 1 }, ...more }),
})
const updateDescription = {
  truncatedArrays: [{ field: 'a', size: 2 }],
  removedFields: ['b'],
  updatedFields: '{"c": 3}',
}

it.each<[object, Partial<SinkRecord>, string | RegExp]>([
  [{}, { value: '{"a": 1}' }, 'replace new {a: 1,_id: new}'],
  [{ 'writemodel.strategy': 'InsertOneDefaultStrategy' }, { value: { _id: 1 } }, 'insert 1 {_id: 1}'],
  [{ 'writemodel.strategy': 'UpdateOneDefaultStrategy' }, { value: { _id: 1 } }, 'merge 1 {_id: 1}'],
  [{ 'document.id.strategy.overwrite.existing': true }, { value: { _id: 1 } }, 'replace new {_id: new}'],
  [ids('KafkaMetaData'), { value: {}, offset: 5 }, 'replace t#0#5 {_id: t#0#5}'],
  [ids('FullKey'), { key: { a: 1 }, value: {} }, 'replace {a: 1} {_id: {a: 1}}'],
  [ids('FullKey'), { key: 1, value: {} }, /the key has to be/],
  [ids('ProvidedInKey'), { key: { _id: null }, value: {} }, /no _id/],
  [ids('ProvidedInValue'), { key: { _id: 1 }, value: {} }, /no _id/],
  [{ ...ids('ProvidedInKey'), 'delete.on.null.values': true }, { key: { _id: 1 }, value: undefined }, 'delete 1'],
  [{}, {}, /the value is null.*delete.on.null.values=true.*document.id.strategy.*RecordIsTombstone/],
  [ids('UuidProvidedInValue'), { value: { _id: 'x' } }, 'replace x {_id: x}'],
  [ids('UuidProvidedInKey'), { key: { _id: 'x' }, value: {} }, /not a UUID/],
  [businessKey, { value: { a: { b: 1, c: 2 } } }, 'replace {a: {b: 1}} {a: {b: 1,c: 2}} {a.b: 1}'],
  [businessKey, { value: { c: 2 } }, /no field for PartialValueStrategy/],
  [businessKey, { value: { _id: { $where: 'true' } } }, /needs an _id with fields/],
  [processed('BlockListValueProjector'), { value: { _id: 1, a: [{ b: 1, c: 2 }] } }, 'replace 1 {_id: 1,a: [{c: 2}]}'],
  [
    processed('AllowListValueProjector'),
    { value: { _id: 1, a: { b: 1, c: 2 }, d: 3 } },
    'replace 1 {a: {b: 1},_id: 1}',
  ],
  [processed('RenameByMapping'), { value: { _id: 1, a: 1, c: 2 } }, 'replace 1 {_id: 1,c: 2,z: 1}'],
  [processed('RenameByMapping'), { value: { _id: 1, a: 1, z: 2 } }, /the same name/],
  [stream, streamEvent('delete'), 'delete 1'],
  [stream, streamEvent('insert', { fullDocument: '{"a": 1}' }), 'replace 1 {a: 1}'],
  [stream, streamEvent('update', { updateDescription: { removedFields: ['b'] } }), 'patch 1 {$unset: {b: }}'],
  [documents, { value: {} }, /not one of Debezium/],
  [documents, { key: { id: 1 } }, /string id/],
  [documents, { key: { id: '1' }, value: undefined }, 'delete 1'],
  [documents, documentEvent('c'), /op c is not a delete, but has no row/],
  [documents, documentEvent('u', { after: '{}', updateDescription }), 'replace 1 {}'],
  [documents, documentEvent('u', { updateDescription: {} }), ''],
  [
    documents,
    documentEvent('u', { updateDescription }),
    'patch 1 {$push: {a: {$each: [],$slice: 2}}},patch 1 {$unset: {b: }},patch 1 {$set: {c: 3}}',
  ],
  [rows, rowEvent('t'), 'truncate null'],
  [rows, rowEvent('d'), 'delete {k: x}'],
  [rows, rowEvent('c', { k: 'x', a: 'y' }), 'replace {k: x} {a: y,_id: {k: x}}'],
  [rows, rowEvent('u', { a: 'y', b: '?' }), 'patch {k: x} {$set: {a: y}}'],
  [rows, rowEvent('c', { b: '?' }), /column b: .* placeholder/],
  [rows, rowEvent('u', { a: 'y', 'a.b': 'y', b: '?' }), /column b: .* placeholder/],
  [rows, rowEvent('c', { _id: 'y' }), /the column _id/],
  [rows, documentEvent('c'), /has no row/],
  [
    rows,
    { ...documentEvent('c'), value: { op: 'c', source: {}, after: { a: 'y' } }, valueSchema: null },
    /need schemas/,
  ],
])('plans the changes for a record with %j: %#', (settings, record, expected) => {
  const [given, all] = [sinkRecord(record), settingsOf(mongoSinkSettings, settings)]
  const plan = () => planChanges(given, decodeChange(given, isEvent(given, all)), all, () => 'new')
  const format = (change: DocumentWrite) =>
    Object.values(change)
      .map((part) => keyJson.write(part))
      .join(' ')
      .replaceAll('"', '')
  expectOutcome(() => plan().map(format).join(), expected)
})

it.each<[ConnectSchema | null, ConnectValue, string | RegExp]>([
  [null, [1, 1.5, int32(2), float64(2), undefined, true], '[{"$numberLong": "1"},1.5,2,2.0,null,true]'],
  [
    null,
    [new Date(5), hex('01'), new Decimal(15n, 1)],
    '[{"$date": 5},{"$binary": "AQ==","$type": "00"},{"$numberDecimal": "1.5"}]',
  ],
  [null, { $date: 5 }, '{"$date": 5}'],
  [
    null,
    new Map<ConnectValue, number>([
      ['a', 1],
      [[], 1],
    ]),
    /keys of a map/,
  ],
  [schemas.array(schemas.float32()), [1], '[1.0]'],
  [schemas.map(schemas.int8(), schemas.int8()), new Map([[2, 1]]), '{"2": 1}'],
  [schemas.map(string(), string()), { $oid: 'x' }, '{"$oid": "x"}'],
  [struct({ a: schemas.int16(), b: string() }), { a: 1 }, '{"a": 1,"b": null}'],
])('converts a value with the schema %j to BSON: %#', (schema, value, expected) => {
  expectOutcome(
    () => documentJson.write(toDocument(schema && struct({ value: schema }), { value }, 'value').get('value')!),
    expected,
  )
})

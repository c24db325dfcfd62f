import { type ConnectValue, schemas } from '@ottla/connect-data'
import { expect, it } from 'vitest'
import type { Properties } from '../config/config-def.ts'
import { sourceRecord } from '../record.ts'
import { transformations } from './index.ts'

const time = { 'target.type': 'Timestamp', format: 'HH:mm:ss.SSS' }

it.each<[string, Properties, ConnectValue, ConnectValue]>([
  ['Cast', { spec: 'id:int32' }, { id: 2 ** 31 - 1 }, { id: 2 ** 31 }],
  ['Cast', { spec: 'int8' }, -128.9, Number.NaN],
  ['Cast', { spec: 'boolean' }, '0', '1'],
  ['Flatten', { delimiter: '_' }, { id: 1, user: { id: 2 } }, { user_id: 1, user: { id: 2 } }],
  ['TimestampConverter', time, '10:00:00.500', '10:00:00.5'],
  ['TimestampConverter', { ...time, format: 'HH:mm:ss.SSSSSS' }, '10:00:00.000123', '10:00:00.123456'],
  ['TimestampConverter', { ...time, 'unix.precision': 'microseconds' }, -1000, -1001],
  ['TimestampConverter', { ...time, 'unix.precision': 'nanoseconds', 'target.type': 'unix' }, 1_000_000, 1_000_001],
])('%s with %j accepts %j, and reports %j', (name, settings, kept, changed) => {
  const transform = transformations.get(`org.apache.kafka.connect.transforms.${name}$Value`)!.create(settings)
  const losses: ConnectValue[] = []
  for (const value of [kept, changed]) {
    transform.watchLosses?.(() => void losses.push(value))
    transform.apply(sourceRecord({ topic: 'orders', value }))
  }
  expect(losses).toEqual([changed])
})

it('Flatten reports a null that becomes its default, except in the metadata of a change event', () => {
  const text = schemas.string({ optional: true, default: 'false' })
  const source = schemas.struct({ snapshot: text }, { name: 'io.debezium.connector.mysql.Source' })
  const valueSchema = schemas.struct({ source, after: schemas.struct({ paid: text, sent: text }) })
  const flatten = transformations.get('org.apache.kafka.connect.transforms.Flatten$Value')!.create({})
  const losses: unknown[] = []
  flatten.watchLosses?.((problem) => void losses.push(problem))
  const value = { source: { snapshot: null }, after: { paid: null, sent: 'true' } }
  flatten.apply(sourceRecord({ topic: 'orders', valueSchema, value }))
  expect(losses).toMatchObject([{ code: 'VALUE_REPLACED', subject: 'paid' }])
})

it.each<[string, Properties, string[]]>([
  ['ReplaceField$Value', { exclude: 'at' }, ['paid']],
  ['ReplaceField$Value', { exclude: 'paid' }, []],
  ['MaskField$Value', { fields: 'at', 'replace.null.with.default': 'false' }, []],
  ['ValueToKey', { fields: 'paid' }, ['paid']],
  ['HeaderFrom$Value', { fields: 'at', headers: 'at', operation: 'move' }, ['paid']],
  ['TimestampConverter$Value', { field: 'at', 'target.type': 'Timestamp' }, ['paid', 'at']],
])('%s with %j reports replaced values in %j', (name, settings, expected) => {
  const at = schemas.int64({ name: 'io.debezium.time.MicroTimestamp' })
  const valueSchema = schemas.struct({ paid: schemas.boolean({ optional: true, default: true }), at })
  const transform = transformations.get(`org.apache.kafka.connect.transforms.${name}`)!.create(settings)
  const losses: unknown[] = []
  transform.watchLosses?.((loss) => void losses.push(loss))
  transform.apply(sourceRecord({ topic: 'orders', valueSchema, value: { paid: null, at: 1000 } }))
  expect(losses).toMatchObject(expected.map((subject) => ({ code: 'VALUE_REPLACED', subject })))
})

import { converters, findPlugin, schemas } from '@ottla/connect'
import { expect, it } from 'vitest'
import { compileScalar } from './scalars.ts'

it.each([
  ['12345678901234567.89', 'decimal(38, 2)', 1234567890123456789n],
  ['12345678901234567.891', 'decimal(38, 2)', undefined],
  ['19.989999999999998', 'decimal(38, 2)', 1999],
  ['1.00000000000000000001', 'long', undefined],
  ['[12345678901234567.89]', 'string', '[12345678901234567.89]'],
])('converts the JSON %s for a %s column to %s', async (json, type, expected) => {
  const converter = findPlugin(converters, 'JsonConverter')!.create({ 'schemas.enable': 'false' }, false)
  converter.watchLosses?.((problem) => expect.fail(JSON.stringify(problem)), true)
  const { value } = await converter.toConnectData('', Buffer.from(json))
  expect(compileScalar(type, null)(value)).toBe(expected)
})

it.each([
  [schemas.int64({ name: 'io.debezium.time.NanoTimestamp' }), -1000, -999],
  [null, '1969-12-31T23:59:59.999999000Z', '1969-12-31T23:59:59.999999001Z'],
])('reports a time that loses its nanoseconds (case %#)', (schema, kept, cut) => {
  let count = 0
  const convert = compileScalar('timestamptz', schema, () => void count++)
  expect([convert(kept), count, convert(cut), count]).toEqual([-1, 0, -1, 1])
})

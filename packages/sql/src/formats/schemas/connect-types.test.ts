import { type ConnectSchema, schemas, structOf } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import { decimalType } from '../../types/sql-type.ts'
import { inferConnectColumns, toScalarType } from './connect-types.ts'

const inferring = (schema: ConnectSchema) => () => inferConnectColumns(schema, 'key', { name: 'AVRO' })

test.each<(schema: ConnectSchema) => ConnectSchema>([
  (schema) => schemas.array(schema),
  (schema) => schemas.map(schema, schemas.string()),
  (schema) => schemas.map(schemas.string(), schema),
])('infers up to 100 levels (%#)', (wrap) => {
  const nest = (depth: number): ConnectSchema => (depth === 0 ? schemas.int32() : wrap(nest(depth - 1)))
  expect(inferring(nest(100))).not.toThrow()
  expect(inferring(nest(101))).toThrow(expect.objectContaining({ code: 'format-unsupported-schema' }))
})

test('infers up to 10,000 types', () => {
  const wide = (length: number) =>
    structOf(Array.from({ length }, (_, index) => ({ name: `f${index}`, schema: schemas.int32() })))
  expect(inferring(wide(9999))).not.toThrow()
  expect(inferring(wide(10_000))).toThrow('more than 10000 fields')
})

test('a decimal has 64 digits by default, and its scale must fit them', () => {
  expect(toScalarType(schemas.decimal(64))).toEqual(decimalType(64, 64))
  for (const scale of [-1, 0.5, 65]) {
    expect(() => toScalarType(schemas.decimal(scale))).toThrow(
      expect.objectContaining({
        code: 'format-unsupported-schema',
        hint: 'The scale of a DECIMAL must be from 0 to its precision.',
      }),
    )
  }
})

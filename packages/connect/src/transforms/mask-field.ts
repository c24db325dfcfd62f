import type { ConnectValue } from '@ottla/connect-data'
import {
  type ConnectSchema,
  DataError,
  Decimal,
  described,
  float64,
  int64,
  kindOfValue,
  logicalTypeOf,
  numberCheck,
  TypedNumber,
} from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import {
  entryOf,
  fieldsOf,
  fieldValue,
  newStruct,
  replaceNull,
  requireMap,
  requireStruct,
  withEntries,
} from './fields.ts'
import { keyAndValueTransforms } from './side.ts'

const settings = {
  fields: {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The fields to mask.',
    check: (fields: readonly string[]) => (fields.length > 0 ? undefined : 'it has to name at least one field'),
  },
  replacement: {
    type: 'STRING',
    default: null,
    importance: 'LOW',
    doc: 'The replacement for masked numbers and strings. Without it, a masked value becomes 0, false, or an empty string, list or map.',
    check: (text: string | null) => (text === '' ? 'it cannot be empty' : undefined),
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

/** Replaces the values of fields while keeping their types. */
export const maskField = keyAndValueTransforms('MaskField', settings, (config) => {
  const masked = new Set(config.fields)
  const mask = (value: ConnectValue, schema: ConnectSchema | null) =>
    value === null || value === undefined
      ? null
      : config.replacement === null
        ? emptied(value, schema)
        : replaced(value, schema, config.replacement)
  return (schema, value, _record, onLoss) => {
    if (schema === null) {
      const map = requireMap(value)
      return {
        schema,
        value: withEntries(
          map,
          config.fields.map((name) => [name, mask(entryOf(map, name), null)]),
        ),
      }
    }
    const struct = requireStruct(value)
    const fields = fieldsOf(schema).map((field) => {
      const before = fieldValue(struct, field, config['replace.null.with.default'], onLoss)
      return [field, masked.has(field.name) ? mask(before, field.schema) : before] as const
    })
    return { schema, value: newStruct(fields) }
  }
})

/** Returns a value's type, from its schema for a plain number and otherwise from the value itself. */
function typeOf(value: ConnectValue, schema: ConnectSchema | null): string {
  return typeof value === 'number' && schema !== null && logicalTypeOf(schema) === undefined
    ? schema.type
    : kindOfValue(value)
}

function emptied(value: ConnectValue, schema: ConnectSchema | null): ConnectValue {
  const type = typeOf(value, schema)
  switch (type) {
    case 'boolean':
      return false
    case 'string':
      return ''
    case 'array':
      return []
    case 'map':
      if (schema?.type === 'struct') break
      return {}
    case 'decimal':
      return new Decimal(0n, 0)
    case 'date':
      return new Date(0)
    case 'bigint':
      return Object(0n)
    default:
      if (numberCheck(type as 'int8') !== undefined) return number(0, type, schema)
  }
  throw new DataError(`${described(value)} cannot be masked`)
}

function replaced(value: ConnectValue, schema: ConnectSchema | null, text: string): ConnectValue {
  const type = typeOf(value, schema)
  if (type === 'string') return text
  const decimal = Decimal.parse(text)
  if (decimal !== undefined && type === 'decimal') return decimal
  if (decimal !== undefined && numberCheck(type as 'int8') !== undefined) {
    const isFloat = type.startsWith('float')
    return number(isFloat ? decimal.toNumber() : decimal.lowBits(Number(type.slice(3))), type, schema)
  }
  throw new DataError(`${described(value)} cannot be masked with the replacement ${JSON.stringify(text)}`)
}

function number(value: number | bigint, type: string, schema: ConnectSchema | null): ConnectValue {
  if (type === 'int64') return int64(value)
  const rounded = type === 'float32' ? Math.fround(Number(value)) : Number(value)
  if (schema !== null) return rounded
  return type === 'float64' ? float64(rounded) : new TypedNumber(type as 'int8', rounded)
}

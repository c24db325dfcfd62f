import { type ConnectSchema, type ConnectValue, DataError } from '@ottla/connect'
import {
  bytesOf,
  decimalOf,
  decimalType,
  described,
  getOwn,
  isPlainObject,
  logicalTypeOf,
  numberCheck,
  numberOfDate,
  planConversion,
  scalarTypes,
  scaleOf,
} from '@ottla/connect/formats'
import type { SchemaElement } from 'hyparquet-writer'

/** The Parquet schema elements for a Connect schema, and the conversion of its values for the Parquet writer. */
export interface ParquetColumn {
  readonly elements: readonly SchemaElement[]
  /**
   * Converts a value, or returns undefined if it has the wrong type. Adds the value's approximate memory use to `size`.
   */
  convert(value: ConnectValue, size: { bytes: number }): unknown
}

/**
 * The largest decimal precision that Spark, Athena and DuckDB can read. A decimal of this precision fits in 16 bytes.
 */
const PRECISION_MAX = 38

export function parquetColumn(name: string, schema: ConnectSchema | null | undefined): ParquetColumn {
  if (!schema) throw new DataError(`Parquet needs a schema for ${name}`)
  const { elements, convert } = logicalColumn(name, schema) ?? plainColumn(name, schema)
  const [first, ...rest] = elements
  return {
    elements: [{ ...first!, repetition_type: schema.optional ? 'OPTIONAL' : 'REQUIRED' }, ...rest],
    convert: (value, size) => {
      const given = value ?? (schema.optional ? null : schema.default)
      size.bytes += 16
      const converted = given === null || given === undefined ? given : convert(given, size)
      if (converted === undefined)
        throw new DataError(`${name} is ${described(value)}, which is not a valid ${schema.type}`)
      return converted
    },
  }
}

function logicalColumn(name: string, schema: ConnectSchema): ParquetColumn | undefined {
  const logical = logicalTypeOf(schema)
  if (logical === undefined) return undefined
  if (logical === 'decimal') return decimalColumn(name, schema)
  if (logical === 'timestamp') {
    return {
      elements: [{ name, type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }],
      convert: (value) => BigInt(numberOfDate(logical, value)),
    }
  }
  return {
    elements: [{ name, type: 'INT32', converted_type: logical === 'date' ? 'DATE' : 'TIME_MILLIS' }],
    convert: (value) => Number(numberOfDate(logical, value)),
  }
}

/**
 * Decimals have a fixed length, because the writer encodes a variable-length zero as no bytes, which other readers
 * reject.
 */
function decimalColumn(name: string, schema: ConnectSchema): ParquetColumn {
  const scale = Math.max(0, scaleOf(schema))
  if (scale > PRECISION_MAX) throw new DataError(`${name} has more than ${PRECISION_MAX} decimal places`)
  const declared = Number(schema.parameters?.['connect.decimal.precision'])
  const precision = declared >= Math.max(1, scale) && declared <= PRECISION_MAX ? Math.floor(declared) : PRECISION_MAX
  const { exact } = planConversion(scalarTypes.number, decimalType(scale, precision))
  return {
    elements: [{ name, type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, converted_type: 'DECIMAL', scale, precision }],
    convert: (value) => {
      const decimal = exact(decimalOf(value))
      if (decimal !== undefined) return decimal.unscaled
      throw new DataError(`${name} does not fit into a Parquet decimal(${precision}, ${scale})`)
    },
  }
}

function plainColumn(name: string, schema: ConnectSchema): ParquetColumn {
  const { type } = schema
  switch (type) {
    case 'struct':
      return structColumn(name, schema)
    case 'array':
      return listColumn(name, schema)
    case 'map':
      return mapColumn(name, schema)
    case 'boolean':
      return {
        elements: [{ name, type: 'BOOLEAN' }],
        convert: (value) => (typeof value === 'boolean' ? value : undefined),
      }
    case 'string':
      return {
        elements: [{ name, type: 'BYTE_ARRAY', converted_type: 'UTF8' }],
        convert: (value, size) => (typeof value === 'string' ? counted(value, size) : undefined),
      }
    case 'bytes':
      return {
        elements: [{ name, type: 'BYTE_ARRAY' }],
        convert: (value, size) => {
          const bytes = bytesOf(value)
          // Copy the bytes, because a view would keep the whole fetched batch in memory.
          return bytes && counted(new Uint8Array(bytes), size)
        },
      }
    default: {
      const check = numberCheck(type)!
      const physical = {
        int8: 'INT32',
        int16: 'INT32',
        int32: 'INT32',
        int64: 'INT64',
        float32: 'FLOAT',
        float64: 'DOUBLE',
      } as const
      return {
        elements: [{ name, type: physical[type] }],
        convert: (value) => {
          const number = check(value)
          return type === 'int64' && number !== undefined ? BigInt(number) : number
        },
      }
    }
  }
}

function counted<T extends { readonly length: number }>(value: T, size: { bytes: number }): T {
  size.bytes += value.length
  return value
}

function structColumn(name: string, { fields = [] }: ConnectSchema): ParquetColumn {
  if (fields.length === 0) throw new DataError(`${name} is a struct without fields, which Parquet cannot hold`)
  const columns = fields.map((field) => parquetColumn(field.name, field.schema))
  return {
    elements: [{ name, num_children: fields.length }, ...columns.flatMap(({ elements }) => elements)],
    convert: (value, size) => {
      if (!isPlainObject(value)) return undefined
      return Object.fromEntries(
        fields.map((field, index) => [field.name, columns[index]!.convert(getOwn(value, field.name), size)]),
      )
    },
  }
}

function listColumn(name: string, schema: ConnectSchema): ParquetColumn {
  const element = parquetColumn('element', schema.valueSchema)
  return {
    elements: [
      { name, converted_type: 'LIST', num_children: 1 },
      { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
      ...element.elements,
    ],
    convert: (value, size) => (Array.isArray(value) ? value.map((item) => element.convert(item, size)) : undefined),
  }
}

function mapColumn(name: string, { keySchema, valueSchema }: ConnectSchema): ParquetColumn {
  const keys = parquetColumn('key', keySchema && { ...keySchema, optional: false })
  const values = parquetColumn('value', valueSchema)
  return {
    elements: [
      { name, converted_type: 'MAP', num_children: 1 },
      { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
      ...keys.elements,
      ...values.elements,
    ],
    convert: (value, size) => {
      const entries = value instanceof Map ? [...value] : isPlainObject(value) ? Object.entries(value) : undefined
      return entries?.map(([key, item]) => ({ key: keys.convert(key, size), value: values.convert(item, size) }))
    },
  }
}

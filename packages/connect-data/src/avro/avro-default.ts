import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import { DataError } from '../errors.ts'
import { bytesOfDecimal, decimalOf, numberOfDate } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import { type ConnectValue, getOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'

/** Serializes a default value for an Avro schema. Bytes become a string with one character per byte. */
export function avroDefault(value: ConnectValue, schema: ConnectSchema): string {
  if (value === null || value === undefined) return 'null'
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') return quoteJsonUtf8(bytesOfDecimal(decimalOf(value), schema).toString('latin1'))
  if (logical !== undefined) return String(numberOfDate(logical, value))
  const inner = (item: ConnectValue) => avroDefault(item, schema.valueSchema!)
  switch (schema.type) {
    case 'string':
      return quoteJsonUtf8(String(value))
    case 'boolean':
      return String(value)
    case 'bytes':
      return quoteJsonUtf8(bytesOf(value)!.toString('latin1'))
    case 'array':
      return `[${(value as readonly ConnectValue[]).map(inner).join(',')}]`
    case 'map':
      if (value instanceof Map) throw new DataError('a map whose keys are not strings cannot be a default in Avro')
      return `{${Object.entries(value)
        .map(([name, item]) => `${quoteJsonUtf8(name)}:${inner(item)}`)
        .join(',')}}`
    case 'struct': {
      const fields = schema.fields!.map(
        ({ name, schema: field }) => `${quoteJsonUtf8(name)}:${avroDefault(getOwn(value as never, name), field)}`,
      )
      return `{${fields.join(',')}}`
    }
    default: {
      const number = numberCheck(schema.type)!(value)
      if (number === undefined) throw new DataError(`a default is not a valid ${schema.type}`)
      if (!Number.isFinite(Number(number))) return `"${number}"`
      if (schema.type === 'float32') return formatFloat(Number(number))
      return schema.type === 'float64' ? formatDouble(Number(number)) : String(number)
    }
  }
}

/** A registered schema, as with `use.latest.version`, can have another scale or time unit than the data. */
import { bigintToBytes } from '@ottla/java-compat/decimal'
import type { AvroType } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { type Misfit, planConversion } from '../scalars/conversion.ts'
import { decimalType, int64Types, isTimeType, scalarTypeOf } from '../scalars/scalar-type.ts'
import { bytesOfDecimal, decimalOf, scaleOf } from '../values/logical-value.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { connectSchemaOf } from './avro-schema.ts'

/** Returns a function that encodes a decimal with the scale of the Avro type. */
export function decimalEncoder(type: AvroType, schema: ConnectSchema): (value: ConnectValue) => Buffer {
  const target = connectSchemaOf(type, undefined, false)
  const scale = scaleOf(target !== null && logicalTypeOf(target) === 'decimal' ? target : schema)
  if (scale === scaleOf(schema)) return (value) => bytesOfDecimal(decimalOf(value), schema)
  const { exact } = planConversion(decimalType(scaleOf(schema)), decimalType(scale))
  return (value) => {
    const decimal = decimalOf(value)
    const scaled = exact(decimal)
    if (scaled !== undefined) return bigintToBytes(scaled.unscaled)
    throw new DataError(`a decimal with the scale ${decimal.scale} does not fit the Avro schema's scale ${scale}`)
  }
}

/** Returns a function that converts a time to the unit of the Avro type, if the units differ. It drops finer digits. */
export function timeScaler(type: AvroType, schema: ConnectSchema, onCut: () => void) {
  const name = type.kind === 'long' ? type.properties.get('logicalType') : undefined
  const [from, to] = [scalarTypeOf(schema), int64Types.get(name)]
  if (type.kind !== 'long' || !isTimeType(from) || !isTimeType(to) || from.unit === to.unit) return undefined
  const { verdict, convert } = planConversion(from, to)
  if (verdict === 'impossible' || (schema.name !== undefined && type.properties.get('connect.name') === schema.name))
    return undefined
  const onMisfit = (misfit: Misfit) => {
    if (misfit === 'VALUE_OUT_OF_RANGE') throw new DataError(`the time is outside the range of ${name}`)
    onCut()
  }
  return (count: number | bigint) => convert(count, onMisfit)
}

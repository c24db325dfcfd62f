/** A registered schema, as with `use.latest.version`, can have another scale or time unit than the data. */
import { bigintToBytes } from '@ottla/java-compat/decimal'
import type { AvroType } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { bytesOfDecimal, decimalOf, scaleOf } from '../values/logical-value.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { connectSchemaOf } from './avro-schema.ts'

const NANOS_PER_UNIT: Readonly<Record<string, bigint>> = { milli: 1_000_000n, micro: 1000n, nano: 1n }
const AVRO_TIME = /^(?:local-)?time(?:stamp)?-(milli|micro|nano)s$/
const CONNECT_TIME = /^(?:io\.debezium\.time|org\.apache\.kafka\.connect\.data)\.(Micro|Nano)?Time(?:stamp)?$/
/** A huge difference between two scales would exhaust memory. */
const RESCALING_MAX = 1000

/** Returns a function that encodes a decimal with the scale of the Avro type. */
export function decimalEncoder(type: AvroType, schema: ConnectSchema): (value: ConnectValue) => Buffer {
  const target = connectSchemaOf(type, undefined, false)
  const scale = scaleOf(target !== null && logicalTypeOf(target) === 'decimal' ? target : schema)
  if (scale === scaleOf(schema)) return (value) => bytesOfDecimal(decimalOf(value), schema)
  return (value) => {
    const decimal = decimalOf(value)
    const scaled = Math.abs(decimal.scale - scale) <= RESCALING_MAX ? decimal.withScale(scale) : undefined
    if (scaled !== undefined) return bigintToBytes(scaled.unscaled)
    throw new DataError(`a decimal with the scale ${decimal.scale} does not fit the Avro schema's scale ${scale}`)
  }
}

/** Returns a function that converts a time to the unit of the Avro type, if the units differ. It drops finer digits. */
export function timeScaler(type: AvroType, schema: ConnectSchema): ((count: number | bigint) => bigint) | undefined {
  if (type.kind !== 'long') return undefined
  const wanted = AVRO_TIME.exec(String(type.properties.get('logicalType')))
  const given = CONNECT_TIME.exec(schema.name ?? '')
  if (!wanted || !given || type.properties.get('connect.name') === schema.name) return undefined
  const [from, to] = [NANOS_PER_UNIT[given[1]?.toLowerCase() ?? 'milli']!, NANOS_PER_UNIT[wanted[1]!]!]
  if (from === to) return undefined
  return (count) => {
    const nanos = BigInt(count) * from
    const scaled = nanos / to - (nanos % to < 0n ? 1n : 0n)
    if (BigInt.asIntN(64, scaled) === scaled) return scaled
    throw new DataError(`the time ${count} is outside the range of ${wanted[0]}`)
  }
}

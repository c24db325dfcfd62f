/** Describes the scalar types of Connect, its formats and its destinations by the values that they hold. */
import { detailsOf } from '../values/details.ts'
import { scaleOf } from '../values/logical-value.ts'
import { type ConnectSchema, DATE, DECIMAL, TIME, TIMESTAMP } from '../values/schema.ts'

export type ScalarType = IntegerType | DecimalType | FloatType | TimeType | OpaqueType

export interface IntegerType {
  readonly kind: 'integer'
  readonly min: bigint
  readonly max: bigint
}

export interface DecimalType {
  readonly kind: 'decimal'
  /** The digits after the point. Without it, each value has its own scale. */
  readonly scale?: number | undefined
  /** The total number of digits, if it is limited. It needs a scale. */
  readonly precision?: number | undefined
}

export interface FloatType {
  readonly kind: 'float'
  readonly bits: 32 | 64
}

/** A count of units since 1970, or since midnight for `time` and `duration`. */
export interface TimeType {
  readonly kind: 'date' | 'timestamp' | 'time' | 'duration'
  readonly unit: TimeUnit
  readonly min: bigint
  readonly max: bigint
  /** Whether a timestamp is an instant, or a wall-clock time that is counted as if it were UTC. */
  readonly zone?: 'utc' | 'local'
}

export interface OpaqueType {
  readonly kind: 'boolean' | 'string' | 'bytes'
}

export const nanosPerUnit = {
  days: 86_400_000_000_000n,
  seconds: 1_000_000_000n,
  milliseconds: 1_000_000n,
  microseconds: 1000n,
  nanoseconds: 1n,
} as const

export type TimeUnit = keyof typeof nanosPerUnit

const signed = (bits: bigint) => ({ min: -(2n ** (bits - 1n)), max: 2n ** (bits - 1n) - 1n })
const unsigned = (bits: bigint) => ({ min: 0n, max: 2n ** bits - 1n })

export const scalarTypes = {
  int8: { kind: 'integer', ...signed(8n) },
  int16: { kind: 'integer', ...signed(16n) },
  int32: { kind: 'integer', ...signed(32n) },
  int64: { kind: 'integer', ...signed(64n) },
  uint32: { kind: 'integer', ...unsigned(32n) },
  uint64: { kind: 'integer', ...unsigned(64n) },
  float32: { kind: 'float', bits: 32 },
  float64: { kind: 'float', bits: 64 },
  /** Any finite number, as in JSON. */
  number: { kind: 'decimal' },
  date: { kind: 'date', unit: 'days', ...signed(32n) },
  boolean: { kind: 'boolean' },
  string: { kind: 'string' },
  bytes: { kind: 'bytes' },
} as const satisfies Record<string, ScalarType>

export function decimalType(scale: number | undefined, precision?: number): DecimalType {
  return { kind: 'decimal', scale, precision }
}

export function timestampType(unit: TimeUnit, zone: 'utc' | 'local' = 'utc'): TimeType {
  return { kind: 'timestamp', unit, zone, ...signed(64n) }
}

/** A time of day, up to and including 24:00. */
export function timeType(unit: TimeUnit): TimeType {
  return { kind: 'time', unit, min: 0n, max: nanosPerUnit.days / nanosPerUnit[unit] }
}

export function durationType(unit: TimeUnit): TimeType {
  return { kind: 'duration', unit, ...signed(64n) }
}

/** Debezium's times also hold MySQL's, which can be negative or longer than a day. */
const debeziumTime = (unit: TimeUnit, bits: bigint): TimeType => ({ kind: 'time', unit, ...signed(bits) })

/** The types that a schema's name denotes. */
export const namedTypes: ReadonlyMap<string | undefined, ScalarType> = new Map([
  [DATE, scalarTypes.date],
  [TIME, timeType('milliseconds')],
  [TIMESTAMP, timestampType('milliseconds')],
  ['io.debezium.time.Date', scalarTypes.date],
  ['io.debezium.time.Time', debeziumTime('milliseconds', 32n)],
  ['io.debezium.time.MicroTime', debeziumTime('microseconds', 64n)],
  ['io.debezium.time.NanoTime', debeziumTime('nanoseconds', 64n)],
  ['io.debezium.time.MicroDuration', durationType('microseconds')],
  ['io.debezium.time.NanoDuration', durationType('nanoseconds')],
  ['io.debezium.time.Timestamp', timestampType('milliseconds', 'local')],
  ['io.debezium.time.MicroTimestamp', timestampType('microseconds', 'local')],
  ['io.debezium.time.NanoTimestamp', timestampType('nanoseconds', 'local')],
])

/** The types of Avro and Protobuf that Connect carries in an int64, by the schema's detail `logicalType`. */
export const int64Types: ReadonlyMap<unknown, ScalarType> = new Map<unknown, ScalarType>([
  ['time-micros', timeType('microseconds')],
  ['timestamp-millis', timestampType('milliseconds')],
  ['timestamp-micros', timestampType('microseconds')],
  ['timestamp-nanos', timestampType('nanoseconds')],
  ['local-timestamp-millis', timestampType('milliseconds', 'local')],
  ['local-timestamp-micros', timestampType('microseconds', 'local')],
  ['local-timestamp-nanos', timestampType('nanoseconds', 'local')],
  ['uint64', scalarTypes.uint64],
])

/** Returns the type that a schema's values stand for, or undefined for an array, a map or a struct. */
export function scalarTypeOf(schema: ConnectSchema): ScalarType | undefined {
  const { type, name, parameters } = schema
  if (type === 'array' || type === 'map' || type === 'struct') return undefined
  if (name === DECIMAL)
    return decimalType(scaleOf(schema), Number(parameters?.['connect.decimal.precision']) || undefined)
  const logical = type === 'int64' ? int64Types.get(detailsOf(schema)?.logicalType) : undefined
  return namedTypes.get(name) ?? logical ?? scalarTypes[type]
}

export function isTimeType(type: ScalarType | undefined): type is TimeType {
  return type !== undefined && 'unit' in type
}

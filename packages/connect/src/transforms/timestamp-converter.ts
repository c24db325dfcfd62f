import type { ConnectValue } from '@ottla/connect-data'
import {
  ConfigError,
  ConnectError,
  type ConnectSchema,
  DataError,
  dateOf,
  described,
  int64,
  kindOfValue,
  logicalTypeOf,
  millisecondsOf,
  schemas,
} from '@ottla/connect-data'
import { DAY_MS, SimpleDateFormat } from '@ottla/java-compat/dates'
import { NodeClock } from '@ottla/platform/node'
import type { ConfigDef } from '../config/config-def.ts'
import { guessOtherEpochUnit } from '../epoch-unit.ts'
import {
  entryOf,
  fieldsOf,
  fieldValue,
  memoizeBySchema,
  newStruct,
  replaceNull,
  requireMap,
  requireStruct,
  withEntries,
  withFields,
} from './fields.ts'
import { keyAndValueTransforms, type OnLoss } from './side.ts'

const targets = ['string', 'unix', 'Date', 'Time', 'Timestamp'] as const
const precisions = ['nanoseconds', 'microseconds', 'milliseconds', 'seconds'] as const

const settings = {
  field: {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    doc: 'The field that holds the timestamp. If empty, the whole key or value is the timestamp.',
  },
  'target.type': {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'The type to convert to: string, unix, Date, Time or Timestamp.',
    check: (value: string) => oneOf(targets, value),
    recommended: targets,
  },
  format: {
    type: 'STRING',
    default: '',
    importance: 'MEDIUM',
    doc: 'The java.text.SimpleDateFormat pattern for timestamps. It is required to read or write strings.',
  },
  'unix.precision': {
    type: 'STRING',
    default: 'milliseconds',
    importance: 'LOW',
    doc: 'The unit of Unix timestamps: seconds, milliseconds, microseconds or nanoseconds. Connect timestamps have millisecond precision, so finer digits are lost.',
    check: (value: string) => oneOf(precisions, value),
    recommended: precisions,
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

function oneOf(values: readonly string[], value: string): string | undefined {
  return values.includes(value) ? undefined : `it has to be one of ${values.join(', ')}`
}

/** Converts timestamps between strings, Unix times and Connect's logical types. */
export const timestampConverter = keyAndValueTransforms('TimestampConverter', settings, (config) => {
  const { field: name, 'target.type': target, 'replace.null.with.default': takesDefault } = config
  if (target === 'string' && config.format === '')
    throw new ConfigError('format has to be set if target.type is string')
  const format = config.format === '' ? undefined : formatOf(config.format)
  const precision = config['unix.precision'] as (typeof precisions)[number]
  const typeFor = ({ optional }: ConnectSchema) =>
    targetSchemas[target as (typeof targets)[number]](optional ? { optional } : {})
  const fractionDigits = /:ss[.,](S+)/.exec(config.format)?.[1]?.length
  const findLoss = (value: ConnectValue): string | undefined => {
    if (typeof value === 'string')
      return fractionDigits !== undefined && isMisread(value, fractionDigits)
        ? 'TimestampConverter reads a fraction as a count of milliseconds, so .123456 adds two minutes. Send three digits, or end the format at ss'
        : undefined
    const isCount = precision === 'milliseconds' && target !== 'unix' && !(value instanceof Date)
    const unit = isCount ? guessOtherEpochUnit(Number(value)) : undefined
    return (
      unit && `TimestampConverter reads a time as milliseconds that seems to count ${unit}. Set unix.precision=${unit}`
    )
  }
  const convert = (value: ConnectValue, schema: ConnectSchema | null, onLoss: OnLoss | undefined) => {
    if (schema !== null) checkSchema(schema)
    if (value === null || value === undefined) return null
    const milliseconds = readMilliseconds(value, format, precision)
    const loss = findLoss(value)
    if (loss !== undefined) onLoss?.(loss)
    return written(milliseconds, target, format, precision)
  }
  const schemaWith = memoizeBySchema((schema) => {
    if (name === '') return typeFor(schema)
    const fields = fieldsOf(schema).map((each) => (each.name === name ? { name, schema: typeFor(each.schema) } : each))
    return withFields(schema, fields, true)
  })
  return (schema, value, _record, onLoss) => {
    if (name === '')
      return { schema: schema === null ? null : schemaWith(schema), value: convert(value, schema, onLoss) }
    if (schema === null) {
      if (value === null) return undefined
      const map = requireMap(value)
      return { schema, value: withEntries(map, [[name, convert(entryOf(map, name), null, onLoss)]]) }
    }
    const newSchema = schemaWith(schema)
    if (value === null) return { schema: newSchema, value }
    const struct = requireStruct(value)
    const fields = fieldsOf(schema).map((field, index) => {
      const before = fieldValue(struct, field, takesDefault)
      return [newSchema.fields![index]!, field.name === name ? convert(before, field.schema, onLoss) : before] as const
    })
    return { schema: newSchema, value: newStruct(fields) }
  }
})

const targetSchemas = {
  string: schemas.string,
  unix: schemas.int64,
  Date: schemas.date,
  Time: schemas.time,
  Timestamp: schemas.timestamp,
}

function formatOf(pattern: string): SimpleDateFormat {
  try {
    return new SimpleDateFormat(pattern, { nowMs: new NodeClock().now() })
  } catch (cause) {
    throw new ConfigError(`format is not valid: ${(cause as Error).message}`, { cause })
  }
}

/** Whether the digits after the seconds are a decimal fraction, which a pattern with `count` times `S` does not write. */
function isMisread(text: string, count: number): boolean {
  const digits = /:\d\d[.,](\d+)/.exec(text)?.[1] ?? ''
  return digits.length !== 3 && Number(digits) > (digits.length === count ? 999 : 0)
}

function checkSchema(schema: ConnectSchema): void {
  const logical = logicalTypeOf(schema)
  if (logical !== undefined && logical !== 'decimal') return
  if (schema.type === 'string' || schema.type === 'int64') return
  throw new ConnectError(`data of the type ${schema.type} are not a timestamp`)
}

function readMilliseconds(
  value: ConnectValue,
  format: SimpleDateFormat | undefined,
  precision: (typeof precisions)[number],
): number | bigint {
  if (value instanceof Date) return millisecondsOf(value)
  if (kindOfValue(value) === 'int64') return toMilliseconds(value as number | bigint, precision)
  if (typeof value !== 'string') throw new DataError(`${described(value)} is not a timestamp`)
  if (format === undefined) {
    throw new ConnectError('a string can only be read as a timestamp if the setting format is set', {
      javaClass: 'java.lang.NullPointerException',
    })
  }
  const milliseconds = format.parse(value)
  if (milliseconds !== undefined) return milliseconds
  throw new DataError(`${JSON.stringify(value.slice(0, 100))} does not match the timestamp format`)
}

function written(
  milliseconds: number | bigint,
  target: string,
  format: SimpleDateFormat | undefined,
  precision: (typeof precisions)[number],
): ConnectValue {
  if (target === 'string') return format!.format(milliseconds)
  if (target === 'unix') return fromMilliseconds(milliseconds, precision)
  if (target === 'Timestamp') return dateOf(milliseconds)
  const day = BigInt(DAY_MS)
  const timeOfDay = ((BigInt(milliseconds) % day) + day) % day
  return dateOf(target === 'Time' ? timeOfDay : int64(BigInt(milliseconds) - timeOfDay))
}

/** The conversion factors between each unit and milliseconds. */
const units = {
  nanoseconds: { perMillisecond: 1_000_000n, milliseconds: 1n },
  microseconds: { perMillisecond: 1000n, milliseconds: 1n },
  milliseconds: { perMillisecond: 1n, milliseconds: 1n },
  seconds: { perMillisecond: 1n, milliseconds: 1000n },
} as const

function toMilliseconds(value: number | bigint, precision: (typeof precisions)[number]): number | bigint {
  const { perMillisecond, milliseconds } = units[precision]
  return precision === 'milliseconds' ? value : limited((BigInt(value) * milliseconds) / perMillisecond)
}

function fromMilliseconds(value: number | bigint, precision: (typeof precisions)[number]): number | bigint {
  const { perMillisecond, milliseconds } = units[precision]
  return precision === 'milliseconds' ? value : limited((BigInt(value) * perMillisecond) / milliseconds)
}

/** Clamps an integer to the int64 range. */
function limited(value: bigint): number | bigint {
  const limit = 2n ** 63n
  return int64(value >= limit ? limit - 1n : value < -limit ? -limit : value)
}

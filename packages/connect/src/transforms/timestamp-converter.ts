import { DAY_MS, SimpleDateFormat } from '@ottla/java-compat/dates'
import { NodeClock } from '@ottla/platform/node'
import type { ConfigDef } from '../config/config-def.ts'
import { ConfigError, ConnectError, DataError } from '../errors.ts'
import { dateOf, millisecondsOf } from '../values/far-date.ts'
import { type ConnectSchema, logicalTypeOf, schemas } from '../values/schema.ts'
import { int64 } from '../values/typed-number.ts'
import type { ConnectValue } from '../values/value.ts'
import { described, kindOfValue } from '../values/value-kind.ts'
import {
  entryOf,
  fieldsOf,
  fieldValue,
  mapIn,
  newStruct,
  onceForEach,
  replaceNull,
  structIn,
  withEntries,
  withFields,
} from './fields.ts'
import { forBothSides } from './side.ts'

const targets = ['string', 'unix', 'Date', 'Time', 'Timestamp'] as const
const precisions = ['nanoseconds', 'microseconds', 'milliseconds', 'seconds'] as const

const settings = {
  field: {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    doc: 'The field with the timestamp. Without it, the whole of the data is one.',
  },
  'target.type': {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'What the timestamp becomes: string, unix, Date, Time or Timestamp.',
    check: (value: string) => oneOf(targets, value),
    recommended: targets,
  },
  format: {
    type: 'STRING',
    default: '',
    importance: 'MEDIUM',
    doc: 'How texts stand for timestamps, as a pattern of java.text.SimpleDateFormat. It is needed to read texts and to write them.',
  },
  'unix.precision': {
    type: 'STRING',
    default: 'milliseconds',
    importance: 'LOW',
    doc: 'What numbers count since 1970: seconds, milliseconds, microseconds or nanoseconds. Java and Connect know no smaller parts than milliseconds, so that some is lost of the last two.',
    check: (value: string) => oneOf(precisions, value),
    recommended: precisions,
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

function oneOf(values: readonly string[], value: string): string | undefined {
  return values.includes(value) ? undefined : `it has to be one of ${values.join(', ')}`
}

/** Gives timestamps another form: texts, numbers, or the types that Connect has for them. */
export const timestampConverter = forBothSides('TimestampConverter', settings, (config) => {
  const { field: name, 'target.type': target, 'replace.null.with.default': takesDefault } = config
  if (target === 'string' && config.format === '')
    throw new ConfigError('format has to be set where the target.type is string')
  const format = config.format === '' ? undefined : formatOf(config.format)
  const precision = config['unix.precision'] as (typeof precisions)[number]
  const typeFor = ({ optional }: ConnectSchema) =>
    targetSchemas[target as (typeof targets)[number]](optional ? { optional } : {})
  const convert = (value: ConnectValue, schema: ConnectSchema | null) => {
    if (schema !== null) checkSchema(schema)
    if (value === null || value === undefined) return null
    return written(readMilliseconds(value, format, precision), target, format, precision)
  }
  const schemaWith = onceForEach((schema) => {
    if (name === '') return typeFor(schema)
    const fields = fieldsOf(schema).map((each) => (each.name === name ? { name, schema: typeFor(each.schema) } : each))
    return withFields(schema, fields, true)
  })
  return (schema, value) => {
    if (name === '') return { schema: schema === null ? null : schemaWith(schema), value: convert(value, schema) }
    if (schema === null) {
      if (value === null) return undefined
      const map = mapIn(value)
      return { schema, value: withEntries(map, [[name, convert(entryOf(map, name), null)]]) }
    }
    const newSchema = schemaWith(schema)
    if (value === null) return { schema: newSchema, value }
    const struct = structIn(value)
    const fields = fieldsOf(schema).map((field, index) => {
      const before = fieldValue(struct, field, takesDefault)
      return [newSchema.fields![index]!, field.name === name ? convert(before, field.schema) : before] as const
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
    throw new ConnectError('a text can only be read as a timestamp where the setting format is set', {
      javaClass: 'java.lang.NullPointerException',
    })
  }
  const milliseconds = format.parse(value)
  if (milliseconds !== undefined) return milliseconds
  throw new DataError(`${JSON.stringify(value.slice(0, 100))} does not have the format of the timestamps`)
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

/** How many of a unit a millisecond has, or how many milliseconds it has itself. */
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

/** What does not fit into 64 bits becomes the number next to it that does. */
function limited(value: bigint): number | bigint {
  const limit = 2n ** 63n
  return int64(value >= limit ? limit - 1n : value < -limit ? -limit : value)
}

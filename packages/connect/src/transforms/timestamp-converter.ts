import type { ConnectValue } from '@ottla/connect-data'
import {
  ConfigError,
  ConnectError,
  type ConnectSchema,
  type Conversion,
  DataError,
  dateOf,
  described,
  int64,
  isTimeType,
  kindOfValue,
  logicalTypeOf,
  lossIn,
  type Misfit,
  millisecondsOf,
  planConversion,
  scalarTypeOf,
  scalarTypes,
  schemas,
  timestampType,
} from '@ottla/connect-data'
import { DAY_MS, SimpleDateFormat } from '@ottla/java-compat/dates'
import { NodeClock } from '@ottla/platform/node'
import type { ConfigDef } from '../config/config-def.ts'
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

const KEEP_FIELD = 'Leave the field as it is, and send the records again'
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
  const toMilliseconds = planConversion(timestampType(precision), timestampType('milliseconds'))
  const fromMilliseconds = planConversion(timestampType('milliseconds'), timestampType(precision))
  const unitOf = memoizeBySchema((schema) => {
    const type = scalarTypeOf(schema)
    return isTimeType(type) ? type.unit : precision
  })
  const readCount = (count: number | bigint, schema: ConnectSchema | null, onLoss: OnLoss | undefined) => {
    const unit = schema === null ? precision : unitOf(schema)
    if (unit !== precision && target !== 'unix')
      onLoss?.(
        lossIn(
          name,
          'VALUE_REPLACED',
          `TimestampConverter read ${unit} as ${precision}`,
          `Set unix.precision=${unit}, and send the records again`,
        ),
      )
    return convertLikeJava(toMilliseconds, count, (misfit) => {
      // A date or a format says itself which digits are wanted.
      if (misfit === 'VALUE_OUT_OF_RANGE' || (target !== 'Date' && target !== 'string'))
        onLoss?.(lossIn(name, misfit, `TimestampConverter changed a time that does not fit milliseconds`, KEEP_FIELD))
    })
  }
  const convert = (value: ConnectValue, schema: ConnectSchema | null, onLoss: OnLoss | undefined) => {
    if (schema !== null) checkSchema(schema)
    if (value === null || value === undefined) return null
    const milliseconds =
      kindOfValue(value) === 'int64'
        ? readCount(value as number | bigint, schema, onLoss)
        : readMilliseconds(value, format)
    if (typeof value === 'string' && fractionDigits !== undefined && isMisread(value, fractionDigits))
      onLoss?.(
        lossIn(
          name,
          'VALUE_REPLACED',
          'TimestampConverter read a fraction as a count of milliseconds, so .123456 adds two minutes',
          'Send three digits, or end the format at ss',
        ),
      )
    if (target !== 'unix') return written(milliseconds, target, format)
    return convertLikeJava(fromMilliseconds, milliseconds, (misfit) => {
      if (misfit === 'VALUE_OUT_OF_RANGE')
        onLoss?.(lossIn(name, misfit, `a time does not fit an int64 of ${precision}`))
    })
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
      const before = fieldValue(struct, field, takesDefault, onLoss)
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

function readMilliseconds(value: ConnectValue, format: SimpleDateFormat | undefined): number | bigint {
  if (value instanceof Date) return millisecondsOf(value)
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

function written(milliseconds: number | bigint, target: string, format: SimpleDateFormat | undefined): ConnectValue {
  if (target === 'string') return format!.format(milliseconds)
  if (target === 'Timestamp') return dateOf(milliseconds)
  const day = BigInt(DAY_MS)
  const timeOfDay = ((BigInt(milliseconds) % day) + day) % day
  return dateOf(target === 'Time' ? timeOfDay : int64(BigInt(milliseconds) - timeOfDay))
}

/** Java's TimeUnit rounds towards zero, and returns the nearest int64 instead of wrapping around. */
function convertLikeJava(
  { exact, convert }: Conversion<number | bigint>,
  count: number | bigint,
  onMisfit: (misfit: Misfit) => void,
): number | bigint {
  let limit: bigint | undefined
  const same = exact(count)
  if (same !== undefined) return same
  const floor = convert(count, (misfit) => {
    if (misfit === 'VALUE_OUT_OF_RANGE') limit = count < 0 ? scalarTypes.int64.min : scalarTypes.int64.max
    onMisfit(misfit)
  })
  return limit ?? (count < 0 ? int64(BigInt(floor) + 1n) : floor)
}

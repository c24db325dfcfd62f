/** Writes values as PostgreSQL does in a cast to text, and in JSON. */
import { TimeZone } from '@ottla/java-compat/time-zone'
import type { SqlDecimal } from '../../types/decimal.ts'
import { isInfinite, microsOf } from '../../types/postgres-time.ts'
import { isJsonType, type PostgresType } from '../../types/postgres-type.ts'
import type { Row, Value } from '../../types/value.ts'
import { type ScalarOverload, scalar } from '../definition.ts'
import { trimZeros } from './numbers.ts'
import { convertTime } from './times.ts'

type Write = (type: PostgresType, value: NonNullable<Value>, zone: TimeZone) => string

/** Writes the shortest digits that read back as the same number. */
function formatFloat(x: number, isReal: boolean): string {
  if (Object.is(x, -0)) return '-0'
  let shortest = isReal ? Number(x.toPrecision(1)) : x
  for (let count = 2; isReal && Math.fround(shortest) !== Math.fround(x); count++)
    shortest = Number(x.toPrecision(count))
  const exponential = shortest.toExponential()
  const exponent = Number(exponential.split('e')[1])
  return exponent >= -4 && exponent < (isReal ? 6 : 15) ? String(shortest) : exponential.replace(/(?<=e[+-])\d$/, '0$&')
}

const withoutZeros = (time: string) => time.replace(/\.?0{1,6}$/, '')

function formatInstant(instant: string, zone: TimeZone, isJson: boolean): string {
  const local = convertTime(instant, 'timestamp', zone)
  const seconds = Number(microsOf(local) - microsOf(instant)) / 1e6
  const offset = new Date(Math.abs(seconds) * 1000).toISOString().slice(11, 19)
  return `${withoutZeros(local)}${seconds < 0 ? '-' : '+'}${offset.replace(isJson ? /:00$/ : /(:00){1,2}$/, '')}`
}

const toText: Write = (type, value, zone) => {
  switch (type.kind) {
    case 'numeric':
      return String(type.minScale === type.scale ? value : trimZeros(value as SqlDecimal))
    case 'double':
    case 'real':
      return formatFloat(value as number, type.kind === 'real')
    case 'time':
    case 'timestamp':
      return withoutZeros(value as string).replace('T', ' ')
    case 'timestamptz':
      return isInfinite(value as string) ? String(value) : formatInstant(value as string, zone, false).replace('T', ' ')
    default:
      return String(value)
  }
}

const toJson: Write = (type, value, zone) => {
  switch (type.kind) {
    case 'integer':
    case 'numeric':
    case 'double':
    case 'real':
    case 'boolean':
      return toText(type, value, zone)
    case 'timestamp':
      return `"${withoutZeros(value as string)}"`
    case 'timestamptz':
      return `"${isInfinite(value as string) ? value : formatInstant(value as string, zone, true)}"`
    case 'array':
      return `[${(value as Row).map((one) => (one === null ? 'null' : toJson(type.element, one, zone)))}]`
    default:
      return isJsonType(type) ? (value as string) : JSON.stringify(toText(type, value, zone))
  }
}

/** `type` is a `PostgresType` as JSON. */
function writing(write: Write): ScalarOverload {
  return {
    parameters: 'value ANY, CONST type STRING, CONST zone STRING',
    returns: 'STRING',
    create({ constants: [json, id] }) {
      const [type, zone] = [JSON.parse(json as string) as PostgresType, TimeZone.of(id as string)]
      return (value: NonNullable<Value>) => write(type, value, zone)
    },
  }
}

export const POSTGRES_OUTPUT_FUNCTIONS = [
  scalar('TO_TEXT', 'Casts to text.', writing(toText)),
  scalar('TO_JSON', 'Converts to JSON.', writing(toJson)),
]

/** The cells of a compact record's rows, in the text format of PostgreSQL's COPY. A field's schema decides their form. */
import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  Decimal,
  decimalOf,
  exactnessFor,
  int64,
  JsonValueReader,
  JsonWriter,
  logicalTypeOf,
  parseJson,
  scaleOf,
} from '@ottla/connect-data'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { shorten } from '@ottla/platform'

export const NULL_CELL = '\\N'

export type CellKind =
  'string' | 'instant' | 'boolean' | 'integer' | 'float' | 'decimal' | 'date' | 'timestamp' | 'bytes' | 'json'

export interface CellForm {
  readonly kind: CellKind
  /** Returns the cell for a value that is not null, or undefined if the form cannot express it. */
  format(value: ConnectValue): string | undefined
  /** Throws a DataError for a cell that is not in this form. */
  parse(cell: string): ConnectValue
  /** Matches the cells of a form that is also SQL's text, so that a source can pass such text on without parsing it. */
  readonly pattern?: RegExp
}

const DAY_MS = 86_400_000
const SPECIAL = /[\\\t\n\r]/
const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\t': '\\t', '\n': '\\n', '\r': '\\r' }
const ESCAPED: Readonly<Record<string, string>> = { '\\': '\\', t: '\t', n: '\n', r: '\r' }
const DATE = /^(?!0000)\d{4}-\d\d-\d\d$/
const TIMESTAMP = /^(?!0000)\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d{1,6})?$/
const INSTANT = /^(?!0000)\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,6})?Z$/
const DECIMAL = /^-?\d+(?:\.\d+)?$/
const INTEGER = /^-?\d{1,19}$/
/** A double holds every integer with this many characters. */
const SAFE_LENGTH = 15

export function escapeCell(text: string): string {
  return SPECIAL.test(text) ? text.replace(/[\\\t\n\r]/g, (one) => ESCAPES[one]!) : text
}

function unescapeCell(cell: string): string {
  return cell.includes('\\')
    ? cell.replace(/\\(.?)/gs, (_, one: string) => ESCAPED[one] ?? reject(cell, 'string'))
    : cell
}

function reject(cell: string, kind: CellKind): never {
  throw new DataError(`${JSON.stringify(shorten(cell, 60))} is not a valid ${kind} in a compact record`)
}

const stringForm: CellForm = { kind: 'string', format: (value) => escapeCell(value as string), parse: unescapeCell }

const instantForm: CellForm = {
  kind: 'instant',
  format: (value) => (INSTANT.test(value as string) ? (value as string) : undefined),
  parse: (cell) => cell,
}

const booleanForm: CellForm = {
  kind: 'boolean',
  format: (value) => (value ? 't' : 'f'),
  parse: (cell) => (cell === 't' || cell === 'f' ? cell === 't' : reject(cell, 'boolean')),
}

const integerForm: CellForm = {
  kind: 'integer',
  pattern: INTEGER,
  format: (value) => String(typeof value === 'object' ? Number(value) : value),
  parse: (cell) =>
    !INTEGER.test(cell) ? reject(cell, 'integer') : cell.length <= SAFE_LENGTH ? Number(cell) : int64(BigInt(cell)),
}

const floatForm = (round: (number: number) => number): CellForm => ({
  kind: 'float',
  format: (value) => (Object.is(Number(value), -0) ? '-0' : String(Number(value))),
  parse: (cell) =>
    cell === '' || (cell !== 'NaN' && Number.isNaN(Number(cell))) ? reject(cell, 'float') : round(Number(cell)),
})

const parseDecimal = (cell: string) => (DECIMAL.test(cell) ? Decimal.parse(cell)! : reject(cell, 'decimal'))

const decimalForm = (scale: number): CellForm => ({
  kind: 'decimal',
  pattern: DECIMAL,
  format: (value) => decimalOf(value).toPlainString(),
  parse: (cell) => parseDecimal(cell).withScale(scale) ?? reject(cell, 'decimal'),
})

const variableDecimalForm: CellForm = {
  kind: 'decimal',
  format(value) {
    const { scale, value: bytes } = value as { scale: number; value: Uint8Array }
    return scale < 0 ? undefined : new Decimal(bigintFromBytes(bytes), scale).toPlainString()
  },
  parse(cell) {
    const { scale, unscaled } = parseDecimal(cell)
    return { scale, value: bigintToBytes(unscaled) }
  },
}

/** Returns `2024-03-01T13:05:09.120Z`, or undefined outside the years 1 to 9999. */
function formatIso(ms: number): string | undefined {
  return ms >= -62_135_596_800_000 && ms < 253_402_300_800_000 ? new Date(ms).toISOString() : undefined
}

function parseIso(iso: string, cell: string, kind: 'date' | 'timestamp'): number {
  const ms = (kind === 'date' ? DATE : TIMESTAMP).test(cell) ? Date.parse(iso) : Number.NaN
  return Number.isNaN(ms) ? reject(cell, kind) : ms
}

const dateForm: CellForm = {
  kind: 'date',
  pattern: DATE,
  format: (days) => formatIso(Number(days) * DAY_MS)?.slice(0, 10),
  parse: (cell) => parseIso(cell, cell, 'date') / DAY_MS,
}

const timestampForm = (digits: 3 | 6): CellForm => ({
  kind: 'timestamp',
  pattern: TIMESTAMP,
  format(value) {
    const [count, perSecond] = [BigInt(value as number | bigint), 10n ** BigInt(digits)]
    const fraction = ((count % perSecond) + perSecond) % perSecond
    const iso = formatIso(Number((count - fraction) / perSecond) * 1000)
    return iso && `${iso.slice(0, 10)} ${iso.slice(11, 19)}.${String(fraction).padStart(digits, '0')}`
  },
  parse(cell) {
    const seconds = parseIso(`${cell.slice(0, 10)}T${cell.slice(11, 19)}Z`, cell, 'timestamp') / 1000
    if (cell.length > 20 + digits) reject(cell, 'timestamp')
    const fraction = Number(cell.slice(20).padEnd(digits, '0'))
    const count = seconds * 10 ** digits + fraction
    return Number.isSafeInteger(count) ? count : int64(BigInt(seconds) * 10n ** BigInt(digits) + BigInt(fraction))
  },
})

const bytesForm: CellForm = {
  kind: 'bytes',
  format: (value) => `\\\\x${Buffer.from(value as Uint8Array).toString('hex')}`,
  parse(cell) {
    const bytes = Buffer.from(cell.slice(3), 'hex')
    return cell.startsWith('\\\\x') && 3 + 2 * bytes.length === cell.length ? bytes : reject(cell, 'bytes')
  },
}

const jsonWriter = new JsonWriter({ writesNumericDecimals: false, replacesNull: false, hasEnvelope: true })
const jsonReader = new JsonValueReader({ replacesNull: false })

function jsonForm(schema: ConnectSchema): CellForm {
  const [write, read, exactness] = [jsonWriter.writerOf(schema), jsonReader.readerOf(schema), exactnessFor(schema)]
  return {
    kind: 'json',
    format: (value) => escapeCell(write(value)),
    parse: (cell) => read(parseJson(unescapeCell(cell), exactness)),
  }
}

const NAMED_FORMS: ReadonlyMap<string | undefined, CellForm> = new Map([
  ['io.debezium.time.ZonedTimestamp', instantForm],
  ['io.debezium.time.Date', dateForm],
  ['io.debezium.time.Timestamp', timestampForm(3)],
  ['io.debezium.time.MicroTimestamp', timestampForm(6)],
  ['io.debezium.data.VariableScaleDecimal', variableDecimalForm],
])

export function cellFormOf(schema: ConnectSchema): CellForm {
  const named = NAMED_FORMS.get(schema.name)
  if (named !== undefined) return named
  const logical = logicalTypeOf(schema)
  if (logical !== undefined) return logical === 'decimal' ? decimalForm(scaleOf(schema)) : jsonForm(schema)
  switch (schema.type) {
    case 'string':
      return stringForm
    case 'boolean':
      return booleanForm
    case 'bytes':
      return bytesForm
    case 'float32':
      return floatForm(Math.fround)
    case 'float64':
      return floatForm(Number)
    default:
      return schema.type.startsWith('int') ? integerForm : jsonForm(schema)
  }
}

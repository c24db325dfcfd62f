/** Expressions of the engine with their types in PostgreSQL, and the conversions between those types. */
import { TimeZone } from '@ottla/java-compat/time-zone'
import type { DatabaseFacts } from '../../catalog/live-view.ts'
import { type Position, SqlError } from '../../errors.ts'
import { POSTGRES_PREFIX } from '../../functions/postgres/index.ts'
import { checkJson } from '../../functions/postgres/json.ts'
import { parseDouble, parseInteger, parseNumeric } from '../../functions/postgres/numbers.ts'
import { convertTime } from '../../functions/postgres/times.ts'
import { callOf, type Expression, integerOf, type Ordering, stringOf } from '../../syntax/expression.ts'
import { type CAVEATS, describeCaveat, rejectDifference } from '../../syntax/postgres/differences.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import { microsOf, parseIsoTime, timeOf } from '../../types/postgres-time.ts'
import {
  FREE_SCALE,
  formatPostgresType,
  isJsonType,
  isPaddedType,
  isTimeKind,
  type NumericType,
  numericOf,
  type PostgresType,
  SCALE_MAX,
  storedTypeOf,
  type TimeKind,
} from '../../types/postgres-type.ts'
import { BIGINT, STRING } from '../../types/sql-type.ts'
import { choose, compare, NULL, plainCast } from '../flink/casts.ts'
import { toKey, valueOfKey } from './signed-zeros.ts'

export interface Typed {
  readonly node: Expression
  readonly type: PostgresType
}

/** The state that is shared while the expressions of one view are translated. */
export interface Translation {
  readonly database: DatabaseFacts
  readonly warnings: SqlError[]
  pinsIntegers: boolean
  ordersEnums: boolean
}

export function warn({ warnings }: Translation, kind: keyof typeof CAVEATS, position: Position | undefined): void {
  warnings.push(describeCaveat(kind, position))
}

export const TRUE: Expression = { kind: 'boolean', value: true }
export const FALSE: Expression = { kind: 'boolean', value: false }
export const isNull = (operand: Expression): Expression => ({ kind: 'isNull', operand })

export const JSON_TYPE: PostgresType = { kind: 'opaque', name: 'json' }
export const JSONB: PostgresType = { kind: 'opaque', name: 'jsonb' }
const BPCHAR: PostgresType = { kind: 'opaque', name: 'bpchar' }
export const TEXT: PostgresType = { kind: 'text' }
export const BOOL: PostgresType = { kind: 'boolean' }
export const INT4: PostgresType = { kind: 'integer' }
export const INT8: PostgresType = { kind: 'integer', isWide: true }
export const FLOAT8: PostgresType = { kind: 'double' }

const NUMBER_KINDS = ['integer', 'numeric', 'real', 'double']
const TIME_KINDS = ['date', 'timestamp', 'timestamptz']

export const postgres = (name: string, ...operands: Expression[]) => callOf(POSTGRES_PREFIX + name, ...operands)
export const bigintOf = (value: number | bigint) =>
  plainCast({ kind: 'number', form: 'integer', text: String(value) }, BIGINT)
export const isNumber = ({ kind }: PostgresType) => NUMBER_KINDS.includes(kind)
export const not = (operand: Expression): Expression => ({ kind: 'not', operand, isStandard: true })

export function zeroOf(type: NumericType): Expression {
  if (type.scale <= SCALE_MAX) return plainCast(integerOf(0), storedTypeOf(type))
  throw rejectDifference('other', undefined, `A number with more than ${SCALE_MAX} decimal places`)
}

export function numericLiteral(text: string): Typed {
  const value = asLiteral(() => parseNumeric(text))
  const type = numericOf(value.scale)
  return { node: postgres('TO_NUMERIC', zeroOf(type), stringOf(String(value))), type }
}

function asLiteral<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw error instanceof EvaluationError ? new SqlError('invalid-literal', error.message) : error
  }
}

/** Returns a zone's name if both PostgreSQL and the engine read it alike. PostgreSQL reverses the sign of `UTC+2`. */
export function checkZone(name: string): string {
  if (/^(etc\/)?(utc|gmt|uct|zulu)$/i.test(name)) return 'UTC'
  const known = /^[a-z]+\/[a-z_/-]+$/i.test(name) ? findZone(name) : undefined
  if (known === undefined) throw rejectDifference('other', undefined, `The time zone ${name}`)
  return known
}

function findZone(name: string): string | undefined {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

/** `zone` is checked only if the conversion depends on it. */
export function toTime({ node, type }: Typed, kind: TimeKind, zone: string): Typed {
  if (type.kind === kind) return { node, type }
  const id = type.kind === 'timestamptz' || kind === 'timestamptz' ? checkZone(zone) : 'UTC'
  return { node: postgres('CONVERT_TIME', node, stringOf(kind), stringOf(id)), type: { kind } }
}

/** Gives a string literal or NULL a type. */
function readLiteral({ node }: Typed, type: PostgresType, { database }: Translation): Typed {
  if (node.kind !== 'string') return { node: plainCast(NULL, storedTypeOf(type)), type }
  const text = node.value
  const { kind } = type
  if (kind === 'numeric') return numericLiteral(text)
  if (kind === 'integer') return { node: bigintOf(asLiteral(() => parseInteger(text))), type }
  if (kind === 'double') {
    asLiteral(() => parseDouble(text))
    return { node: postgres('TO_DOUBLE', node), type }
  }
  if (kind === 'text' || kind === 'enum') return { node, type }
  if (isPaddedType(type)) return { node, type: BPCHAR }
  if (isJsonType(type)) return toJsonType(stringOf(asLiteral(() => checkJson(text))), type)
  if (kind === 'array' && text.trim() === '{}') return emptyArrayOf(type)
  if (kind === 'time' && /^\d\d:[\d:.]+$/.test(text))
    return { node: stringOf(asLiteral(() => parseIsoTime(`2000-01-01 ${text}`)).local.slice(11)), type }
  if (kind === 'boolean' && /^(t|true|f|false)$/i.test(text))
    return { node: { kind: 'boolean', value: /^t/i.test(text) }, type }
  if (kind === 'uuid' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text))
    return { node: stringOf(text.toLowerCase()), type }
  if (!isTimeKind(kind)) throw rejectDifference('other', node.position, `This literal of ${formatPostgresType(type)}`)
  if (/^(now|today|tomorrow|yesterday)$/i.test(text.trim()))
    throw rejectDifference('volatile', node.position, `'${text}'`)
  const time = asLiteral(() => {
    const { local, offsetMicros } = parseIsoTime(text)
    if (kind !== 'timestamptz') return convertTime(local, kind, TimeZone.utc)
    if (offsetMicros !== undefined) return timeOf(microsOf(local) - offsetMicros, kind)
    return convertTime(local, kind, TimeZone.of(checkZone(database.timeZone)))
  })
  return { node: stringOf(time), type }
}

/** Gives valid JSON the type json or jsonb. */
export function toJsonType(node: Expression, type: PostgresType): Typed {
  return { node: formatPostgresType(type) === 'jsonb' ? postgres('TO_JSONB', node, FALSE) : node, type }
}

export function emptyArrayOf(type: PostgresType & { readonly kind: 'array' }): Typed {
  const nothing = plainCast(NULL, storedTypeOf(type.element))
  return { node: postgres('REMOVE', { kind: 'array', elements: [nothing] }, nothing), type }
}

/** Converts an integer or a literal to a numeric of its own scale. */
export function toNumeric(value: Typed, translation: Translation): Typed & { readonly type: NumericType } {
  const { node, type } = value.type.kind === 'numeric' ? value : coerce(value, numericOf(0), translation, true)
  return { node, type: type as NumericType }
}

/** Applies one of PostgreSQL's implicit conversions. With `keepsScale`, a literal that becomes a numeric has its own. */
export function coerce(given: Typed, to: PostgresType, translation: Translation, keepsScale = false): Typed {
  const value = given.type.kind === 'unknown' ? readLiteral(given, to, translation) : given
  const { node, type: from } = value
  if (from.kind === 'numeric' && to.kind === 'numeric' && (keepsScale || from.scale === to.scale))
    return { node, type: keepsScale ? from : to }
  if (from.kind === 'array' && to.kind === 'array') return coerceArray(value, from.element, to.element)
  if (isPaddedType(from) && to.kind === 'text')
    return { node: postgres('TRIM', node, stringOf(' '), stringOf('r')), type: textOf([from]) }
  if (from.kind === to.kind && to.kind !== 'numeric') return { node, type: from }
  if (isNumber(from) && to.kind !== 'real' && NUMBER_KINDS.indexOf(from.kind) <= NUMBER_KINDS.indexOf(to.kind))
    return { node: plainCast(node, storedTypeOf(to)), type: to }
  if (isTimeKind(from.kind) && isTimeKind(to.kind) && TIME_KINDS.indexOf(from.kind) < TIME_KINDS.indexOf(to.kind))
    return toTime(value, to.kind, translation.database.timeZone)
  throw rejectDifference('other', node.position, `Using ${formatPostgresType(from)} as ${formatPostgresType(to)}`)
}

/** The elements are not converted, so both types must store them alike. */
function coerceArray({ node }: Typed, from: PostgresType, to: PostgresType): Typed {
  const describe = (type: PostgresType) =>
    type.kind === 'numeric' ? type.scale : type.kind === 'opaque' ? type.name : type.kind
  if (describe(from) === describe(to)) return { node, type: { kind: 'array', element: from } }
  throw rejectDifference(
    'other',
    node.position,
    `Using this ${formatPostgresType(from)}[] as that ${formatPostgresType(to)}[]`,
  )
}

/** Converts values to the type that CASE, COALESCE, UNION or a comparison chooses for them. */
export function unify(given: readonly Typed[], translation: Translation, isOperator = false): Typed[] {
  const known = given.map(({ type }) => type).filter(({ kind }) => kind !== 'unknown')
  if (known.some(isPaddedType)) return unifyPadded(given, translation, isOperator)
  const rankOf = ({ kind }: PostgresType) => Math.max(NUMBER_KINDS.indexOf(kind), TIME_KINDS.indexOf(kind))
  let type = known.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a), known[0] ?? TEXT)
  // An operator compares a real with any other number as a double.
  if (type.kind === 'real' && isOperator && known.some(({ kind }) => kind !== 'real')) type = FLOAT8
  const values = given.map((value) =>
    type.kind === 'numeric' && value.node.kind !== 'null' ? toNumeric(value, translation) : value,
  )
  if (type.kind === 'numeric') {
    const numerics = values.flatMap((value) => (value.type.kind === 'numeric' ? value.type : []))
    const least = numerics.reduce((min, { minScale = -1 }) => Math.min(min, minScale), SCALE_MAX)
    type = {
      kind: 'numeric',
      scale: numerics.reduce((max, { scale }) => Math.max(max, scale), 0),
      minScale: least < 0 ? undefined : least,
    }
  } else if (type.kind === 'integer') type = widerInteger(known)
  else if (type.kind === 'text') type = textOf(known)
  else if (type.kind === 'enum') type = known.find((one) => one.kind === 'enum' && one.labels) ?? type
  else if (type.kind === 'opaque' && known.some((one) => formatPostgresType(one) !== formatPostgresType(type)))
    throw rejectDifference('other', undefined, `Mixing ${known.map(formatPostgresType).join(' and ')}`)
  return values.map((value) => ({ node: coerce(value, type, translation).node, type }))
}

function unifyPadded(given: readonly Typed[], translation: Translation, isOperator: boolean): Typed[] {
  // PostgreSQL trims a varchar that meets a character, but not a text, and a view takes one for the other.
  if (given.some(({ type }) => type.kind !== 'unknown' && !isPaddedType(type)))
    throw rejectDifference('padding', undefined)
  const names = new Set(given.flatMap(({ node, type }) => (node.kind === 'null' ? [] : formatPostgresType(type))))
  const { collation } = textOf(given.map((value) => value.type))
  const type: PostgresType = { kind: 'opaque', name: names.size === 1 ? [...names][0]! : 'bpchar', collation }
  const values = given.map((value) => ({ node: coerce(value, type, translation).node, type }))
  return isOperator ? values.map((value) => coerce(value, TEXT, translation)) : values
}

export function widerInteger(types: readonly PostgresType[]): PostgresType {
  const has = (flag: 'isWide' | 'isSum') => types.some((type) => type.kind === 'integer' && type[flag])
  return { kind: 'integer', isWide: has('isWide'), isSum: has('isSum') }
}

/** Returns the type of a string that is made from others, which pass their collation on. */
export function textOf(types: readonly PostgresType[]): PostgresType & { readonly kind: 'text' } {
  const collations = types.flatMap((type) => ('collation' in type && type.collation) || [])
  return { kind: 'text', collation: collations.includes('other') ? 'other' : collations[0] }
}

export function round(value: Typed, places: number, rounding: string, translation: Translation): Typed {
  const type = numericOf(Math.max(0, places))
  const { node } = toNumeric(value, translation)
  return { node: postgres('ROUND', zeroOf(type), node, integerOf(places), stringOf(rounding)), type }
}

/** Writes a value as text or as JSON. */
export function write(name: 'TO_TEXT' | 'TO_JSON', { node, type }: Typed, translation: Translation): Expression {
  const scalar = type.kind === 'array' ? type.element : type
  if (scalar.kind === 'duration' || (scalar.kind === 'opaque' && scalar.name === 'interval'))
    throw rejectDifference('other', node.position, 'Writing an interval as text')
  if (scalar.kind === 'numeric' && scalar.minScale !== scalar.scale) warn(translation, 'zeros', node.position)
  const zone = scalar.kind === 'timestamptz' ? checkZone(translation.database.timeZone) : 'UTC'
  return postgres(name, node, stringOf(JSON.stringify(type)), stringOf(zone))
}

function castToText(value: Typed, translation: Translation): Typed {
  const { node, type } = value
  if (type.kind === 'text' || type.kind === 'unknown' || isPaddedType(type)) return coerce(value, TEXT, translation)
  const isPlain =
    ['uuid', 'enum', 'date'].includes(type.kind) || (type.kind === 'opaque' && /json|citext/.test(type.name))
  if (isPlain) return { node, type: textOf([type]) }
  if (type.kind === 'integer' || type.kind === 'boolean' || (type.kind === 'numeric' && type.minScale === type.scale))
    return { node: plainCast(node, STRING), type: TEXT }
  if (isNumber(type) || isTimeKind(type.kind) || type.kind === 'time')
    return { node: write('TO_TEXT', value, translation), type: TEXT }
  throw rejectDifference('other', node.position, `Casting this ${formatPostgresType(type)} to text`)
}

/** Applies an explicit cast. */
export function cast(value: Typed, to: PostgresType, translation: Translation): Typed {
  const { node, type: from } = value
  if (to.kind === 'text') return castToText(value, translation)
  if (to.kind === 'numeric') {
    const free: NumericType = { kind: 'numeric', scale: FREE_SCALE }
    const digits = from.kind === 'double' ? [integerOf(15)] : from.kind === 'real' ? [integerOf(6)] : []
    const exact =
      digits.length > 0 || from.kind === 'text'
        ? { node: postgres('TO_NUMERIC', zeroOf(free), node, ...digits), type: free }
        : toNumeric(value, translation)
    return to.minScale === undefined ? exact : round(exact, to.scale, 'half-up', translation)
  }
  if (to.kind === 'integer') {
    if (from.kind === 'boolean') return { node: choose(node, bigintOf(1), choose(not(node), bigintOf(0))), type: to }
    if (['numeric', 'double', 'real', 'text'].includes(from.kind))
      return { node: postgres('TO_INTEGER', node), type: to }
    return { node: coerce(value, to, translation).node, type: to }
  }
  if (to.kind === 'real' && from.kind !== 'real')
    return { node: postgres('TO_REAL', cast(value, FLOAT8, translation).node), type: to }
  if (to.kind === 'boolean' && from.kind === 'integer') return { node: compare(node, '<>', bigintOf(0)), type: to }
  if (isTimeKind(from.kind) && isTimeKind(to.kind)) return toTime(value, to.kind, translation.database.timeZone)
  if (to.kind === 'time' && from.kind.startsWith('timestamp'))
    return { node: postgres('TO_CLOCK', toTime(value, 'timestamp', translation.database.timeZone).node), type: to }
  if (to.kind === 'double' && from.kind === 'text') return { node: postgres('TO_DOUBLE', node), type: to }
  if (isJsonType(to) && (from.kind === 'text' || isJsonType(from)))
    return toJsonType(from.kind === 'text' ? postgres('CHECK_JSON', node) : node, to)
  if (
    to.kind === 'opaque' &&
    formatPostgresType(from) !== to.name &&
    !(from.kind === 'unknown' && (isJsonType(to) || node.kind === 'null' || to.name === 'bpchar'))
  )
    throw rejectDifference('other', node.position, `Casting ${formatPostgresType(from)} to ${to.name}`)
  return coerce(value, to, translation)
}

/** Returns an expression that the engine sorts as PostgreSQL sorts the value. */
export function toSortable({ node, type }: Typed, translation: Translation): Expression {
  if (!sortsAsPostgres(type, translation) || type.kind === 'boolean') {
    if (type.kind === 'text') throw rejectDifference('collation', undefined)
    throw rejectDifference('other', undefined, `The order of these ${formatPostgresType(type)} values`)
  }
  if (type.kind !== 'enum') return type.kind === 'text' ? postgres('TO_SORTABLE', node) : node
  translation.ordersEnums = true
  return postgres('ENUM_POSITION', node, stringOf(JSON.stringify(type.labels)))
}

export function sortsAsPostgres(type: PostgresType, { database }: Translation): boolean {
  if (type.kind === 'text') return type.collation === 'C' || (type.collation === undefined && database.sortsBytes)
  if (type.kind === 'enum') return type.labels !== undefined
  return type.kind !== 'opaque' && type.kind !== 'array'
}

/** Returns the locale in which the engine can compare the values of a type as PostgreSQL does. */
export function findLocale(type: PostgresType, { database: { icuLocale } }: Translation): string | undefined {
  const isKnown = type.kind === 'text' && type.collation === undefined && icuLocale !== undefined
  return isKnown && /^[a-z]{2,3}(-[A-Z]{2})?$/.test(icuLocale)
    ? Intl.Collator.supportedLocalesOf(icuLocale)[0]
    : undefined
}

/** Returns the parts of an ORDER BY that depend on the value. */
export function toSortKey(given: Typed, translation: Translation): Pick<Ordering, 'expression' | 'locale'> {
  const [value] = unify([given], translation, true) as [Typed]
  const locale = findLocale(value.type, translation)
  const sortable = value.type.kind === 'boolean' || locale ? value.node : toSortable(value, translation)
  return { expression: toKey(sortable, value.type), locale }
}

/** Returns the value that a key of ORDER BY stands for. Two rows tie exactly if they are equal in it. */
export function valueOfSortKey(key: Expression): Expression {
  return key.kind === 'call' && /\.(TO_SORTABLE|ENUM_POSITION)$/.test(key.name) ? key.arguments[0]! : valueOfKey(key)
}

export function fromSortable(node: Expression, type: PostgresType): Typed {
  if (type.kind === 'enum') return { node: postgres('ENUM_LABEL', node, stringOf(JSON.stringify(type.labels))), type }
  return { node: type.kind === 'text' ? postgres('FROM_SORTABLE', node) : node, type }
}

/** Returns a key that is the same exactly if two values are equal in PostgreSQL. Throws if the type has none. */
export function requireEquality({ node, type }: Typed): Expression {
  const scalar = type.kind === 'array' ? type.element : type
  // The values of a character(n) all have the same length.
  if (scalar.kind !== 'opaque' || scalar.name.startsWith('character')) return toKey(node, type)
  throw rejectDifference('equality', node.position, `Comparing or grouping ${scalar.name} values`)
}

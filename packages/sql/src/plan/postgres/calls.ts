/** PostgreSQL's functions that a live view has. Each is written with the engine's, so that it has PostgreSQL's result. */
import { SqlError } from '../../errors.ts'
import { TIME_FIELDS, TIME_PATTERN, TRUNCATIONS } from '../../functions/postgres/times.ts'
import { callOf, type Expression, integerOf, stringOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { formatPostgresType, isTimeKind, numericOf, storedTypeOf } from '../../types/postgres-type.ts'
import type { Call } from '../calls.ts'
import { choose, compare, NULL, plainCast } from '../flink/casts.ts'
import { applyOperator, calculateNumerics } from './arithmetic.ts'
import {
  BOOL,
  bigintOf,
  cast,
  coerce,
  FLOAT8,
  fromSortable,
  INT4,
  INT8,
  not,
  postgres,
  requireEquality,
  round,
  TEXT,
  type Translation,
  type Typed,
  textOf,
  toNumeric,
  toSortable,
  toTime,
  unify,
} from './typed.ts'

interface Site {
  readonly call: Call
  readonly translation: Translation
  /** Calls one of the engine's aggregates with the DISTINCT and FILTER of this call. */
  aggregate(name: string, operand: Expression, isDistinct?: boolean): Expression
}

/** The range of a function's number of arguments, and its translation. */
type Rule = readonly [min: number, max: number, translate: (site: Site, ...values: Typed[]) => Typed]

const ARGUMENTS_MAX = 100
const VOLATILE = /^(now|random|age|gen_random_uuid|uuid_generate_v\d|\w+_timestamp|current_setting|auth\.\w+)$/

function rejectArgument({ call }: Site, what: string): SqlError {
  return rejectDifference('other', call.position, `${call.name} with ${what}`)
}

/** Returns an argument that must be a literal. pg_dump casts each string to text. */
function literalAt(site: Site, index: number, kind: 'string' | 'number'): string {
  const given = site.call.arguments[index]!
  const node = given.kind === 'call' && given.name === '::' && kind === 'string' ? given.arguments[0]! : given
  if (node.kind === 'string' && kind === 'string') return node.value
  if (node.kind === 'number' && kind === 'number' && /^-?\d{1,2}$/.test(node.text)) return node.text
  throw rejectArgument(site, `an argument ${index + 1} that is not a literal`)
}

/** Declares a function by the types of its arguments: `s` for a string, and `i` for an integer. */
function overText(name: string, kinds: string, optionalCount = 0, resultType?: Typed['type']): Rule {
  const translate: Rule[2] = ({ translation }, ...values) => {
    const operands = values.map((value, index) => coerce(value, kinds[index] === 's' ? TEXT : INT4, translation).node)
    return { node: postgres(name, ...operands), type: resultType ?? textOf(values.map(({ type }) => type)) }
  }
  return [kinds.length - optionalCount, kinds.length, translate]
}

export function changeCase(
  name: 'LOWER' | 'UPPER',
  value: Typed,
  type: Typed['type'],
  translation: Translation,
): Typed {
  const collation = type.kind === 'text' ? type.collation : undefined
  const cases = collation === undefined ? translation.database.cases : collation === 'C' ? 'ascii' : 'unknown'
  if (cases === 'unknown') throw rejectDifference('letterCase', undefined)
  return { node: postgres(name, coerce(value, TEXT, translation).node, stringOf(cases)), type: textOf([type]) }
}

function trimming(side: string): Rule {
  const translate: Rule[2] = ({ translation }, text, characters = { node: stringOf(' '), type: TEXT }) => ({
    node: postgres('TRIM', ...[text, characters].map((one) => coerce(one, TEXT, translation).node), stringOf(side)),
    type: textOf([text.type, characters.type]),
  })
  return [1, 2, translate]
}

/** Unlike a cast, concat writes a boolean as one letter, and keeps the spaces of a character(n). */
function joining({ translation }: Site, separator: Typed, ...parts: Typed[]): Typed {
  const strings = parts.map((part) => {
    if (part.type.kind === 'opaque' && part.type.name.startsWith('character')) return part.node
    const { node } = cast(part, TEXT, translation)
    return part.type.kind === 'boolean' ? postgres('LEFT', node, bigintOf(1)) : node
  })
  return {
    node: postgres('JOIN', coerce(separator, TEXT, translation).node, ...strings),
    type: textOf([separator, ...parts].map(({ type }) => type)),
  }
}

function rounding(mode: string, takesPlaces: boolean): Rule {
  const translate: Rule[2] = (site, value, places) => {
    const { translation } = site
    if (places !== undefined) return round(value, Number(literalAt(site, 1, 'number')), mode, translation)
    if (value.type.kind === 'numeric') return round(value, 0, mode, translation)
    // PostgreSQL chooses the floating-point form for an integer.
    if (value.type.kind === 'integer' && value.type.isSum) translation.pinsIntegers = true
    return { node: postgres('ROUND_DOUBLE', coerce(value, FLOAT8, translation).node, stringOf(mode)), type: FLOAT8 }
  }
  return [1, takesPlaces ? 2 : 1, translate]
}

function picking(name: string): Rule {
  const translate: Rule[2] = ({ translation }, ...given) => {
    const values = unify(given, translation)
    return fromSortable(callOf(name, ...values.map((value) => toSortable(value, translation))), values[0]!.type)
  }
  return [1, ARGUMENTS_MAX, translate]
}

function toLocal(site: Site, value: Typed): Typed {
  if (!isTimeKind(value.type.kind)) throw rejectArgument(site, formatPostgresType(value.type))
  return toTime(value, 'timestamp', site.translation.database.timeZone)
}

function extract(site: Site, _field: Typed, value: Typed): Typed {
  const field = literalAt(site, 0, 'string').toLowerCase().replace(/s$/, '')
  if (field === 'epoch') {
    if (value.type.kind !== 'duration' && !isTimeKind(value.type.kind))
      throw rejectArgument(site, formatPostgresType(value.type))
    const micros = value.type.kind === 'duration' ? value.node : postgres('MICROS', value.node)
    const seconds = { node: postgres('SECONDS', micros), type: numericOf(6) }
    return value.type.kind === 'date' ? round(seconds, 0, 'down', site.translation) : seconds
  }
  if (!TIME_FIELDS.has(field)) throw rejectArgument(site, `the field ${field}`)
  return toNumeric(
    { node: postgres('TIME_FIELD', toLocal(site, value).node, stringOf(field)), type: INT4 },
    site.translation,
  )
}

function truncateTime(site: Site, _unit: Typed, value: Typed): Typed {
  const unit = literalAt(site, 0, 'string').toLowerCase().replace(/s$/, '')
  if (!TRUNCATIONS.has(unit)) throw rejectArgument(site, `the unit ${unit}`)
  const { translation } = site
  const { timeZone } = translation.database
  const local = toLocal(site, value)
  const truncated = { node: postgres('TRUNCATE_TIME', local.node, stringOf(unit)), type: local.type }
  if (value.type.kind === 'timestamp') return truncated
  if (!['hour', 'minute', 'second'].includes(unit)) return toTime(truncated, 'timestamptz', timeZone)
  // These units keep the offset of the instant, also in the hour that occurs twice.
  const instant = toTime(value, 'timestamptz', timeZone)
  const [from, to] = [local, truncated].map(({ node }) =>
    postgres('MICROS', postgres('TRUNCATE_TIME', node, stringOf('second'))),
  )
  const whole = toTime(
    { node: postgres('TRUNCATE_TIME', toTime(instant, 'timestamp', 'UTC').node, stringOf('second')), type: local.type },
    'timestamptz',
    'UTC',
  )
  const seconds = postgres('CALCULATE', stringOf('/'), postgres('CALCULATE', stringOf('-'), to!, from!), bigintOf(1e6))
  return { node: postgres('SHIFT_TIME', whole.node, bigintOf(0), seconds, integerOf(1)), type: instant.type }
}

function formatTime(site: Site, value: Typed): Typed {
  const pattern = literalAt(site, 1, 'string')
  const hasOthers =
    /[^ ,./:_-]/.test(pattern.replace(TIME_PATTERN, '')) ||
    /SSSS|DDD/i.test(pattern) ||
    /[a-z][A-Z]|[A-Z][a-z]/.test(pattern)
  if (pattern === '' || hasOthers) throw rejectArgument(site, `the pattern '${pattern}'`)
  return { node: postgres('FORMAT_TIME', toLocal(site, value).node, stringOf(pattern)), type: TEXT }
}

const absolute: Rule[2] = ({ translation }, value) => {
  const zero = { node: bigintOf(0), type: INT4 }
  const negated = applyOperator('-', zero, value, translation)
  const [own, least] = unify([value, zero], translation, true)
  const node = choose(compare(own!.node, '<', least!.node), negated.node, coerce(value, negated.type, translation).node)
  return { node, type: negated.type }
}

export const FUNCTIONS: ReadonlyMap<string, Rule> = new Map<string, Rule>(
  Object.entries<Rule>({
    coalesce: [
      1,
      ARGUMENTS_MAX,
      ({ translation }, ...given) => {
        const values = unify(given, translation)
        return { node: callOf('COALESCE', ...values.map(({ node }) => node)), type: values[0]!.type }
      },
    ],
    nullif: [
      2,
      2,
      ({ translation }, first, second) => {
        const [a, b] = unify([first, second], translation, true) as [Typed, Typed]
        // An operator between two kinds of integer, time or float leaves its left operand as it is.
        const isKept = first.type.kind === a.type.kind || isTimeKind(first.type.kind) || first.type.kind === 'real'
        const { node, type } = isKept ? first : a.type.kind === 'numeric' ? toNumeric(first, translation) : a
        return {
          node: choose(compare(requireEquality(a), '=', b.node), plainCast(NULL, storedTypeOf(type)), node),
          type,
        }
      },
    ],
    greatest: picking('GREATEST'),
    least: picking('LEAST'),
    abs: [1, 1, absolute],
    mod: [2, 2, ({ translation }, a, b) => applyOperator('%', a, b, translation)],
    round: rounding('half-up', true),
    trunc: rounding('down', true),
    floor: rounding('floor', false),
    ceil: rounding('ceiling', false),
    ceiling: rounding('ceiling', false),
    lower: [1, 1, ({ translation }, text) => changeCase('LOWER', text, text.type, translation)],
    upper: [1, 1, ({ translation }, text) => changeCase('UPPER', text, text.type, translation)],
    length: overText('LENGTH', 's', 0, INT4),
    char_length: overText('LENGTH', 's', 0, INT4),
    strpos: overText('STRPOS', 'ss', 0, INT4),
    position: [2, 2, (site, part, text) => FUNCTIONS.get('strpos')![2](site, text, part)],
    left: overText('LEFT', 'si'),
    right: overText('RIGHT', 'si'),
    substr: overText('SUBSTRING', 'sii', 1),
    substring: [
      2,
      3,
      (site, ...values) => {
        if (values.slice(1).some(({ type }) => type.kind !== 'integer')) throw rejectArgument(site, 'a pattern')
        return FUNCTIONS.get('substr')![2](site, ...values)
      },
    ],
    replace: overText('REPLACE', 'sss'),
    split_part: overText('SPLIT_PART', 'ssi'),
    btrim: trimming('b'),
    ltrim: trimming('l'),
    rtrim: trimming('r'),
    concat: [1, ARGUMENTS_MAX, (site, ...parts) => joining(site, { node: stringOf(''), type: TEXT }, ...parts)],
    concat_ws: [2, ARGUMENTS_MAX, joining],
    date: [1, 1, ({ translation }, value) => cast(value, { kind: 'date' }, translation)],
    date_trunc: [2, 2, truncateTime],
    date_part: [2, 2, (site, ...values) => coerce(extract(site, values[0]!, values[1]!), FLOAT8, site.translation)],
    extract: [
      2,
      2,
      (site, field, value) => {
        const result = extract(site, field, value)
        return site.translation.database.version >= 140_000 ? result : coerce(result, FLOAT8, site.translation)
      },
    ],
    to_char: [2, 2, formatTime],
  }),
)

/** The engine's SUM of no values is 0. */
function sum(site: Site, value: Typed): Typed {
  const { kind } = value.type
  if (kind === 'double' || kind === 'real') throw rejectDifference('floatSum', site.call.position)
  const { node, type } =
    value.type.kind === 'integer' && !value.type.isWide
      ? { node: value.node, type: { kind: 'integer', isWide: true, isSum: true } as const }
      : toNumeric(value, site.translation)
  return {
    node: choose(compare(site.aggregate('COUNT', node, false), '>', integerOf(0)), site.aggregate('SUM', node)),
    type,
  }
}

function extreme(name: string): Rule {
  const translate: Rule[2] = (site, given) => {
    const [value] = unify([given], site.translation) as [Typed]
    return fromSortable(site.aggregate(name, toSortable(value, site.translation), false), value.type)
  }
  return [1, 1, translate]
}

function quantifier(isEvery: boolean): Rule {
  const translate: Rule[2] = (site, given) => {
    const { node } = coerce(given, BOOL, site.translation)
    const count = (operand: Expression) => site.aggregate('COUNT', operand, false)
    const decisive = count(choose(isEvery ? not(node) : node, integerOf(1)))
    return {
      node: choose(compare(count(node), '>', integerOf(0)), compare(decisive, isEvery ? '=' : '>', integerOf(0))),
      type: BOOL,
    }
  }
  return [1, 1, translate]
}

export const AGGREGATES = new Map<string, Rule>(
  Object.entries<Rule>({
    count: [
      0,
      1,
      (site, given) => {
        const [value] = given === undefined ? [] : unify([given], site.translation)
        const operand = value === undefined ? integerOf(1) : site.call.isDistinct ? requireEquality(value) : value.node
        return { node: site.aggregate('COUNT', operand), type: INT8 }
      },
    ],
    sum: [1, 1, sum],
    avg: [
      1,
      1,
      (site, value) =>
        calculateNumerics(
          '/',
          sum(site, value),
          { node: site.aggregate('COUNT', value.node), type: INT8 },
          site.translation,
        ),
    ],
    min: extreme('MIN'),
    max: extreme('MAX'),
    bool_and: quantifier(true),
    every: quantifier(true),
    bool_or: quantifier(false),
  }),
)

export function translateCall(call: Call, translate: (node: Expression) => Typed, translation: Translation): Typed {
  const { name, position, arguments: operands } = call
  const rule = FUNCTIONS.get(name) ?? AGGREGATES.get(name)
  if (rule === undefined)
    throw rejectDifference(VOLATILE.test(name) ? 'volatile' : 'other', position, `The function ${name}`)
  if (!AGGREGATES.has(name) && (call.isDistinct || call.filter))
    throw new SqlError('invalid-aggregate', `DISTINCT and FILTER apply only to aggregates, and ${name} is not one.`)
  const filter = call.filter && coerce(translate(call.filter), BOOL, translation).node
  const site: Site = {
    call,
    translation,
    // A filter makes the argument null, which each of these aggregates skips.
    aggregate: (aggregate, operand, isDistinct = call.isDistinct === true) => ({
      ...callOf(aggregate, filter ? choose(filter, operand) : operand),
      isDistinct,
    }),
  }
  if (operands.length < rule[0] || operands.length > rule[1]) throw rejectArgument(site, `${operands.length} arguments`)
  return rule[2](site, ...operands.map(translate))
}

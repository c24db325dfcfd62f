/** PostgreSQL's scalar functions that a live view has. Each is written with the engine's, so that it has PostgreSQL's result. */
import { TIME_FIELDS, TIME_PATTERN, TRUNCATIONS } from '../../functions/postgres/times.ts'
import { callOf, type Expression, integerOf, stringOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { formatPostgresType, isPaddedType, isTimeKind, numericOf, storedTypeOf } from '../../types/postgres-type.ts'
import type { Call } from '../calls.ts'
import { choose, compare, NULL, plainCast } from '../flink/casts.ts'
import { addInterval, applyOperator, applySign } from './arithmetic.ts'
import { ARRAY_FUNCTIONS } from './arrays.ts'
import { JSON_FUNCTIONS } from './json.ts'
import { hasFloats } from './signed-zeros.ts'
import { ARGUMENTS_MAX, literalAt, type Rule, rejectArgument, type Site } from './site.ts'
import {
  bigintOf,
  cast,
  coerce,
  FLOAT8,
  fromSortable,
  INT4,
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
  const { collation } = textOf([type])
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

function padding(isLeft: boolean): Rule {
  const translate: Rule[2] = (site, text, length, filler = { node: stringOf(' '), type: TEXT }) => {
    const { node, type } = overText('PAD', 'sis')[2](site, text, length, filler)
    return {
      node: { ...(node as Call), arguments: [...(node as Call).arguments, { kind: 'boolean', value: isLeft }] },
      type,
    }
  }
  return [2, 3, translate]
}

/** Unlike a cast, concat writes a boolean as one letter, and keeps the spaces of a character(n). */
function joining({ translation }: Site, separator: Typed, ...parts: Typed[]): Typed {
  const strings = parts.map((part) => {
    if (isPaddedType(part.type)) return part.node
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
    const { type } = values[0]!
    const operands = values.map((value) => toSortable(value, translation))
    return fromSortable(hasFloats(type) ? postgres(name, ...operands) : callOf(name, ...operands), type)
  }
  return [1, ARGUMENTS_MAX, translate]
}

function toLocal(site: Site, value: Typed): Typed {
  if (!isTimeKind(value.type.kind)) throw rejectArgument(site, formatPostgresType(value.type))
  return toTime(value, 'timestamp', site.translation.database.timeZone)
}

/** The seconds in each field, and how many of it make the next one. */
const CLOCK_FIELDS = new Map([
  ['day', [86_400, Number.MAX_SAFE_INTEGER]],
  ['hour', [3600, 24]],
  ['minute', [60, 60]],
])

function extractFromMicros(site: Site, field: string, { node, type }: Typed): Typed {
  const isClock = type.kind === 'time'
  const micros = isClock ? postgres('CLOCK_MICROS', node) : node
  if (field === 'epoch') return { node: postgres('SECONDS', micros), type: numericOf(6) }
  const [seconds, count] = CLOCK_FIELDS.get(field) ?? []
  if (seconds === undefined || (isClock && field === 'day')) throw rejectArgument(site, `the field ${field}`)
  const whole = postgres('CALCULATE', stringOf('/'), micros, bigintOf(seconds * 1e6))
  const part = isClock && field === 'hour' ? whole : postgres('CALCULATE', stringOf('%'), whole, bigintOf(count!))
  return toNumeric({ node: part, type: INT4 }, site.translation)
}

/** A view has `age` only for its years and months. If the other time is a date, `now()` is as good as any time after today's midnight. */
function extractFromAge(site: Site, field: string, { arguments: operands }: Call): Typed {
  const [from, today] = [site.translate(operands.at(-1)!), callOf('current_date')]
  const later = operands.length === 1 ? today : operands[0]!
  // The definition of a view casts the date.
  const isDate = (node: Expression): boolean =>
    site.translate(node).type.kind === 'date' ||
    (node.kind === 'call' && node.name === '::' && isDate(node.arguments[0]!))
  const isNow = later.kind === 'call' && later.name === 'now' && isDate(operands.at(-1)!)
  const to = isNow ? addInterval(site.translate(today), '1 second', 1, site.translation) : site.translate(later)
  const times = unify([to, from], site.translation)
  if (field !== 'year' && field !== 'month') throw rejectArgument(site, `the field ${field} of an age`)
  const months = postgres('AGE_MONTHS', ...times.map((time) => toLocal(site, time).node))
  return toNumeric(
    { node: postgres('CALCULATE', stringOf(field === 'year' ? '/' : '%'), months, bigintOf(12)), type: INT4 },
    site.translation,
  )
}

function extract(site: Site): Typed {
  const field = literalAt(site, 0, 'string').toLowerCase().replace(/s$/, '')
  const operand = site.call.arguments[1]!
  if (operand.kind === 'call' && operand.name === 'age' && [1, 2].includes(operand.arguments.length))
    return extractFromAge(site, field, operand)
  const value = site.translate(operand)
  if (value.type.kind === 'time' || (value.type.kind === 'duration' && field !== 'epoch'))
    return extractFromMicros(site, field, value)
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
  const hasOthers = /[^ ,./:_()-]/.test(pattern.replace(TIME_PATTERN, '')) || /SSSS|DDD|Y{5}|Y,YYY/i.test(pattern)
  if (pattern === '' || hasOthers) throw rejectArgument(site, `the pattern '${pattern}'`)
  return { node: postgres('FORMAT_TIME', toLocal(site, value).node, stringOf(pattern)), type: TEXT }
}

const absolute: Rule[2] = ({ translation }, value) => {
  const zero = { node: bigintOf(0), type: INT4 }
  const negated = applySign('-', value, translation)
  if (hasFloats(negated.type)) return { node: postgres('ABS', value.node), type: value.type }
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
        const isKept =
          first.type.kind === a.type.kind ||
          isTimeKind(first.type.kind) ||
          first.type.kind === 'real' ||
          isPaddedType(first.type)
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
    date_part: [2, 2, (site) => coerce(extract(site), FLOAT8, site.translation), true],
    extract: [
      2,
      2,
      (site) =>
        site.translation.database.version >= 140_000 ? extract(site) : coerce(extract(site), FLOAT8, site.translation),
      true,
    ],
    to_char: [2, 2, formatTime],
    lpad: padding(true),
    rpad: padding(false),
    md5: overText('MD5', 's', 0, TEXT),
    ...ARRAY_FUNCTIONS,
    ...JSON_FUNCTIONS,
  }),
)

/** The conversions that happen without a CAST: numbers widen, and literals take the type that their context needs. */
import { SqlError } from '../errors.ts'
import { findConverter } from '../types/cast.ts'
import { decimalTypeOf, toDecimal } from '../types/decimal-math.ts'
import { EvaluationError, quoteExcerpt } from '../types/evaluation-error.ts'
import { MAX_BIGINT, MIN_BIGINT } from '../types/integer-math.ts'
import { arrayType, BIGINT, formatType, INTEGER, isSameType, mapType, type SqlType } from '../types/sql-type.ts'
import { parseBoolean, trim } from '../types/text.ts'
import { toBigintValue } from '../types/value.ts'
import {
  findWiderType,
  isContainerType,
  isNumberType,
  isTimeType,
  mergeFields,
  numberRankOf,
} from '../types/widening.ts'
import { type BoundExpression, type BoundOf, decodeLiteral, encodeLiteral } from './bound.ts'

/** Returns the literal for an integer or a decimal number, with the narrowest type that holds it. */
export function parseExactLiteral(text: string): BoundExpression {
  const value = toDecimal(text)
  if (!/^[+-]?\d+$/.test(text) || value.unscaled < MIN_BIGINT || value.unscaled > MAX_BIGINT) {
    return encodeLiteral(value, decimalTypeOf(value))
  }
  return encodeLiteral(
    toBigintValue(value.unscaled),
    BigInt.asIntN(32, value.unscaled) === value.unscaled ? INTEGER : BIGINT,
  )
}

/** Reports a literal that cannot be converted as an error in the statement. */
export function checkingLiteral<T>(convert: () => T): T {
  try {
    return convert()
  } catch (cause) {
    if (cause instanceof EvaluationError) throw new SqlError('type-mismatch', cause.message, { cause })
    throw cause
  }
}

/**
 * Returns the type that a list has once an item is added to it, or undefined if the item does not fit. The items of
 * IN, ARRAY and MAP form such lists.
 */
export function extendListType(type: SqlType, item: BoundExpression, isNested = false): SqlType | undefined {
  // A null among converted elements, as in ARRAY['1', NULL], has the type of its neighbours and fits any other one too.
  if (item.type === undefined || (item.kind === 'literal' && item.text === null && isNested)) return type
  if (item.kind === 'literal' && item.text !== null) {
    if (type.kind === 'STRING' && item.type.kind !== 'BYTES') return type
    if (item.type.kind === 'STRING' && isNumberType(type)) {
      return findWiderType(type, parseNumberFor(item.text, type).type ?? type)
    }
    if (item.type.kind === 'STRING' && (type.kind === 'BOOLEAN' || isTimeType(type))) return type
  }
  if (item.kind === 'array' && type.kind === 'ARRAY') {
    const element = extendByAll(type.element, item.operands)
    return element && arrayType(element)
  }
  if (item.kind === 'map' && type.kind === 'MAP') {
    const [key, value] = [type.key, type.value].map((part, parity) =>
      extendByAll(
        part,
        item.operands.filter((_, index) => index % 2 === parity),
      ),
    )
    return key && value && mapType(key, value)
  }
  if (item.kind === 'struct' && item.type.kind === 'STRUCT' && type.kind === 'STRUCT') {
    return mergeFields(type.fields, item.type.fields, (field, index) => extendListType(field, item.operands[index]!))
  }
  return findWiderType(type, item.type)
}

function extendByAll(type: SqlType, items: readonly BoundExpression[]): SqlType | undefined {
  return items.reduce<SqlType | undefined>((current, item) => current && extendListType(current, item, true), type)
}

function parseNumberFor(text: string, type: SqlType): BoundExpression {
  try {
    return parseExactLiteral(trim(text))
  } catch (cause) {
    if (!(cause instanceof EvaluationError)) throw cause
    throw new SqlError('type-mismatch', `${quoteExcerpt(text)} is not a valid ${formatType(type)}.`, { cause })
  }
}

/** Converts an expression to a type. It throws a `SqlError` if only a CAST could do that. */
export function coerce(bound: BoundExpression, type: SqlType): BoundExpression {
  const from = bound.type
  if (from === undefined) return encodeLiteral(null, type)
  if (isSameType(from, type)) return bound
  if (bound.kind === 'literal' && bound.text !== null) return coerceLiteral(bound, bound.text, from, type)
  if (bound.kind === 'array' && type.kind === 'ARRAY') {
    return { kind: 'array', type, operands: bound.operands.map((element) => coerce(element, type.element)) }
  }
  if (bound.kind === 'map' && type.kind === 'MAP') {
    const operands = bound.operands.map((part, index) => coerce(part, index % 2 === 0 ? type.key : type.value))
    return { kind: 'map', type, operands }
  }
  if (bound.kind === 'struct' && from.kind === 'STRUCT' && type.kind === 'STRUCT') {
    const values = new Map(from.fields.map(({ name }, index) => [name, bound.operands[index]]))
    const operands = type.fields.map((field) => coerce(values.get(field.name) ?? NULL_LITERAL, field.type))
    return { kind: 'struct', type, operands }
  }
  if (bound.kind === 'literal') return encodeLiteral(null, type)
  if (!convertsImplicitly(from, type)) throw mismatch(from, type)
  return { kind: 'convert', type, operands: [bound] }
}

export const NULL_LITERAL = encodeLiteral(null, undefined)

function coerceLiteral(literal: BoundOf<'literal'>, text: string, from: SqlType, type: SqlType): BoundExpression {
  if (from.kind === 'STRING' && type.kind === 'BOOLEAN') {
    const value = parseBoolean(trim(text))
    if (value === undefined) throw new SqlError('type-mismatch', `${quoteExcerpt(text)} is not a valid BOOLEAN.`)
    return encodeLiteral(value, type)
  }
  const isText = from.kind === 'STRING' || type.kind === 'STRING'
  const isAllowed = isText || (from.kind === 'DOUBLE' && type.kind === 'DECIMAL') || convertsImplicitly(from, type)
  const convert = isAllowed && !isContainerType(type) ? findConverter(from, type) : undefined
  if (convert === undefined) throw mismatch(from, type)
  return checkingLiteral(() => encodeLiteral(convert(decodeLiteral(literal.text, from)), type))
}

/** A conversion to a smaller DECIMAL is allowed here, and fails for each value that does not fit. */
function convertsImplicitly(from: SqlType, to: SqlType): boolean {
  if (isNumberType(from)) return numberRankOf(from) <= numberRankOf(to)
  if (from.kind === 'STRING' && isTimeType(to)) return true
  if (from.kind === 'DATE' && to.kind === 'TIMESTAMP') return true
  if (from.kind === 'ARRAY' && to.kind === 'ARRAY') return convertsImplicitly(from.element, to.element)
  if (from.kind === 'MAP' && to.kind === 'MAP') {
    return convertsImplicitly(from.key, to.key) && convertsImplicitly(from.value, to.value)
  }
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT') {
    const types = new Map(from.fields.map(({ name, type }) => [name, type]))
    return to.fields.every(({ name, type }) => convertsImplicitly(types.get(name) ?? type, type))
  }
  return from.kind === to.kind
}

function mismatch(from: SqlType, to: SqlType): SqlError {
  const hint = findConverter(from, to) && `Convert it with CAST(... AS ${formatType(to)}).`
  return new SqlError('type-mismatch', `Expected a value of type ${formatType(to)}, but found ${formatType(from)}.`, {
    hint,
  })
}

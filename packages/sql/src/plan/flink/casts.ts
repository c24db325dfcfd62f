import { SqlError } from '../../errors.ts'
import type { ParseMode } from '../../functions/flink/parsing.ts'
import { callOf, type Expression, integerOf, stringOf } from '../../syntax/expression.ts'
import { digitsOf } from '../../types/sql-text.ts'
import { containsType, formatType, isSameType, type SqlType, TIMESTAMP } from '../../types/sql-type.ts'
import { isContainerType, isNumberType, isTimeType, numberRankOf } from '../../types/widening.ts'
import { isInstant, toInstant, toLocal, type Zone } from './zones.ts'

export const NULL: Expression = { kind: 'null' }

export function plainCast(operand: Expression, type: SqlType): Expression {
  return { kind: 'cast', operand, type, position: operand.position }
}

export function choose(when: Expression, result: Expression, otherwise?: Expression): Expression {
  return { kind: 'case', branches: [{ when, result }], otherwise, isStandard: true, position: when.position }
}

export function compare(
  left: Expression,
  operator: '=' | '<>' | '<' | '<=' | '>' | '>=',
  right: Expression,
): Expression {
  return { kind: 'comparison', operator, left, right, isStandard: true, position: left.position }
}

export function calculate(left: Expression, operator: '+' | '-' | '*' | '/' | '%', right: Expression): Expression {
  return { kind: 'arithmetic', operator, left, right, isStandard: true, position: left.position }
}

/** Writes Flink's CAST with the casts and functions that exist. `from` is undefined for the literal NULL. */
export function lowerCast(
  node: Expression,
  from: SqlType | undefined,
  to: SqlType,
  zone?: Zone,
  mode: ParseMode = 'cast',
): Expression {
  if (from === undefined) return plainCast(node, to)
  if (zone !== undefined && isInstant(from) !== isInstant(to))
    return isInstant(from)
      ? lowerCast(toLocal(node, zone), from, to)
      : plainCast(toInstant(lowerCast(node, from, to, undefined, mode), zone), to)
  const isSame = isSameType(from, to) && (zone === undefined || !changesInstants(from, to))
  const reject = (hint?: string) =>
    new SqlError('invalid-cast', `${formatType(from)} cannot be cast to ${formatType(to)}.`, {
      position: node.position,
      hint,
    })
  // The plain cast would advise functions of the other dialect, whose names have another meaning here.
  if (isNumberType(from) && isTimeType(to)) throw reject('Use TO_TIMESTAMP_LTZ(milliseconds, 3).')
  if (isTimeType(from) && isNumberType(to)) throw reject('Use EXTRACT(EPOCH FROM timestamp), which returns seconds.')
  if (from.kind === 'STRING' && to.kind !== 'STRING') return castString(node, to, mode)
  if (to.kind === 'STRING') {
    if (isContainerType(from)) throw reject()
    if (isTimeType(from)) return callOf('FLINK.TIME_TO_STRING', node, integerOf(digitsOf(from)))
    if (from.kind === 'BYTES') return callOf('FROM_BYTES', node, stringOf('utf8'))
    return from.kind === 'BOOLEAN' ? callOf('UCASE', plainCast(node, to)) : plainCast(node, to)
  }
  if (from.kind === 'BOOLEAN' && isNumberType(to))
    return plainCast(
      choose(node, integerOf(1), choose({ kind: 'not', operand: node, isStandard: true }, integerOf(0))),
      to,
    )
  if (to.kind === 'BOOLEAN' && (from.kind === 'INTEGER' || from.kind === 'BIGINT'))
    return compare(node, '<>', integerOf(0))
  if (from.kind === 'TIMESTAMP' && to.kind === 'TIMESTAMP' && digitsOf(to) < Math.min(3, digitsOf(from))) {
    const unit = stringOf('MILLISECOND')
    const excess = calculate(callOf('FLINK.EXTRACT', unit, node), '%', integerOf(10 ** (3 - digitsOf(to))))
    return plainCast(callOf('FLINK.TIMESTAMPADD', unit, calculate(integerOf(0), '-', excess), node), to)
  }
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT' && !isSame) {
    if (from.fields.length !== to.fields.length) throw reject()
    const fields = to.fields.map(({ name, type }, index) => {
      const field = from.fields[index]!
      return { name, value: lowerCast({ kind: 'field', base: node, name: field.name }, field.type, type, zone) }
    })
    return choose({ kind: 'isNull', operand: node }, NULL, { kind: 'struct', fields })
  }
  // The plain cast matches fields by their names, and writes times in another notation.
  const isSpecial = (type: SqlType) => type.kind === 'STRUCT' || isTimeType(type)
  if (isContainerType(from) && !isSame && [from, to].some((type) => containsType(type, isSpecial))) throw reject()
  return plainCast(node, to)
}

/** Returns whether one of two otherwise equal types has a TIMESTAMP where the other has a TIMESTAMP_LTZ. */
function changesInstants(from: SqlType, to: SqlType): boolean {
  const describe = (type: SqlType) => JSON.stringify(type, ['isInstant', 'fields', 'type', 'element', 'key', 'value'])
  return describe(from) !== describe(to)
}

export function lengthOf(type: SqlType | undefined) {
  return type?.kind === 'STRING' ? type.length : undefined
}

/** Cuts or pads a string to the declared length of a type, if it has one. */
export function fitLength(node: Expression, type: SqlType): Expression {
  const length = lengthOf(type)
  if (length === undefined) return node
  const max = integerOf(length.max)
  const padded = length.isPadded ? callOf('FLINK.CONCAT', node, callOf('FLINK.REPEAT', stringOf(' '), max)) : node
  return callOf('FLINK.LEFT', padded, max)
}

export function castString(node: Expression, to: SqlType, mode: ParseMode): Expression {
  const read = callOf(`FLINK.READ_${to.kind}`, node, stringOf(mode))
  const isOneOf = (words: string): Expression => ({
    kind: 'in',
    operand: callOf('LCASE', node),
    list: words.split(' ').map(stringOf),
  })
  switch (to.kind) {
    case 'TIMESTAMP':
      return lowerCast(read, TIMESTAMP, to)
    case 'BYTES':
      return callOf('TO_BYTES', node, stringOf('utf8'))
    case 'BOOLEAN': {
      const [yes, no] = [true, false].map((value): Expression => ({ kind: 'boolean', value }))
      return choose(isOneOf('t true y yes 1'), yes!, choose(isOneOf('f false n no 0'), no!))
    }
    case 'INTEGER':
    case 'BIGINT':
    case 'DOUBLE':
    case 'DATE':
    case 'TIME':
      return read
    case 'DECIMAL':
      return plainCast(
        mode === 'try' ? callOf('FLINK.READ_IF_DECIMAL', node, integerOf(to.precision), integerOf(to.scale)) : node,
        to,
      )
    default:
      return plainCast(node, to)
  }
}

/** Returns whether INSERT INTO converts a value without a CAST. */
export function isAssignable(from: SqlType, to: SqlType): boolean {
  if (isNumberType(from) && isNumberType(to)) return numberRankOf(from) <= numberRankOf(to) || to.kind === 'DECIMAL'
  if (from.kind === 'ARRAY' && to.kind === 'ARRAY') return isAssignable(from.element, to.element)
  if (from.kind === 'MAP' && to.kind === 'MAP')
    return isAssignable(from.key, to.key) && isAssignable(from.value, to.value)
  if (from.kind !== 'STRUCT' || to.kind !== 'STRUCT')
    return from.kind === to.kind || (from.kind === 'DATE' && to.kind === 'TIMESTAMP')
  return (
    from.fields.length === to.fields.length &&
    from.fields.every(({ type }, index) => isAssignable(type, to.fields[index]!.type))
  )
}

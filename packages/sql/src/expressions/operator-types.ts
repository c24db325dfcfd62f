/** The types that operators accept and return. */
import { SqlError } from '../errors.ts'
import type { ArithmeticOperator } from '../syntax/expression.ts'
import { type DecimalType, MAX_DECIMAL_PRECISION } from '../types/decimal-math.ts'
import { decimalType, type SqlType, TIMESTAMP } from '../types/sql-type.ts'
import { asDecimalType, findWiderType, isContainerType, isNumberType, isTimeType } from '../types/widening.ts'

/** The most types that may be nested in the type of one expression, with each field of a struct counted. */
export const MAX_TYPE_SIZE = 10_000

/** Returns the type of an arithmetic result, or undefined if the operator does not accept the operands. */
export function findArithmeticType(operator: ArithmeticOperator, left: SqlType, right: SqlType): SqlType | undefined {
  if (operator === '+' && left.kind === 'STRING' && right.kind === 'STRING') return left
  const wider = isNumberType(left) ? findWiderType(left, right) : undefined
  return wider?.kind === 'DECIMAL' ? findDecimalType(operator, asDecimalType(left), asDecimalType(right)) : wider
}

function findDecimalType(operator: ArithmeticOperator, a: DecimalType, b: DecimalType): SqlType {
  const largerScale = Math.max(a.scale, b.scale)
  switch (operator) {
    case '+':
    case '-':
      return decimalType(largerScale + Math.max(a.precision - a.scale, b.precision - b.scale) + 1, largerScale)
    case '*':
      return decimalType(a.precision + b.precision + 1, a.scale + b.scale)
    case '/': {
      const scale = Math.max(6, a.scale + b.precision + 1)
      return decimalType(a.precision - a.scale + b.scale + scale, scale)
    }
    case '%':
      return decimalType(largerScale + Math.min(a.precision - a.scale, b.precision - b.scale), largerScale)
  }
}

/** Returns the type in which two values are compared, or undefined if they cannot be compared. */
export function findComparisonType(a: SqlType, b: SqlType): SqlType | undefined {
  if (isTimeType(a) && b.kind === 'STRING') return a
  if (a.kind === 'STRING' && isTimeType(b)) return b
  if ((a.kind === 'DATE' && b.kind === 'TIMESTAMP') || (a.kind === 'TIMESTAMP' && b.kind === 'DATE')) return TIMESTAMP
  return findWiderType(a, b)
}

const typeSizes = new WeakMap<SqlType, number>()

/** Throws if a type is too large. Lambdas can double the size of a type at each level of an expression. */
export function checkTypeSize(type: SqlType): void {
  if (type.kind === 'DECIMAL' && type.precision > MAX_DECIMAL_PRECISION) {
    const problem = `This DECIMAL would have ${type.precision} digits, and the limit is ${MAX_DECIMAL_PRECISION}.`
    throw new SqlError('limit-exceeded', problem, { hint: 'Cast a part of the expression to a smaller DECIMAL.' })
  }
  if (measureType(type) > MAX_TYPE_SIZE) {
    throw new SqlError('limit-exceeded', `The type of this expression has more than ${MAX_TYPE_SIZE} parts.`)
  }
}

function measureType(type: SqlType): number {
  if (!isContainerType(type)) return 1
  let size = typeSizes.get(type)
  if (size === undefined) {
    size = 1
    for (const part of listParts(type)) {
      checkTypeSize(part)
      size += measureType(part)
    }
    typeSizes.set(type, size)
  }
  return size
}

function listParts(type: SqlType): readonly SqlType[] {
  if (type.kind === 'ARRAY') return [type.element]
  if (type.kind === 'MAP') return [type.key, type.value]
  return type.kind === 'STRUCT' ? type.fields.map((field) => field.type) : []
}

import type { Position } from '../errors.ts'
import type { SortOrder } from '../types/sort-order.ts'
import type { SqlType } from '../types/sql-type.ts'

export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%'
export type ComparisonOperator = '=' | '<>' | '<' | '<=' | '>' | '>=' | 'IS DISTINCT FROM' | 'IS NOT DISTINCT FROM'
export type TimeUnit = 'MILLISECONDS' | 'SECONDS' | 'MINUTES' | 'HOURS' | 'DAYS'

/**
 * An expression as it was written. Unquoted names are in upper case, parentheses are gone, and `a || b` is a call of
 * CONCAT. `NOT BETWEEN`, `NOT IN`, `NOT LIKE` and `IS NOT NULL` are a `not` around the positive form.
 */
export type Expression = {
  readonly position?: Position | undefined
  /** True for an operator that treats null as standard SQL does, rather than as false or as an error. */
  readonly isStandard?: true
} & (
  | { readonly kind: 'null' }
  | { readonly kind: 'boolean'; readonly value: boolean }
  | { readonly kind: 'string'; readonly value: string }
  // The text includes a minus sign. The parser has checked that an integer fits in 64 bits and that a double is finite.
  | { readonly kind: 'number'; readonly form: 'integer' | 'decimal' | 'double'; readonly text: string }
  // A time unit occurs only as the argument of a function, such as TIMESTAMPADD.
  | { readonly kind: 'unit'; readonly unit: TimeUnit }
  | { readonly kind: 'column'; readonly source?: string | undefined; readonly name: string }
  // A variable refers to a parameter of an enclosing lambda.
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'field'; readonly base: Expression; readonly name: string }
  | { readonly kind: 'subscript'; readonly base: Expression; readonly index: Expression }
  | { readonly kind: 'sign'; readonly operator: '+' | '-'; readonly operand: Expression }
  | {
      readonly kind: 'arithmetic'
      readonly operator: ArithmeticOperator
      readonly left: Expression
      readonly right: Expression
    }
  | {
      readonly kind: 'comparison'
      readonly operator: ComparisonOperator
      readonly left: Expression
      readonly right: Expression
    }
  | { readonly kind: 'not'; readonly operand: Expression }
  | { readonly kind: 'logical'; readonly operator: 'AND' | 'OR'; readonly operands: readonly Expression[] }
  | { readonly kind: 'isNull'; readonly operand: Expression }
  | { readonly kind: 'between'; readonly operand: Expression; readonly low: Expression; readonly high: Expression }
  | { readonly kind: 'in'; readonly operand: Expression; readonly list: readonly Expression[] }
  | {
      readonly kind: 'like'
      readonly operand: Expression
      readonly pattern: Expression
      readonly escape?: string | undefined
    }
  | { readonly kind: 'case'; readonly branches: readonly CaseBranch[]; readonly otherwise?: Expression | undefined }
  | { readonly kind: 'cast'; readonly isTry?: true; readonly operand: Expression; readonly type: SqlType }
  | { readonly kind: 'array'; readonly elements: readonly Expression[] }
  | { readonly kind: 'map'; readonly entries: readonly { readonly key: Expression; readonly value: Expression }[] }
  | { readonly kind: 'struct'; readonly fields: readonly { readonly name: string; readonly value: Expression }[] }
  // `f(*)` is a call without arguments.
  | {
      readonly kind: 'call'
      readonly name: string
      readonly arguments: readonly Expression[]
      readonly filter?: Expression
      readonly isDistinct?: boolean
      readonly over?: Over
      /** The order of an aggregate's values. Only the query of a live view has it, until it is translated. */
      readonly orderBy?: readonly Ordering[]
    }
  | { readonly kind: 'lambda'; readonly parameters: readonly string[]; readonly body: Expression }
)

export interface Ordering extends SortOrder {
  readonly expression: Expression
}

/** The rows that an OVER clause covers. Without `following`, they end with the current row, or for RANGE with its last peer. */
export interface Frame {
  readonly unit: 'ROWS' | 'RANGE'
  /** A number of rows, or milliseconds. Undefined means UNBOUNDED. */
  readonly preceding?: number | undefined
  /** Only the query of a live view has it. */
  readonly following?: number | 'UNBOUNDED' | undefined
}

export interface Over {
  readonly partitionBy: readonly Expression[]
  readonly orderBy: readonly Ordering[]
  readonly frame: Frame
}

export interface CaseBranch {
  readonly when: Expression
  readonly result: Expression
}

/** The expressions of one kind. */
export type ExpressionOf<K extends Expression['kind']> = Extract<Expression, { readonly kind: K }>

/** Returns a copy of an expression in which each direct child is replaced. */
export function mapChildren(node: Expression, map: (child: Expression) => Expression): Expression {
  switch (node.kind) {
    case 'field':
      return { ...node, base: map(node.base) }
    case 'subscript':
      return { ...node, base: map(node.base), index: map(node.index) }
    case 'sign':
    case 'not':
    case 'isNull':
    case 'cast':
      return { ...node, operand: map(node.operand) }
    case 'arithmetic':
    case 'comparison':
      return { ...node, left: map(node.left), right: map(node.right) }
    case 'logical':
      return { ...node, operands: node.operands.map((operand) => map(operand)) }
    case 'between':
      return { ...node, operand: map(node.operand), low: map(node.low), high: map(node.high) }
    case 'in':
      return { ...node, operand: map(node.operand), list: node.list.map((item) => map(item)) }
    case 'like':
      return { ...node, operand: map(node.operand), pattern: map(node.pattern) }
    case 'case':
      return {
        ...node,
        branches: node.branches.map(({ when, result }) => ({ when: map(when), result: map(result) })),
        otherwise: node.otherwise && map(node.otherwise),
      }
    case 'array':
      return { ...node, elements: node.elements.map((element) => map(element)) }
    case 'map':
      return { ...node, entries: node.entries.map(({ key, value }) => ({ key: map(key), value: map(value) })) }
    case 'struct':
      return { ...node, fields: node.fields.map(({ name, value }) => ({ name, value: map(value) })) }
    case 'call':
      return {
        ...node,
        arguments: node.arguments.map((argument) => map(argument)),
        ...(node.filter && { filter: map(node.filter) }),
        ...(node.over && {
          over: {
            ...node.over,
            partitionBy: node.over.partitionBy.map((part) => map(part)),
            orderBy: node.over.orderBy.map((one) => ({ ...one, expression: map(one.expression) })),
          },
        }),
      }
    case 'lambda':
      return { ...node, body: map(node.body) }
    default:
      return node
  }
}

/** Returns the outermost parts of an expression that match the predicate, from left to right. */
export function findParts<T extends Expression>(root: Expression, matches: (node: Expression) => node is T): T[] {
  const found: T[] = []
  const visit = (node: Expression): Expression => {
    if (matches(node)) found.push(node)
    else mapChildren(node, visit)
    return node
  }
  visit(root)
  return found
}

export function callOf(name: string, ...operands: Expression[]): ExpressionOf<'call'> {
  return { kind: 'call', name, arguments: operands, position: operands[0]?.position }
}

export function integerOf(value: number): Expression {
  return { kind: 'number', form: 'integer', text: String(value) }
}

export function stringOf(value: string): Expression {
  return { kind: 'string', value }
}

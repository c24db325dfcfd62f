/** Types PostgreSQL's expressions, and writes them with the engine's. A form that is not listed here is rejected. */
import { SqlError } from '../../errors.ts'
import { callOf, type Expression, type ExpressionOf, findParts, stringOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { isSubquery, type Subquery } from '../../syntax/postgres/parse-expression.ts'
import { formatPostgresType, isTimeKind, parsePostgresType } from '../../types/postgres-type.ts'
import type { Call } from '../calls.ts'
import { addInterval, applyOperator, findInterval } from './arithmetic.ts'
import { changeCase, translateCall } from './calls.ts'
import {
  BOOL,
  bigintOf,
  cast,
  coerce,
  INT4,
  INT8,
  not,
  numericLiteral,
  postgres,
  requireEquality,
  TEXT,
  type Translation,
  type Typed,
  textOf,
  toSortable,
  toTime,
  unify,
} from './typed.ts'

export class ExpressionTranslator {
  readonly #resolve: (column: ExpressionOf<'column'>) => Typed
  readonly #translation: Translation
  readonly #countNodes: (node: Expression) => void
  readonly #translateSubquery: (node: Subquery) => Typed
  /** How many CASE expressions enclose the current one. Each may guard a division. */
  #caseDepth = 0

  constructor(
    resolve: (column: ExpressionOf<'column'>) => Typed,
    translation: Translation,
    countNodes: (node: Expression) => void,
    translateSubquery: (node: Subquery) => Typed,
  ) {
    this.#translateSubquery = translateSubquery
    this.#resolve = resolve
    this.#translation = translation
    this.#countNodes = countNodes
  }

  readonly translate = (node: Expression): Typed => {
    try {
      const typed = this.#translate(node)
      // Some translations repeat their operands.
      this.#countNodes(typed.node)
      return typed
    } catch (error) {
      throw error instanceof SqlError ? error.at(node.position) : error
    }
  }

  readonly condition = (node: Expression): Expression => coerce(this.translate(node), BOOL, this.#translation).node

  #translate(node: Expression): Typed {
    const translation = this.#translation
    const boolean = (result: Expression): Typed => ({ node: result, type: BOOL })
    switch (node.kind) {
      case 'null':
      case 'string':
        return { node, type: { kind: 'unknown' } }
      case 'boolean':
        return boolean(node)
      case 'number': {
        if (node.form !== 'integer') return numericLiteral(node.text)
        const value = BigInt(node.text)
        return { node: bigintOf(value), type: BigInt.asIntN(32, value) === value ? INT4 : INT8 }
      }
      case 'column':
        return this.#resolve(node)
      case 'sign':
        return applyOperator(
          node.operator,
          { node: bigintOf(0), type: INT4 },
          this.translate(node.operand),
          translation,
        )
      case 'arithmetic':
        return this.#arithmetic(node)
      case 'comparison':
        return boolean(this.#compare(node.operator, this.translate(node.left), this.translate(node.right)))
      case 'not':
        return boolean(not(this.condition(node.operand)))
      case 'logical':
        return boolean({ ...node, operands: node.operands.map(this.condition), isStandard: true })
      case 'isNull':
        return boolean({ kind: 'isNull', operand: unify([this.translate(node.operand)], translation)[0]!.node })
      case 'between': {
        const value = this.translate(node.operand)
        const operands = [
          this.#compare('>=', value, this.translate(node.low)),
          this.#compare('<=', value, this.translate(node.high)),
        ]
        return boolean({ kind: 'logical', operator: 'AND', operands, isStandard: true })
      }
      case 'in':
        // PostgreSQL ignores the second pair of parentheses in `IN ((SELECT ...))`.
        if (node.list.length === 1 && isSubquery(node.list[0]!)) throw rejectDifference('subquery', node.position)
        return boolean(this.#isAnyOf(node.operand, node.list))
      case 'like':
        return boolean(this.#like(this.translate(node.operand), this.translate(node.pattern), node.escape))
      case 'case':
        return this.#case(node)
      case 'call':
        if (isSubquery(node)) return this.#translateSubquery(node)
        return this.#operator(node) ?? translateCall(node, this.translate, translation)
      default:
        throw rejectDifference('other', node.position, 'An array or a row')
    }
  }

  readonly equal = (a: Typed, b: Typed): Expression => this.#compare('=', a, b)

  #arithmetic({ operator, left, right, position }: ExpressionOf<'arithmetic'>): Typed {
    const translation = this.#translation
    const interval = operator === '+' || operator === '-' ? findInterval(right) : undefined
    if (interval !== undefined)
      return addInterval(this.translate(left), interval, operator === '+' ? 1 : -1, translation)
    if ((operator === '/' || operator === '%') && this.#caseDepth === 0 && mayBeZero(right)) {
      const problem = 'If this divisor is zero, the whole query fails in PostgreSQL, but the view has a null.'
      translation.warnings.push(
        new SqlError('unsupported', problem, { position, hint: 'NULLIF(x, 0) gives both a null.' }),
      )
    }
    return applyOperator(operator, this.translate(left), this.translate(right), translation)
  }

  #compare(operator: ExpressionOf<'comparison'>['operator'], a: Typed, b: Typed): Expression {
    const isOrdered = /^[<>]=?$/.test(operator)
    const [left, right] = unify([a, b], this.#translation, true).map((value) =>
      isOrdered ? toSortable(value, this.#translation) : requireEquality(value),
    )
    return {
      kind: 'comparison',
      operator,
      left: left!,
      right: right!,
      ...(!operator.startsWith('IS') && { isStandard: true }),
    }
  }

  #isAnyOf(operand: Expression, list: readonly Expression[]): Expression {
    const [value, ...items] = unify([operand, ...list].map(this.translate), this.#translation)
    const operands = items.map((item) => this.#compare('=', value!, item))
    return operands.length === 1 ? operands[0]! : { kind: 'logical', operator: 'OR', operands, isStandard: true }
  }

  #like(text: Typed, pattern: Typed, escapeCharacter = '\\'): Expression {
    const [a, b] = [text, pattern].map((value) => coerce(value, TEXT, this.#translation).node)
    return { kind: 'like', operand: a!, pattern: b!, escape: escapeCharacter, isStandard: true }
  }

  #case({ branches, otherwise = { kind: 'null' } }: ExpressionOf<'case'>): Typed {
    const conditions = branches.map(({ when }) => this.condition(when))
    this.#caseDepth++
    const results = unify([...branches.map(({ result }) => result), otherwise].map(this.translate), this.#translation)
    this.#caseDepth--
    const { node: last, type } = results.at(-1)!
    const translated = conditions.map((when, index) => ({ when, result: results[index]!.node }))
    return { node: { kind: 'case', branches: translated, otherwise: last, isStandard: true }, type }
  }

  /** Translates the forms that the parser writes as calls. Returns undefined for a function. */
  #operator({ name, arguments: [first, second], position }: Call): Typed | undefined {
    const translation = this.#translation
    const text = second?.kind === 'string' ? second.value : ''
    const reject = (value: Typed) => rejectDifference('other', position, `${name} on ${formatPostgresType(value.type)}`)
    switch (name) {
      case '::':
        return this.#cast(this.translate(first!), text)
      case 'CONCAT': {
        const parts = [first!, second!].map(this.translate)
        const opaque = parts.find(({ type }) => type.kind === 'opaque' && type.name.startsWith('json'))
        if (opaque !== undefined) throw rejectDifference('other', position, 'The operator || on JSON')
        const strings = parts.map((part) => cast(part, TEXT, translation).node)
        return { node: callOf('FLINK.CONCAT', ...strings), type: textOf(parts.map(({ type }) => type)) }
      }
      case 'ILIKE': {
        const values = [first!, second!].map(this.translate)
        const type = textOf(values.map((value) => value.type))
        const [a, b] = values.map((value) => changeCase('LOWER', value, type, translation))
        return { node: this.#like(a!, b!), type: BOOL }
      }
      case 'ANY':
        return { node: this.#isAnyOf(first!, listElements(second!)), type: BOOL }
      case 'COLLATE': {
        if (text !== 'C' && text !== 'POSIX') throw rejectDifference('collation', position, `COLLATE "${text}"`)
        return { node: coerce(this.translate(first!), TEXT, translation).node, type: { kind: 'text', collation: 'C' } }
      }
      case 'AT TIME ZONE': {
        const value = this.translate(first!)
        if (!isTimeKind(value.type.kind)) throw reject(value)
        if (value.type.kind === 'timestamp') return toTime(value, 'timestamptz', text)
        return toTime(coerce(value, { kind: 'timestamptz' }, translation), 'timestamp', text)
      }
      case '->':
      case '->>': {
        const value = this.translate(first!)
        if (value.type.kind !== 'opaque' || !value.type.name.startsWith('json')) throw reject(value)
        const node = postgres('JSON_PROPERTY', value.node, stringOf(text))
        return name === '->' ? { node, type: value.type } : { node: postgres('JSON_TEXT', node), type: TEXT }
      }
      default:
        return undefined
    }
  }

  #cast(value: Typed, name: string): Typed {
    const translation = this.#translation
    const [isVarchar, length] = /^varchar(?:\((\d+)\))?$/.exec(name) ?? []
    if (isVarchar !== undefined) {
      const { node, type } = cast(value, TEXT, translation)
      return { node: length === undefined ? node : postgres('LEFT', node, bigintOf(Number(length))), type }
    }
    // A cast to fewer digits of a second rounds.
    const type = /^timestamp.*\([0-5]\)$|^double precision\(/.test(name) ? undefined : parsePostgresType(name)
    if (type !== undefined) return cast(value, type, translation)
    if (translation.database.enums.includes(name) && ['unknown', 'enum', 'text'].includes(value.type.kind))
      return {
        node: coerce(value, value.type.kind === 'enum' ? value.type : TEXT, translation).node,
        type: { kind: 'enum' },
      }
    throw rejectDifference('other', undefined, `The type ${name}`)
  }
}

/** Returns the elements of `ARRAY[...]`. pg_dump casts the whole array. */
function listElements(node: Expression): readonly Expression[] {
  if (node.kind === 'array' && node.elements.length > 0) return node.elements
  const [array, type] = node.kind === 'call' && node.name === '::' ? node.arguments : []
  if (array === undefined || type?.kind !== 'string')
    throw rejectDifference('other', node.position, 'ANY or ALL of anything but ARRAY[...]')
  return listElements(array).map((element) => callOf('::', element, stringOf(type.value.replace(/\[\]$/, ''))))
}

function mayBeZero(node: Expression): boolean {
  if (node.kind === 'number') return Number(node.text) === 0
  if (node.kind !== 'call')
    return findParts(node, (part): part is Expression => part.kind === 'column' || part.kind === 'call').length > 0
  if (node.name === '::') return mayBeZero(node.arguments[0]!)
  const countsRows = node.name === 'count' && node.arguments.length === 0 && node.filter === undefined
  return !countsRows && node.name !== 'nullif' && node.name !== 'greatest'
}

/** Translates bound expressions to JavaScript statements. */
import type { FunctionCatalog } from '../functions/catalog.ts'
import type { FunctionEnvironment, ScalarDefinition } from '../functions/definition.ts'
import { checkLength, spendOnFailure, spendOnValue, spendSteps } from '../functions/work-limit.ts'
import type { ComparisonOperator } from '../syntax/expression.ts'
import { findConverter, keepValue } from '../types/cast.ts'
import { comparatorFor, identityOf, isEqualValue } from '../types/compare.ts'
import * as decimals from '../types/decimal-math.ts'
import * as integers from '../types/integer-math.ts'
import { createMap, lookUp } from '../types/maps.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { isContainerType } from '../types/widening.ts'
import { type BoundExpression, type BoundOf, decodeLiteral } from './bound.ts'
import { CodeWriter } from './code-writer.ts'
import { createLike } from './like.ts'
import { functionChanged, linkCall } from './link.ts'

/** The services that compiled expressions use. */
export interface ExpressionEnvironment extends FunctionEnvironment {
  readonly functions: FunctionCatalog
  /** Reports an expression that failed for a row. */
  onError(error: Error, row: Row): void
}

/** The nearest part of an expression that becomes null if something inside it fails. */
interface Guard {
  readonly label: string
  readonly target: string
  readonly outer: Guard | undefined
}

/** A function with more nodes than this counts the values that it reads, because it could repeat one of them very often. */
const UNMETERED_NODES = 200

const NEVER_NULL = new Set([
  'negate',
  'not',
  'isNull',
  'arithmetic',
  'comparison',
  'logical',
  'between',
  'in',
  'like',
  'unit',
  'lambda',
  'array',
  'map',
  'struct',
])

const RELATIONS: Readonly<Record<ComparisonOperator, string>> = {
  '=': '===',
  '<>': '!==',
  '<': '<',
  '<=': '<=',
  '>': '>',
  '>=': '>=',
  'IS NOT DISTINCT FROM': '===',
  'IS DISTINCT FROM': '!==',
}

type Operation = (a: never, b: never) => Value

const ARITHMETIC: Readonly<Record<string, Operation | ((a: string, b: string) => string)>> = {
  'INTEGER /': integers.divideIntegers,
  'INTEGER %': integers.remainderOfIntegers,
  'BIGINT +': integers.addBigints,
  'BIGINT -': integers.subtractBigints,
  'BIGINT *': integers.multiplyBigints,
  'BIGINT /': integers.divideBigints,
  'BIGINT %': integers.remainderOfBigints,
  'DECIMAL +': decimals.addDecimals,
  'DECIMAL -': decimals.subtractDecimals,
  'DECIMAL *': decimals.multiplyDecimals,
  'DECIMAL %': decimals.remainderOfDecimals,
  'STRING +': (a: string, b: string) => {
    checkLength(a.length + b.length)
    return a + b
  },
}

const INLINE_ARITHMETIC: Readonly<Record<string, (a: string, b: string) => string>> = {
  'INTEGER +': (a, b) => `(${a} + ${b}) | 0`,
  'INTEGER -': (a, b) => `(${a} - ${b}) | 0`,
  'INTEGER *': (a, b) => `Math.imul(${a}, ${b})`,
  'DOUBLE +': (a, b) => `${a} + ${b}`,
  'DOUBLE -': (a, b) => `${a} - ${b}`,
  'DOUBLE *': (a, b) => `${a} * ${b}`,
  'DOUBLE /': (a, b) => `${a} / ${b}`,
  'DOUBLE %': (a, b) => `${a} % ${b}`,
}

function invalidPlan(problem: string): TypeError {
  return new TypeError(`The plan has ${problem}. It may have been written by a later release.`)
}

function typeOf(node: BoundExpression): SqlType {
  if (node.type === undefined) throw invalidPlan('an operand without a type')
  return node.type
}

function isNeverNull(node: BoundExpression): boolean {
  if (node.isStandard) return false
  if (node.kind === 'convert') return isNeverNull(node.operands[0])
  return node.kind === 'literal' ? node.text !== null : NEVER_NULL.has(node.kind)
}

function hasSize(type: SqlType | undefined): boolean {
  return type !== undefined && (type.kind === 'STRING' || type.kind === 'BYTES' || isContainerType(type))
}

/** Returns whether the values of a type are JavaScript objects, which `===` does not compare by value. */
function isObjectType(type: SqlType): boolean {
  return type.kind === 'DECIMAL' || type.kind === 'BYTES' || isContainerType(type)
}

function readElement(array: readonly Value[], index: integers.Int64): Value {
  return typeof index === 'number' && index !== 0 ? (array[index > 0 ? index - 1 : array.length + index] ?? null) : null
}

/** Returns the value of a literal, or of an array or struct of literals. It returns undefined for other expressions. */
function findConstant(node: BoundExpression): Value | undefined {
  if (node.kind === 'literal') return decodeLiteral(node.text, node.type)
  if (node.kind === 'unit') return node.unit
  if ((node.kind !== 'array' && node.kind !== 'struct') || node.operands.some(({ kind }) => kind !== 'literal')) {
    return undefined
  }
  return node.operands.map((operand) => findConstant(operand) ?? null)
}

/**
 * Writes the statements of one function whose input is named `row`. Each `emit` method returns a variable or constant
 * that holds the result.
 */
export class Emitter {
  readonly code = new CodeWriter()
  readonly #environment: ExpressionEnvironment
  /** The function that logs a failure. Without it, the generated code throws instead. */
  readonly #report: string | undefined
  #guard: Guard | undefined
  /** The end of the current operator, if it is a standard one. A null operand jumps there. */
  #nullExit: Omit<Guard, 'outer'> | undefined
  #variableCount = 0
  #nodeCount = 0

  constructor(environment: ExpressionEnvironment, onFailure: 'log' | 'throw') {
    this.#environment = environment
    const report = (error: unknown, row: Row) => {
      spendOnFailure()
      environment.onError(error instanceof Error ? error : new Error(String(error)), row)
    }
    this.#report = onFailure === 'log' ? this.code.constant(report) : undefined
  }

  /** Emits an expression whose result is null if it fails. */
  emitGuarded(node: BoundExpression): string {
    const cannotFail = node.kind === 'cast' || ((node.kind === 'slot' || node.kind === 'literal') && !this.#isMetered())
    if (cannotFail) return this.#emit(node)
    const guard = this.#openGuard()
    return this.#closeGuard(guard, this.#emit(node))
  }

  /** Emits a call of a table function. The result is an array, or null. */
  emitTableFunction(definition: ScalarDefinition, call: Pick<BoundOf<'call'>, 'type' | 'operands'>): string {
    const guard = this.#openGuard()
    return this.#closeGuard(guard, this.#call(definition, call))
  }

  // A guard is opened and closed by two calls, because a callback for each level would overflow the stack in the
  // deepest expressions.
  #openGuard(): Guard {
    const guard = { label: this.code.label(), target: this.code.temporary(), outer: this.#guard }
    if (this.#report === undefined) return guard
    this.#guard = guard
    this.code.write(`${guard.label}: try {`)
    return guard
  }

  #closeGuard({ target, outer }: Guard, result: string): string {
    this.#assign(target, result)
    if (this.#report !== undefined)
      this.code.write(`} catch (error) { ${this.#report}(error, row); ${target} = null; }`)
    this.#guard = outer
    return target
  }

  /** Assigns a JavaScript expression to a temporary, and frees the temporaries that the expression used. */
  #assign(target: string, expression: string): string {
    if (expression !== target) this.code.write(`${target} = ${expression};`)
    this.code.freeAfter(target)
    return target
  }

  /** Emits an operand that must not be null. Nulls are common in records, so this jumps to the guard and does not throw. */
  #emitRequired(node: BoundExpression, operator: string): string {
    const value = this.#emit(node)
    if (isNeverNull(node)) return value
    const exit = this.#nullExit
    if (exit !== undefined) {
      this.code.write(`if (${value} === null) { ${exit.target} = null; break ${exit.label}; }`)
      return value
    }
    const error = this.code.nullOperandError(
      `An operand of ${operator} is null. Use COALESCE or IS NULL to handle nulls.`,
    )
    const guard = this.#guard
    const fail =
      guard === undefined
        ? `throw ${error};`
        : `${this.#report}(${error}, row); ${guard.target} = null; break ${guard.label};`
    this.code.write(`if (${value} === null) { ${fail} }`)
    return value
  }

  #isMetered(): boolean {
    return this.#variableCount > 0 || this.#nodeCount > UNMETERED_NODES
  }

  #emit(node: BoundExpression): string {
    const constant = findConstant(node)
    const value = this.#emitUnmetered(node, constant)
    const isRead = constant !== undefined || ['slot', 'variable', 'field', 'subscript'].includes(node.kind)
    if (isRead && hasSize(node.type) && this.#isMetered()) {
      this.code.write(`${this.code.constant(spendOnValue)}(${value});`)
    }
    return value
  }

  /** Emits the struct, array or map from which one part is read. That read does not take longer if the value is large. */
  #emitBase(node: BoundExpression): string {
    return this.#emitUnmetered(node, findConstant(node))
  }

  #emitUnmetered(node: BoundExpression, constant: Value | undefined): string {
    this.#nodeCount++
    if (constant !== undefined) return this.code.constant(constant)
    if (node.kind === 'variable') return `v${this.code.index(node.index)}`
    if (node.kind === 'cast') {
      const guard = this.#openGuard()
      return this.#closeGuard(guard, this.#convert(node))
    }
    const target = this.code.temporary()
    const outerExit = this.#nullExit
    this.#nullExit = node.isStandard && { label: this.code.label(), target }
    if (this.#nullExit !== undefined) this.code.write(`${this.#nullExit.label}: {`)
    this.#assign(target, this.#translate(node, target))
    if (node.isStandard) this.code.write('}')
    this.#nullExit = outerExit
    return target
  }

  #translate(node: BoundExpression, target: string): string {
    const { code } = this
    switch (node.kind) {
      case 'slot':
        return `row[${code.index(node.index)}]`
      case 'field': {
        const base = this.#emitBase(node.operands[0])
        // A stored struct can be older than its last fields.
        return `${base} === null ? null : (${base}[${code.index(node.index)}] ?? null)`
      }
      case 'subscript': {
        const [container, key] = node.operands
        const base = this.#emitBase(container)
        const isArray = container.type?.kind === 'ARRAY'
        const index = isArray ? this.#emitRequired(key, '[]') : this.#emit(key)
        if (!isArray && isObjectType(typeOf(key))) code.write(`${code.constant(spendOnValue)}(${base});`)
        return `${base} === null ? null : ${code.constant(isArray ? readElement : lookUp)}(${base}, ${index})`
      }
      case 'negate':
        return this.#negate(this.#emitRequired(node.operands[0], '-'), typeOf(node))
      case 'not':
        return `!${this.#emitRequired(node.operands[0], 'NOT')}`
      case 'isNull':
        return `${this.#emitBase(node.operands[0])} === null`
      case 'convert':
        return this.#convert(node)
      case 'arithmetic':
        return this.#arithmetic(node)
      case 'comparison':
        return this.#comparison(node)
      case 'between': {
        const [value, low, high] = node.operands.map((operand) => this.#emit(operand)) as [string, string, string]
        const type = typeOf(node.operands[0])
        const tests = [this.#relate('>=', value, low, type), this.#relate('<=', value, high, type)]
        return [...this.#testNotNull(node.operands, [value, low, high]), ...tests].join(' && ')
      }
      case 'logical':
        return node.isStandard ? this.#threeValued(node, target) : this.#logical(node, target)
      case 'in':
        return this.#in(node)
      case 'like': {
        const operands = node.operands.map((operand) => this.#emitRequired(operand, 'LIKE'))
        return `${code.constant(createLike(node.escape))}(${operands.join(', ')})`
      }
      case 'case':
        return this.#case(node, target)
      case 'array':
      case 'struct':
        return this.emitArray(node.operands, target)
      case 'map':
        code.write(`${target} = [];`)
        for (let i = 0; i < node.operands.length; i += 2) {
          const entry = node.operands.slice(i, i + 2)
          code.write(`${target}.push([${entry.map((part) => this.emitGuarded(part)).join(', ')}]);`)
          code.freeAfter(target)
        }
        return `${code.constant(createMap)}(${target})`
      case 'lambda':
        return this.#lambda(node)
      case 'call': {
        const definition = this.#environment.functions.require(node.name)
        if (definition.kind !== 'scalar') throw functionChanged(node.name, 'it is no longer a scalar function')
        code.write(`${target} = ${this.#call(definition, node)};`)
        this.#spendOnResult(target, typeOf(node))
        return target
      }
      default:
        throw invalidPlan(`an unknown expression of the kind ${node.kind}`)
    }
  }

  /** Returns the code of an array whose elements each fail on their own. It may use the temporary `target`. */
  emitArray(elements: readonly BoundExpression[], target: string): string {
    const { code } = this
    if (elements.length <= UNMETERED_NODES)
      return `[${elements.map((element) => this.emitGuarded(element)).join(', ')}]`
    code.write(`${target} = [];`)
    for (const element of elements) {
      code.write(`${target}.push(${this.emitGuarded(element)});`)
      code.freeAfter(target)
    }
    return target
  }

  #negate(value: string, type: SqlType): string {
    if (type.kind === 'DECIMAL') return `${this.code.constant(decimals.negateDecimal)}(${value})`
    if (type.kind === 'BIGINT') return `${this.code.constant(integers.subtractBigints)}(0, ${value})`
    return type.kind === 'INTEGER' ? `-${value} | 0` : `-${value}`
  }

  #convert(node: BoundOf<'cast' | 'convert'>): string {
    const [operand] = node.operands
    const convert = findConverter(typeOf(operand), typeOf(node), node.kind === 'cast' ? 'half-up' : undefined)
    if (convert === undefined) throw invalidPlan('a cast that is not supported')
    const value = this.#emit(operand)
    return convert === keepValue ? value : `${value} === null ? null : ${this.code.constant(convert)}(${value})`
  }

  #arithmetic(node: BoundOf<'arithmetic'>): string {
    const { code } = this
    const left = this.#emitRequired(node.operands[0], node.operator)
    const right = this.#emitRequired(node.operands[1], node.operator)
    const type = typeOf(node)
    if (type.kind === 'DECIMAL' && node.operator === '/') {
      return `${code.constant(node.isStandard ? decimals.divideAndRound : decimals.divideDecimals)}(${left}, ${right}, ${code.constant(type.scale)})`
    }
    const name = `${type.kind} ${node.operator}`
    const operation = ARITHMETIC[name]
    if (operation !== undefined) return `${code.constant(operation)}(${left}, ${right})`
    const inline = INLINE_ARITHMETIC[name]
    if (inline === undefined) throw invalidPlan(`the unknown operation ${name}`)
    return inline(left, right)
  }

  #comparison({ operator, operands, isStandard }: BoundOf<'comparison'>): string {
    const left = isStandard ? this.#emitRequired(operands[0], operator) : this.#emit(operands[0])
    const right = isStandard ? this.#emitRequired(operands[1], operator) : this.#emit(operands[1])
    const test = this.#relate(operator, left, right, typeOf(operands[0]))
    return operator.startsWith('IS') ? test : [...this.#testNotNull(operands, [left, right]), test].join(' && ')
  }

  #testNotNull(nodes: readonly BoundExpression[], values: readonly string[]): string[] {
    return values.filter((_, index) => !isNeverNull(nodes[index]!)).map((value) => `${value} !== null`)
  }

  #relate(operator: ComparisonOperator, left: string, right: string, type: SqlType): string {
    if (!Object.hasOwn(RELATIONS, operator)) throw invalidPlan(`the unknown comparison ${operator}`)
    const relation = RELATIONS[operator]
    if (!isObjectType(type)) return `${left} ${relation} ${right}`
    if (relation.length === 3) return `${this.code.constant(isEqualValue)}(${left}, ${right}) ${relation} true`
    return `${this.code.constant(comparatorFor(type))}(${left}, ${right}) ${relation} 0`
  }

  /** Writes a block that `break` can leave, so that a long chain of conditions does not nest. */
  #block(writeBody: (label: string) => void): void {
    const label = this.code.label()
    this.code.write(`${label}: {`)
    writeBody(label)
    this.code.write('}')
  }

  #logical({ operator, operands }: BoundOf<'logical'>, target: string): string {
    const { code } = this
    this.#block((label) => {
      for (const operand of operands) {
        this.#assign(target, this.#emitRequired(operand, operator))
        code.write(`if (${operator === 'AND' ? '!' : ''}${target}) break ${label};`)
      }
    })
    return target
  }

  #threeValued({ operator, operands }: BoundOf<'logical'>, target: string): string {
    const { code } = this
    const decisive = operator === 'OR'
    this.#block((label) => {
      code.write(`${target} = ${!decisive};`)
      for (const operand of operands) {
        const value = this.#emit(operand)
        code.write(`if (${value} !== ${!decisive}) { ${target} = ${value}; if (${value} !== null) break ${label}; }`)
        code.freeAfter(target)
      }
    })
    return target
  }

  #in({ literals, isStandard, operands: [first, ...others] }: BoundOf<'in'>): string {
    const { code } = this
    const type = typeOf(first)
    const set = new Set(literals.map((text) => identityOf(decodeLiteral(text, type))))
    const computed = others.filter((item) => {
      const constant = findConstant(item)
      if (constant !== undefined) set.add(identityOf(constant))
      return constant === undefined
    })
    const value = isStandard ? this.#emitRequired(first, 'IN') : this.#emit(first)
    const key = isObjectType(type) ? `${code.constant(identityOf)}(${value})` : value
    const isListed = `${value} !== null && ${code.constant(set)}.has(${key})`
    if (computed.length === 0) return isListed
    const matches = this.#assign(code.temporary(), isListed)
    this.#block((label) => {
      for (const item of computed) {
        code.write(`if (${matches} || ${value} === null) break ${label};`)
        this.#assign(matches, this.#relate('=', value, this.#emit(item), type))
      }
    })
    return matches
  }

  #case({ operands, isStandard }: BoundOf<'case' | 'array' | 'map' | 'struct'>, target: string): string {
    const { code } = this
    this.#block((label) => {
      for (let i = 0; i + 1 < operands.length; i += 2) {
        code.write(`if (${isStandard ? this.#emit(operands[i]!) : this.#emitRequired(operands[i]!, 'WHEN')}) {`)
        this.#assign(target, this.#emit(operands[i + 1]!))
        code.write(`break ${label}; }`)
      }
      code.write(`${target} = ${this.#emit(operands.at(-1)!)};`)
    })
    return target
  }

  #lambda({ arity, operands: [body] }: BoundOf<'lambda'>): string {
    const { code } = this
    const [guard, outerCount, nodesBefore] = [this.#guard, this.#variableCount, this.#nodeCount]
    const parameters = Array.from({ length: arity }, (_, index) => `v${outerCount + index}`)
    // A `break` cannot leave a function, so a failure in the body is thrown to the guard around the call.
    this.#guard = undefined
    this.#variableCount += parameters.length
    const source = code.function(parameters.join(', '), () => {
      const result = this.#emit(body)
      code.write(`${code.constant(spendSteps)}(${this.#nodeCount - nodesBefore});`)
      code.write(`return ${result};`)
    })
    this.#guard = guard
    this.#variableCount = outerCount
    return source
  }

  #call(definition: ScalarDefinition, call: Pick<BoundOf<'call'>, 'type' | 'operands'>): string {
    const { code } = this
    const { overload, site, operands } = linkCall(definition, call, this.#environment)
    const values: string[] = []
    for (const operand of operands) {
      const isCall = (operand.kind === 'convert' ? operand.operands[0] : operand).kind === 'call'
      values.push(isCall ? this.emitGuarded(operand) : this.#emit(operand))
    }
    if (this.#isMetered()) code.write(`${code.constant(spendSteps)}(1);`)
    const invocation = `${code.constant(overload.create(site))}(${values.join(', ')})`
    const tests = overload.acceptsNulls ? [] : this.#testNotNull(operands, values)
    return tests.length === 0 ? invocation : `${tests.join(' && ')} ? ${invocation} : null`
  }

  #spendOnResult(value: string, { kind }: SqlType): void {
    const size = { STRING: 'length >> 3', BYTES: 'length >> 3', ARRAY: 'length', MAP: 'size' }[kind as string]
    if (size !== undefined)
      this.code.write(`if (${value} !== null) ${this.code.constant(spendSteps)}(${value}.${size});`)
  }
}

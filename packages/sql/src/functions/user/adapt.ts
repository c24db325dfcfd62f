/** Turns users' functions into entries of the function table. */
import { messageOf } from '@ottla/platform'
import { SqlError } from '../../errors.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import type { Value } from '../../types/value.ts'
import type { AggregateOverload, CallSite, FunctionDefinition, Overload, ScalarOverload } from '../definition.ts'
import { formatTypePattern, type Parameter, signatureOf, type TypePattern } from '../signature.ts'
import { checkElementCount } from '../work-limit.ts'
import type { UserFunction } from './define.ts'
import { createExporter, createImporter, decodeState, encodeState } from './values.ts'

type UserAggregate = Extract<UserFunction, { kind: 'aggregate' }>
type UserScalar = Exclude<UserFunction, UserAggregate>
type Method = (...values: unknown[]) => unknown

/** Returns one definition for each name. It throws if a function is not valid. */
export function adaptUserFunctions(functions: readonly UserFunction[]): FunctionDefinition[] {
  const groups = new Map<string, UserFunction[]>()
  for (const userFunction of functions) {
    const name = String(userFunction.name).toUpperCase()
    const group = groups.get(name) ?? []
    try {
      checkDefinition(userFunction, group)
    } catch (cause) {
      const origin = userFunction.path === undefined ? '' : ` in ${userFunction.path}`
      throw new Error(`The function ${name}${origin} cannot be loaded. ${(cause as Error).message}`, { cause })
    }
    groups.set(name, [...group, userFunction])
  }
  return Array.from(groups, ([name, group]): FunctionDefinition => {
    const { kind, author = '', version, path = 'application' } = group[0]!
    const description = [...new Set(group.flatMap((member) => member.description ?? []))].join(' ')
    const documentation = { name, description, author, version, path }
    if (kind !== 'aggregate') return { ...documentation, kind, overloads: (group as UserScalar[]).map(adaptScalar) }
    return { ...documentation, kind, overloads: (group as UserAggregate[]).map(adaptAggregate) }
  })
}

function declare({ name, parameters, returns }: UserFunction): Overload {
  const check: Overload['check'] = (_types, constants) => {
    if (constants.includes(null)) throw new SqlError('invalid-arguments', `A constant of ${name} must not be NULL.`)
  }
  return { parameters: parameters.join(', '), returns, check }
}

function listPatterns(pattern: TypePattern): TypePattern[] {
  if (pattern.kind === 'array') return listPatterns(pattern.element)
  if (pattern.kind === 'map') return [pattern.key, pattern.value].flatMap(listPatterns)
  return pattern.kind === 'struct' ? pattern.fields.flatMap(({ type }) => listPatterns(type)) : [pattern]
}

function checkDefinition(definition: UserFunction, overloads: readonly UserFunction[]): void {
  if (typeof definition.name !== 'string' || !/^[A-Za-z_]\w*$/.test(definition.name)) {
    throw new Error('Its name must consist of letters, digits and underscores.')
  }
  if (!Array.isArray(definition.parameters) || typeof definition.returns !== 'string') {
    throw new Error("It needs parameters, such as ['text STRING'], and returns, such as 'STRING'.")
  }
  const methods = definition.kind === 'aggregate' ? ['init', 'add', 'merge', 'result'] : ['run']
  const missing = methods.find((method) => typeof Reflect.get(definition, method) !== 'function')
  if (missing !== undefined) throw new Error(`It needs the method ${missing}.`)

  const { parameters, result } = signatureOf(declare(definition))
  const accepted = parameters.flatMap(({ type }) => listPatterns(type))
  if (accepted.some(({ kind }) => kind === 'lambda')) throw new Error('Only built-in functions can take lambdas.')
  for (const part of listPatterns(result)) {
    const isBound =
      part.kind === 'variable' && accepted.some((other) => other.kind === 'variable' && other.name === part.name)
    if (part.kind === 'exact' || isBound) continue
    const advice = 'Use a complete type, such as DECIMAL(10, 2), or a letter that a parameter uses too.'
    throw new Error(`Its result cannot have the type ${formatTypePattern(part)}. ${advice}`)
  }

  for (const other of overloads) {
    if (other.kind !== definition.kind)
      throw new Error(`Its name is also the name of a function of the kind ${other.kind}.`)
    if (formatTypes(signatureOf(declare(other)).parameters) === formatTypes(parameters)) {
      throw new Error(`It is defined twice with the parameters (${formatTypes(parameters)}).`)
    }
  }
}

function formatTypes(parameters: readonly Parameter[]): string {
  return parameters.map(({ type, isVariadic }) => formatTypePattern(type) + (isVariadic ? '...' : '')).join(', ')
}

/** Returns readers that each produce one JavaScript argument from the operands of a row. */
function createArgumentReaders(overload: Overload, site: CallSite) {
  const { parameters } = signatureOf(overload)
  const types = [...site.types]
  const constants = [...site.constants]
  const variadicCount = types.length - parameters.length + 1
  let operandCount = 0
  return parameters.map(({ isConstant, isVariadic }) => {
    const readers = types.splice(0, isVariadic ? variadicCount : 1).map((type) => {
      const convert = createExporter(type)
      const constant = isConstant ? constants.shift() : undefined
      if (constant !== undefined) return () => convert(constant)
      const index = operandCount++
      return (operands: readonly Value[]) => convert(operands[index] ?? null)
    })
    const read = (operands: readonly Value[]) =>
      isVariadic ? readers.map((reader) => reader(operands)) : readers[0]?.(operands)
    return { isConstant, read }
  })
}

/** Wraps a step of a user's function, so that its errors name the function. */
function naming<A extends unknown[]>({ name }: UserFunction, step: (...values: A) => Value): (...values: A) => Value {
  return (...values) => {
    try {
      return step(...values)
    } catch (cause) {
      const problem = messageOf(cause)
      throw new EvaluationError(`${name.toUpperCase()} failed: ${problem}`, { cause })
    }
  }
}

function adaptScalar(definition: UserScalar): ScalarOverload {
  const overload = declare(definition)
  const create = (site: CallSite) => {
    const readers = createArgumentReaders(overload, site)
    const convert = createImporter(site.resultType)
    return naming(definition, (...operands: Value[]) => {
      const result = (definition.run as Method)(...readers.map(({ read }) => read(operands)))
      return definition.kind === 'table' ? collectRows(result, convert) : convert(result)
    })
  }
  return { ...overload, acceptsNulls: definition.acceptsNulls ?? false, create }
}

function collectRows(result: unknown, convert: (value: unknown) => Value): Value[] {
  const rows: Value[] = []
  if (result === null || result === undefined) return rows
  if (typeof result !== 'object' || !(Symbol.iterator in result)) {
    // For a promise, `convert` throws an error that explains that SQL functions must be synchronous.
    if (result instanceof Promise) convert(result)
    throw new EvaluationError('a table function must return an array or another iterable')
  }
  for (const row of result as Iterable<unknown>) checkElementCount(rows.push(convert(row)))
  return rows
}

function adaptAggregate(definition: UserAggregate): AggregateOverload {
  const overload = declare(definition)
  const create = (site: CallSite) => {
    const readers = createArgumentReaders(overload, site)
    const convert = createImporter(site.resultType)
    const constantReaders = readers.filter(({ isConstant }) => isConstant)
    const call = (method: unknown, ...states: Value[]) =>
      (method as Method).call(definition, ...states.map(decodeState), ...constantReaders.map(({ read }) => read([])))
    const store = (state: unknown) => {
      if (state === undefined) throw new EvaluationError('init, add, remove and merge must return the state')
      return encodeState(state)
    }
    const adaptStep = (method: unknown) =>
      naming(definition, (state: Value, ...operands: Value[]) => {
        if (!definition.acceptsNulls && operands.includes(null)) return state
        return store(
          (method as Method).call(definition, decodeState(state), ...readers.map(({ read }) => read(operands))),
        )
      })
    return {
      init: naming(definition, () => store(call(definition.init))),
      add: adaptStep(definition.add),
      ...(definition.remove && { remove: adaptStep(definition.remove) }),
      merge: naming(definition, (a: Value, b: Value) => store(call(definition.merge, a, b))),
      result: naming(definition, (state: Value) => convert(call(definition.result, state))),
    }
  }
  return { ...overload, supportsTables: definition.remove !== undefined, create }
}

/** Chooses the overload of a function that needs the fewest and smallest conversions of its arguments. */
import { SqlError } from '../errors.ts'
import { arrayType, formatType, isSameType, mapType, type SqlType, STRING, structType } from '../types/sql-type.ts'
import {
  asDecimalType,
  canWiden,
  findWiderType,
  isContainerType,
  isNumberType,
  isTimeType,
  numberRankOf,
} from '../types/widening.ts'
import type { Overload } from './definition.ts'
import { formatSignature, type Parameter, signatureOf, type TypePattern } from './signature.ts'

/** An argument of a call. A value without a type is the literal NULL. */
export type Argument =
  | { readonly kind: 'value'; readonly type: SqlType | undefined; readonly isConstant: boolean }
  | { readonly kind: 'unit' }
  | {
      readonly kind: 'lambda'
      readonly arity: number
      /** Returns the type of the lambda's body for these types of its parameters. */
      infer(parameters: readonly SqlType[]): SqlType | undefined
    }

export interface Resolution<O extends Overload> {
  readonly overload: O
  /** The parameter that receives each argument. */
  readonly parameters: readonly Parameter[]
  /** The type to which each argument, or the result of each lambda, must be converted. */
  readonly types: readonly SqlType[]
  readonly resultType: SqlType
}

type TypeVariables = Map<string, SqlType>

interface Candidate<O> {
  readonly overload: O
  readonly parameters: readonly Parameter[]
  readonly variables: TypeVariables
  readonly cost: number
}

// A widening costs more than any number of type variables, and a type variable costs more than a variadic parameter.
const VARIADIC_COST = 1
const VARIABLE_COST = 2
const WIDENING_COST = 10_000
const PARSING_COST = 4 * WIDENING_COST

/** Returns the best overload, or the first one of several that are equally good. It throws a `SqlError` if none fits. */
export function resolveCall<O extends Overload>(
  { name, overloads }: { readonly name: string; readonly overloads: readonly O[] },
  values: readonly Argument[],
): Resolution<O> {
  const candidates = overloads.flatMap((overload) => matchOverload(overload, values) ?? [])
  candidates.sort((a, b) => a.cost - b.cost)
  const findVariableConstant = ({ parameters }: Candidate<O>) =>
    values.findIndex((value, index) => parameters[index]!.isConstant && value.kind === 'value' && !value.isConstant)
  const best = candidates.find((candidate) => findVariableConstant(candidate) < 0)
  if (best !== undefined) return completeCall(name, best, values)
  if (candidates[0] !== undefined) {
    const index = findVariableConstant(candidates[0])
    const parameter = candidates[0].parameters[index]!.name
    throw new SqlError('constant-required', `Argument ${index + 1} of ${name} (${parameter}) must be a literal.`)
  }
  const forms = overloads.map((overload) => formatSignature(name, signatureOf(overload)))
  throw new SqlError('invalid-arguments', `${name} does not accept the arguments (${formatArguments(values)}).`, {
    hint: `Use ${forms.join(' or ')}.`,
  })
}

function formatArguments(values: readonly Argument[]): string {
  const format = (value: Argument) => {
    if (value.kind === 'value') return value.type === undefined ? 'NULL' : formatType(value.type)
    return value.kind === 'unit' ? 'UNIT' : `lambda with ${value.arity} parameter${value.arity === 1 ? '' : 's'}`
  }
  return values.map(format).join(', ')
}

/** Returns the parameter for each of `count` arguments, or undefined if the signature does not take that many. */
function assignParameters(parameters: readonly Parameter[], count: number): readonly Parameter[] | undefined {
  const variadic = parameters.find(({ isVariadic }) => isVariadic)
  if (variadic === undefined) {
    const fits = count === parameters.length || parameters[count]?.isOptional === true
    return fits ? parameters.slice(0, count) : undefined
  }
  const repeats = count - parameters.length + 1
  if (repeats < 0) return undefined
  return parameters.flatMap((parameter) => (parameter === variadic ? Array(repeats).fill(variadic) : parameter))
}

function matchOverload<O extends Overload>(overload: O, values: readonly Argument[]): Candidate<O> | undefined {
  const signature = signatureOf(overload)
  const parameters = assignParameters(signature.parameters, values.length)
  if (parameters === undefined) return undefined
  const variables: TypeVariables = new Map()
  let cost = signature.parameters.some(({ isVariadic }) => isVariadic) ? VARIADIC_COST : 0
  for (const [index, value] of values.entries()) cost += matchArgument(parameters[index]!.type, value, variables)
  return cost === Infinity ? undefined : { overload, parameters, variables, cost }
}

/** Returns the cost of passing an argument, which is infinite if the parameter does not accept it. */
function matchArgument(pattern: TypePattern, value: Argument, variables: TypeVariables): number {
  if (value.kind === 'unit') return pattern.kind === 'unit' ? 0 : Infinity
  if (value.kind === 'lambda') {
    return pattern.kind === 'lambda' && pattern.parameters.length === value.arity ? 0 : Infinity
  }
  if (pattern.kind === 'lambda') return Infinity
  if (value.type === undefined) return 0
  // A string is parsed if the parameter is a time, but the strings inside an array, map or struct are not.
  if (value.type.kind === 'STRING') {
    const expected = instantiate(pattern, variables)
    if (expected !== undefined && isTimeType(expected)) return PARSING_COST
  }
  return matchType(pattern, value.type, variables)
}

function matchType(pattern: TypePattern, type: SqlType, variables: TypeVariables): number {
  switch (pattern.kind) {
    case 'exact':
      if (!canWiden(type, pattern.type)) return Infinity
      return WIDENING_COST * (numberRankOf(pattern.type) - numberRankOf(type))
    case 'decimal': {
      const distance = numberRankOf({ kind: 'DECIMAL' }) - numberRankOf(type)
      return isNumberType(type) && distance >= 0 ? WIDENING_COST * distance : Infinity
    }
    case 'any':
      return VARIABLE_COST
    case 'variable': {
      if (pattern.name === 'NUMBER' && !isNumberType(type)) return Infinity
      if (pattern.name === 'SORTABLE' && isContainerType(type)) return Infinity
      const wider = findWiderType(variables.get(pattern.name) ?? type, type)
      if (wider === undefined) return Infinity
      variables.set(pattern.name, wider)
      return VARIABLE_COST
    }
    case 'array':
      return type.kind === 'ARRAY' ? matchType(pattern.element, type.element, variables) : Infinity
    case 'map':
      if (type.kind !== 'MAP') return Infinity
      return matchType(pattern.key, type.key, variables) + matchType(pattern.value, type.value, variables)
    case 'struct': {
      if (type.kind !== 'STRUCT' || type.fields.length !== pattern.fields.length) return Infinity
      let cost = 0
      for (const field of pattern.fields) {
        const actual = type.fields.find(({ name }) => name === field.name)
        cost += actual === undefined ? Infinity : matchType(field.type, actual.type, variables)
      }
      return cost
    }
    default:
      return Infinity
  }
}

/** Returns the type that a pattern stands for. The argument's type `actual` fills in ANY and DECIMAL. */
function instantiate(pattern: TypePattern, variables: TypeVariables, actual?: SqlType): SqlType | undefined {
  switch (pattern.kind) {
    case 'exact':
      return pattern.type
    case 'variable':
      return variables.get(pattern.name)
    case 'any':
      return actual
    case 'decimal':
      return actual && asDecimalType(actual)
    case 'array': {
      const element = instantiate(pattern.element, variables, actual?.kind === 'ARRAY' ? actual.element : undefined)
      return element && arrayType(element)
    }
    case 'map': {
      const map = actual?.kind === 'MAP' ? actual : undefined
      const key = instantiate(pattern.key, variables, map?.key)
      const value = instantiate(pattern.value, variables, map?.value)
      return key && value && mapType(key, value)
    }
    case 'struct': {
      const actualFields = actual?.kind === 'STRUCT' ? actual.fields : []
      const fields = pattern.fields.flatMap(({ name, type: field }) => {
        const type = instantiate(field, variables, actualFields.find((other) => other.name === name)?.type)
        return type === undefined ? [] : { name, type }
      })
      return fields.length === pattern.fields.length ? structType(fields) : undefined
    }
    case 'unit':
      return STRING
    case 'lambda':
      return undefined
  }
}

function completeCall<O extends Overload>(
  name: string,
  { overload, parameters, variables }: Candidate<O>,
  values: readonly Argument[],
): Resolution<O> {
  const known = (type: SqlType | undefined): SqlType => {
    if (type !== undefined) return type
    throw new SqlError('ambiguous-call', `The types in ${name}(${formatArguments(values)}) are ambiguous.`, {
      hint: 'Give NULL a type, as in CAST(NULL AS STRING).',
    })
  }
  const types = values.map((value, index) => {
    const pattern = parameters[index]!.type
    if (value.kind === 'value') {
      return known(instantiate(pattern, variables, value.type ?? (pattern.kind === 'any' ? STRING : undefined)))
    }
    if (value.kind === 'unit' || pattern.kind !== 'lambda') return STRING
    const body = value.infer(pattern.parameters.map((parameter) => known(instantiate(parameter, variables))))
    const expected = known(instantiate(pattern.result, variables) ?? body)
    if (pattern.result.kind === 'variable') variables.set(pattern.result.name, expected)
    if (body === undefined || canReturn(body, expected)) return expected
    const problem = `The lambda of ${name} must return ${formatType(expected)}, but it returns ${formatType(body)}.`
    throw new SqlError('invalid-arguments', problem, { hint: 'Add a CAST, so that the types are the same.' })
  })
  const resultType = overload.resultType?.(types) ?? known(instantiate(signatureOf(overload).result, variables))
  return { overload, parameters, types, resultType }
}

/** A sum of decimals has more digits than its operands, so a lambda may return one that is checked for each row. */
function canReturn(body: SqlType, expected: SqlType): boolean {
  if (body.kind === 'DECIMAL' && expected.kind === 'DECIMAL') return body.scale <= expected.scale
  return isSameType(body, expected) || canWiden(body, expected)
}

import type { SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'

export type FunctionKind = 'scalar' | 'aggregate' | 'table'

/** The categories that SHOW FUNCTIONS reports. They have the names of ksqlDB's categories. */
export type FunctionCategory =
  | 'MATHEMATICAL'
  | 'STRING'
  | 'REGULAR EXPRESSION'
  | 'CONDITIONAL'
  | 'ARRAY'
  | 'MAP'
  | 'LAMBDA'
  | 'JSON'
  | 'URL'
  | 'DATE / TIME'
  | 'AGGREGATE'
  | 'TABLE'
  | 'OTHER'

/** The services that a function may use while it runs. */
export interface FunctionEnvironment {
  readonly settings: Readonly<Record<string, string>>
  now(): number
  /** Returns a number from 0 up to but excluding 1. */
  random(): number
}

/** One call of a function in a statement. */
export interface CallSite extends FunctionEnvironment {
  /** The types of the arguments after widening. For a lambda, it is the type of its result. */
  readonly types: readonly SqlType[]
  readonly resultType: SqlType
  /** The values of the parameters that are marked CONST. */
  readonly constants: readonly Value[]
  /** Writes to the processing log. Only aggregates have it. */
  readonly report?: (problem: string) => void
}

/** Computes a result. The parameter types depend on the signature, so each implementation declares its own. */
export type Implementation = (...values: never[]) => Value

/** Folds rows into a state, which is never changed in place. `add` and `remove` receive the arguments that are not CONST. */
export interface Accumulator<State extends Value = Value> {
  init(): State
  add(state: State, ...values: never[]): State
  /** Takes a row back. Only aggregates that can do so work on tables. */
  remove?(state: State, ...values: never[]): State
  /** Combines the states of two session windows. */
  merge(a: State, b: State): State
  result(state: State): Value
}

/** One signature of a function. `signature.ts` describes the notation of parameters and types. */
export interface Overload {
  readonly parameters: string
  /** The type of the result. For a table function, it is the type of one output row. */
  readonly returns: string
  /** Computes the type of the result if `returns` alone does not determine it. */
  readonly resultType?: (types: readonly SqlType[]) => SqlType
  /** Throws a `SqlError` for a call that the signature cannot exclude. It receives the types before widening. */
  readonly check?: (types: readonly (SqlType | undefined)[], constants: readonly Value[]) => void
}

export interface ScalarOverload extends Overload {
  /** Passes null arguments to the implementation. Otherwise any null argument makes the result null. */
  readonly acceptsNulls?: boolean
  /** Returns the implementation for one call site. A table function's implementation returns an array of rows. */
  create(site: CallSite): Implementation
}

export interface AggregateOverload extends Overload {
  readonly supportsTables: boolean
  create(site: CallSite): Accumulator
}

interface Documentation {
  readonly name: string
  readonly description: string
  readonly author?: string | undefined
  readonly version?: string | undefined
  /** The module that defines a user's function. */
  readonly path?: string | undefined
}

export type ScalarDefinition = Documentation & {
  readonly kind: 'scalar' | 'table'
  readonly overloads: readonly ScalarOverload[]
}

export type AggregateDefinition = Documentation & {
  readonly kind: 'aggregate'
  readonly overloads: readonly AggregateOverload[]
}

export type FunctionDefinition = ScalarDefinition | AggregateDefinition

export function scalar(name: string, description: string, ...overloads: ScalarOverload[]): ScalarDefinition {
  return { kind: 'scalar', name, description, overloads }
}

export function aggregate(name: string, description: string, ...overloads: AggregateOverload[]): AggregateDefinition {
  return { kind: 'aggregate', name, description, overloads }
}

/** Declares an overload that returns null if any argument is null. */
export function strict(parameters: string, returns: string, run: Implementation): ScalarOverload {
  return { parameters, returns, create: () => run }
}

/** Declares an overload whose implementation handles null arguments itself. */
export function lenient(parameters: string, returns: string, run: Implementation): ScalarOverload {
  return { parameters, returns, acceptsNulls: true, create: () => run }
}

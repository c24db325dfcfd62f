import type { ArgumentsOf, ConstantsOf, ResultOf } from './javascript-types.ts'

/** The properties that all kinds of user functions have. Several definitions with one name are overloads. */
export interface UserFunctionOptions<P extends readonly string[], R extends string, N extends boolean> {
  /** The name in SQL, in any letter case. */
  readonly name: string
  /** The text that DESCRIBE FUNCTION shows. */
  readonly description?: string
  readonly author?: string
  readonly version?: string
  /**
   * A name and a type for each parameter, such as `'text STRING'`. `'length INT?'` is optional, `'parts STRING...'`
   * collects any number of arguments in an array, and `'CONST size INT'` must be a literal. A single letter such as `T`
   * stands for any one type.
   */
  readonly parameters: P
  /** The SQL type of the result, such as `'ARRAY<STRING>'`. Each result is checked against it. */
  readonly returns: R
  /** Passes null arguments to the function. By default, the function is not called for a row with a null argument. */
  readonly acceptsNulls?: N
}

export interface ScalarFunctionOptions<P extends readonly string[], R extends string, N extends boolean>
  extends UserFunctionOptions<P, R, N> {
  /** Computes the result synchronously. If it throws, the error is logged and the result is null. */
  run(...values: ArgumentsOf<P, N>): ResultOf<R>
}

export interface TableFunctionOptions<P extends readonly string[], R extends string, N extends boolean>
  extends UserFunctionOptions<P, R, N> {
  /** Returns or yields one value for each output row. If it throws, the error is logged and there are no rows. */
  run(...values: ArgumentsOf<P, N>): Iterable<ResultOf<R>> | null | undefined
}

/**
 * The state may consist of JSON values, bigints, dates, bytes, Maps and Sets. Each call receives its own copy, so it
 * may change the state and return it. If a method throws, the query fails and is restarted.
 */
export interface AggregateFunctionOptions<P extends readonly string[], R extends string, N extends boolean, State>
  extends UserFunctionOptions<P, R, N> {
  /** Returns the state of a group without rows. */
  init(...constants: ConstantsOf<P>): State
  add(state: State, ...values: ArgumentsOf<P, N>): NoInfer<State>
  /** Takes a row back. Without it, the aggregate works only on streams. */
  remove?(state: State, ...values: ArgumentsOf<P, N>): NoInfer<State>
  /** Combines the states of two session windows. */
  merge(a: State, b: State, ...constants: ConstantsOf<P>): NoInfer<State>
  result(state: State, ...constants: ConstantsOf<P>): ResultOf<R>
}

type Method = (...values: never[]) => unknown

/** A function that the operator adds to SQL. It is plain data, so a module can also export it as an object literal. */
export type UserFunction = UserFunctionOptions<readonly string[], string, boolean> & {
  /** The module that exports the function. `loadUserFunctions` sets it. */
  readonly path?: string
} & (
    | { readonly kind: 'scalar' | 'table'; readonly run: Method }
    | {
        readonly kind: 'aggregate'
        readonly init: Method
        readonly add: Method
        readonly remove?: Method
        readonly merge: Method
        readonly result: Method
      }
  )

/**
 * Defines a function that computes one value for each row.
 *
 * @example
 * const domainOf = defineScalarFunction({
 *   name: 'DOMAIN_OF',
 *   parameters: ['email STRING'],
 *   returns: 'STRING',
 *   run: (email) => email.split('@')[1],
 * })
 */
export function defineScalarFunction<const P extends readonly string[], R extends string, N extends boolean = false>(
  options: ScalarFunctionOptions<P, R, N>,
): UserFunction {
  return { ...options, kind: 'scalar' } as UserFunction
}

/**
 * Defines a function that turns one row into any number of rows.
 *
 * @example
 * const words = defineTableFunction({
 *   name: 'WORDS',
 *   parameters: ['text STRING'],
 *   returns: 'STRING',
 *   run: (text) => text.match(/\w+/g),
 * })
 */
export function defineTableFunction<const P extends readonly string[], R extends string, N extends boolean = false>(
  options: TableFunctionOptions<P, R, N>,
): UserFunction {
  return { ...options, kind: 'table' } as UserFunction
}

/**
 * Defines a function that folds the rows of a group into one value.
 *
 * @example
 * const product = defineAggregateFunction({
 *   name: 'PRODUCT',
 *   parameters: ['factor DOUBLE'],
 *   returns: 'DOUBLE',
 *   init: () => 1,
 *   add: (state, factor) => state * factor,
 *   merge: (a, b) => a * b,
 *   result: (state) => state,
 * })
 */
export function defineAggregateFunction<
  const P extends readonly string[],
  R extends string,
  State,
  N extends boolean = false,
>(options: AggregateFunctionOptions<P, R, N, State>): UserFunction {
  return { ...options, kind: 'aggregate' } as UserFunction
}

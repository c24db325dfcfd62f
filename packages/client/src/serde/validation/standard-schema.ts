import type { Serde } from '../serde.ts'

/** A validator of zod, Valibot, ArkType or another library that implements Standard Schema. */
export interface StandardSchema<Input = unknown, Output = Input> {
  /** The property through which a library implements Standard Schema. */
  readonly '~standard': {
    /** The name of the validator's library. */
    readonly vendor: string
    /** Checks a value, and returns the result or the issues. */
    readonly validate: (value: unknown) => unknown
    /** Carries the schema's types for the compiler. It need not exist at run time. */
    readonly types?:
      | {
          /** The type that the validator accepts. */
          readonly input: Input
          /** The type that the validator returns. */
          readonly output: Output
        }
      | undefined
  }
}

/** A serde that runs a validator. Producers pass the validator's input, and consumers receive its output. */
export interface ValidatedSerde<Input, Output> extends Serde<Output> {
  /** The validator that checks the values. */
  readonly schema: StandardSchema<Input, Output>
}

export interface Issue {
  readonly message: string
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined
}

export interface Validation {
  readonly value?: unknown
  readonly issues?: readonly Issue[] | undefined
}

export type Later<T> = T | Promise<T>
export type Validate = (value: unknown) => Later<Validation>

/** Continues at once unless there is a promise, so that a synchronous validator costs no promise per record. */
export function andThen<T, Result>(value: Later<T>, next: (value: T) => Later<Result>): Later<Result> {
  return typeof (value as Promise<T> | undefined)?.then === 'function'
    ? (value as Promise<T>).then(next)
    : next(value as T)
}

export function pathOf({ path = [] }: Issue): PropertyKey[] {
  return Array.from(path, (segment) => (typeof segment === 'object' ? segment.key : segment))
}

export type Container = Record<PropertyKey, unknown>

/** Whether JSON has the members of this value, as for an array or an object without `toJSON`. */
export function isContainer(value: unknown): value is Container {
  if (typeof value !== 'object' || value === null || typeof (value as Container).toJSON === 'function') return false
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
}

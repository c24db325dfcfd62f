import type { Serde } from '../serde.ts'

/** A validator of zod, Valibot, ArkType or another library that implements Standard Schema. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly vendor: string
    readonly validate: (value: unknown) => unknown
    readonly types?: { readonly input: Input; readonly output: Output } | undefined
  }
}

/** A serde that runs a validator. Producers pass the validator's input, and consumers receive its output. */
export interface ValidatedSerde<Input, Output> extends Serde<Output> {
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

import { isDeepStrictEqual } from 'node:util'
import { andThen, type Container, isContainer, type Later, type Validate } from './standard-schema.ts'

/**
 * Returns a valid input without the properties that its validator ignores. Standard Schema does not list the declared
 * ones, and one that is missing from the output may have been renamed by a transform. A property is therefore removed only
 * if the output stays the same without it, or if the validator never reads it.
 */
export function removeUndeclared(input: unknown, output: unknown, validate: Validate): Later<unknown> {
  if (!lacksProperties(input, output)) return input
  const reduced = keepShared(input, output)
  return andThen(validate(reduced), ({ value, issues }) => {
    if (issues === undefined && isPlainData(output) && isDeepStrictEqual(value, output)) return reduced
    return removeUnread(input, validate, true)
  })
}

/**
 * Returns a valid input without the properties that its validator never reads.
 *
 * @param readsOutput Whether the properties of the output count as read. A validator can pass an object on without looking at all of it.
 */
export function removeUnread(input: unknown, validate: Validate, readsOutput: boolean): Later<unknown> {
  const reads: Reads = new Map()
  return andThen(validate(watchReads(input, reads)), (watched) => {
    if (watched.issues !== undefined) throw new TypeError('the validator rejects a copy of the value: pass plain data')
    if (readsOutput) readAll(watched.value, new Set())
    return keepRead(input, reads)
  })
}

function lacksProperties(input: unknown, output: unknown): boolean {
  if (input === output || !isContainer(input)) return false
  if (!isContainer(output)) return true
  return Object.keys(input).some((key) => !Object.hasOwn(output, key) || lacksProperties(input[key], output[key]))
}

function keepShared(input: unknown, output: unknown): unknown {
  if (!isContainer(input)) return input
  const other = isContainer(output) ? output : {}
  return copyMembers(
    input,
    (key) => Object.hasOwn(other, key),
    (key) => keepShared(input[key], other[key]),
  )
}

/** Whether a comparison sees all of a value. An instance of a class may have private fields. */
function isPlainData(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return true
  const className = Object.getPrototypeOf(value)?.constructor?.name ?? 'Object'
  return ['Object', 'Array', 'Date'].includes(className) && Object.values(value).every(isPlainData)
}

type Reads = Map<object, Set<PropertyKey>>

function watchReads(input: unknown, reads: Reads): unknown {
  if (!isContainer(input)) return input
  const copy = copyMembers(
    input,
    () => true,
    (key) => watchReads(input[key], reads),
  )
  if (Array.isArray(copy)) return copy
  return new Proxy(copy as Container, {
    get(target, key) {
      // Asynchronous validators test every value for being a promise.
      if (typeof key === 'string' && (key !== 'then' || key in target))
        reads.set(input, (reads.get(input) ?? new Set()).add(key))
      return target[key]
    },
  })
}

function readAll(value: unknown, seen: Set<unknown>): void {
  if (typeof value !== 'object' || value === null || seen.has(value)) return
  seen.add(value)
  for (const member of value instanceof Map || value instanceof Set ? value.values() : Object.values(value))
    readAll(member, seen)
}

/** An object that the validator has not looked into is a value of any shape, and stays whole. */
function keepRead(input: unknown, reads: Reads): unknown {
  if (!isContainer(input)) return input
  return copyMembers(
    input,
    (key) => reads.get(input)?.has(key) ?? true,
    (key) => keepRead(input[key], reads),
  )
}

/** Copies all items of an array, or some properties of an object. */
function copyMembers(
  value: Container,
  isKept: (key: string) => boolean,
  copy: (key: string | number) => unknown,
): object {
  if (Array.isArray(value)) return Array.from(value, (_, index) => copy(index))
  return Object.fromEntries(
    Object.keys(value)
      .filter(isKept)
      .map((key) => [key, copy(key)]),
  )
}

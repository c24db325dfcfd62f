// Plain results of users' functions are used without a promise, which would cost more than processing most records.
import type { MaybePromise } from '@ottla/protocol'

export type { MaybePromise }

export function isPromise<T>(value: MaybePromise<T>): value is Promise<T> {
  // Rows and bytes are ruled out by their type, which is much faster than looking for a property in objects of many shapes.
  if (typeof value !== 'object' || value === null || Array.isArray(value) || ArrayBuffer.isView(value)) return false
  return typeof (value as { then?: unknown }).then === 'function'
}

/** Calls `next` with the value: immediately, or when the promise resolves. */
export function whenReady<T, R>(value: MaybePromise<T>, next: (value: T) => MaybePromise<R>): MaybePromise<R> {
  return isPromise(value) ? value.then(next) : next(value)
}

/** Calls `act` for each item in turn, waiting for any promise before the next item. */
export function inOrder<T>(items: Iterable<T>, act: (item: T) => MaybePromise<void>): MaybePromise<void> {
  if (Array.isArray(items)) return inOrderWith(items as T[], act, apply)
  const iterator = items[Symbol.iterator]()
  for (let item = iterator.next(); !item.done; item = iterator.next()) {
    const acted = act(item.value)
    if (isPromise(acted)) return acted.then(() => inOrder({ [Symbol.iterator]: () => iterator }, act))
  }
}

// The functions below take the `state` that a closure would hold, and use `bind` for promises. A function that contains
// a closure allocates its scope at each call.

/** Like `whenReady`, for code that runs for each record. */
export function continueWith<T, S, R>(
  value: MaybePromise<T>,
  state: S,
  next: (state: S, value: T) => MaybePromise<R>,
): MaybePromise<R> {
  return isPromise(value) ? value.then(next.bind(undefined, state)) : next(state, value)
}

/** Like `inOrder`, for code that runs for each record. */
export function inOrderWith<T, S>(
  items: readonly T[],
  state: S,
  act: (state: S, item: T) => MaybePromise<void>,
  start = 0,
): MaybePromise<void> {
  for (let index = start; index < items.length; index++) {
    const acted = act(state, items[index]!)
    if (isPromise(acted)) return acted.then((inOrderWith<T, S>).bind(undefined, items, state, act, index + 1))
  }
}

function apply<T>(act: (item: T) => MaybePromise<void>, item: T): MaybePromise<void> {
  return act(item)
}

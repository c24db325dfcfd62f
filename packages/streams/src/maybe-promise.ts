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
  if (Array.isArray(items)) return inOrderFrom(items as T[], 0, act)
  const iterator = items[Symbol.iterator]()
  for (let item = iterator.next(); !item.done; item = iterator.next()) {
    const acted = act(item.value)
    if (isPromise(acted)) return acted.then(() => inOrder({ [Symbol.iterator]: () => iterator }, act))
  }
}

function inOrderFrom<T>(items: readonly T[], start: number, act: (item: T) => MaybePromise<void>): MaybePromise<void> {
  for (let index = start; index < items.length; index++) {
    const acted = act(items[index]!)
    if (isPromise(acted)) return acted.then(() => inOrderFrom(items, index + 1, act))
  }
}

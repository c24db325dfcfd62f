import { inOrder, isPromise, type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { Processor } from '../processor.ts'
import { StreamRecord } from '../record.ts'
import { operator } from './operator.ts'

/** A function of a record's value and, optionally, its key. It may be asynchronous. */
export type ValueMapper<K, V, R> = (value: V, key: K) => MaybePromise<R>

/** A function of a record's key and value, typically to compute a new key. It may be asynchronous. */
export type KeyValueMapper<K, V, R> = (key: K, value: V) => MaybePromise<R>

/** A key and a value. */
export type Pair<K, V> = readonly [key: K, value: V]

export function filtering<K, V>(predicate: ValueMapper<K, V, boolean>, isWanted: boolean): Processor<K, V, K, V> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>, fits: boolean) =>
      Boolean(fits) === isWanted ? context.forward(record) : undefined
    return (record) => {
      const result = predicate(record.value, record.key)
      return isPromise(result) ? resume(result, record, next) : next(record, result)
    }
  })
}

export function mappingValues<K, V, V2>(mapper: ValueMapper<K, V, V2>): Processor<K, V, K, V2> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>, value: V2) => context.forward(record.withValue(value))
    return (record) => {
      const result = mapper(record.value, record.key)
      return isPromise(result) ? resume(result, record, next) : next(record, result)
    }
  })
}

export function mappingToMany<K, V, V2>(mapper: ValueMapper<K, V, Iterable<V2>>): Processor<K, V, K, V2> {
  return operator(
    (context) => (record) =>
      whenReady(mapper(record.value, record.key), (values) =>
        inOrder(values, (value) => context.forward(record.withValue(value))),
      ),
  )
}

export function selectingKey<K, V, K2>(mapper: KeyValueMapper<K, V, K2>): Processor<K, V, K2, V> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>, key: K2) => context.forward(record.withKey(key))
    return (record) => {
      const result = mapper(record.key, record.value)
      return isPromise(result) ? resume(result, record, next) : next(record, result)
    }
  })
}

export function mapping<K, V, K2, V2>(mapper: KeyValueMapper<K, V, Pair<K2, V2>>): Processor<K, V, K2, V2> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>, pair: Pair<K2, V2>) => context.forward(withPair(record, pair))
    return (record) => {
      const result = mapper(record.key, record.value)
      return isPromise(result) ? resume(result, record, next) : next(record, result)
    }
  })
}

export function mappingToPairs<K, V, K2, V2>(
  mapper: KeyValueMapper<K, V, Iterable<Pair<K2, V2>>>,
): Processor<K, V, K2, V2> {
  return operator(
    (context) => (record) =>
      whenReady(mapper(record.key, record.value), (pairs) =>
        inOrder(pairs, (pair) => context.forward(withPair(record, pair))),
      ),
  )
}

/** Creates a processor that calls a function for each record before forwarding it. */
export function peeking<K, V>(look: ValueMapper<K, V, void>): Processor<K, V, K, V> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>) => context.forward(record)
    return (record) => {
      const result = look(record.value, record.key)
      return isPromise(result) ? resume(result, record, next) : next(record)
    }
  })
}

export function passingOn<K, V>(): Processor<K, V, K, V> {
  return operator((context) => (record) => context.forward(record))
}

/** Creates a processor that forwards a record to the child of the first matching predicate, or drops it. */
export function branching<K, V>(
  branches: readonly { readonly child: string; readonly predicate: ValueMapper<K, V, boolean> }[],
): Processor<K, V, K, V> {
  return operator((context) => {
    const offer = (record: StreamRecord<K, V>, index: number): MaybePromise<void> => {
      const branch = branches[index]
      if (branch === undefined) return
      return whenReady(branch.predicate(record.value, record.key), (fits) =>
        fits ? context.forward(record, branch.child) : offer(record, index + 1),
      )
    }
    return (record) => offer(record, 0)
  })
}

/**
 * Calls `next` when the promise of a user function resolves. The most common operators use this instead of `whenReady`,
 * which needs a closure for each record even if the function is synchronous.
 */
function resume<R, T>(
  result: Promise<T>,
  record: R,
  next: (record: R, result: T) => MaybePromise<void>,
): Promise<void> {
  return result.then((ready) => next(record, ready))
}

function withPair<K, V>(record: StreamRecord<unknown, unknown>, [key, value]: Pair<K, V>): StreamRecord<K, V> {
  return new StreamRecord(key, value, record.timestamp, record.headers)
}

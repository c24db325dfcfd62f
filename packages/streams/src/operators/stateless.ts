import { continueWith, inOrder, type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { FixedKeyProcessor, Processor } from '../processor.ts'
import { StreamRecord } from '../record.ts'
import { InlineOperator } from './inline-operator.ts'
import { operator } from './operator.ts'

/** A function of a record's value and, optionally, its key. It may be asynchronous. */
export type ValueMapper<K, V, R> = (value: V, key: K) => MaybePromise<R>

/** A function of a record's key and value, typically to compute a new key. It may be asynchronous. */
export type KeyValueMapper<K, V, R> = (key: K, value: V) => MaybePromise<R>

/** A key and a value. */
export type Pair<K, V> = readonly [key: K, value: V]

export function filtering<K, V>(predicate: ValueMapper<K, V, boolean>, isWanted: boolean): Processor<K, V, K, V> {
  return new InlineOperator(isWanted ? 'keep' : 'drop', predicate)
}

export function mappingValues<K, V, V2>(mapper: ValueMapper<K, V, V2>): Processor<K, V, K, V2> {
  return new InlineOperator('value', mapper)
}

/** Creates a processor for `processValues` that is as fast as `mapValues`, and also passes the record's timestamp. */
export function timedValueMapper<K, V, V2>(
  mapper: (value: V, key: K, timestamp: number) => MaybePromise<V2>,
): FixedKeyProcessor<K, V, V2> {
  return new InlineOperator('timed value', mapper as (value: V, key: K) => unknown) as never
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
  return new InlineOperator('key', (value: V, key: K) => mapper(key, value))
}

export function mapping<K, V, K2, V2>(mapper: KeyValueMapper<K, V, Pair<K2, V2>>): Processor<K, V, K2, V2> {
  return operator((context) => {
    const next = (record: StreamRecord<K, V>, pair: Pair<K2, V2>) => context.forward(withPair(record, pair))
    return (record) => continueWith(mapper(record.key, record.value), record, next)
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
  return new InlineOperator('none', look)
}

export function passingOn<K, V>(): Processor<K, V, K, V> {
  return new InlineOperator('none')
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

function withPair<K, V>(record: StreamRecord<unknown, unknown>, [key, value]: Pair<K, V>): StreamRecord<K, V> {
  return new StreamRecord(key, value, record.timestamp, record.headers)
}

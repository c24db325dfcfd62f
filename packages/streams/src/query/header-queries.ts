import { SerdeStore } from '../state/serde-store.ts'
import type { AggregationWithHeaders, ValueAndTimestamp, ValueTimestampHeaders } from '../state/value-form.ts'
import { SerdeSessionStore } from '../state/windows/session-store.ts'
import type { Windowed } from '../windowed.ts'
import {
  type KeyQueryOptions,
  type KeyRange,
  type Query,
  type TimeRange,
  timestampedKeyQuery,
  timestampedRangeQuery,
  windowRangeQuery,
} from './queries.ts'

/** An entry of a store with its key, timestamp and headers. */
export interface ReadOnlyRecord<K, V> extends ValueTimestampHeaders<V> {
  /** The key of the record. */
  readonly key: K
}

/** Like `timestampedKeyQuery`, for a store with headers. */
export function timestampedKeyWithHeadersQuery<K, V>(
  key: K,
  options?: KeyQueryOptions,
): Query<ReadOnlyRecord<K, V> | null> {
  return withHeaders(
    'TimestampedKeyWithHeadersQuery',
    timestampedKeyQuery<K, V>(key, options),
    (entry) => entry && toRecord(key, entry),
  )
}

/** Like `timestampedRangeQuery`, for a store with headers. */
export function timestampedRangeWithHeadersQuery<K, V>(range?: KeyRange<K>): Query<Iterable<ReadOnlyRecord<K, V>>> {
  return withHeaders('TimestampedRangeWithHeadersQuery', timestampedRangeQuery<K, V>(range), function* (entries) {
    for (const [key, entry] of entries) yield toRecord(key, entry)
  })
}

/** Like `windowKeyQuery`, for a window store with headers. */
export function timestampedWindowKeyWithHeadersQuery<K, V>(
  key: K,
  range?: TimeRange,
): Query<Iterable<ReadOnlyRecord<Windowed<K>, V>>> {
  if (key === null || key === undefined) throw new TypeError('the key of a query cannot be null')
  const query = timestampedWindowRangeWithHeadersQuery<K, V>({ ...range, key })
  return {
    type: 'TimestampedWindowKeyWithHeadersQuery',
    run: (store) => (store instanceof SerdeSessionStore ? undefined : query.run(store)),
  }
}

/** Like `windowRangeQuery`, for a store with headers. The timestamp of a session is its end. */
export function timestampedWindowRangeWithHeadersQuery<K, V>(
  range?: TimeRange &
    KeyRange<K> & {
      /** The only key to read, in place of `lower` and `upper`. */
      readonly key?: K
    },
): Query<Iterable<ReadOnlyRecord<Windowed<K>, V>>> {
  return withHeaders('TimestampedWindowRangeWithHeadersQuery', windowRangeQuery(range), function* (entries, store) {
    for (const [key, entry] of entries) {
      if (store instanceof SerdeSessionStore) {
        const session = store.headers === 'stored' ? entry : { aggregation: entry, headers: [] }
        const { aggregation: value, headers } = session as AggregationWithHeaders<V>
        yield { key, value, timestamp: key.window.endMs, headers }
      } else yield toRecord(key, entry as ValueAndTimestamp<V>)
    }
  })
}

function withHeaders<R, T>(type: string, query: Query<R>, convert: (result: R, store: object) => T): Query<T> {
  return {
    type,
    run(store) {
      const result = store instanceof SerdeStore && store.headers !== undefined ? query.run(store) : undefined
      return result === undefined ? undefined : convert(result, store)
    },
  }
}

function toRecord<K, V>(key: K, entry: ValueAndTimestamp<V>): ReadOnlyRecord<K, V> {
  return { key, headers: [], ...entry }
}

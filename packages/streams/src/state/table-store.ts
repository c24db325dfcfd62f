import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../maybe-promise.ts'
import type { Change } from '../record.ts'
import type { StateStore } from './state-store.ts'
import type { ValueAndTimestamp } from './value-form.ts'

/** The outcome of writing a value to a table's store. */
export type PutOutcome =
  | 'latest'
  /** The value was inserted into the history, before a newer version. */
  | 'older'
  /** The value is older than the store's history retention, and was dropped. */
  | 'rejected'

export interface TableChange<K, V> extends Change<V> {
  readonly key: K
  readonly timestamp: number
  readonly headers: RecordHeader[]
}

/** A table's record cache, as seen by a join that reads the table. */
export interface TableCache<K> {
  /** Returns a string that is equal for equal keys. */
  idOf(key: K): string
  /** Returns whether the key has an update that has not been forwarded downstream yet. */
  holdsBack(key: K): boolean
}

/** The interface that tables and aggregates use for any kind of store. */
export interface TableStore<K, V> extends StateStore {
  /** True if the cache forwards updates when it flushes, so the writing operator must not forward them. */
  readonly isCached: boolean
  /** True if the store keeps past versions that can be read by timestamp. */
  readonly isVersioned: boolean
  readonly cache?: TableCache<K> | undefined
  read(key: K): ValueAndTimestamp<V> | null
  /** Like `read`, for a join, which reads a key many times between its writes. */
  lookUp?(key: K): ValueAndTimestamp<V> | null
  readAt?(key: K, timestamp: number): ValueAndTimestamp<V> | null
  write(key: K, value: V | null, timestamp: number): PutOutcome
  /** Sets the listener for the changes that the cache flushes. If `needsOldValues` is false, their old values are null. */
  whenSentOn(listener: (change: TableChange<K, V>) => MaybePromise<void>, needsOldValues?: boolean): void
}

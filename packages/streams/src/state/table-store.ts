import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../maybe-promise.ts'
import type { Change } from '../record.ts'
import type { StateStore } from './state-store.ts'
import type { ValueAndTimestamp } from './value-form.ts'

/** What became of a value that a table put into its store. */
export type PutOutcome =
  | 'latest'
  /** Sorted in behind a newer one. */
  | 'older'
  /** Older than what the store remembers. */
  | 'refused'

export interface TableChange<K, V> extends Change<V> {
  readonly key: K
  readonly timestamp: number
  readonly headers: RecordHeader[]
}

/** The cache of a table, as a join that reads the table sees it. */
export interface TableCache<K> {
  /** A string that is equal for equal keys. */
  idOf(key: K): string
  /** Whether the value of the key has changed without the steps after the table having been told. */
  holdsBack(key: K): boolean
}

/** What tables and aggregates keep their values in, whatever kind of store it is. */
export interface TableStore<K, V> extends StateStore {
  /** Changes go on only with the next commit; the operator that wrote them does not forward them. */
  readonly isCached: boolean
  /** Versions of each value, which can be asked for by time. */
  readonly isVersioned: boolean
  readonly cache?: TableCache<K> | undefined
  read(key: K): ValueAndTimestamp<V> | null
  readAt?(key: K, timestamp: number): ValueAndTimestamp<V> | null
  write(key: K, value: V | null, timestamp: number): PutOutcome
  whenSentOn(listener: (change: TableChange<K, V>) => MaybePromise<void>): void
}

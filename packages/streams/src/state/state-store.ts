import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../maybe-promise.ts'
import type { RecordMetadata } from '../record.ts'
import type { StoreUsage } from './store-usage.ts'

/** What a store takes from the record that is being worked on. */
export interface RecordContext {
  readonly timestamp: number
  readonly headers: RecordHeader[]
  readonly metadata: RecordMetadata | undefined
  /** A copy of the input record's key and value. It is made only if an exception handler or a dead letter may need it. */
  readonly sourceBytes?: { readonly key: Uint8Array | null; readonly value: Uint8Array | null } | undefined
}

/** What a store learns from its task. */
export interface StoreContext {
  readonly record: RecordContext
  /** Like `record`, but does not copy `sourceBytes`. For callers that do not keep the context. */
  readonly recordWithoutSource?: RecordContext
  /** The name of the topic for the changes of a store, which its serdes are told as well. */
  changelogTopic(store: string): string
  /** Writes to that topic. */
  log(store: string, record: ChangelogRecord): void
  /** Has `act` work for another record than the present one. */
  runFor(record: RecordContext, act: () => MaybePromise<void>): MaybePromise<void>
  /** The task does not go on to the next record before. */
  waitFor(work: Promise<void>): void
  /** Room that all caches of the task have together. */
  readonly cacheRoom: CacheRoom
  /** For the latencies of a store. Without it they are not measured. */
  readonly monotonicMs?: (() => number) | undefined
}

export interface ChangelogRecord {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
  /** Undefined where the producer's clock counts. */
  readonly timestamp: number | undefined
  readonly headers: RecordHeader[]
}

/** Counts the bytes that caches hold back until the next commit. */
export interface CacheRoom {
  readonly maxBytes: number
  usedBytes: number
}

export interface StateStore {
  readonly name: string
  readonly isPersistent: boolean
  init(context: StoreContext): void
  /** Runs after the restore and before the first record. Serdes load their schemas here. */
  prepare?(): MaybePromise<void>
  /** Sends on what a cache holds back. */
  flush(): MaybePromise<void>
  close(): void
  /** Takes a record of the changelog back in. */
  restore(record: ChangelogRecord): void
  usage?(): StoreUsage
}

/** A write to a store. `key` is a `Windowed` in window and session stores, and `entry` is null for a deletion. */
export interface StoreWrite {
  readonly key: unknown
  readonly entry: unknown
}

/** Gets a function that decodes the write, so that a watcher can handle a failing serde itself. */
export type StoreWatcher = (read: () => StoreWrite) => void

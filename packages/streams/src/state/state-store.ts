import type { SerdeContext } from '@ottla/client'
import { contextOf } from '@ottla/client/internal'
import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../maybe-promise.ts'
import type { RecordMetadata } from '../record.ts'
import type { StoreUsage } from './store-usage.ts'

/** The context of the current record, as stores and caches keep it. */
export interface RecordContext {
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: RecordHeader[]
  /** The topic, partition and offset of the input record, or `undefined` if there is none. */
  readonly metadata: RecordMetadata | undefined
  /** A copy of the input record's key and value. It is made only if an exception handler or a dead letter may need it. */
  readonly sourceBytes?:
    | {
        /** The serialized key. */
        readonly key: Uint8Array | null
        /** The serialized value, or null for a tombstone. */
        readonly value: Uint8Array | null
      }
    | undefined
}

/** The services that a task provides to its stores. */
export interface StoreContext {
  /** The record that is being processed. */
  readonly record: RecordContext
  /** Like `record`, but does not copy `sourceBytes`. For callers that do not keep the context. */
  readonly recordWithoutSource?: RecordContext
  /** Like `record`, but it may change with the next record, so copy the fields that you keep. */
  readonly liveRecord?: RecordContext
  /** Returns the name of a store's changelog topic, which is also passed to its serdes. */
  changelogTopic(store: string): string
  /** Writes a record to a store's changelog. */
  log(store: string, record: ChangelogRecord): void
  /** Reports the current record as late, because a store has ignored a write for a time that has expired. */
  reportExpired?(store: string, timestamp: number, isVersioned?: boolean): void
  /** Reports a change that is not logged at once. If its record becomes a dead letter, the task must undo it. */
  noteWrite?(): void
  /** True if `json()` must reject a value that JSON cannot hold. */
  readonly strictJson?: boolean
  /** True if a registry serde must reject a value that it would cut. */
  readonly strictSchemas?: boolean
  /** Logs a warning. */
  warn?(message: string): void
  /** Runs `act` in the context of another record than the current one. */
  runFor(record: RecordContext, act: () => MaybePromise<void>): MaybePromise<void>
  /** Makes the task wait for this promise before it processes the next record. */
  waitFor(work: Promise<void>): void
  /** The memory budget shared by all caches of the task. */
  readonly cacheRoom: CacheRoom
  /** The clock for store latencies. Without it, they are not measured. */
  readonly monotonicMs?: (() => number) | undefined
}

/** Returns the context in which a store serializes its values. */
export function valueContextOf(topic: string, context: StoreContext | undefined): SerdeContext {
  return contextOf(topic, 'value', context)
}

/** A serialized record of a store's changelog. A null value is a deletion. */
export interface ChangelogRecord {
  /** The serialized key. */
  readonly key: Uint8Array
  /** The serialized value, or null for a tombstone. */
  readonly value: Uint8Array | null
  /** The record's timestamp. If undefined, the producer uses the current time. */
  readonly timestamp: number | undefined
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: RecordHeader[]
}

/** The limit and current size of a task's record caches. */
export interface CacheRoom {
  /** The size that the caches may have together, in bytes. */
  readonly maxBytes: number
  /** Their current size, in bytes. */
  usedBytes: number
  /** The size of the table entries that are kept for joins, to which `maxBytes` applies separately. */
  lookupBytes?: number
}

/** The lifecycle methods of every state store. Implement it to write a custom store. */
export interface StateStore {
  /** The name of the store. */
  readonly name: string
  /** Whether the store keeps its data on disk. */
  readonly isPersistent: boolean
  /** Called once, before the store is restored or used. */
  init(context: StoreContext): void
  /** Called after restoration and before the first record, so that serdes can load their schemas. */
  prepare?(): MaybePromise<void>
  /** Flushes cached changes. Called before each commit. */
  flush(): MaybePromise<void>
  /** Releases the store's resources when its task closes. */
  close(): void
  /** Applies a changelog record during restoration. */
  restore(record: ChangelogRecord): void
  /** Returns the counters for the store's metrics. */
  usage?(): StoreUsage
}

/** A write to a store. `key` is a `Windowed` in window and session stores, and `entry` is null for a deletion. */
export interface StoreWrite {
  /** The key that was written. */
  readonly key: unknown
  /** The new entry, or null for a deletion. */
  readonly entry: unknown
}

/**
 * Observes writes to a store. It receives a function that decodes the write, so that it can handle serde errors itself.
 */
export type StoreWatcher = (read: () => StoreWrite) => void

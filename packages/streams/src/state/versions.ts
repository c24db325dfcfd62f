import { allocate, copyBytes, readInt64, writeInt64 } from '../bytes.ts'
import { ExpiringRows, type ExpiryLimit } from './rows/expiring-rows.ts'
import type { RowKey, RowTable } from './rows/rows.ts'
import { int32Bytes, LATEST, TIME_SIZE, timeAt, timeBytes } from './time-key.ts'

/** A serialized value of a key, valid from `timestamp` until just before `validTo`. */
export interface Version {
  readonly timestamp: number
  /** The timestamp of the next version, or undefined for the latest version. */
  readonly validTo: number | undefined
  readonly value: Uint8Array | null
}

/**
 * The result of adding a version: it is the latest, it is too old and was dropped, or it is valid until a later
 * version.
 */
export type VersionPlace =
  | 'newest'
  | 'tooOld'
  | {
      /** The timestamp of the next version, in milliseconds since 1970. */
      readonly validTo: number
    }

/** A stored version starts with the timestamp and a byte that says whether a value follows. */
const HEADER_SIZE = TIME_SIZE + 1

/**
 * The versions of all keys in a versioned store. The latest version of a key is stored separately from its older
 * versions. Older versions are keyed and expired by their end time, so the cost of a write does not depend on the
 * length of the history.
 */
export class Versions {
  readonly #newest: RowTable
  readonly #older: ExpiringRows

  constructor(historyMs: number, open: (part: string) => RowTable, expiry?: ExpiryLimit) {
    this.#newest = open(`${historyMs}/newest`)
    this.#older = new ExpiringRows({ retentionMs: historyMs, timeOf: endOf, open, expiry })
  }

  get newestRows(): Pick<RowTable, 'range'> {
    return this.#newest
  }

  newest(key: RowKey): Version | undefined {
    const row = this.#newest.get(key)
    return row === undefined ? undefined : decode(row, undefined)
  }

  /** Returns the version valid at a time. Before the history retention, only the latest version can match. */
  at(key: RowKey, timestamp: number): Version | undefined {
    const version = timestamp < this.#older.expiredBefore ? this.newest(key) : this.#firstEndingAfter(key, timestamp)
    return version !== undefined && version.timestamp <= timestamp ? version : undefined
  }

  /** Iterates over the versions of a key that end after a time, oldest first. */
  *endingAfter(key: RowKey, timestamp: number): Iterable<Version> {
    const range = { from: olderKey(key, timestamp + 1), to: olderKey(key, LATEST), fromMs: timestamp + 1 }
    for (const [rowKey, row] of this.#older.range(range)) yield decode(row, endOf(rowKey))
    const newest = this.newest(key)
    if (newest !== undefined) yield newest
  }

  put(key: RowKey, value: Uint8Array | null, timestamp: number): VersionPlace {
    this.#older.advanceTo(timestamp)
    if (timestamp < this.#older.expiredBefore) return 'tooOld'
    const next = this.#firstEndingAfter(key, timestamp)
    if (next !== undefined && next.timestamp < timestamp) {
      this.#older.set(olderKey(key, timestamp), encode(next.timestamp, next.value))
    }
    const validTo = next !== undefined && next.timestamp > timestamp ? next.timestamp : next?.validTo
    if (validTo !== undefined) this.#older.set(olderKey(key, validTo), encode(timestamp, value))
    else if (value !== null) this.#newest.set(key, encode(timestamp, value))
    else this.#deleteNewest(key, timestamp)
    return validTo === undefined ? 'newest' : { validTo }
  }

  /** Sets the latest version of a key, even if it is older than the history retention. */
  restoreNewest(key: RowKey, value: Uint8Array | null, timestamp: number): void {
    if (value === null) this.#newest.delete(key)
    else this.#newest.set(key, encode(timestamp, value))
  }

  close(): void {
    this.#newest.close()
    this.#older.close()
  }

  /**
   * Deletes a key's latest version. It also makes sure that an older version ends at the deletion time, because a late
   * value from before the deletion would otherwise become the latest version.
   */
  #deleteNewest(key: RowKey, timestamp: number): void {
    const boundary = olderKey(key, timestamp)
    this.#newest.delete(key)
    if (this.#older.get(boundary) === undefined) this.#older.set(boundary, encode(timestamp, null))
  }

  #firstEndingAfter(key: RowKey, timestamp: number): Version | undefined {
    const newest = this.newest(key)
    if (timestamp >= (newest?.timestamp ?? this.#older.seen)) return newest
    const [first] = this.endingAfter(key, timestamp)
    return first
  }
}

function olderKey(key: RowKey, validTo: number): RowKey {
  return int32Bytes(key.length) + key + timeBytes(validTo)
}

function endOf(rowKey: RowKey): number {
  return timeAt(rowKey, rowKey.length - TIME_SIZE)
}

function encode(timestamp: number, value: Uint8Array | null): Uint8Array {
  const row = allocate(HEADER_SIZE + (value?.length ?? 0))
  writeInt64(row, 0, timestamp)
  row[TIME_SIZE] = value === null ? 0 : 1
  if (value !== null) copyBytes(value, row, HEADER_SIZE)
  return row
}

function decode(row: Uint8Array, validTo: number | undefined): Version {
  return { timestamp: readInt64(row, 0), validTo, value: row[TIME_SIZE] === 0 ? null : row.subarray(HEADER_SIZE) }
}

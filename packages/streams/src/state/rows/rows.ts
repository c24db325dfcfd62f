import { Buffer } from 'node:buffer'
import { bufferOf } from '@ottla/platform'
import { writeLatin1 } from '../../bytes.ts'

/**
 * A binary key as a string with one character per byte. Strings sort in the same order, and are faster to compare and
 * hash.
 */
export type RowKey = string

/** A sorted map of binary keys and values, which underlies every kind of store. */
export interface Rows {
  /** The number of rows. */
  readonly size: number
  /** Returns the value of a key, or `undefined` if it has none. */
  get(key: RowKey): Uint8Array | undefined
  /** Stores a copy of the value. */
  set(key: RowKey, value: Uint8Array): void
  /**
   * Like `set`, for a change that is still in the record cache and will be written with `set` when the cache is
   * flushed. Unlike `set`, it never causes other entries to expire.
   */
  stage?(key: RowKey, value: Uint8Array): void
  /** Removes a key. */
  delete(key: RowKey): void
  /** Iterates over a key range. `from` is inclusive, `to` is exclusive, and an omitted bound is open. */
  range(bounds: RowRange): Iterable<readonly [RowKey, Uint8Array]>
  /** Releases the rows' memory and files. */
  close(): void
}

/** A sorted map of binary keys and values that is saved and deleted as a unit. */
export interface RowTable extends Rows {
  /**
   * Numbers that a store needs again after a restart, such as its stream time. They are saved with the store's entries.
   */
  readonly marks: Record<string, number>
  /** Frees the entries before a key, which the caller will neither read nor write again. Some may stay until later. */
  discardBefore?(key: RowKey): void
  /** Deletes the table. It must not be used afterwards. */
  drop(): void
}

export interface RowRange {
  /** The key at which the range begins. Without it, that side is open. */
  readonly from?: RowKey | undefined
  /** The key at which the range ends. Without it, that side is open. */
  readonly to?: RowKey | undefined
  /** Whether the rows come in descending order. */
  readonly isReverse?: boolean | undefined
  /** `fromMs` and `toMs` limit the result to an inclusive time range, for entries that have a timestamp. */
  readonly fromMs?: number | undefined
  /** The end of the range, inclusive, in milliseconds since 1970. */
  readonly toMs?: number | undefined
}

export function isInRange(key: RowKey, { from, to }: RowRange): boolean {
  return (from === undefined || key >= from) && (to === undefined || key < to)
}

export function toRowKey(bytes: Uint8Array): RowKey {
  // Most keys that are not strings are 64-bit numbers, for which a native call costs several times as much.
  if (bytes.length === 8)
    return String.fromCharCode(bytes[0]!, bytes[1]!, bytes[2]!, bytes[3]!, bytes[4]!, bytes[5]!, bytes[6]!, bytes[7]!)
  return bufferOf(bytes).toString('latin1')
}

export function fromRowKey(key: RowKey): Buffer {
  const bytes = Buffer.allocUnsafe(key.length)
  writeLatin1(key, bytes, 0)
  return bytes
}

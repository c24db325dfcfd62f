import { writeLatin1 } from '../../bytes.ts'

/** A key of bytes as text, a character for each byte: engines compare and hash text faster than bytes, in the same order. */
export type RowKey = string

/** Rows in the order of their keys' unsigned bytes: what stores of all kinds keep their entries in. */
export interface Rows {
  readonly size: number
  get(key: RowKey): Uint8Array | undefined
  /** Copies the value. */
  set(key: RowKey, value: Uint8Array): void
  /** Like `set`, for a change that a cache will `set` again. It makes no other row expire. */
  stage?(key: RowKey, value: Uint8Array): void
  delete(key: RowKey): void
  /** `from` is in the range, `to` is not; an end that is left out is open. */
  range(bounds: RowRange): Iterable<readonly [RowKey, Uint8Array]>
  close(): void
}

/** Rows that are saved and deleted as a unit. */
export interface RowTable extends Rows {
  /** Numbers that a store needs again after a restart, such as its stream time. They are saved with the rows. */
  readonly marks: Record<string, number>
  /** Deletes the table. It must not be used afterwards. */
  drop(): void
}

export interface RowRange {
  readonly from?: RowKey | undefined
  readonly to?: RowKey | undefined
  readonly isReverse?: boolean | undefined
  /** Limit the times of rows that have one. Both ends are included. */
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
}

export function isInRange(key: RowKey, { from, to }: RowRange): boolean {
  return (from === undefined || key >= from) && (to === undefined || key < to)
}

export function toRowKey(bytes: Uint8Array): RowKey {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1')
}

export function fromRowKey(key: RowKey): Buffer {
  const bytes = Buffer.allocUnsafe(key.length)
  writeLatin1(key, bytes, 0)
  return bytes
}

import { readInt32 } from '../bytes.ts'
import type { RowKey } from './rows/rows.ts'

export const TIME_SIZE = 8
const SEQUENCE_SIZE = 4

/** The largest timestamp used in lookups. */
export const LATEST = Number.MAX_SAFE_INTEGER

/** Encodes a timestamp as eight bytes that sort by time. Negative values become zero. */
export function timeBytes(ms: number): RowKey {
  const time = Math.max(0, ms)
  return int32Bytes(Math.floor(time / 2 ** 32)) + int32Bytes(time >>> 0)
}

export function timeAt(key: RowKey, position: number): number {
  return int32At(key, position) * 2 ** 32 + int32At(key, position + 4)
}

/** Builds the stored key of a window: key, window start, and a sequence number that separates duplicates. */
export function windowRowKey(key: RowKey, startMs: number, sequence = 0): RowKey {
  const time = Math.max(0, startMs)
  const high = Math.floor(time / 2 ** 32)
  // One call builds a flat string, whereas concatenating the parts would build a tree that each use must flatten. Most
  // keys that are not strings are 64-bit numbers, which fit into the same call.
  // biome-ignore format: one line for each 32-bit number
  return key.length === 8 ? String.fromCharCode(
    key.charCodeAt(0), key.charCodeAt(1), key.charCodeAt(2), key.charCodeAt(3),
    key.charCodeAt(4), key.charCodeAt(5), key.charCodeAt(6), key.charCodeAt(7),
    high >>> 24, (high >>> 16) & 0xff, (high >>> 8) & 0xff, high & 0xff,
    time >>> 24, (time >>> 16) & 0xff, (time >>> 8) & 0xff, time & 0xff,
    sequence >>> 24, (sequence >>> 16) & 0xff, (sequence >>> 8) & 0xff, sequence & 0xff,
  ) : key + String.fromCharCode(
    high >>> 24, (high >>> 16) & 0xff, (high >>> 8) & 0xff, high & 0xff,
    time >>> 24, (time >>> 16) & 0xff, (time >>> 8) & 0xff, time & 0xff,
    sequence >>> 24, (sequence >>> 16) & 0xff, (sequence >>> 8) & 0xff, sequence & 0xff,
  )
}

export function windowStartOf(row: RowKey): number {
  return timeAt(row, row.length - TIME_SIZE - SEQUENCE_SIZE)
}

/** Returns the sequence number at the end of a window's stored key. */
export function sequenceOf(row: Uint8Array): number {
  return readInt32(row, row.length - SEQUENCE_SIZE)
}

/** Increments and returns the store's sequence number, which is kept in `marks` so that it survives a restart. */
export function nextSequence(marks: Record<string, number>): number {
  marks.sequence = ((marks.sequence ?? 0) + 1) & 0x7fffffff
  return marks.sequence
}

export function keyOfWindowRow(row: RowKey): RowKey {
  return row.slice(0, -TIME_SIZE - SEQUENCE_SIZE)
}

/** Builds the stored key of a session: key, end, start. Topics use the same layout. */
export function sessionRowKey(key: RowKey, startMs: number, endMs: number): RowKey {
  return key + timeBytes(endMs) + timeBytes(startMs)
}

export function sessionStartOf(row: RowKey): number {
  return timeAt(row, row.length - TIME_SIZE)
}

export function sessionEndOf(row: RowKey): number {
  return timeAt(row, row.length - 2 * TIME_SIZE)
}

export function keyOfSessionRow(row: RowKey): RowKey {
  return row.slice(0, -2 * TIME_SIZE)
}

export function int32Bytes(value: number): RowKey {
  return String.fromCharCode((value >>> 24) & 0xff, (value >>> 16) & 0xff, (value >>> 8) & 0xff, value & 0xff)
}

function int32At(key: RowKey, position: number): number {
  const at = (offset: number) => key.charCodeAt(position + offset)
  return ((at(0) << 24) | (at(1) << 16) | (at(2) << 8) | at(3)) >>> 0
}

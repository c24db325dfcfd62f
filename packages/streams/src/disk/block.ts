/**
 * A block is the unit in which sorted files are read and checksummed. See docs/formats/streams-state.md.
 *
 *   block := crc: uint32  count: int32  directoryAt: int32  entry*  entryAt: uint16 * count
 *   entry := keySize: int32  valueSize: int32 (-1 for a tombstone)  key  value
 */
import { crc32c } from '@ottla/protocol'
import { allocate, copyRange, readInt32, writeInt32 } from '../bytes.ts'
import { TOMBSTONE } from '../state/rows/memory-rows.ts'
import type { RowKey } from '../state/rows/rows.ts'

/** The size limit of a block. Only a block with a single large entry exceeds it. */
export const BLOCK_BYTES = 4096
export const BLOCK_HEADER_SIZE = 12
export const ENTRY_HEADER_SIZE = 8
export const DIRECTORY_ENTRY_SIZE = 2
export const TOMBSTONE_SIZE = -1

const COUNT_AT = 4
const DIRECTORY_AT = 8

/** Completes a block by writing its entry directory and header. */
export function sealBlock(block: Buffer, entries: readonly number[]): void {
  let position = block.length - entries.length * DIRECTORY_ENTRY_SIZE
  writeInt32(block, COUNT_AT, entries.length)
  writeInt32(block, DIRECTORY_AT, position)
  for (const entry of entries) position = block.writeUInt16BE(entry, position)
  writeInt32(block, 0, crc32c(block.subarray(COUNT_AT)))
}

export function isIntact(block: Buffer): boolean {
  return readInt32(block, 0) >>> 0 === crc32c(block.subarray(COUNT_AT))
}

export function entryCount(block: Buffer): number {
  return readInt32(block, COUNT_AT)
}

/** The position of an entry in its block. */
export function entryAt(block: Buffer, index: number): number {
  const at = readInt32(block, DIRECTORY_AT) + index * DIRECTORY_ENTRY_SIZE
  return (block[at]! << 8) | block[at + 1]!
}

export function keyEnd(block: Buffer, entry: number): number {
  return entry + ENTRY_HEADER_SIZE + readInt32(block, entry)
}

export function valueSize(block: Buffer, entry: number): number {
  return readInt32(block, entry + 4)
}

export function keyOf(block: Buffer, entry: number): RowKey {
  return block.toString('latin1', entry + ENTRY_HEADER_SIZE, keyEnd(block, entry))
}

/** Returns a copy of an entry's value, because the cache reuses the block's memory. */
export function copyValue(block: Buffer, entry: number): Uint8Array {
  const size = valueSize(block, entry)
  if (size === TOMBSTONE_SIZE) return TOMBSTONE
  const start = keyEnd(block, entry)
  const value = allocate(size)
  copyRange(block, start, start + size, value, 0)
  return value
}

/** Compares an entry's key with `key`: negative if the entry sorts first, zero if they are equal. */
export function compareKey(block: Buffer, entry: number, key: RowKey): number {
  const size = readInt32(block, entry)
  const shared = Math.min(size, key.length)
  for (let index = 0; index < shared; index++) {
    const difference = block[entry + ENTRY_HEADER_SIZE + index]! - key.charCodeAt(index)
    if (difference !== 0) return difference
  }
  return size - key.length
}

/** The index of the first entry at or after `key`, or the number of entries. */
export function seekEntry(block: Buffer, key: RowKey): number {
  let low = 0
  let high = entryCount(block)
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compareKey(block, entryAt(block, middle), key) < 0) low = middle + 1
    else high = middle
  }
  return low
}

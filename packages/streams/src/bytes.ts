import { readInt32, readInt64, writeInt32 } from '@ottla/protocol/record'

export { readInt32, readInt64, writeInt32 }

/** Up to this length, copying in a loop is faster than a native call. */
const LOOP_BYTES_MAX = 24

export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  writeInt32(bytes, at, Math.floor(value / 2 ** 32))
  writeInt32(bytes, at + 4, value)
}

export function copyBytes(source: Uint8Array, target: Uint8Array, at: number): void {
  if (source.length > LOOP_BYTES_MAX) target.set(source, at)
  else for (let index = 0; index < source.length; index++) target[at + index] = source[index]!
}

/** Writes one byte for each character. */
export function writeLatin1(text: string, target: Buffer, at: number): void {
  if (text.length > LOOP_BYTES_MAX) target.write(text, at, 'latin1')
  else for (let index = 0; index < text.length; index++) target[at + index] = text.charCodeAt(index)
}

/** Creating a buffer view costs about as much as copying this many bytes in a loop. */
export const RANGE_LOOP_BYTES_MAX = 64

export function copyRange(source: Buffer, start: number, end: number, target: Uint8Array, at: number): void {
  if (end - start > RANGE_LOOP_BYTES_MAX) source.copy(target, at, start, end)
  else for (let index = start; index < end; index++) target[at + index - start] = source[index]!
}

const POOL_BYTES = 16 * 1024
let pool = new ArrayBuffer(0)
let poolPosition = POOL_BYTES

/** Allocates short-lived bytes from a shared pool, which is many times cheaper than an `ArrayBuffer` for each. */
export function allocate(size: number): Uint8Array {
  if (size === 0 || size > POOL_BYTES / 4) return new Uint8Array(size)
  if (poolPosition + size > POOL_BYTES) {
    pool = new ArrayBuffer(POOL_BYTES)
    poolPosition = 0
  }
  poolPosition += size
  return new Uint8Array(pool, poolPosition - size, size)
}

/** Returns a short-lived copy. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  const copy = allocate(bytes.length)
  copyBytes(bytes, copy, 0)
  return copy
}

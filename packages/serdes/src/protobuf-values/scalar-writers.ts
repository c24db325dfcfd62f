import { ScalarType } from '@bufbuild/protobuf'

/** Returned instead of a position for a value that is left to Protobuf-ES, which converts it or reports the error. */
export const UNSUPPORTED = -1

/**
 * Writes a value and returns the position after it, or `UNSUPPORTED`. Bytes beyond the end of the buffer are counted but
 * not written, so the result also says how large the buffer must be.
 */
export type WriteScalar = (bytes: Buffer, position: number, value: unknown) => number

/** Up to this length, copying a string in JavaScript is faster than a native call. */
const SHORT_STRING_LENGTH = 48
const scratch = new DataView(new ArrayBuffer(8))

/** Writes an unsigned 64-bit varint from its two halves. */
export function writeVarint(bytes: Buffer, position: number, low: number, high = 0): number {
  if (((low & ~0x7f) | high) !== 0) return writeLongVarint(bytes, position, low, high)
  bytes[position] = low
  return position + 1
}

function writeLongVarint(bytes: Buffer, start: number, lowBits: number, highBits: number): number {
  let position = start
  let low = lowBits | 0
  for (let high = highBits | 0; high !== 0 || (low & ~0x7f) !== 0; high >>>= 7) {
    bytes[position++] = low | 0x80
    low = (low >>> 7) | (high << 25)
  }
  bytes[position] = low
  return position + 1
}

/** Writes the length of the contents that follow one reserved byte at `start`, and moves them if it needs more. */
export function writeLength(bytes: Buffer, start: number, end: number): number {
  if (end === UNSUPPORTED) return end
  const length = end - start - 1
  if (length > 0x7f) bytes.copyWithin(start + Math.ceil((32 - Math.clz32(length)) / 7), start + 1, end)
  return writeVarint(bytes, start, length) + length
}

function writeScratch(bytes: Buffer, position: number, size: number): number {
  for (let index = 0; index < size; index++) bytes[position + index] = scratch.getUint8(index)
  return position + size
}

function writeScratchVarint(bytes: Buffer, position: number): number {
  return writeVarint(bytes, position, scratch.getInt32(0, true), scratch.getInt32(4, true))
}

function writeFixed32(bytes: Buffer, position: number, value: number): number {
  scratch.setInt32(0, value, true)
  return writeScratch(bytes, position, 4)
}

/** Stores a 64-bit integer in `scratch`. Returns false if the value is not one. */
function loadLong(value: unknown, isSigned: boolean): boolean {
  const long = Number.isSafeInteger(value) && !Object.is(value, -0) ? BigInt(value as number) : value
  if (typeof long !== 'bigint') return false
  scratch.setBigInt64(0, long, true)
  return long === (isSigned ? BigInt.asIntN(64, long) : BigInt.asUintN(64, long))
}

const isInt32 = (value: unknown): value is number => typeof value === 'number' && Object.is(value | 0, value)
const isUint32 = (value: unknown): value is number => typeof value === 'number' && Object.is(value >>> 0, value)

function writeString(bytes: Buffer, position: number, value: unknown): number {
  if (typeof value !== 'string') return UNSUPPORTED
  const { length } = value
  if (length <= SHORT_STRING_LENGTH) {
    let bits = 0
    bytes[position] = length
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      bytes[position + 1 + index] = code
      bits |= code
    }
    if (bits <= 0x7f) return position + 1 + length
  }
  const size = Buffer.byteLength(value)
  const start = writeVarint(bytes, position, size)
  if (start + size <= bytes.length) bytes.write(value, start)
  return start + size
}

export const scalarWriters: Readonly<Record<ScalarType, WriteScalar>> = {
  [ScalarType.STRING]: writeString,
  [ScalarType.BYTES]: (bytes, at, value) => {
    if (!(value instanceof Uint8Array)) return UNSUPPORTED
    const start = writeVarint(bytes, at, value.length)
    if (start + value.length <= bytes.length) bytes.set(value, start)
    return start + value.length
  },
  [ScalarType.BOOL]: (bytes, at, value) =>
    typeof value === 'boolean' ? writeVarint(bytes, at, value ? 1 : 0) : UNSUPPORTED,
  [ScalarType.DOUBLE]: (bytes, at, value) => {
    if (typeof value !== 'number') return UNSUPPORTED
    scratch.setFloat64(0, value, true)
    return writeScratch(bytes, at, 8)
  },
  [ScalarType.FLOAT]: (bytes, at, value) => {
    if (typeof value !== 'number' || Number.isFinite(Math.fround(value)) !== Number.isFinite(value)) return UNSUPPORTED
    scratch.setFloat32(0, value, true)
    return writeScratch(bytes, at, 4)
  },
  [ScalarType.INT32]: (bytes, at, value) => (isInt32(value) ? writeVarint(bytes, at, value, value >> 31) : UNSUPPORTED),
  [ScalarType.UINT32]: (bytes, at, value) => (isUint32(value) ? writeVarint(bytes, at, value) : UNSUPPORTED),
  [ScalarType.SINT32]: (bytes, at, value) =>
    isInt32(value) ? writeVarint(bytes, at, (value << 1) ^ (value >> 31)) : UNSUPPORTED,
  [ScalarType.FIXED32]: (bytes, at, value) => (isUint32(value) ? writeFixed32(bytes, at, value) : UNSUPPORTED),
  [ScalarType.SFIXED32]: (bytes, at, value) => (isInt32(value) ? writeFixed32(bytes, at, value) : UNSUPPORTED),
  [ScalarType.INT64]: (bytes, at, value) => (loadLong(value, true) ? writeScratchVarint(bytes, at) : UNSUPPORTED),
  [ScalarType.UINT64]: (bytes, at, value) => (loadLong(value, false) ? writeScratchVarint(bytes, at) : UNSUPPORTED),
  [ScalarType.SINT64]: (bytes, at, value) => {
    if (!loadLong(value, true)) return UNSUPPORTED
    const low = scratch.getInt32(0, true)
    const high = scratch.getInt32(4, true)
    const sign = high >> 31
    return writeVarint(bytes, at, (low << 1) ^ sign, ((high << 1) | (low >>> 31)) ^ sign)
  },
  [ScalarType.FIXED64]: (bytes, at, value) => (loadLong(value, false) ? writeScratch(bytes, at, 8) : UNSUPPORTED),
  [ScalarType.SFIXED64]: (bytes, at, value) => (loadLong(value, true) ? writeScratch(bytes, at, 8) : UNSUPPORTED),
}

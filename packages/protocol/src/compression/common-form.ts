import { readUint32 } from './codec.ts'
import type { CompressionType } from './compression-type.ts'

/**
 * Whether compressed bytes are in a form that every client can read. Java's client tolerates trailing bytes after a
 * frame or member, and a wrong content size, but librdkafka fails or skips records. The bytes must already have
 * decompressed successfully, because only lengths are checked.
 */
export function hasCommonForm(type: CompressionType, bytes: Uint8Array, contentBytes: number): boolean {
  switch (type) {
    case 'gzip':
      return isOneMember(bytes, contentBytes)
    case 'snappy':
      return isRawBlock(bytes) || isOneStream(bytes)
    case 'lz4':
      return isOneFrame(bytes, contentBytes)
    default:
      return true
  }
}

/** Whether an lz4 frame's flags allow blocks to reference earlier blocks. Java's client cannot read such frames. */
export function hasLinkedBlocks(bytes: Uint8Array, frameStart: number): boolean {
  return (bytes[frameStart + LZ4_FLAGS_AT]! & LZ4_INDEPENDENT) === 0
}

const GZIP_RESERVED_FLAGS = 0xe0
/**
 * An upper bound on the size of an empty gzip member, which has 20 bytes, or a few more if its header has a file name.
 */
const EMPTY_MEMBER_BYTES_MAX = 64

/**
 * Whether the bytes are a single gzip member. The last member's trailer must match the total content size, and a scan
 * of the start rules out leading empty members.
 */
function isOneMember(bytes: Uint8Array, contentBytes: number): boolean {
  if ((bytes[3]! & GZIP_RESERVED_FLAGS) !== 0) return false
  if (readUint32(bytes, bytes.length - 4) !== contentBytes >>> 0) return false
  const end = Math.min(bytes.length - 2, EMPTY_MEMBER_BYTES_MAX)
  for (let at = 10; at < end; at += 1) {
    if (bytes[at] === 0x1f && bytes[at + 1] === 0x8b && bytes[at + 2] === 0x08) return false
  }
  return true
}

const XERIAL_HEADER_BYTES = 16

function isRawBlock(bytes: Uint8Array): boolean {
  return bytes[0] !== 0x82 || bytes[1] !== 0x53 || bytes[2] !== 0x4e
}

/** Whether a xerial stream has only chunks after its header. A second header would parse as a negative chunk length. */
function isOneStream(bytes: Uint8Array): boolean {
  let position = XERIAL_HEADER_BYTES
  while (position < bytes.length) {
    const length = new DataView(bytes.buffer, bytes.byteOffset).getInt32(position)
    if (length < 0) return false
    position += 4 + length
    if (position > bytes.length - 4) break
  }
  return position === bytes.length
}

const LZ4_FLAGS_AT = 4
const LZ4_INDEPENDENT = 0x20
const LZ4_BLOCK_CHECKSUM = 0x10
const LZ4_CONTENT_SIZE = 0x08
const LZ4_CONTENT_CHECKSUM = 0x04

function isOneFrame(bytes: Uint8Array, contentBytes: number): boolean {
  const flags = bytes[LZ4_FLAGS_AT]!
  let position = 7
  if ((flags & LZ4_CONTENT_SIZE) !== 0) {
    const contentSize = readUint32(bytes, 6) + readUint32(bytes, 10) * 2 ** 32
    // librdkafka treats 0 as an unknown size.
    if (contentSize !== contentBytes && contentSize !== 0) return false
    position += 8
  }
  const rest = (flags & LZ4_BLOCK_CHECKSUM) === 0 ? 0 : 4
  for (;;) {
    const length = readUint32(bytes, position) & 0x7fffffff
    position += 4
    if (length === 0) break
    // Java's client mistakes an empty one-byte block for the end of the frame.
    if (length === 1 && bytes[position] === 0) return false
    position += length + rest
  }
  return position + ((flags & LZ4_CONTENT_CHECKSUM) === 0 ? 0 : 4) === bytes.length
}

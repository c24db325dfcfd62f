import { requireLibrary, requireNative, withFallback } from '../native-library.ts'
import { blockDecoders } from './block-decoders.ts'
import type { Codec, DecompressOptions } from './codec.ts'
import { DecompressionError } from './decompression-error.ts'
import { compressSnappyBlock, decompressSnappyBlock } from './snappy-block.ts'

/**
 * Snappy in the framing that Java's library (xerial) writes and every Kafka client reads:
 *
 *   stream := header chunk*
 *   header := 0x82 "SNAPPY" 0x00, version: int32, compatibleVersion: int32      both 1
 *   chunk  := length: int32, block          a header may stand in place of a chunk (streams put end to end)
 *   block  := raw snappy: its decompressed length as an unsigned varint, then its elements
 *
 * Bytes without that header are one raw block: clients that do not know xerial's framing send it, and Kafka reads it.
 * The decompressed lengths are added up before anything is decompressed.
 */
export const snappy: Codec = {
  compressSync(bytes) {
    const { compressSync } = library()
    const blocks: Uint8Array[] = []
    for (let position = 0; position < bytes.length; position += BLOCK_BYTES) {
      blocks.push(compressSync(bytes.subarray(position, position + BLOCK_BYTES), COPY_OUTPUT))
    }
    return framed(blocks)
  },

  compress(bytes, options) {
    if (bytes.length <= SYNC_BYTES_MAX) return snappy.compressSync(bytes, options)
    const { compress } = library()
    const blocks: Promise<Uint8Array>[] = []
    for (let position = 0; position < bytes.length; position += BLOCK_BYTES) {
      blocks.push(compress(bytes.subarray(position, position + BLOCK_BYTES), COPY_OUTPUT))
    }
    return Promise.all(blocks).then(framed)
  },

  // Decompression is always synchronous: it is too fast to be worth a round trip to another thread.
  decompress: (bytes, options) => decompressSync(bytes, options),
  decompressSync: (bytes, options) => decompressSync(bytes, options),
}

/** The block size of xerial's library, for which Java's readers size their buffers. */
const BLOCK_BYTES = 32 * 1024
const SYNC_BYTES_MAX = 512 * 1024
const HEADER = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00, 0, 0, 0, 1, 0, 0, 0, 1)
/** The length of the header's magic. The version fields after it do not affect parsing. */
const MAGIC_BYTES = 8
/** The maximum expansion ratio of a valid block: a three-byte element yields at most 64 bytes. */
const EXPANSION_MAX = 22

// Without this option the library returns external buffers, which cost more to free than a copy does.
const COPY_OUTPUT = { copyOutputData: true }

export interface SnappyLibrary {
  compress(bytes: Uint8Array, options: { copyOutputData: boolean }): Promise<Uint8Array>
  compressSync(bytes: Uint8Array, options: { copyOutputData: boolean }): Uint8Array
  uncompressSync(bytes: Uint8Array, options: { copyOutputData: boolean; asBuffer: true }): Uint8Array
}

function library(): SnappyLibrary {
  return requireNative('snappy', () => withFallback(snappyByWasm, inTypeScript))
}

const inTypeScript: SnappyLibrary = {
  compress: async (bytes) => compressSnappyBlock(bytes),
  compressSync: compressSnappyBlock,
  uncompressSync: decompressSnappyBlock,
}

/** The WebAssembly fallback for platforms without a native build. */
export function snappyByWasm(): SnappyLibrary {
  const wasm = requireLibrary<{
    compress_raw(bytes: Uint8Array): Uint8Array
    decompress_raw(bytes: Uint8Array): Uint8Array
  }>('snappy-wasm')
  return {
    compress: async (bytes) => wasm.compress_raw(bytes),
    compressSync: (bytes) => wasm.compress_raw(bytes),
    uncompressSync: (bytes) => wasm.decompress_raw(bytes),
  }
}

interface Block {
  readonly start: number
  /** The position after the block's length. */
  readonly elementsStart: number
  readonly end: number
  readonly sizeBytes: number
}

/** Decompresses block by block. Raw snappy is a single block of any size. */
export async function* snappyParts(bytes: Uint8Array, options: DecompressOptions): AsyncGenerator<Uint8Array> {
  const blocks = blocksOf(bytes)
  sizeWithin(blocks, options)
  for (const block of blocks) yield decompressBlock(bytes, block)
}

function sizeWithin(blocks: readonly Block[], { limitBytes }: DecompressOptions): number {
  let total = 0
  for (const block of blocks) total += block.sizeBytes
  if (total > limitBytes) {
    throw new DecompressionError('too-large', 'snappy', `${total} bytes are over the limit of ${limitBytes}`)
  }
  return total
}

function decompressSync(bytes: Uint8Array, options: DecompressOptions): Uint8Array {
  const blocks = blocksOf(bytes)
  const total = sizeWithin(blocks, options)
  const decoders = blockDecoders()
  if (blocks.length === 1 && total > (decoders?.content.length ?? 0)) return decompressBlock(bytes, blocks[0]!)
  const result = options.room?.(total) ?? new Uint8Array(total)
  let position = 0
  for (const block of blocks) {
    // WebAssembly is faster, because the library allocates a buffer for every block. The library remains for blocks of
    // more than 4 MiB, and explains why a block is corrupt.
    const end = decoders?.snappy(bytes.subarray(block.elementsStart, block.end), 0, block.sizeBytes) ?? -1
    result.set(end < 0 ? decompressBlock(bytes, block) : decoders!.content.subarray(0, end), position)
    position += block.sizeBytes
  }
  return result.length === total ? result : result.subarray(0, total)
}

function decompressBlock(bytes: Uint8Array, block: Block): Uint8Array {
  let result: Uint8Array
  try {
    result = library().uncompressSync(bytes.subarray(block.start, block.end), { ...COPY_OUTPUT, asBuffer: true })
  } catch (error) {
    throw new DecompressionError('corrupt', 'snappy', (error as Error).message, { cause: error })
  }
  if (result.length !== block.sizeBytes) throw corrupt('block does not have its declared length')
  return result
}

function blocksOf(bytes: Uint8Array): Block[] {
  if (!startsWithHeader(bytes, 0)) return [blockAt(bytes, 0, bytes.length)]
  const blocks: Block[] = []
  let position = HEADER.length
  while (position < bytes.length) {
    if (startsWithHeader(bytes, position)) {
      position += HEADER.length
      continue
    }
    // Java's reader ignores a partial chunk length at the end.
    if (position + 4 > bytes.length) return blocks
    const length =
      ((bytes[position]! << 24) | (bytes[position + 1]! << 16) | (bytes[position + 2]! << 8) | bytes[position + 3]!) >>>
      0
    position += 4
    if (length > bytes.length - position) throw corrupt('chunk passes the end')
    blocks.push(blockAt(bytes, position, position + length))
    position += length
  }
  if (position > bytes.length) throw corrupt('header is cut off')
  return blocks
}

function startsWithHeader(bytes: Uint8Array, position: number): boolean {
  if (bytes.length - position < MAGIC_BYTES) return false
  for (let index = 0; index < MAGIC_BYTES; index += 1) {
    if (bytes[position + index] !== HEADER[index]) return false
  }
  return true
}

function blockAt(bytes: Uint8Array, start: number, end: number): Block {
  let sizeBytes = 0
  let position = start
  for (let scale = 1; ; position += 1, scale *= 128) {
    if (position >= end || position - start >= 5) throw corrupt('block without a length')
    const byte = bytes[position]!
    sizeBytes += (byte & 0x7f) * scale
    if (byte < 0x80) break
  }
  if (sizeBytes > (end - start) * EXPANSION_MAX)
    throw corrupt(`block of ${end - start} bytes declares a length of ${sizeBytes}`)
  return { start, elementsStart: position + 1, end, sizeBytes }
}

function framed(blocks: readonly Uint8Array[]): Uint8Array {
  let size = HEADER.length
  for (const block of blocks) size += 4 + block.length
  const bytes = new Uint8Array(size)
  bytes.set(HEADER)
  let position = HEADER.length
  for (const block of blocks) {
    bytes[position] = block.length >>> 24
    bytes[position + 1] = block.length >>> 16
    bytes[position + 2] = block.length >>> 8
    bytes[position + 3] = block.length
    bytes.set(block, position + 4)
    position += 4 + block.length
  }
  return bytes
}

function corrupt(detail: string): DecompressionError {
  return new DecompressionError('corrupt', 'snappy', detail)
}

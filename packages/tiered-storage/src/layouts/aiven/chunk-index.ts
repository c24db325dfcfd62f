import { bufferOf } from '@ottla/platform'
import { compressChunk, decompressChunk } from './zstd-chunk.ts'

/** The `chunkIndex` field of a manifest. */
export type ChunkIndexJson = { readonly originalChunkSize: number; readonly originalFileSize: number } & (
  | { readonly type: 'fixed'; readonly transformedChunkSize: number; readonly finalTransformedChunkSize: number }
  | { readonly type: 'variable'; readonly transformedChunks: string }
)

/** Locates the chunks of a log file in its object, in which compression and encryption have changed their sizes. */
export interface ChunkIndex {
  readonly chunkBytes: number
  readonly fileBytes: number
  readonly count: number
  /** Returns the position of a chunk in the object. The position of chunk number `count` is the object's size. */
  positionOf(chunk: number): number
}

export function fixedChunkIndex(chunkBytes: number, fileBytes: number, overheadBytes: number): ChunkIndexJson {
  const finalBytes = fileBytes - Math.max(Math.ceil(fileBytes / chunkBytes) - 1, 0) * chunkBytes
  return {
    type: 'fixed',
    originalChunkSize: chunkBytes,
    originalFileSize: fileBytes,
    transformedChunkSize: chunkBytes + overheadBytes,
    finalTransformedChunkSize: finalBytes + overheadBytes,
  }
}

export async function variableChunkIndex(
  chunkBytes: number,
  fileBytes: number,
  sizes: readonly number[],
): Promise<ChunkIndexJson> {
  const transformedChunks = Buffer.from(await compressChunk(encodeSizes(sizes))).toString('base64')
  return { type: 'variable', originalChunkSize: chunkBytes, originalFileSize: fileBytes, transformedChunks }
}

/** Throws if the index is invalid. */
export async function parseChunkIndex(json: ChunkIndexJson): Promise<ChunkIndex> {
  const { originalChunkSize: chunkBytes, originalFileSize: fileBytes } = json
  if (!isSize(chunkBytes) || chunkBytes === 0 || !isSize(fileBytes))
    throw new RangeError('the chunk index has invalid sizes')
  const count = Math.ceil(fileBytes / chunkBytes)
  if (json.type === 'fixed') {
    const { transformedChunkSize: storedBytes, finalTransformedChunkSize: finalBytes } = json
    if (!isSize(storedBytes) || !isSize(finalBytes)) throw new RangeError('the chunk index has invalid sizes')
    const positionOf = (chunk: number) =>
      chunk < count || count === 0 ? chunk * storedBytes : (count - 1) * storedBytes + finalBytes
    return { chunkBytes, fileBytes, count, positionOf }
  }
  const encoded = await decompressChunk(Buffer.from(json.transformedChunks, 'base64'), 13 + 4 * count)
  const positions = decodePositions(bufferOf(encoded), count)
  return { chunkBytes, fileBytes, count, positionOf: (chunk) => positions[chunk]! }
}

export function isSize(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) < 2 ** 31
}

/** Writes each size except the last as its difference from the smallest, in as few bytes as the largest needs. */
function encodeSizes(sizes: readonly number[]): Uint8Array {
  const leading = sizes.slice(0, -1)
  const base = leading.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
  const spread = leading.reduce((most, size) => Math.max(most, size - base), 1)
  const width = Math.ceil((32 - Math.clz32(spread)) / 8)
  const bytes = Buffer.alloc(13 + leading.length * width)
  let at = bytes.writeInt32BE(sizes.length)
  if (leading.length > 0) at = bytes.writeUInt8(width, bytes.writeInt32BE(base, at))
  for (const size of leading) at = bytes.writeUIntBE(size - base, at, width)
  if (sizes.length > 0) at = bytes.writeInt32BE(sizes.at(-1)!, at)
  return bytes.subarray(0, at)
}

function decodePositions(bytes: Buffer, count: number): Float64Array {
  if (bytes.readInt32BE(0) !== count) throw new RangeError(`the chunk index does not have ${count} chunks`)
  const [base, width] = count > 1 ? [bytes.readUInt32BE(4), bytes.readUInt8(8)] : [0, 0]
  const positions = new Float64Array(count + 1)
  let at = count > 1 ? 9 : 4
  for (let chunk = 0; chunk < count; chunk += 1, at += width) {
    positions[chunk + 1] =
      positions[chunk]! + (chunk < count - 1 ? base + bytes.readUIntBE(at, width) : bytes.readUInt32BE(at))
  }
  return positions
}

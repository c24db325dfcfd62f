/** The codecs by name. docs/formats/compression.md describes their formats and output limits. */
import type { Codec, CompressOptions, DecompressOptions, MaybePromise } from './codec.ts'
import type { CompressionType } from './compression-type.ts'
import { gzip, gzipContentBytes, gzipParts } from './gzip.ts'
import { lz4, lz4Parts } from './lz4.ts'
import { none } from './none.ts'
import { snappy, snappyParts } from './snappy.ts'
import { zstd, zstdParts } from './zstd.ts'
import { boundZstd } from './zstd-frame.ts'

const codecs: Readonly<Record<CompressionType, Codec>> = { none, gzip, snappy, lz4, zstd }

const partsBy: Readonly<Record<CompressionType, typeof gzipParts>> = {
  none: async function* (bytes, options) {
    yield none.decompressSync(bytes, options)
  },
  gzip: gzipParts,
  snappy: snappyParts,
  lz4: lz4Parts,
  zstd: zstdParts,
}

/** Compresses large input on another thread if the codec supports that, and synchronously otherwise. */
export function compress(
  type: CompressionType,
  bytes: Uint8Array,
  options: CompressOptions = {},
): MaybePromise<Uint8Array> {
  const result = codecs[type].compress(bytes, options)
  return result instanceof Uint8Array ? plain(result) : toLocalPromise(result).then(plain)
}

/** Decompresses bytes, possibly on another thread. Throws or rejects with a `DecompressionError`. */
export function decompress(
  type: CompressionType,
  bytes: Uint8Array,
  options: DecompressOptions,
): MaybePromise<Uint8Array> {
  const result = codecs[type].decompress(bytes, options)
  return result instanceof Uint8Array ? plain(result) : toLocalPromise(result).then(plain)
}

/**
 * Estimates the maximum decompressed size from the headers, or returns 0 for codecs that determine it cheaply
 * themselves. The gzip estimate can be wrong, because trailing bytes may be mistaken for the length.
 */
export function expectedBytes(type: CompressionType, bytes: Uint8Array): number {
  if (type === 'gzip') return gzipContentBytes(bytes)
  return type === 'zstd' && bytes.length > 0 ? boundZstd(bytes).most : 0
}

/**
 * Decompresses large content in parts of about a megabyte. Each part is valid until the next one is requested. May
 * throw a `DecompressionError` after yielding some parts.
 */
export async function* decompressParts(
  type: CompressionType,
  bytes: Uint8Array,
  options: DecompressOptions,
): AsyncGenerator<Uint8Array> {
  for await (const part of partsBy[type](bytes, options)) yield plain(part)
}

/** The synchronous form of `compress`. */
export function compressSync(type: CompressionType, bytes: Uint8Array, options: CompressOptions = {}): Uint8Array {
  return plain(codecs[type].compressSync(bytes, options))
}

/** The synchronous form of `decompress`. */
export function decompressSync(type: CompressionType, bytes: Uint8Array, options: DecompressOptions): Uint8Array {
  return plain(codecs[type].decompressSync(bytes, options))
}

/** @deprecated The synchronous functions need no preparation. */
export function loadSyncCodecs(): Promise<void> {
  return Promise.resolve()
}

/** Converts a library's promise to this realm's `Promise`. Under Jest the two differ, which breaks `instanceof`. */
function toLocalPromise<T>(promise: Promise<T>): Promise<T> {
  return Promise.resolve(promise)
}

// Converts a library's Buffer to a plain Uint8Array, because `Buffer.slice` does not copy.
function plain(bytes: Uint8Array): Uint8Array {
  if (bytes.constructor === Uint8Array) return bytes
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

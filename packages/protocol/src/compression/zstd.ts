import * as zlib from 'node:zlib'
import { joinBytes, NO_BYTES } from '../bytes-input.ts'
import { requireNative } from '../native-library.ts'
import {
  type Codec,
  type CompressOptions,
  type DecompressOptions,
  type MaybePromise,
  maxOutputLength,
  SPARE_TIME_BYTES_MAX,
} from './codec.ts'
import { DecompressionError, tooLarge } from './decompression-error.ts'
import { PART_BYTES } from './parts.ts'
import { boundZstd, type ZstdBounds } from './zstd-frame.ts'
import { systemZstd } from './zstd-system.ts'

/**
 * The zstd codec. It uses `node:zlib`, which enforces an output limit. Large content in several frames goes to
 * `@mongodb-js/zstd`, which decompresses all of them in one call on another thread, but has no limit.
 *
 * If the caller supplies an output buffer, as the broker does, the system's libzstd is preferred.
 *
 * The frame headers are checked first (zstd-frame.ts). They usually show whether the content is within the limit;
 * otherwise decompression stops at the limit.
 */
export const zstd: Codec = {
  compressSync(bytes, options) {
    return zlib.zstdCompressSync(bytes, nodeParams(options))
  },

  compress(bytes, options) {
    if (bytes.length <= SYNC_BYTES_MAX) return zstd.compressSync(bytes, options)
    return new Promise((resolve, reject) => {
      zlib.zstdCompress(bytes, nodeParams(options), (error, result) =>
        error === null ? resolve(result) : reject(error),
      )
    })
  },

  decompressSync(bytes, options) {
    // Java's reader also accepts empty input.
    if (bytes.length === 0) return NO_BYTES
    const bounds = boundWithin(bytes, options)
    if (bounds.most === 0) return new Uint8Array(0)
    const { room, hasSpareTime, limitBytes } = options
    const content = room && hasSpareTime && bounds.most <= limitBytes && systemZstd()?.(bytes, bounds.most, room, true)
    if (content instanceof Uint8Array) return content
    return decompressFrames(bytes, bounds, options)
  },

  decompress(bytes, options) {
    if (bytes.length === 0) return NO_BYTES
    const bounds = boundWithin(bytes, options)
    if (bounds.most === 0) return new Uint8Array(0)
    const isSmall = bytes.length <= SYNC_BYTES_MAX && bounds.most <= SYNC_OUTPUT_BYTES_MAX
    if (isSmall) return zstd.decompressSync(bytes, options)
    const { room, limitBytes, hasSpareTime } = options
    const isOnThisThread = hasSpareTime && Math.max(bytes.length, bounds.most) <= SPARE_TIME_BYTES_MAX
    const intoRoom =
      room && bounds.most <= limitBytes ? systemZstd()?.(bytes, bounds.most, room, isOnThisThread) : undefined
    if (intoRoom === undefined) return decompressLarge(bytes, bounds, options)
    if (intoRoom instanceof Uint8Array) return intoRoom
    // On failure, retry with the portable library, so that error messages are the same on every system.
    return intoRoom.then((content) => content ?? decompressLarge(bytes, bounds, options))
  },
}

function decompressLarge(bytes: Uint8Array, bounds: ZstdBounds, options: DecompressOptions): MaybePromise<Uint8Array> {
  if (bounds.frames.length === 1) {
    const { start, end, most } = bounds.frames[0]!
    return decompressByNode(bytes.subarray(start, end), options.limitBytes, most)
  }
  const library = bounds.most <= options.limitBytes ? loadNative() : undefined
  if (library?.decompress === undefined) return decompressFrames(bytes, bounds, options)
  return library.decompress(bytes).catch((error: Error) => {
    throw new DecompressionError('corrupt', 'zstd', error.message, { cause: error })
  })
}

/** Decompresses in parts, each in its own buffer. */
export async function* zstdParts(bytes: Uint8Array, options: DecompressOptions): AsyncGenerator<Uint8Array> {
  if (bytes.length === 0) return
  const { limitBytes } = options
  const bounds = boundWithin(bytes, options)
  let total = 0
  for (const { start, end } of bounds.frames) {
    const content = zlib.createZstdDecompress({ chunkSize: PART_BYTES })
    content.end(bytes.subarray(start, end))
    try {
      for await (const part of content) {
        total += part.length
        if (total > limitBytes) throw tooLarge('zstd', limitBytes)
        yield part
      }
    } catch (error) {
      throw error instanceof DecompressionError ? error : nodeErrorOf(error, limitBytes)
    }
  }
}

/** Kafka's default level, and that of the library. */
const DEFAULT_LEVEL = 3
/** Smaller input is processed synchronously, which is faster than a round trip to another thread. */
const SYNC_BYTES_MAX = 16 * 1024
const SYNC_OUTPUT_BYTES_MAX = 256 * 1024

interface NativeZstd {
  decompress?(bytes: Uint8Array): Promise<Uint8Array>
}

/** Has no `decompress` if the library has no build for this platform, or is not installed beside a bundle. */
function loadNative(): NativeZstd {
  return requireNative<NativeZstd>('@mongodb-js/zstd/bindings.js', () => ({}))
}

function boundWithin(bytes: Uint8Array, { limitBytes }: DecompressOptions): ZstdBounds {
  const bounds = boundZstd(bytes)
  if (bounds.least > limitBytes) throw tooLarge('zstd', limitBytes)
  return bounds
}

// Decompresses frame by frame, because `node:zlib` stops after the first frame.
function decompressFrames(bytes: Uint8Array, bounds: ZstdBounds, { limitBytes }: DecompressOptions): Uint8Array {
  const parts: Uint8Array[] = []
  let total = 0
  for (const { start, end } of bounds.frames) {
    const part = decompressByNodeSync(bytes.subarray(start, end), limitBytes - total)
    total += part.length
    if (total > limitBytes) throw tooLarge('zstd', limitBytes)
    parts.push(part)
  }
  return joinBytes(parts)
}

function decompressByNodeSync(frame: Uint8Array, limitBytes: number): Uint8Array {
  try {
    return zlib.zstdDecompressSync(frame, { maxOutputLength: maxOutputLength(limitBytes) })
  } catch (error) {
    throw nodeErrorOf(error, limitBytes)
  }
}

function decompressByNode(frame: Uint8Array, limitBytes: number, most: number): Promise<Uint8Array> {
  // Use large chunks: each one costs a thread round trip, and the default is only 16 KB.
  const chunkSize = Math.max(Math.min(most + 1, PART_BYTES), SYNC_BYTES_MAX)
  return new Promise((resolve, reject) => {
    zlib.zstdDecompress(frame, { chunkSize, maxOutputLength: maxOutputLength(limitBytes) }, (error, result) =>
      error === null ? resolve(result) : reject(nodeErrorOf(error, limitBytes)),
    )
  })
}

function nodeParams({ level }: CompressOptions): zlib.ZstdOptions {
  return { params: { [zlib.constants.ZSTD_c_compressionLevel]: level ?? DEFAULT_LEVEL } }
}

function nodeErrorOf(error: unknown, limitBytes: number): DecompressionError {
  const { code, message } = error as { code?: string; message: string }
  if (code === 'ERR_BUFFER_TOO_LARGE') return tooLarge('zstd', limitBytes, error)
  return new DecompressionError('corrupt', 'zstd', message, { cause: error })
}

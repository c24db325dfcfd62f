import { constants, createInflateRaw, gunzip, gunzipSync, gzip as gzipAsync, gzipSync, inflateRawSync } from 'node:zlib'
import { crc32 } from '../hashes/crc32.ts'
import {
  type Codec,
  type CompressOptions,
  type DecompressOptions,
  maxOutputLength,
  readUint32,
  SPARE_TIME_BYTES_MAX,
} from './codec.ts'
import { DecompressionError, tooLarge } from './decompression-error.ts'
import { reusedGunzip } from './gzip-context.ts'
import { PART_BYTES } from './parts.ts'

/** Smaller input is processed synchronously, which is faster than a round trip to another thread. */
const SYNC_BYTES_MAX = 16 * 1024
/** The minimum output chunk size, in case the last four bytes are not the real content length. */
const PIECE_BYTES_MIN = 1024
/** The maximum expansion ratio of deflate. */
const EXPANSION_MAX = 1032

/** The gzip codec. It uses `node:zlib`, which enforces the output limit itself. */
export const gzip: Codec = {
  compressSync(bytes, options) {
    return gzipSync(bytes, { level: levelOf(options) })
  },

  compress(bytes, options) {
    if (bytes.length <= SYNC_BYTES_MAX) return gzip.compressSync(bytes, options)
    return new Promise((resolve, reject) => {
      gzipAsync(bytes, { level: levelOf(options) }, (error, result) =>
        error === null ? resolve(result) : reject(error),
      )
    })
  },

  decompressSync(bytes, options) {
    const content = decompressIntoRoom(bytes, options)
    if (content !== undefined) return content
    const { limitBytes } = options
    try {
      return gunzipSync(bytes, outputOptions(bytes, limitBytes))
    } catch (error) {
      return retryWithoutTrailingBytes(bytes, limitBytes, error)
    }
  },

  decompress(bytes, options) {
    if (bytes.length <= SYNC_BYTES_MAX) return gzip.decompressSync(bytes, options)
    const { hasSpareTime, limitBytes } = options
    // The trailer may understate the content's size, so the compressed size counts too.
    if (hasSpareTime && Math.max(bytes.length, gzipContentBytes(bytes)) <= SPARE_TIME_BYTES_MAX) {
      const content = decompressIntoRoom(bytes, options)
      if (content !== undefined) return content
    }
    return new Promise((resolve, reject) => {
      gunzip(bytes, outputOptions(bytes, limitBytes), (error, result) =>
        error === null
          ? resolve(result)
          : settle(() => retryWithoutTrailingBytes(bytes, limitBytes, error), resolve, reject),
      )
    })
  },
}

/**
 * Decompresses into the caller's buffer, which is sized by the length in the trailer. Returns `undefined` if there is no
 * such buffer or on any failure; the general path then decompresses the input or reports the error.
 */
function decompressIntoRoom(bytes: Uint8Array, { room, limitBytes }: DecompressOptions): Uint8Array | undefined {
  const gunzipInto = room && reusedGunzip()
  const expectedBytes = gzipContentBytes(bytes)
  if (room === undefined || gunzipInto === undefined || expectedBytes === 0 || expectedBytes > limitBytes)
    return undefined
  const target = room(expectedBytes + 1).subarray(0, expectedBytes + 1)
  const sizeBytes = gunzipInto(bytes, target)
  return sizeBytes < 0 ? undefined : target.subarray(0, sizeBytes)
}

/**
 * Decompresses in parts, each in its own buffer. Members are split here, because zlib drops some output when it reaches
 * trailing bytes that are not a member.
 */
export async function* gzipParts(bytes: Uint8Array, { limitBytes }: DecompressOptions): AsyncGenerator<Uint8Array> {
  let total = 0
  let end = 0
  while (isMember(bytes, end)) {
    const contentAt = end + headerBytes(bytes.subarray(end))
    const content = createInflateRaw({ chunkSize: PART_BYTES })
    content.end(bytes.subarray(contentAt))
    const before = total
    let checksum = 0
    try {
      for await (const part of content as AsyncIterable<Uint8Array>) {
        total += part.length
        if (total > limitBytes) throw tooLarge('gzip', limitBytes)
        checksum = crc32(part, checksum)
        yield part
      }
    } catch (error) {
      throw error instanceof DecompressionError ? error : decompressionErrorOf(error, limitBytes)
    }
    const trailerAt = contentAt + content.bytesWritten
    end = trailerAt + TRAILER_BYTES
    const isSound =
      end <= bytes.length &&
      readUint32(bytes, trailerAt) === checksum &&
      readUint32(bytes, trailerAt + 4) === (total - before) >>> 0
    if (!isSound) throw new DecompressionError('corrupt', 'gzip', 'wrong checksum or length of the content')
  }
  if (end === 0) throw new DecompressionError('corrupt', 'gzip', 'no member')
}

/**
 * Returns the content length from the trailer, capped by the maximum expansion. It is correct only for a single member
 * without trailing bytes.
 */
export function gzipContentBytes(bytes: Uint8Array): number {
  return Math.min(readUint32(bytes, bytes.length - 4), bytes.length * EXPANSION_MAX)
}

/**
 * Sizes zlib's output chunk for the whole content, from the length in the trailer. Each extra chunk would cost a thread
 * round trip and a final concatenation. One spare byte lets zlib find the end within the same chunk.
 */
function outputOptions(bytes: Uint8Array, limitBytes: number) {
  const possible = Math.min(gzipContentBytes(bytes), limitBytes)
  return {
    chunkSize: Math.max(possible + 1, bytes.length, PIECE_BYTES_MIN),
    maxOutputLength: maxOutputLength(limitBytes),
  }
}

/**
 * Retries a failed decompression without trailing bytes and reserved header flags. Java's reader accepts both, but zlib
 * rejects them.
 */
function retryWithoutTrailingBytes(bytes: Uint8Array, limitBytes: number, error: unknown): Uint8Array {
  const failure = decompressionErrorOf(error, limitBytes)
  if (failure.kind !== 'corrupt') throw failure
  const members = plainMembers(bytes, limitBytes)
  if (members === undefined) throw failure
  try {
    return gunzipSync(members, { maxOutputLength: maxOutputLength(limitBytes) })
  } catch (cause) {
    throw decompressionErrorOf(cause, limitBytes)
  }
}

/**
 * Returns the members without trailing bytes and reserved flags, or `undefined` if there is nothing to remove or a
 * member is corrupt.
 */
function plainMembers(bytes: Uint8Array, limitBytes: number): Uint8Array | undefined {
  const reserved: number[] = []
  let end = 0
  while (isMember(bytes, end)) {
    const contentAt = end + headerBytes(bytes.subarray(end))
    if ((bytes[end + 3]! & ~FLAGS_USED) !== 0) reserved.push(end + 3)
    try {
      const options = { info: true, maxOutputLength: maxOutputLength(limitBytes) } as const
      const { engine } = inflateRawSync(bytes.subarray(contentAt), options) as unknown as { engine: InflateEngine }
      end = contentAt + engine.bytesWritten + TRAILER_BYTES
    } catch (error) {
      if (decompressionErrorOf(error, limitBytes).kind === 'unknown') throw error
      return undefined
    }
  }
  if (reserved.length === 0) return end === bytes.length ? undefined : bytes.subarray(0, end)
  const members = new Uint8Array(bytes.subarray(0, end))
  for (const at of reserved) members[at]! &= FLAGS_USED
  return members
}

interface InflateEngine {
  /** The number of input bytes that zlib consumed. */
  readonly bytesWritten: number
}

/** The size of a gzip member's trailer, which holds the checksum and the length of the content. */
const TRAILER_BYTES = 8
const FLAG_HEADER_CHECKSUM = 2
const FLAG_EXTRA = 4
const FLAG_NAME = 8
const FLAG_COMMENT = 16
const FLAGS_USED = 0x1f

function isMember(bytes: Uint8Array, position: number): boolean {
  return bytes[position] === 0x1f && bytes[position + 1] === 0x8b
}

/** Returns the length of a gzip member's header, including its optional fields. */
function headerBytes(member: Uint8Array): number {
  const flags = member[3] ?? 0
  let end = 10
  if ((flags & FLAG_EXTRA) !== 0) end += 2 + (member[end] ?? 0) + (member[end + 1] ?? 0) * 256
  for (const flag of [FLAG_NAME, FLAG_COMMENT]) {
    if ((flags & flag) !== 0) end = member.indexOf(0, end) + 1 || member.length
  }
  return (flags & FLAG_HEADER_CHECKSUM) !== 0 ? end + 2 : end
}

function settle<Value>(compute: () => Value, resolve: (value: Value) => void, reject: (error: unknown) => void): void {
  try {
    resolve(compute())
  } catch (error) {
    reject(error)
  }
}

function levelOf(options: CompressOptions): number {
  return options.level ?? constants.Z_DEFAULT_COMPRESSION
}

function decompressionErrorOf(error: unknown, limitBytes: number): DecompressionError {
  const { code, message } = error as { code?: string; message: string }
  if (code === 'ERR_BUFFER_TOO_LARGE') {
    return tooLarge('gzip', limitBytes, error)
  }
  const isDataError = code === 'Z_DATA_ERROR' || code === 'Z_BUF_ERROR' || code === 'Z_NEED_DICT'
  return new DecompressionError(isDataError ? 'corrupt' : 'unknown', 'gzip', message, { cause: error })
}

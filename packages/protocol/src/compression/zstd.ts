import * as zlib from 'node:zlib'
import { joinBytes, NO_BYTES } from '../bytes-input.ts'
import { requireLibrary, requireNative, withFallback } from '../native-library.ts'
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
 * The zstd codec. It uses one of three libraries:
 *
 * - `node:zlib` on Node 22.15 and later, which is synchronous or asynchronous and enforces an output limit.
 * - `@mongodb-js/zstd` on older versions, which is only asynchronous and has no limit.
 * - WebAssembly on older versions, for synchronous calls (after `loadSyncCodecs`), if a limit must be enforced during
 *   decompression, or if the native library has no build for the platform.
 *
 * If the caller supplies an output buffer, as the broker does, the system's libzstd is preferred.
 *
 * The frame headers are checked first (zstd-frame.ts). They usually show whether the content is within the limit;
 * otherwise decompression stops at the limit.
 */
export const zstd: Codec = {
  compressSync(bytes, options) {
    if (hasNodeZstd) return nodeZlib.zstdCompressSync(bytes, nodeParams(options))
    return wasmOrThrow().compress(bytes, options.level ?? DEFAULT_LEVEL)
  },

  compress(bytes, options) {
    if (bytes.length <= SYNC_BYTES_MAX && canWorkSync()) return zstd.compressSync(bytes, options)
    if (!hasNodeZstd) return native().compress(bytes, options.level ?? DEFAULT_LEVEL)
    return new Promise((resolve, reject) => {
      nodeZlib.zstdCompress(bytes, nodeParams(options), (error, result) =>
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
    return decompressFrames(bytes, bounds, options, hasNodeZstd ? decompressByNodeSync : decompressByWasm)
  },

  decompress(bytes, options) {
    if (bytes.length === 0) return NO_BYTES
    const bounds = boundWithin(bytes, options)
    if (bounds.most === 0) return new Uint8Array(0)
    const isSmall = bytes.length <= SYNC_BYTES_MAX && bounds.most <= SYNC_OUTPUT_BYTES_MAX
    if (isSmall && canWorkSync()) return zstd.decompressSync(bytes, options)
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
  if (hasNodeZstd) {
    if (bounds.frames.length > 1) return decompressFrames(bytes, bounds, options, decompressByNodeSync)
    const { start, end, most } = bounds.frames[0]!
    return decompressByNode(bytes.subarray(start, end), options.limitBytes, most)
  }
  if (bounds.most <= options.limitBytes) return decompressNatively(bytes, options)
  return loadWasm().then(() => decompressFrames(bytes, bounds, options, decompressByWasm))
}

/**
 * Decompresses in parts, each in its own buffer. Only `node:zlib` can stream. Without it the content is yielded in one
 * part, and such calls run one at a time to bound memory.
 */
export async function* zstdParts(bytes: Uint8Array, options: DecompressOptions): AsyncGenerator<Uint8Array> {
  if (bytes.length === 0) return
  const { limitBytes } = options
  const bounds = boundWithin(bytes, options)
  if (!hasNodeZstd) {
    // Finding the real size would require decompressing everything, so reject by the upper bound.
    if (bounds.most > limitBytes) throw tooLarge('zstd', limitBytes)
    const leave = await acquireLargeContentLock()
    try {
      yield await decompressNatively(bytes, options)
    } finally {
      leave()
    }
    return
  }
  let total = 0
  for (const { start, end } of bounds.frames) {
    const content = nodeZlib.createZstdDecompress({ chunkSize: PART_BYTES })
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

let lastLargeContent: Promise<void> = Promise.resolve()

/** Acquires the mutex for large decompressions, and returns the function that releases it. */
async function acquireLargeContentLock(): Promise<() => void> {
  const before = lastLargeContent
  let leave = () => {}
  lastLargeContent = new Promise((resolve) => {
    leave = resolve
  })
  await before
  return leave
}

/** Loads the zstd library for `compressSync` and `decompressSync`. Await it once before calling them. */
export async function loadZstdSync(): Promise<void> {
  if (!hasNodeZstd) await loadWasm()
}

/** Kafka's default level, and that of the library. */
const DEFAULT_LEVEL = 3
/** Smaller input is processed synchronously, which is faster than a round trip to another thread. */
const SYNC_BYTES_MAX = 16 * 1024
const SYNC_OUTPUT_BYTES_MAX = 256 * 1024

/** The zstd functions of `node:zlib`. They are declared here because Node 20's types lack them. */
interface NodeZstd {
  zstdCompressSync(bytes: Uint8Array, options: object): Uint8Array
  zstdDecompressSync(bytes: Uint8Array, options: object): Uint8Array
  zstdCompress(bytes: Uint8Array, options: object, callback: NodeCallback): void
  zstdDecompress(bytes: Uint8Array, options: object, callback: NodeCallback): void
  createZstdDecompress(options: object): zlib.Gunzip & AsyncIterable<Uint8Array>
}
type NodeCallback = (error: Error | null, result: Uint8Array) => void

const nodeZlib = zlib as unknown as NodeZstd
const hasNodeZstd = typeof nodeZlib.zstdCompressSync === 'function'

export interface NativeZstd {
  compress(bytes: Uint8Array, level: number): Promise<Uint8Array>
  decompress(bytes: Uint8Array): Promise<Uint8Array>
}

// Use the binding directly, because the package's entry point drops the compression level.
function native(): NativeZstd {
  return requireNative('@mongodb-js/zstd/bindings.js', zstdByWasm)
}

/** The WebAssembly fallback for platforms without a native build. */
export function zstdByWasm(): NativeZstd {
  return {
    async compress(bytes, level) {
      await loadWasm()
      return wasmOrThrow().compress(bytes, level)
    },
    async decompress(bytes) {
      await loadWasm()
      return decompressFrames(bytes, boundZstd(bytes), { limitBytes: WASM_ROOM_MAX }, decompressByWasm)
    },
  }
}

const STARTED = Symbol.for('ottla.zstd.started')

interface WasmZstd {
  readonly init: (() => Promise<void>) & { [STARTED]?: Promise<void> }
  compress(bytes: Uint8Array, level: number): Uint8Array
  /**
   * For a frame that declares no content size, allocates `defaultHeapSize` bytes of output, and fails if the content is
   * larger.
   */
  decompress(bytes: Uint8Array, options: { defaultHeapSize: number }): Uint8Array
}

class MissingZstdError extends Error {
  constructor() {
    super(
      `Node.js ${process.versions.node} has no zstd, and no zstd library is installed. Use Node.js 22.15 or later, ` +
        'or install @bokuweb/zstd-wasm beside the bundle',
    )
  }
}

let wasm: WasmZstd | undefined

async function loadWasm(): Promise<void> {
  if (wasm !== undefined) return
  const library = withFallback(() => requireLibrary<WasmZstd | undefined>('@bokuweb/zstd-wasm'), undefined)
  if (library === undefined) throw new MissingZstdError()
  // A second call would resolve at once, and later swap the library's memory under its callers. The promise is kept on the
  // library, because a bundle such as @ottla/testing has its own copy of this module.
  library.init[STARTED] ??= library.init()
  await library.init[STARTED]
  wasm = library
}

/** Whether a synchronous library is available: `node:zlib`, or WebAssembly once it is loaded. */
function canWorkSync(): boolean {
  return hasNodeZstd || wasm !== undefined
}

function wasmOrThrow(): WasmZstd {
  if (wasm === undefined) throw new Error('await loadSyncCodecs() before using zstd synchronously')
  return wasm
}

function boundWithin(bytes: Uint8Array, { limitBytes }: DecompressOptions): ZstdBounds {
  const bounds = boundZstd(bytes)
  if (bounds.least > limitBytes) throw tooLarge('zstd', limitBytes)
  return bounds
}

function decompressNatively(bytes: Uint8Array, options: DecompressOptions): Promise<Uint8Array> {
  return native()
    .decompress(bytes)
    .then(
      (result) => within(result, options.limitBytes),
      (error) => {
        const kind = error instanceof MissingZstdError ? 'unknown' : 'corrupt'
        throw new DecompressionError(kind, 'zstd', (error as Error).message, { cause: error })
      },
    )
}

// Decompresses frame by frame, because `node:zlib` stops after the first frame and WebAssembly needs each frame's
// output size.
function decompressFrames(
  bytes: Uint8Array,
  bounds: ZstdBounds,
  { limitBytes }: DecompressOptions,
  decompressFrame: (frame: Uint8Array, limitBytes: number, most: number) => Uint8Array,
): Uint8Array {
  const parts: Uint8Array[] = []
  let total = 0
  for (const { start, end, most } of bounds.frames) {
    const part = decompressFrame(bytes.subarray(start, end), limitBytes - total, most)
    total += part.length
    if (total > limitBytes) throw tooLarge('zstd', limitBytes)
    parts.push(part)
  }
  return joinBytes(parts)
}

function decompressByNodeSync(frame: Uint8Array, limitBytes: number): Uint8Array {
  try {
    return nodeZlib.zstdDecompressSync(frame, { maxOutputLength: maxOutputLength(limitBytes) })
  } catch (error) {
    throw nodeErrorOf(error, limitBytes)
  }
}

function decompressByNode(frame: Uint8Array, limitBytes: number, most: number): Promise<Uint8Array> {
  // Use large chunks: each one costs a thread round trip, and the default is only 16 KB.
  const chunkSize = Math.max(Math.min(most + 1, PART_BYTES), SYNC_BYTES_MAX)
  return new Promise((resolve, reject) => {
    nodeZlib.zstdDecompress(frame, { chunkSize, maxOutputLength: maxOutputLength(limitBytes) }, (error, result) =>
      error === null ? resolve(result) : reject(nodeErrorOf(error, limitBytes)),
    )
  })
}

function nodeParams({ level }: CompressOptions): object {
  // 100 is ZSTD_c_compressionLevel, which `constants` of Node 20's types does not list.
  return { params: { 100: level ?? DEFAULT_LEVEL } }
}

function nodeErrorOf(error: unknown, limitBytes: number): DecompressionError {
  const { code, message } = error as { code?: string; message: string }
  if (code === 'ERR_BUFFER_TOO_LARGE') return tooLarge('zstd', limitBytes, error)
  return new DecompressionError('corrupt', 'zstd', message, { cause: error })
}

/** The largest output buffer to allocate in WebAssembly. The module's memory is limited to 2 GiB and never shrinks. */
const WASM_ROOM_MAX = 1024 * 1024 * 1024
/** The zstd error code for an output buffer that is too small. */
const TOO_SMALL = -70

function decompressByWasm(frame: Uint8Array, limitBytes: number, most: number): Uint8Array {
  const room = Math.min(most, limitBytes)
  if (room > WASM_ROOM_MAX) throw tooLarge('zstd', WASM_ROOM_MAX)
  const library = wasmOrThrow()
  try {
    // The library treats a zero-byte allocation as a failure.
    return library.decompress(frame, { defaultHeapSize: Math.max(room, 1) })
  } catch (error) {
    const { message } = error as Error
    if (message.endsWith(`code ${TOO_SMALL}`)) throw tooLarge('zstd', limitBytes, error)
    throw new DecompressionError('corrupt', 'zstd', message, { cause: error })
  }
}

function within(bytes: Uint8Array, limitBytes: number): Uint8Array {
  if (bytes.length > limitBytes) throw tooLarge('zstd', limitBytes)
  return bytes
}

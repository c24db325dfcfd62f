import { instantiate } from '../wasm-module.ts'
import { BLOCK_DECODERS_WASM } from './block-decoders-code.ts'

/**
 * Decompresses a block into `content`, from position `start` to at most `limit`. Returns the end position, or -1 if the
 * block is corrupt or does not fit. Bytes after the end position may be overwritten.
 */
type BlockDecoder = (block: Uint8Array, start: number, limit: number) => number

/** The lz4 and snappy decoders in WebAssembly. Their source is `codegen/block-decoders.wat`. */
export interface BlockDecoders {
  /** The output buffer. All callers share it, so each must copy its result before other code runs. */
  readonly content: Uint8Array
  /** Takes an independent block. Also returns -1 if its last copy is closer to the end than the format allows. */
  readonly lz4: BlockDecoder
  /** Takes the elements after a block's length, which must end exactly at `limit`. */
  readonly snappy: BlockDecoder
}

type WasmDecoder = (from: number, end: number, start: number, limit: number) => number

/** The size limit of a block and of `content`. It equals the largest block that an lz4 frame can have. */
const BLOCK_BYTES_MAX = 4 * 1024 * 1024
/** The output position in WebAssembly memory: after the largest possible block, plus slack for overshooting copies. */
const CONTENT_START = BLOCK_BYTES_MAX + 128

let loaded: { readonly decoders: BlockDecoders | undefined } | undefined

/** Returns the decoders, or `undefined` if WebAssembly cannot run. */
export function blockDecoders(): BlockDecoders | undefined {
  loaded ??= { decoders: load() }
  return loaded.decoders
}

function load(): BlockDecoders | undefined {
  const exports = instantiate<Record<'lz4' | 'snappy', WasmDecoder>>(BLOCK_DECODERS_WASM)
  if (exports === undefined) return undefined
  const memory = new Uint8Array(exports.memory.buffer)
  const withCopiedInput =
    (decode: WasmDecoder): BlockDecoder =>
    (block, start, limit) => {
      if (block.length > BLOCK_BYTES_MAX || limit > BLOCK_BYTES_MAX) return -1
      memory.set(block)
      const end = decode(0, block.length, CONTENT_START + start, CONTENT_START + limit)
      return end < 0 ? -1 : end - CONTENT_START
    }
  return {
    content: memory.subarray(CONTENT_START, CONTENT_START + BLOCK_BYTES_MAX),
    lz4: withCopiedInput(exports.lz4),
    snappy: withCopiedInput(exports.snappy),
  }
}

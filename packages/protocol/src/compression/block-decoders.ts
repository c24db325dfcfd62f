import { BLOCK_DECODERS_WASM } from './block-decoders-code.ts'

/**
 * Decompresses an independent block. The result is valid until the next call, or is `undefined` if the block is
 * corrupt.
 */
export type QuickBlockReader = (block: Uint8Array, limitBytes: number) => Uint8Array | undefined

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  decompress(from: number, end: number, start: number, limit: number): number
}

declare const WebAssembly: {
  Module: new (code: Uint8Array) => object
  Instance: new (module: object) => { exports: Exports }
}

/** The output position in WebAssembly memory: after the largest possible block, plus slack for overshooting copies. */
const TARGET_START = 4 * 1024 * 1024 + 64

let loaded: { readonly reader: QuickBlockReader | undefined } | undefined

/**
 * Returns the WebAssembly decoder, or `undefined` if it cannot run: under `--jitless`, without SIMD, or with little
 * virtual memory.
 */
export function quickBlockReader(): QuickBlockReader | undefined {
  loaded ??= { reader: load() }
  return loaded.reader
}

function load(): QuickBlockReader | undefined {
  let exports: Exports
  try {
    exports = new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(BLOCK_DECODERS_WASM.join(''), 'base64'))).exports
  } catch {
    return undefined
  }
  const memory = new Uint8Array(exports.memory.buffer)
  return (block, limitBytes) => {
    memory.set(block)
    const end = exports.decompress(0, block.length, TARGET_START, TARGET_START + limitBytes)
    return end < 0 ? undefined : memory.subarray(TARGET_START, end)
  }
}

declare const WebAssembly: {
  Module: new (code: Uint8Array) => object
  Instance: new (module: object) => { exports: unknown }
}

/** The exports of a WebAssembly module: its functions and its memory, which never grows. */
export type WasmExports<Functions> = Functions & { readonly memory: { readonly buffer: ArrayBuffer } }

/**
 * Instantiates a module from the base64 lines that `codegen/assemble.mjs` writes. Returns `undefined` if WebAssembly
 * cannot run: under `--jitless`, without SIMD, or with little virtual memory.
 */
export function instantiate<Functions>(lines: readonly string[]): WasmExports<Functions> | undefined {
  try {
    const module = new WebAssembly.Module(Buffer.from(lines.join(''), 'base64'))
    return new WebAssembly.Instance(module).exports as WasmExports<Functions>
  } catch {
    return undefined
  }
}

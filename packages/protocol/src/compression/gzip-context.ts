import { constants, createGunzip, gzipSync } from 'node:zlib'

/**
 * Decompresses gzip members into `target` and returns the content's size. Returns -1 if the input is corrupt, has
 * trailing bytes, or does not leave at least one byte of the target free.
 */
export type GunzipInto = (bytes: Uint8Array, target: Uint8Array) => number

/** The internal fields of a zlib stream that `gunzipSync` itself uses. */
interface GunzipInternals {
  readonly _handle: {
    onerror: () => void
    reset(): void
    writeSync(flush: number, ...inputAndOutput: [Uint8Array, number, number, Uint8Array, number, number]): void
  }
  /** The unused bytes of the output and of the input after a write. */
  readonly _writeState: Uint32Array
}

let loaded: { readonly gunzip: GunzipInto | undefined } | undefined

/**
 * Returns a function that reuses one zlib context and writes into the caller's buffer. The public functions of
 * `node:zlib` create a stream, a context and an output buffer for every call, which costs more than decompressing
 * 100 KB. Returns `undefined` if the runtime's internals do not behave as expected.
 */
export function reusedGunzip(): GunzipInto | undefined {
  loaded ??= { gunzip: load() }
  return loaded.gunzip
}

function load(): GunzipInto | undefined {
  const stream = createGunzip() as unknown as GunzipInternals
  let hasFailed = false
  const gunzip: GunzipInto = (bytes, target) => {
    const { _handle: handle, _writeState: unused } = stream
    hasFailed = false
    handle.reset()
    handle.writeSync(constants.Z_FINISH, bytes, 0, bytes.length, target, 0, target.length)
    return hasFailed || unused[0] === 0 || unused[1] !== 0 ? -1 : target.length - unused[0]!
  }
  try {
    stream._handle.onerror = () => {
      hasFailed = true
    }
    const [member, target] = [gzipSync(Uint8Array.of(7)), new Uint8Array(2)]
    const isWorking = gunzip(member.subarray(0, -1), target) === -1 && gunzip(member, target) === 1 && target[0] === 7
    return isWorking ? gunzip : undefined
  } catch {
    // Another runtime or a later version of Node may lack these fields. Callers then use the public functions.
    return undefined
  }
}

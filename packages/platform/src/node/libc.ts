import { optionalPackage, optionalPackagePath } from './optional-package.ts'

/** The C library, accessed through the `koffi` package. */
export interface Libc {
  func(declaration: string): (...values: unknown[]) => number | bigint
  /** The errno of the last call. */
  errno(): number
  /** Returns the address of the first byte. */
  address(bytes: Uint8Array): bigint
}

/** The supported architectures. The bindings declare offsets and addresses as 64-bit. */
const ARCHITECTURES = ['x64', 'arm64']
const IS_SUPPORTED = process.platform === 'linux' && ARCHITECTURES.includes(process.arch)

/**
 * Returns a getter that binds Linux system calls on first use, which takes about 10 ms
 * (docs/decisions/0014-native-code.md). The getter returns `undefined` on other systems, or if `koffi` is not
 * installed.
 */
export function fromLibc<T>(bind: (libc: Libc) => T): () => T | undefined {
  let loaded: { readonly calls: T | undefined } | undefined
  return () => {
    loaded ??= { calls: IS_SUPPORTED ? load(bind) : undefined }
    return loaded.calls
  }
}

/** Returns the file of `koffi` for a worker thread, or `undefined` in the same cases as the getter of `fromLibc`. */
export function koffiPath(): string | undefined {
  try {
    return IS_SUPPORTED ? optionalPackagePath('koffi') : undefined
  } catch {
    // koffi is optional.
    return undefined
  }
}

function load<T>(bind: (libc: Libc) => T): T | undefined {
  try {
    const koffi = optionalPackage('koffi') as Omit<Libc, 'func'> & { load(path: null): Pick<Libc, 'func'> }
    const library = koffi.load(null)
    const { errno, address } = koffi
    return bind({ func: (declaration) => library.func(declaration), errno, address })
  } catch {
    // koffi is optional and may have no build for this system. Callers then fall back to plain Node.
    return undefined
  }
}

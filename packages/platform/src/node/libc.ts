import { optionalPackage } from './optional-package.ts'

/** The C library, as the package `koffi` gives it. */
export interface Libc {
  func(declaration: string): (...values: unknown[]) => number | bigint
  /** Of the last call. */
  errno(): number
}

/** Offsets and addresses are declared with 64 bits. */
const ARCHITECTURES = ['x64', 'arm64']

/**
 * Binds calls of Linux at their first use, which takes some 10 ms (docs/decisions/0014-native-code.md). The result gives
 * `undefined` on other systems, and where `koffi` is not installed.
 */
export function fromLibc<T>(bind: (libc: Libc) => T): () => T | undefined {
  let loaded: { readonly calls: T | undefined } | undefined
  return () => {
    loaded ??= { calls: process.platform === 'linux' && ARCHITECTURES.includes(process.arch) ? load(bind) : undefined }
    return loaded.calls
  }
}

function load<T>(bind: (libc: Libc) => T): T | undefined {
  try {
    const koffi = optionalPackage('koffi') as { load(path: null): Pick<Libc, 'func'>; errno(): number }
    const library = koffi.load(null)
    return bind({ func: (declaration) => library.func(declaration), errno: () => koffi.errno() })
  } catch {
    // It is an optional dependency, and may have no build that runs here. Callers then do what Node can.
    return undefined
  }
}

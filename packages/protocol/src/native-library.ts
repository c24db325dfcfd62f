import { createRequire } from 'node:module'

// Bundlers that make CommonJS of this leave `import.meta` empty.
const require = createRequire(import.meta.url ?? __filename)
const loaded = new Map<string, object>()

/**
 * A native library by its name, loaded at the first call and not at start: each costs milliseconds and memory that
 * a process which never meets its codec does not pay.
 */
export function requireLibrary<T>(name: string): T {
  // Node remembers what it has loaded, but not where it has found it: to look that up costs more than a small batch.
  let library = loaded.get(name)
  if (library === undefined) {
    library = require(pathOf(name)) as object
    loaded.set(name, library)
  }
  return library as T
}

/**
 * The same, or its stand-in where the library has no build that runs here: an odd platform, an install that left optional
 * dependencies out. The choice is made once.
 */
export function requireNative<T extends object>(name: string, standIn: () => T): T {
  const library = loaded.get(name)
  if (library !== undefined) return library as T
  try {
    return requireLibrary<T>(name)
  } catch (error) {
    if (!isMissingLibrary(error)) throw error
    const other = standIn()
    loaded.set(name, other)
    return other
  }
}

/** Returns what `load` returns, or the fallback if its library is not installed, as in a bundle without node_modules. */
export function withFallback<T>(load: () => T, fallback: T): T {
  try {
    return load()
  } catch (error) {
    if (isMissingLibrary(error)) return fallback
    throw error
  }
}

/** Whether `error` says that the library has no build that runs on this platform, as opposed to being broken. */
export function isMissingLibrary(error: unknown): boolean {
  const { code, message } = error as { code?: string; message?: string }
  // The loaders of native packages throw a plain error without a code when none of their builds fits.
  return (
    code === 'MODULE_NOT_FOUND' ||
    code === 'ERR_DLOPEN_FAILED' ||
    /native binding|unsupported (architecture|os)/i.test(message ?? '')
  )
}

// A bundle that took in this code lies in the folder of another package, from where our libraries cannot be seen. Ours
// is installed there under its name though, and the libraries are installed in it.
function pathOf(name: string): string {
  const here = resolveBy(require, name)
  if (typeof here === 'string') return here
  for (const folder of require.resolve.paths(OUR_NAME) ?? []) {
    const found = resolveBy(createRequire(`${folder}/${OUR_NAME}/package.json`), name)
    if (typeof found === 'string') return found
  }
  throw here
}

const OUR_NAME = '@ottla/protocol'

/** The path, or the error that says that it is not there. */
function resolveBy(by: NodeJS.Require, name: string): string | Error {
  try {
    return by.resolve(name)
  } catch (error) {
    if (isMissingLibrary(error)) return error as Error
    throw error
  }
}

// webpack replaces the calls of an imported `createRequire`.
const { createRequire } = process.getBuiltinModule('node:module')

// `import.meta` is empty in CommonJS bundles.
const require = createRequire(import.meta.url ?? __filename)
const loaded = new Map<string, object>()

/** Loads a native library on first use, so that a process that never needs its codec saves the time and memory. */
export function requireLibrary<T>(name: string): T {
  // Cache the result: Node caches modules but resolves the path again, which costs more than compressing a small batch.
  let library = loaded.get(name)
  if (library === undefined) {
    library = require(pathOf(name)) as object
    loaded.set(name, library)
  }
  return library as T
}

/**
 * Loads a native library, or its fallback if no build runs here (an unusual platform, or optional dependencies were
 * omitted). The choice is cached.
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

// Resolves a library. If this code is bundled into another package, the libraries are not visible from there, so they
// are also looked up from the installed @ottla/protocol.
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

/** Returns the resolved path, or the not-found error. */
function resolveBy(by: NodeJS.Require, name: string): string | Error {
  try {
    return by.resolve(name)
  } catch (error) {
    if (isMissingLibrary(error)) return error as Error
    throw error
  }
}

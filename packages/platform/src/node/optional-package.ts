// webpack replaces the calls of an imported `createRequire`.
const { createRequire } = process.getBuiltinModule('node:module')

/**
 * Loads an optional dependency. The name is hidden from bundlers, so that an application can be bundled without the
 * package. CommonJS bundles leave `import.meta` empty, hence the fallback to `__filename`.
 */
export function optionalPackage(name: 'koffi'): object {
  return createRequire(import.meta.url ?? __filename)(name)
}

/** Returns the file of an optional dependency, which a worker thread can load. Throws if it is not installed. */
export function optionalPackagePath(name: 'koffi'): string {
  return createRequire(import.meta.url ?? __filename).resolve(name)
}

import { createRequire } from 'node:module'

/**
 * Loads an optional dependency. The name is hidden from bundlers, so that an application can be bundled without the
 * package. CommonJS bundles leave `import.meta` empty, hence the fallback to `__filename`.
 */
export function optionalPackage(name: 'koffi'): object {
  return createRequire(import.meta.url ?? __filename)(name)
}

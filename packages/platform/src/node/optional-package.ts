import { createRequire } from 'node:module'

/**
 * A package that a program installs where it wants what we make of it. Bundlers do not see the name here, so that they can
 * bundle a program without it. Those that make CommonJS leave `import.meta` empty.
 */
export function optionalPackage(name: 'koffi'): object {
  return createRequire(import.meta.url ?? __filename)(name)
}

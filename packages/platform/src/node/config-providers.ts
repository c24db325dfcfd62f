import { readFileSync, realpathSync, statSync } from 'node:fs'
import { resolve, sep } from 'node:path'
import { ConfigProviders, type ProviderSources } from '../settings/config-providers.ts'
import { decodeText } from '../text/decode-text.ts'

/** The size limit for a file that a provider reads, well above that of a certificate bundle. */
const FILE_BYTES_MAX = 16 * 1024 * 1024

const sources: ProviderSources = {
  absolutePath: (path) => resolve(path).replaceAll(sep, '/'),
  realPath: (path) => realpathSync(path).replaceAll(sep, '/'),
  variable: (name) => (Object.hasOwn(process.env, name) ? process.env[name] : undefined),
  readText(path) {
    // Only regular files are read, because reading a pipe or a device could block the process.
    const status = statSync(path)
    if (!status.isFile()) throw new Error(`${path} is not a regular file`)
    if (status.size > FILE_BYTES_MAX) throw new Error(`${path} is larger than ${FILE_BYTES_MAX} bytes`)
    return decodeText(readFileSync(path)).text
  },
}

/** Creates the config providers declared in `settings`, backed by this process's file system and environment. */
export function nodeConfigProviders(settings: Iterable<readonly [string, string]>): ConfigProviders {
  return new ConfigProviders(new Map(settings), sources)
}

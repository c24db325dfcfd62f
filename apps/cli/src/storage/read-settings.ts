import { hostname } from 'node:os'
import { withHome } from '@ottla/app-kit/folder-path'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { TextFileError } from '@ottla/app-kit/text-file'
import { type StorageSettings, StorageToolError, storageSettings } from '@ottla/log-tools/storage'
import { ConfigProviderError } from '@ottla/platform'
import { nodeConfigProviders } from '@ottla/platform/node'
import { loadBrokerConfig } from 'ottla-broker/broker-config'

/**
 * Throws if a node would not start with this file, because formatting cannot be repeated after a correction. The secrets
 * of a config provider may not exist yet, so a file that uses one only gets a warning.
 */
export function checkStartable(file: string): void {
  const { problems } = loadBrokerConfig({ file, overrides: new Map() }).parsed
  if (problems.length === 0) return
  const message = `a node cannot start with ${file}:\n  ${problems.join('\n  ')}`
  if (!readSettingsFile(file).entries.has('config.providers')) throw new StorageToolError(message)
  process.stderr.write(`ottla: warning: ${message}\n`)
}

export function readStorageSettings(file: string): StorageSettings {
  try {
    const entries = withReferencesResolved(readSettingsFile(file).entries)
    return storageSettings(entries, { hostname: hostname(), expandPath: withHome })
  } catch (error) {
    if (error instanceof TextFileError || error instanceof ConfigProviderError)
      throw new StorageToolError(error.message)
    throw error
  }
}

/**
 * Resolves config provider references only in the settings that formatting needs. TLS and SASL secrets may not exist
 * yet at that point.
 */
function withReferencesResolved(entries: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const needed = [...entries].filter(([name]) =>
    /^(log\.dirs?|metadata\.log\.dir|(node|broker)\.id|process\.roles|(advertised\.)?listeners|controller\..*)$/.test(
      name,
    ),
  )
  if (!needed.some(([, text]) => text.includes('${'))) return entries
  return new Map([...entries, ...nodeConfigProviders(entries).resolve(needed, 'operator').texts])
}

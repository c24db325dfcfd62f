import { resolve } from 'node:path'
import type { Environment } from '@ottla/app-kit/environment'
import { readTextFile, TextFileError } from '@ottla/app-kit/text-file'

export const SECRET_FILE_VARIABLE = /^KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)$/

/**
 * Reads the variables with which apache/kafka and cp-kafka name key stores and password files, relative to
 * `/etc/kafka/secrets`.
 */
export function readSecretFiles(env: Environment, root: string): Map<string, string> {
  const settings = new Map<string, string>()
  for (const [variable, name] of Object.entries(env)) {
    const [, store, kind] = SECRET_FILE_VARIABLE.exec(variable) ?? []
    if (store === undefined || !name) continue
    const path = resolve(root, 'etc/kafka/secrets', name)
    if (kind === 'FILENAME') settings.set(`ssl.${store.toLowerCase()}.location`, path)
    else settings.set(`ssl.${store.toLowerCase()}.password`, readSecret(variable, path))
  }
  return settings
}

/**
 * Reads a secret from a file. The error omits the path, because users often put the password itself in such a variable.
 */
export function readSecret(variable: string, path: string): string {
  try {
    return readTextFile(path).text.replace(/[\r\n]+$/, '')
  } catch (cause) {
    throw new TextFileError(`${variable} does not name a readable text file`, { cause })
  }
}

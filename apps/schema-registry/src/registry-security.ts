import { unwatchFile, watchFile } from 'node:fs'
import { readTextFile } from '@ottla/app-kit/text-file'
import { readTlsFiles, type TlsFiles } from '@ottla/app-kit/tls-files'
import type { Logger } from '@ottla/platform'
import type { SchemaRegistryServer, SchemaRegistryServerOptions } from '@ottla/schema-registry'

export interface SecurityFiles extends TlsFiles {
  readonly users?: string
  readonly tlsAuthority?: string
}

const LOOK_EVERY_MS = 5_000

/** Reads the users file and the TLS files into server options. */
export function securityOf(
  files: SecurityFiles,
): Pick<SchemaRegistryServerOptions, 'usersFile' | 'tls' | 'authorities'> {
  const { users, tlsAuthority: authority } = files
  const tls = readTlsFiles(files)
  return {
    ...(users !== undefined && { usersFile: readTextFile(users).text }),
    ...(tls && { tls }),
    ...(authority !== undefined && { authorities: readTextFile(authority).text }),
  }
}

/** Reloads the users file whenever it changes. Returns a function that stops watching. */
export function watchUsers(
  file: string | undefined,
  { registry, logger }: { readonly registry: SchemaRegistryServer; readonly logger: Logger },
): () => void {
  if (file === undefined) return () => {}
  const onChange = () => {
    try {
      registry.replaceUsers(readTextFile(file).text)
      logger.info({ file }, 'reloaded the users file')
    } catch (error) {
      logger.error({ file, error }, 'the new users file is invalid; keeping the previous users')
    }
  }
  watchFile(file, { interval: LOOK_EVERY_MS, persistent: false }, onChange)
  return () => unwatchFile(file, onChange)
}

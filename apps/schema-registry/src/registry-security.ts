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

/** What the files say of who may use the registry, and how it is encrypted. */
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

/** Has a changed file count without a restart. Gives a function that ends it. */
export function watchUsers(
  file: string | undefined,
  { registry, logger }: { readonly registry: SchemaRegistryServer; readonly logger: Logger },
): () => void {
  if (file === undefined) return () => {}
  const onChange = () => {
    try {
      registry.replaceUsers(readTextFile(file).text)
      logger.info({ file }, 'the users of the registry are read again')
    } catch (error) {
      logger.error({ file, error }, 'the new file of users is not valid; the old one still counts')
    }
  }
  watchFile(file, { interval: LOOK_EVERY_MS, persistent: false }, onChange)
  return () => unwatchFile(file, onChange)
}

import { unwatchFile, watchFile } from 'node:fs'
import type { Logger } from '@ottla/platform'
import type { SchemaRegistryServer, SchemaRegistryServerOptions } from '@ottla/schema-registry'
import { UsageError } from '../report.ts'
import { readTextFile } from '../text-file.ts'

export interface SecurityFiles {
  readonly users?: string
  readonly tlsCertificate?: string
  readonly tlsKey?: string
  readonly tlsAuthority?: string
}

const LOOK_EVERY_MS = 5_000

/** What the files say of who may use the registry, and how it is encrypted. */
export function securityOf(
  files: SecurityFiles,
): Pick<SchemaRegistryServerOptions, 'usersFile' | 'tls' | 'authorities'> {
  const { users, tlsCertificate: certificate, tlsKey: key, tlsAuthority: authority } = files
  if ((certificate === undefined) !== (key === undefined)) {
    throw new UsageError('--tls-certificate and --tls-key need each other')
  }
  return {
    ...(users !== undefined && { usersFile: readTextFile(users).text }),
    ...(certificate !== undefined &&
      key !== undefined && { tls: { certificateChain: readTextFile(certificate).text, key: readTextFile(key).text } }),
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

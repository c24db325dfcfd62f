import { readFileSync } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { ConfigError } from '@ottla/connect'
import { messageOf } from './sql-error.ts'

export type TlsMode = 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full'

const modes: ReadonlyMap<string, TlsMode> = new Map([
  ['disable', 'disable'],
  ['disabled', 'disable'],
  ['allow', 'prefer'],
  ['prefer', 'prefer'],
  ['preferred', 'prefer'],
  ['require', 'require'],
  ['required', 'require'],
  ['trust', 'require'],
  ['verify-ca', 'verify-ca'],
  ['verify-full', 'verify-full'],
  ['verify-identity', 'verify-full'],
])

/** Parses `sslmode`, accepting the values of the PostgreSQL, MySQL and MariaDB drivers. */
export function tlsModeOf(text: string): TlsMode {
  const mode = modes.get(text.toLowerCase().replace('_', '-'))
  if (mode !== undefined) return mode
  throw new ConfigError(`sslmode is ${text}, but it has to be disable, prefer, require, verify-ca or verify-full`)
}

/** Builds the options for a TLS socket. Certificates and keys are read from PEM files. */
export function tlsOptions(mode: TlsMode, parameters: ReadonlyMap<string, string>): ConnectionOptions {
  const ca = fileOf(parameters, 'sslrootcert') ?? fileOf(parameters, 'serversslcert')
  return {
    rejectUnauthorized: mode.startsWith('verify'),
    ca,
    cert: fileOf(parameters, 'sslcert'),
    key: fileOf(parameters, 'sslkey'),
    passphrase: parameters.get('sslpassword'),
    ...(mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
  }
}

function fileOf(parameters: ReadonlyMap<string, string>, name: string): Buffer | undefined {
  const path = parameters.get(name)
  try {
    return path ? readFileSync(path) : undefined
  } catch (cause) {
    throw new ConfigError(`the file of ${name} cannot be read: ${messageOf(cause)}`, { cause })
  }
}

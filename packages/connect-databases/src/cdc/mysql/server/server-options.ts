import { readFile } from 'node:fs/promises'
import { ConfigError } from '@ottla/connect'
import { messageOf } from '../../../sql/sql-error.ts'
import { tlsModeOf } from '../../../sql/tls-options.ts'
import type { BinlogSettings } from '../binlog-settings.ts'
import type { ServerOptions } from './server-connection.ts'

/** Builds the connection options. It reads the key stores, so a reconnection picks up renewed certificates. */
export async function readServerOptions(settings: BinlogSettings, signal: AbortSignal): Promise<ServerOptions> {
  const trust = await readStore(settings, 'database.ssl.truststore')
  const own = await readStore(settings, 'database.ssl.keystore')
  if (own !== undefined && own.identity === undefined) throw new ConfigError('database.ssl.keystore has no private key')
  return {
    host: settings['database.hostname'],
    port: settings['database.port'],
    user: settings['database.user'],
    password: settings['database.password'],
    tlsMode: tlsModeOf(settings['database.ssl.mode']),
    certificates: { ...(trust && { ca: trust.trusted }), ...(own?.identity && own.identity) },
    allowsPublicKeyRetrieval:
      settings['database.allowPublicKeyRetrieval'] || settings['driver.allowPublicKeyRetrieval'],
    connectTimeoutMs: settings['connect.timeout.ms'],
    queryTimeoutMs: settings['database.query.timeout.ms'],
    signal,
  }
}

async function readStore(settings: BinlogSettings, name: 'database.ssl.truststore' | 'database.ssl.keystore') {
  const file = settings[name].replace(/^file:/, '')
  if (file === '') return undefined
  const { isKeyStore, readKeyStore } = await import('@ottla/security')
  const passwordSetting = `${name}.password` as const
  try {
    const bytes = await readFile(file)
    if (!isKeyStore(bytes)) return { trusted: String(bytes), identity: { cert: String(bytes), key: String(bytes) } }
    const passwords = { store: settings[passwordSetting] || undefined, key: undefined }
    const { trusted, identity } = await readKeyStore(bytes, passwords, { file, passwordSetting })
    return { trusted, identity: identity && { cert: identity.certificateChain, key: identity.key } }
  } catch (cause) {
    throw new ConfigError(`${name} cannot be read: ${messageOf(cause)}`, { cause })
  }
}

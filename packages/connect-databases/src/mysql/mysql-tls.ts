import { connect } from 'node:net'
import type { ConnectionOptions as DriverOptions, SslOptions } from 'mysql2'
import type { ConnectionOptions } from '../sql/database.ts'
import { type TlsMode, tlsOptions } from '../sql/tls-options.ts'

const KEEP_ALIVE_MS = 30_000

/** Returns the driver's options for the socket and for TLS. Use them for every MySQL connection. */
export function mysqlTransport(
  { host, port, parameters }: Pick<ConnectionOptions, 'host' | 'port' | 'parameters'>,
  mode: TlsMode,
): Pick<DriverOptions, 'host' | 'port' | 'stream' | 'ssl'> {
  // The driver does not pass an IP address to Node's TLS layer. Node then reads the name to verify from the socket's
  // `_host`, which it sets only for host names, and falls back to localhost.
  const stream = () =>
    Object.assign(connect({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS }), {
      _host: host,
    })
  if (mode === 'disable') return { host, port, stream }
  const ssl = { ...tlsOptions(mode, parameters), verifyIdentity: mode === 'verify-full' }
  return { host, port, stream, ssl: ssl as SslOptions }
}

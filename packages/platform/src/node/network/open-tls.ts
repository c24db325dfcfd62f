import { isIP } from 'node:net'
import { type ConnectionOptions, connect } from 'node:tls'
import { KEEP_ALIVE, type StreamFactory } from './open-stream.ts'

/**
 * Returns a factory for TLS connections that takes Node's own TLS options. If PEM strings are enough, use
 * `ConnectOptions.tls` instead.
 */
export function openTls(options: ConnectionOptions): StreamFactory {
  return ({ host, port }) => {
    const stream = connect({ host, port, ...(isIP(host) === 0 && { servername: host }), ...options })
    return stream.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE.keepAliveInitialDelay)
  }
}

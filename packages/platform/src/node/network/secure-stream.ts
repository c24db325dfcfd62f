import { isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { TlsClientOptions } from '../../tls.ts'
import { whenReady } from './open-stream.ts'

/** Caches secure contexts, because creating one takes longer than a handshake. */
const contexts = new WeakMap<TlsClientOptions, tls.SecureContext>()

/** Performs the client's TLS handshake on a connected stream. Rejects with OpenSSL's error or the peer's alert. */
export async function secureStream(
  stream: Duplex,
  host: string,
  options: TlsClientOptions,
  signal: AbortSignal,
): Promise<Duplex> {
  const secured = tls.connect({
    socket: stream,
    host,
    // SNI takes a host name, never an IP address.
    ...(isIP(host) === 0 && { servername: host }),
    ...connectionOptions(options),
  })
  await whenReady(secured, 'secureConnect', signal)
  return secured
}

/** Converts TLS client options to the connection options of `node:tls` and `node:https`. */
export function connectionOptions(options: TlsClientOptions): tls.ConnectionOptions {
  return {
    secureContext: contextOf(options),
    ...(options.isHostChecked === false && { checkServerIdentity: () => undefined }),
  }
}

function contextOf(options: TlsClientOptions): tls.SecureContext {
  let context = contexts.get(options)
  if (context === undefined) {
    context = tls.createSecureContext(contextOptionsOf(options))
    contexts.set(options, context)
  }
  return context
}

export function contextOptionsOf(options: TlsClientOptions): tls.SecureContextOptions {
  const { authorities, identity, versionMin, versionMax, ciphers } = options
  return {
    // As in Java, every certificate of a trust store is an anchor, an intermediate one too.
    ...(authorities !== undefined && { ca: authorities, allowPartialTrustChain: true }),
    ...(identity !== undefined && { cert: identity.certificateChain, key: identity.key }),
    ...(identity?.keyPassword !== undefined && { passphrase: identity.keyPassword }),
    ...(versionMin !== undefined && { minVersion: versionMin }),
    ...(versionMax !== undefined && { maxVersion: versionMax }),
    ...(ciphers !== undefined && { ciphers }),
  }
}

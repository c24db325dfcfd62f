import { constants } from 'node:crypto'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { TlsServerOptions } from '../../tls.ts'
import { contextOptionsOf } from './secure-stream.ts'

const contexts = new WeakMap<TlsServerOptions, tls.SecureContext>()

/**
 * Starts the server's side of a handshake and returns the encrypted stream. `onSecured` gets the client's verified
 * certificate in DER. A failed handshake destroys the stream with the reason.
 *
 * A `tls.Server` would start every handshake at once, before connection limits apply, and has one certificate for its lifetime.
 */
export function acceptTls(
  stream: Duplex,
  options: TlsServerOptions,
  onSecured: (certificate: Uint8Array | undefined) => void,
): Duplex {
  const isRequired = options.clientAuth === 'required'
  const socket = new tls.TLSSocket(stream, {
    isServer: true,
    secureContext: serverContextOf(options),
    requestCert: options.clientAuth !== 'none',
    rejectUnauthorized: isRequired,
  }) as ServerSocket
  const onEarlyEnd = () => socket.destroy()
  socket.once('end', onEarlyEnd)
  // Without a `tls.Server`, Node reports corrupt TLS records only through the `_tlsError` event, and leaves the socket
  // open.
  socket.on('_tlsError', (error: Error) => socket.destroy(error))
  socket.once('secure', () => {
    socket.off('end', onEarlyEnd)
    const certificate = socket.getPeerX509Certificate()
    const missing = isRequired ? new Error('the client sent no certificate') : undefined
    const problem = certificate === undefined ? missing : socket.ssl.verifyError()
    if (problem) socket.destroy(problem)
    else onSecured(certificate?.raw)
  })
  return socket
}

/**
 * Exposes OpenSSL's verification result, which must be checked because Node completes the handshake with any client
 * certificate.
 */
interface ServerSocket extends tls.TLSSocket {
  readonly ssl: { verifyError(): Error | null }
}

/** Throws if OpenSSL rejects the key, the certificates or the ciphers. */
export function serverContextOf(options: TlsServerOptions): tls.SecureContext {
  let context = contexts.get(options)
  if (context === undefined) {
    // TLS session resumption is disabled if clients authenticate with certificates. A resumed session skips
    // verification, so it could outlive the client's certificate.
    const resumption = options.clientAuth === 'none' ? 0 : constants.SSL_OP_NO_TICKET
    context = tls.createSecureContext({
      ...contextOptionsOf(options),
      honorCipherOrder: true,
      // Bun's BoringSSL has no DHE ciphers, and rejects this option.
      ...(process.versions.bun === undefined && { dhparam: 'auto' }),
      sessionIdContext: 'ottla',
      ...(options.ticketKeys !== undefined && { ticketKeys: Buffer.from(options.ticketKeys) }),
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION | resumption,
    })
    contexts.set(options, context)
  }
  return context
}

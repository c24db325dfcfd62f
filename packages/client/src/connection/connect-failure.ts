import { NetworkError, type NetworkErrorKind } from '@ottla/platform'
import { ConnectionError } from './connection-error.ts'

interface ClosedAddress extends FailedAddress {
  readonly hasLogin: boolean
  readonly isAtFirstRequest: boolean
  /** Whether the connection closed before the response to ApiVersions, which a broker sends even without a login. */
  readonly isAtApiVersions: boolean
}

interface Address {
  readonly host: string
  readonly port: number
}

export interface FailedAddress extends Address {
  readonly isEncrypted: boolean
}

/** The explanation and advice for each kind of TLS failure. */
const tlsAdvice: Partial<Record<NetworkErrorKind, string>> = {
  'certificate-refused':
    'rejected the client certificate or requires one: set ssl.keystore.location or ssl.keystore.key',
  'not-tls': 'does not speak TLS: set security.protocol=PLAINTEXT, or SASL_PLAINTEXT with a login',
  'no-common-tls':
    'has no TLS version or cipher in common with this client, or requires a client certificate: see ssl.enabled.protocols',
}

/** Converts a failed connection attempt to a `ConnectionError` with advice. */
export function connectFailure(address: FailedAddress, error: unknown): ConnectionError {
  const tls = tlsFailure(address, error)
  if (tls !== undefined) return tls
  const where = `${address.host}:${address.port}`
  // A plaintext listener reads the TLS handshake as an oversized request and closes without responding.
  if (address.isEncrypted && error instanceof NetworkError && error.kind === 'reset') {
    const text = `${where} closed the connection in the TLS handshake; does it speak TLS? If not, set security.protocol=PLAINTEXT`
    return new ConnectionError('unreachable', text, { cause: error })
  }
  return new ConnectionError('unreachable', `cannot connect to ${where}`, { cause: error })
}

/**
 * Explains why an open connection closed. With TLS 1.3, a server checks the client certificate only after the
 * handshake.
 */
export function closeFailure(address: ClosedAddress, error: unknown): ConnectionError {
  const text = `${address.host}:${address.port} closed the connection`
  if (address.isAtApiVersions && !address.isEncrypted) {
    // A TLS server in Node.js, such as Ottla's broker, closes a plaintext connection without sending an alert.
    const hint = 'without a response; if it speaks TLS, set security.protocol=SSL, or SASL_SSL with a login'
    return new ConnectionError('closed', `${text} ${hint}`, { cause: error })
  }
  if (address.isAtApiVersions) {
    // Nor does it send an alert if it rejects a client certificate.
    const hint = 'after the TLS handshake; if it requires a client certificate, check that it trusts this one'
    return tlsFailure(address, error) ?? new ConnectionError('closed', `${text} ${hint}`, { cause: error })
  }
  const protocol = address.isEncrypted ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  // A broker that requires SASL closes an unauthenticated connection without an error response.
  const isLoginMissing = address.isAtFirstRequest && !address.hasLogin
  const hint = isLoginMissing
    ? ` at the first request; if it requires authentication, set security.protocol=${protocol}`
    : ''
  return tlsFailure(address, error) ?? new ConnectionError('closed', text + hint, { cause: error })
}

/**
 * The error for a response that starts with a TLS alert, which means that the broker read our request as a bad
 * handshake.
 */
export function tlsExpected({ host, port }: Address): ConnectionError {
  return new ConnectionError('tls', `${host}:${port} speaks TLS: set security.protocol=SSL, or SASL_SSL with a login`)
}

/** The error for a response that starts with `HTTP`. */
export function httpReceived({ host, port }: Address): ConnectionError {
  const advice = 'use the address of a broker, not that of a console, registry, proxy or Connect worker'
  return new ConnectionError('malformed-response', `${host}:${port} speaks HTTP, not the Kafka protocol: ${advice}`)
}

function tlsFailure({ host, port }: Address, error: unknown): ConnectionError | undefined {
  if (!(error instanceof NetworkError)) return undefined
  const { kind, cause } = error
  if (kind === 'untrusted') {
    const text = `${host}:${port} is not trusted: ${cause instanceof Error ? cause.message : kind}; ${trustAdvice(cause)}`
    return new ConnectionError('tls', text, { cause: error })
  }
  const advice = tlsAdvice[kind]
  if (advice === undefined) return undefined
  return new ConnectionError('tls', `${host}:${port} ${advice}`, { cause: error })
}

function trustAdvice(cause: unknown): string {
  const code = (cause as { code?: unknown } | undefined)?.code
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return 'connect by a host name in the certificate, or set ssl.endpoint.identification.algorithm to an empty string'
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') return 'it needs a new certificate'
  return 'add its certificate authority to ssl.truststore.location or ssl.truststore.certificates'
}

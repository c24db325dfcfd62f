import { type Endpoint, NetworkError, type NetworkErrorKind } from '../../network.ts'
import { codeOf } from '../system-error.ts'

/** Maps errno codes to error kinds. Unknown codes map to `other`. */
const kindByCode: Readonly<Record<string, NetworkErrorKind>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  ECONNABORTED: 'reset',
  EPIPE: 'reset',
  ETIMEDOUT: 'timeout',
  EADDRINUSE: 'address-in-use',
  EADDRNOTAVAIL: 'address-not-available',
  ENETUNREACH: 'unreachable',
  EHOSTUNREACH: 'unreachable',
  EHOSTDOWN: 'unreachable',
  ENETDOWN: 'unreachable',
  ENOTFOUND: 'unresolved',
  EAI_AGAIN: 'unresolved',
  EACCES: 'denied',
  EPERM: 'denied',
}

/**
 * Maps OpenSSL codes to error kinds, by pattern because their prefixes differ between versions. ALERT codes come from
 * the peer.
 */
const kindByPattern: readonly (readonly [RegExp, NetworkErrorKind])[] = [
  [/ALERT_(BAD_|UNSUPPORTED_)?CERTIFICATE|ALERT_(UNKNOWN_CA|ACCESS_DENIED|DECRYPT_ERROR)$/, 'certificate-refused'],
  [/ALERT_(PROTOCOL_VERSION|HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY)$/, 'no-common-tls'],
  [/^ERR_SSL_(UNSUPPORTED_PROTOCOL|NO_PROTOCOLS_AVAILABLE|NO_CIPHERS_AVAILABLE)$/, 'no-common-tls'],
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST)$/, 'not-tls'],
  [/CERT|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|^INVALID_(CA|PURPOSE)$|^PATH_LENGTH_EXCEEDED$/, 'untrusted'],
]

/** Wraps an operating system or OpenSSL error in a `NetworkError`. */
export function networkError(operation: string, { host, port }: Endpoint, cause: unknown): NetworkError {
  const kind = kindOf(codeOf(cause) ?? '')
  return new NetworkError(kind, { operation, host, port, cause })
}

function kindOf(code: string): NetworkErrorKind {
  return kindByCode[code] ?? kindByPattern.find(([pattern]) => pattern.test(code))?.[1] ?? 'other'
}

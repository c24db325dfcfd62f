import type { SecurityProtocol } from '@ottla/broker-config'
import type { Endpoint, NetworkError, TlsServerOptions } from '@ottla/platform'
import type { Request } from './request.ts'

export const ANONYMOUS = 'User:ANONYMOUS'

/** What the server needs of a listener with TLS or SASL. A PLAINTEXT listener has none, and pays for none. */
export interface ListenerSecurity {
  readonly protocol: SecurityProtocol
  readonly tls: (() => TlsServerOptions) | undefined
  /** The setting that forbids another connection from this address, if any does. */
  limitReachedBy(host: string): string | undefined
  authenticatorFor(connection: AuthenticatingConnection): Authenticator
}

/** Establishes the principal of one connection, and sees each request before the router does. */
export interface Authenticator {
  readonly principal: string
  readonly isTokenAuthenticated: boolean
  /** The client has not authenticated yet. */
  readonly isPending: boolean
  onSecured(certificate: Uint8Array | undefined): void
  /** True if the request may be routed. Otherwise the authenticator ends the request itself. */
  admit(request: Request, frame: Uint8Array): boolean
  /** Whether a pending connection may read on. `announcedBytes` is the length of the frame that is arriving. */
  mayRead(state: {
    readonly announcedBytes: number
    readonly heldBytes: number
    readonly hasRequests: boolean
  }): boolean
  /** The client has sent a length that no listener accepts. */
  onInvalidFrame(reason: string): void
  onClose(error: NetworkError | undefined): void
}

export interface AuthenticatingConnection {
  readonly remote: Endpoint
  /** Answers the requests that have started, drops the others, and closes. */
  drain(): void
  close(reason: string | undefined): void
}

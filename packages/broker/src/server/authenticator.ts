import type { SecurityProtocol } from '@ottla/broker-config'
import type { Endpoint, NetworkError, TlsServerOptions } from '@ottla/platform'
import type { Request } from './request.ts'

export const ANONYMOUS = 'User:ANONYMOUS'

/** The TLS and SASL hooks of a secured listener. A PLAINTEXT listener has none, and so has no overhead. */
export interface ListenerSecurity {
  readonly protocol: SecurityProtocol
  readonly tls: (() => TlsServerOptions) | undefined
  /** Returns the name of the setting that forbids another connection from this address, if any. */
  limitReachedBy(host: string): string | undefined
  authenticatorFor(connection: AuthenticatingConnection): Authenticator
}

/** Establishes the principal of one connection, and sees each request before the router does. */
export interface Authenticator {
  readonly principal: string
  readonly isTokenAuthenticated: boolean
  /** Whether the client has yet to authenticate. */
  readonly isPending: boolean
  onSecured(certificate: Uint8Array | undefined): void
  /** True if the request may be routed. Otherwise the authenticator ends the request itself. */
  admit(request: Request, frame: Uint8Array): boolean
  /** Whether an unauthenticated connection may keep reading. `announcedBytes` is the length of the incoming frame. */
  mayRead(state: {
    readonly announcedBytes: number
    readonly heldBytes: number
    readonly hasRequests: boolean
  }): boolean
  /** Called when the client sends an invalid frame length. */
  onInvalidFrame(reason: string): void
  onClose(error: NetworkError | undefined): void
}

export interface AuthenticatingConnection {
  readonly remote: Endpoint
  /** Completes the requests that have started, drops the others, and closes the connection. */
  drain(): void
  close(reason: string | undefined): void
}

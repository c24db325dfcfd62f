import type { SecurityProtocol } from '@ottla/broker-config'
import type { AccessToken, PasswordLogin, VerifiedToken } from '@ottla/security'

/** Callbacks that an embedding application provides where Kafka would load a Java class. */
export interface AuthenticationHooks {
  /** Verifies PLAIN logins. Replaces the users in the JAAS configuration. */
  readonly verifyPassword?: (login: PasswordLogin, listenerName: string) => boolean | Promise<boolean>
  /** Verifies OAUTHBEARER tokens instead of the JWKS endpoint. Throws if the token is invalid. */
  readonly verifyToken?: (token: AccessToken, listenerName: string) => VerifiedToken | Promise<VerifiedToken>
  /** Returns the principal of a TLS or SASL client, as `Type:name`. Throws to reject the client. */
  readonly buildPrincipal?: (client: AuthenticatedClient) => string
  /** Called for each authentication that succeeds or fails. */
  readonly onAuthentication?: (event: AuthenticationEvent) => void
}

interface ClientOrigin {
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  readonly clientHost: string
  /** The SASL mechanism. Undefined without SASL, and until the client has chosen an enabled mechanism. */
  readonly mechanism: string | undefined
}

export interface AuthenticatedClient extends ClientOrigin {
  /** The SASL user, the mapped subject of the certificate, or `ANONYMOUS`. */
  readonly user: string
  /** The client's verified certificate, in DER. */
  readonly certificate: Uint8Array | undefined
}

export type AuthenticationOutcome =
  | { readonly outcome: 'succeeded'; readonly principal: string }
  | { readonly outcome: 'failed'; readonly claimedUser: string | undefined; readonly reason: string }

/** The result of one authentication. Never contains a secret. */
export type AuthenticationEvent = ClientOrigin & AuthenticationOutcome & { readonly isReauthentication: boolean }

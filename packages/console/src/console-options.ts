import type { ClientOptions } from '@ottla/client'
import type { Endpoint, Platform, TlsIdentity } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'

/** What a user has signed in with. The registry and Connect get the same. */
export type Credentials = { readonly username: string; readonly password: string } | { readonly token: string }

export interface OidcOptions {
  readonly issuer: string
  readonly clientId: string
  readonly clientSecret?: string | undefined
  readonly scope: string
  /** More parameters of the authorization request, in the form of a query. */
  readonly parameters?: string | undefined
}

/** How users sign in. Each session then has connections of its own to the brokers. */
export interface SignInOptions {
  /** The SASL mechanisms to try for a name and a password; none where only `oidc` lets users in. */
  readonly mechanisms: readonly ('PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512')[]
  readonly oidc?: OidcOptions | undefined
  /** A login that only records the history while no user is signed in. */
  readonly recorder?: ClientOptions | undefined
}

export interface ConsoleOptions {
  readonly listener: Endpoint
  /** The address by which browsers reach it, where that is a host name or a proxy. */
  readonly publicUrl?: string | undefined
  readonly tls?: TlsIdentity | undefined
  /** Brokers and encryption. Without `signIn`, every visitor acts with the login that these options have. */
  readonly kafka: ClientOptions
  readonly signIn?: SignInOptions | undefined
  /** By default, true beyond loopback and with `publicUrl`. */
  readonly isReadOnly?: boolean | undefined
  /** Fields to hide, each as `field` or `topic:field`; `*` in the topic stands for any text. */
  readonly masks?: readonly string[] | undefined
  readonly openRegistry?: ((credentials: Credentials | undefined) => RegistryClient) | undefined
  readonly connectUrl?: string | undefined
  /** Keeps the charts over restarts. */
  readonly historyFile?: string | undefined
  readonly sampleEveryMs?: number | undefined
  /** The page, its scripts and its styles, by name. */
  readonly files: Readonly<Record<string, string>>
  readonly platform: Pick<Platform, 'clock' | 'random' | 'disk' | 'logger'>
}

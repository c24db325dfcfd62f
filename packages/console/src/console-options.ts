import type { ClientOptions } from '@ottla/client'
import type { Endpoint, Platform, TlsIdentity } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'

/** A user's sign-in credentials, which are also passed to the registry, Connect and the SQL server. */
export type Credentials = { readonly username: string; readonly password: string } | { readonly token: string }

export interface OidcOptions {
  readonly issuer: string
  readonly clientId: string
  readonly clientSecret?: string | undefined
  readonly scope: string
  /** Additional parameters of the authorization request, as a query string. */
  readonly parameters?: string | undefined
}

/** How users sign in. Each session then has connections of its own to the brokers. */
export interface SignInOptions {
  /** The SASL mechanisms to try for password sign-in; empty if only `oidc` is allowed. */
  readonly mechanisms: readonly ('PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512')[]
  readonly oidc?: OidcOptions | undefined
  /**
   * Client options with the console's own credentials, which are used only to record chart history while no user is
   * signed in.
   */
  readonly recorder?: ClientOptions | undefined
}

/** The options that each cluster of a console has separately. */
export interface ClusterOptions {
  /** The name in the console's menu. It may contain letters, digits, `-` and `_`. */
  readonly clusterName?: string | undefined
  /** The connection settings. Without `signIn`, every visitor uses the login in these options. */
  readonly kafka: ClientOptions
  readonly signIn?: SignInOptions | undefined
  /** Defaults to true on a non-loopback address or if `publicUrl` is set. */
  readonly isReadOnly?: boolean | undefined
  /** Fields to mask, each as `field` or `topic:field`. `*` in the topic is a wildcard. */
  readonly masks?: readonly string[] | undefined
  /** Whether internal topics with secrets, such as Connect's config topic, can be read. Defaults to false. */
  readonly allowsSecretTopics?: boolean | undefined
  readonly openRegistry?: ((credentials: Credentials | undefined) => RegistryClient) | undefined
  readonly connectUrl?: string | undefined
  /** The URL of the SQL server. A console with `masks` rejects all SQL. */
  readonly sqlUrl?: string | undefined
  /** The URL of the table server. */
  readonly tablesUrl?: string | undefined
  /** A file in which chart history persists across restarts. */
  readonly historyFile?: string | undefined
}

export interface ConsoleOptions extends ClusterOptions {
  readonly listener: Endpoint
  /** The URL that browsers use, if the console is behind a host name or a proxy. */
  readonly publicUrl?: string | undefined
  readonly tls?: TlsIdentity | undefined
  /** More clusters to switch to. They inherit none of the first cluster's `ClusterOptions`. */
  readonly otherClusters?: readonly (ClusterOptions & { readonly clusterName: string })[] | undefined
  readonly sampleEveryMs?: number | undefined
  /** The page, its scripts and its styles, by name. */
  readonly files: Readonly<Record<string, string>>
  readonly platform: Pick<Platform, 'clock' | 'random' | 'disk' | 'logger'>
}

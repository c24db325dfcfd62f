import type { RunningServer } from '@ottla/app-kit/running-server'
import type { Broker } from '@ottla/broker'
import type { Endpoint, Platform } from '@ottla/platform'

/** A program that `--with` runs in the process of the broker. */
export interface Companion extends RunningServer {
  /** With `--with-auth`, the bearer token with which the broker and the REST proxy read from the registry. */
  readonly readToken?: string | undefined
}

/** How a companion reaches its broker. */
export interface BrokerAccess {
  /** Settings for a client under Kafka's names: `bootstrap.servers`, `security.protocol`, and those of `--with-config`. */
  readonly settings: Readonly<Record<string, string>>
  /** The mechanisms with which the listener lets clients log in; none without SASL. */
  readonly saslMechanisms: readonly string[]
  /** The claim of an OAuth token that names the user on that listener. */
  readonly userClaim: string
}

export interface CompanionContext {
  readonly listener: Endpoint
  readonly access: BrokerAccess
  readonly platform: Platform
  /** The first data folder of the broker. */
  readonly dataFolder: string
  /** With `--with-auth`, the broker that decides what callers may do. */
  readonly authorizer: Pick<Broker, 'permissionsOf'> | undefined
  /** A companion that is earlier in the list, once it has started; `undefined` if it does not run. */
  readonly find: (name: string) => Promise<Companion | undefined>
}

export interface CompanionKind {
  readonly defaultAddress: string
  /** What the banner says before its address. */
  readonly label: string
  /** It logs in as a user of its own, whom `--with-config` names. The others act as their callers. */
  readonly hasOwnLogin: boolean
  start(context: CompanionContext): Promise<Companion>
}

import type { BrokerSettings } from '@ottla/broker-config'
import type { Platform } from '@ottla/platform'
import type { SaslAcceptor } from '@ottla/security/server'
import type { NodeServices } from '../access/broker-services.ts'
import type { AuthenticationHooks } from './authentication-hooks.ts'
import type { ListenerSettings } from './listener-settings.ts'

/** The inputs for setting up one SASL mechanism on one listener. */
export interface MechanismSetup {
  readonly listener: ListenerSettings
  readonly settings: BrokerSettings
  /** The options of the mechanism's JAAS login module. */
  readonly options: ReadonlyMap<string, string>
  readonly platform: Platform
  readonly hooks: AuthenticationHooks
}

export interface Acceptors {
  /** Creates the server side of one SASL login. */
  accept(node: NodeServices): SaslAcceptor
  /** Starts background work that is due. Called every second. */
  maintain?(): void
}

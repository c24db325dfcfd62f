import type { Platform } from '@ottla/platform'
import { type ScramName, SecurityConfigError } from '@ottla/security'
import {
  gssapiAcceptors,
  kerberosIdentityOf,
  PlainAcceptor,
  passwordVerifierOf,
  ScramAcceptor,
} from '@ottla/security/server'
import type { AuthenticationHooks } from './authentication-hooks.ts'
import { bearerMechanism } from './bearer-mechanism.ts'
import type { ListenerSettings } from './listener-settings.ts'
import type { Acceptors, MechanismSetup } from './mechanism-setup.ts'
import { ScramAccounts } from './scram-accounts.ts'

/** A SASL mechanism as one listener offers it. */
export interface ServerMechanism extends Acceptors {
  readonly name: string
  /** `connections.max.reauth.ms`; Infinity for no limit. */
  readonly sessionMsMax: number
}

const builders = new Map<string, (setup: MechanismSetup) => Acceptors | Promise<Acceptors>>([
  ['PLAIN', plainMechanism],
  ['SCRAM-SHA-256', () => scramMechanism('SCRAM-SHA-256')],
  ['SCRAM-SHA-512', () => scramMechanism('SCRAM-SHA-512')],
  ['OAUTHBEARER', bearerMechanism],
  ['GSSAPI', kerberosMechanism],
])

/** Sets up the mechanisms in `sasl.enabled.mechanisms`. Throws a `SecurityConfigError` if one is misconfigured. */
export async function serverMechanismsOf(
  listener: ListenerSettings,
  platform: Platform,
  hooks: AuthenticationHooks,
): Promise<Map<string, ServerMechanism>> {
  const names = listener.values.saslEnabledMechanisms
  if (names.length === 0 || !names.every((name) => builders.has(name))) {
    throw new SecurityConfigError(
      `sasl.enabled.mechanisms=${names}: expected some of ${[...builders.keys()].join(', ')}`,
    )
  }
  const mechanisms = new Map<string, ServerMechanism>()
  for (const name of names) {
    const settings = listener.valuesFor(name)
    const options = listener.loginFor(name)?.options ?? new Map()
    const acceptors = await builders.get(name)!({ listener, settings, options, platform, hooks })
    const sessionMsMax =
      settings.connectionsMaxReauthMs > 0 ? settings.connectionsMaxReauthMs : Number.POSITIVE_INFINITY
    mechanisms.set(name, { ...acceptors, name, sessionMsMax })
  }
  return mechanisms
}

const USER_PREFIX = 'user_'

function plainMechanism({ listener, options, hooks: { verifyPassword } }: MechanismSetup): Acceptors {
  if (verifyPassword !== undefined) {
    return { accept: () => new PlainAcceptor((login) => verifyPassword(login, listener.name)) }
  }
  if (listener.loginFor('PLAIN') === undefined) {
    throw new SecurityConfigError(`PLAIN needs users: ${listener.exampleLogin('PLAIN', 'user_NAME="PASSWORD"')}`)
  }
  const users = [...options].filter(([name]) => name.startsWith(USER_PREFIX))
  const verify = passwordVerifierOf(
    new Map(users.map(([name, password]) => [name.slice(USER_PREFIX.length), password])),
  )
  return { accept: () => new PlainAcceptor(verify) }
}

function scramMechanism(name: ScramName): Acceptors {
  const accounts = new ScramAccounts(name)
  return { accept: (node) => new ScramAcceptor(name, (request) => accounts.lookUp(request, node), node.random) }
}

/**
 * Sets up GSSAPI. It is Kafka's default mechanism, so operators who have configured no mechanism also get here. The
 * error for a missing JAAS login therefore also suggests naming other mechanisms.
 */
async function kerberosMechanism({ listener, settings, options }: MechanismSetup): Promise<Acceptors> {
  if (listener.loginFor('GSSAPI') === undefined) {
    const example = listener.exampleLogin(
      'GSSAPI',
      'useKeyTab=true storeKey=true keyTab="FILE" principal="kafka/HOST@REALM"',
    )
    throw new SecurityConfigError(
      `sasl.enabled.mechanisms has GSSAPI, its default. Name other mechanisms, or set ${example}`,
    )
  }
  return { accept: await gssapiAcceptors(kerberosIdentityOf(options), settings.saslKerberosPrincipalToLocalRules) }
}

import { GssContext, type KerberosIdentity } from '../kerberos/gss-context.ts'
import { SecurityConfigError } from '../security-config-error.ts'
import type { NameMapping } from './certificate-rules.ts'
import { kerberosMapping } from './kerberos-rules.ts'
import { NO_REPLY, type SaslAcceptor, type SaslStep } from './sasl-acceptor.ts'

/**
 * The GSSAPI message in which the server offers no SASL security layer, with a buffer size of 0. Kafka uses TLS for
 * encryption instead.
 */
const NO_LAYER = Uint8Array.of(1, 0, 0, 0)
/** The maximum number of context tokens from a client. Kerberos needs only one. */
const CONTEXT_STEPS_MAX = 4

/**
 * Validates the keytab and mapping rules, and returns a factory of acceptors, one per login. Rejects with a
 * `SecurityConfigError`.
 */
export async function gssapiAcceptors(
  identity: KerberosIdentity,
  rules: readonly string[],
): Promise<() => SaslAcceptor> {
  const probe = new GssContext('server', identity)
  try {
    await probe.open()
    const userOf = kerberosMapping(rules, () => probe.defaultRealm())
    return () => new GssapiAcceptor(identity, userOf)
  } catch (error) {
    if (error instanceof SecurityConfigError) throw error
    const which = `${identity.principal ?? 'any principal'} in ${identity.keytab ?? 'the default keytab'}`
    throw new SecurityConfigError(`GSSAPI cannot use the key of ${which}: ${(error as Error).message}`, {
      cause: error,
    })
  } finally {
    probe.close()
  }
}

/**
 * The server side of GSSAPI (RFC 4752). As in Kafka, the client's authorization id is ignored, and the ticket
 * determines the user.
 */
class GssapiAcceptor implements SaslAcceptor {
  readonly #context: GssContext
  readonly #userOf: NameMapping
  #stepCount = 0
  #hasOffered = false

  constructor(identity: KerberosIdentity, userOf: NameMapping) {
    this.#context = new GssContext('server', identity)
    this.#userOf = userOf
  }

  get claimedUser(): string | undefined {
    return this.#context.peer
  }

  async step(message: Uint8Array): Promise<SaslStep> {
    if (this.#hasOffered) return this.#finish(message)
    if (this.#context.peer === undefined) {
      if (++this.#stepCount > CONTEXT_STEPS_MAX) throw new Error('the client does not finish its Kerberos context')
      const { token, isComplete } = await this.#context.accept(message)
      if (!isComplete || token.length > 0) return { reply: token }
    }
    this.#hasOffered = true
    return { reply: this.#context.wrap(NO_LAYER) }
  }

  close(): void {
    this.#context.close()
  }

  #finish(message: Uint8Array): SaslStep {
    const choice = this.#context.unwrap(message)
    if (choice.length < NO_LAYER.length || choice[0] !== NO_LAYER[0])
      throw new Error('the client wants a security layer')
    const principal = this.#context.peer!
    const user = this.#userOf(principal)
    if (user === undefined) throw new Error(`no rule of sasl.kerberos.principal.to.local.rules matches ${principal}`)
    return { reply: NO_REPLY, identity: { user } }
  }
}

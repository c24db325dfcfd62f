import { X509Certificate } from 'node:crypto'
import {
  type BrokerConfig,
  type BrokerSettings,
  type ConfigLayers,
  hasSasl,
  hasTls,
  type SecurityProtocol,
} from '@ottla/broker-config'
import type { ConnectionProtection } from '@ottla/client/connection'
import { hasOthers } from '@ottla/controller'
import { assert, type Clock, type Platform } from '@ottla/platform'
import { type SaslMechanism, SecurityConfigError } from '@ottla/security'
import { certificateMapping, type NameMapping, subjectOf } from '@ottla/security/server'
import type { AuthenticatingConnection, Authenticator, ListenerSecurity } from '../server/authenticator.ts'
import type { AuthenticationHooks } from './authentication-hooks.ts'
import { AuthenticationReporter } from './authentication-reporter.ts'
import { ClientSession, type SessionListener } from './client-session.ts'
import { type ListenerCertificates, loadCertificates, RenewalError, stampOfStores } from './listener-certificates.ts'
import { type JaasSections, ListenerSettings, readJaasFile } from './listener-settings.ts'
import { nodeLogin, nodeMechanism, type Peers } from './node-login.ts'
import { PendingConnections } from './pending-connections.ts'
import { type ServerMechanism, serverMechanismsOf } from './server-mechanisms.ts'

export interface SecuredListenerOptions {
  readonly name: string
  readonly protocol: SecurityProtocol
  /** False for the controller listener on a broker-only node, which only connects to it. */
  readonly isListening: boolean
  /** The kind of nodes that this node connects to through the listener, if any. */
  readonly peers: Peers | undefined
  readonly config: BrokerConfig
  readonly platform: Platform
  readonly hooks: AuthenticationHooks
}

/** The listener's security state that is built from its settings and store files. A reload replaces it atomically. */
interface Loaded {
  readonly settings: ListenerSettings
  readonly certificates: ListenerCertificates | undefined
  readonly userOfSubject: NameMapping
  readonly mechanisms: ReadonlyMap<string, ServerMechanism>
  readonly ownMechanism: () => Promise<SaslMechanism>
}

/**
 * A listener with TLS or SASL, for incoming and outgoing connections. New settings and stores apply only to new
 * connections.
 */
export class SecuredListener implements ListenerSecurity, SessionListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  readonly clock: Clock
  readonly hooks: AuthenticationHooks
  readonly pending: PendingConnections
  readonly reporter: AuthenticationReporter
  readonly tls: ListenerSecurity['tls']
  /** TLS and SASL for outgoing connections to this listener on other nodes. */
  readonly outbound: ConnectionProtection
  readonly #options: SecuredListenerOptions
  readonly #jaas: JaasSections
  #wanted: ListenerSettings
  /** A fingerprint of the settings and files at the last load attempt, so that a bad change is reported only once. */
  #stamp = ''
  /** The time at which to reload a certificate that was rejected because its validity period had not started. */
  #retryAtMs = Number.POSITIVE_INFINITY
  #loaded: Loaded | undefined

  /** Rejects with a `SecurityConfigError` that names the listener. */
  static async open(options: SecuredListenerOptions): Promise<SecuredListener> {
    const path = hasSasl(options.protocol) ? options.config.javaSecurityAuthLoginConfig : undefined
    const listener = new SecuredListener(options, await readJaasFile(path, options.platform.disk))
    await listener.#reload()
    return listener
  }

  private constructor(options: SecuredListenerOptions, jaas: JaasSections) {
    const { name, protocol, platform, hooks } = options
    this.#options = options
    this.#jaas = jaas
    this.#wanted = new ListenerSettings(name, options.config.layers, jaas)
    this.name = name
    this.protocol = protocol
    this.clock = platform.clock
    this.hooks = hooks
    this.pending = new PendingConnections(options.config.queuedMaxRequestBytes)
    this.reporter = new AuthenticationReporter(name, platform, hooks)
    this.tls = hasTls(protocol) ? () => this.#current.certificates!.server! : undefined
    this.outbound = {
      ...(hasTls(protocol) && { tls: async () => this.#current.certificates!.client }),
      ...(hasSasl(protocol) && { authenticate: nodeLogin(() => this.#current.ownMechanism(), platform) }),
    }
  }

  get #current(): Loaded {
    assert(this.#loaded !== undefined, 'a listener is used only after `open` has loaded its settings')
    return this.#loaded
  }

  get settings(): BrokerSettings {
    return this.#current.settings.values
  }

  get certificateRemainingSeconds(): number | undefined {
    return this.#current.certificates?.expiry?.remainingSeconds(this.clock.now())
  }

  get mechanisms(): ReadonlyMap<string, ServerMechanism> {
    return this.#current.mechanisms
  }

  get userOfSubject(): NameMapping {
    return this.#current.userOfSubject
  }

  /** The user name under which other nodes see this node, if its own settings determine that. */
  get ownUser(): string | undefined {
    const { settings, certificates, userOfSubject } = this.#current
    if (hasSasl(this.protocol)) {
      const options = settings.loginFor(settings.values.saslMechanismControllerProtocol)?.options
      return options?.get('username') ?? options?.get('principal')
    }
    const identity = certificates?.client.identity
    if (identity === undefined || settings.values.sslClientAuth === 'none') return 'ANONYMOUS'
    return userOfSubject(subjectOf(new X509Certificate(identity.certificateChain).raw))
  }

  limitReachedBy(host: string): string | undefined {
    const isFull = this.pending.countOf(host) >= this.settings.maxUnauthenticatedConnectionsPerIp
    return isFull ? 'max.unauthenticated.connections.per.ip' : undefined
  }

  authenticatorFor(connection: AuthenticatingConnection): Authenticator {
    return new ClientSession(this, connection)
  }

  /** Rejects if the listener could not work with these settings. Changes nothing. */
  async validate(layers: ConfigLayers): Promise<void> {
    const settings = new ListenerSettings(this.name, layers, this.#jaas)
    if (settings.fingerprint !== this.#wanted.fingerprint) await this.#load(settings)
  }

  /** Applies new settings, if given, and changed store files. Calls must not overlap. */
  async refresh(layers?: ConfigLayers): Promise<void> {
    const { logger } = this.#options.platform
    if (layers !== undefined) this.#wanted = new ListenerSettings(this.name, layers, this.#jaas)
    try {
      if (await this.#reload()) logger.info({ listener: this.name }, 'reloaded the security settings of a listener')
    } catch (error) {
      const { cause } = error as Error
      if (cause instanceof RenewalError) this.#retryAtMs = cause.retryAtMs
      const fields = { listener: this.name, reason: (error as Error).message }
      logger.error(fields, 'cannot reload the security settings of a listener; keeping the previous ones')
    }
    this.#current.certificates?.expiry?.warnIfDue(this.name, this.clock.now(), logger)
    for (const mechanism of this.mechanisms.values()) mechanism.maintain?.()
  }

  /** Reloads the settings and stores. Returns false if nothing has changed. */
  async #reload(): Promise<boolean> {
    const settings = this.#wanted
    const files = hasTls(this.protocol) ? await stampOfStores(settings.values, this.#options.platform) : ''
    const stamp = settings.fingerprint + files
    if (stamp === this.#stamp && this.clock.now() < this.#retryAtMs) return false
    this.#retryAtMs = Number.POSITIVE_INFINITY
    this.#stamp = stamp
    this.#loaded = await this.#load(settings)
    return true
  }

  async #load(settings: ListenerSettings): Promise<Loaded> {
    const previous = this.#loaded
    try {
      const setup = { ...this.#options, settings, previous: previous?.certificates }
      const certificates = hasTls(this.protocol) ? await loadCertificates(setup) : undefined
      // If only the certificate changed, keep the mechanisms and their cached identity provider keys and tokens.
      if (previous?.settings.fingerprint === settings.fingerprint) return { ...previous, certificates }
      const userOfSubject = certificateMapping(settings.values.sslPrincipalMappingRules)
      return { settings, certificates, userOfSubject, ...(await this.#loadSasl(settings)) }
    } catch (error) {
      throw new SecurityConfigError(`listener ${this.name}: ${(error as Error).message}`, { cause: error })
    }
  }

  async #loadSasl(settings: ListenerSettings): Promise<Pick<Loaded, 'mechanisms' | 'ownMechanism'>> {
    const { protocol, isListening, peers, platform, hooks, config } = this.#options
    let own: Promise<SaslMechanism> | undefined
    const ownMechanism = () => {
      own ??= nodeMechanism(peers!, settings, platform)
      return own
    }
    const mechanisms =
      hasSasl(protocol) && isListening ? await serverMechanismsOf(settings, platform, hooks) : new Map()
    // A standalone node connects to no other node, so it needs no login of its own.
    if (hasSasl(protocol) && peers !== undefined && hasOthers(config)) await ownMechanism()
    return { mechanisms, ownMechanism }
  }
}

import type { BrokerConfig, ConfigLayers, ListenerAddress } from '@ottla/broker-config'
import type { ConnectionProtection } from '@ottla/client/connection'
import {
  ConfigResourceType,
  configKey,
  hasOtherSettings,
  type MetadataImage,
  type MetadataPublisher,
} from '@ottla/metadata'
import { assert, Mutex, type Platform, type Timer } from '@ottla/platform'
import { certificateExpiryMetric } from '@ottla/security/internal/certificate-expiry'
import type { ListenerSecurity } from '../server/authenticator.ts'
import type { AuthenticationHooks } from './authentication-hooks.ts'
import type { Peers } from './node-login.ts'
import type { SecuredListener } from './secured-listener.ts'

type NamedListener = Pick<ListenerAddress, 'name' | 'securityProtocol'>

/** How often store files are checked for changes. */
const REFRESH_INTERVAL_MS = 1_000

let loading: Promise<typeof import('./secured-listener.ts')> | undefined

/** Loads the TLS and SASL code lazily, so that a plaintext node never loads it. */
export function loadAuthentication(): NonNullable<typeof loading> {
  loading ??= import('./secured-listener.ts')
  return loading
}

/** Manages TLS and SASL for one node: for its listeners and for its connections to other nodes. */
export class NodeSecurity {
  readonly #platform: Platform
  readonly #config: BrokerConfig
  readonly #hooks: AuthenticationHooks
  readonly #listeners = new Map<string, SecuredListener>()
  readonly #refreshes = new Mutex()
  #timer: Timer | undefined
  #isStopped = false

  constructor(platform: Platform, config: BrokerConfig, hooks: AuthenticationHooks = {}) {
    this.#platform = platform
    this.#config = config
    this.#hooks = hooks
    platform.metrics.observeAll?.(certificateExpiryMetric, () =>
      [...this.#listeners].flatMap(([listener, { certificateRemainingSeconds: value }]) =>
        value === undefined ? [] : [{ labels: { listener }, value }],
      ),
    )
  }

  get toBrokers(): ConnectionProtection {
    return this.#listeners.get(this.#config.interBrokerListenerName)?.outbound ?? {}
  }

  get toControllers(): ConnectionProtection {
    return this.#listeners.get(this.#config.controllerListenerNames[0]!)?.outbound ?? {}
  }

  /**
   * The principal under which the controllers see this node. `undefined` if it cannot be derived locally, as with
   * OAUTHBEARER.
   */
  get controllerPrincipal(): string | undefined {
    const listener = this.#listeners.get(this.#config.controllerListenerNames[0]!)
    const user = listener === undefined ? 'ANONYMOUS' : listener.ownUser
    return user && `User:${user}`
  }

  /** Rejects with a `SecurityConfigError` if a listener cannot be secured as configured. */
  async start(): Promise<void> {
    const config = this.#config
    for (const listener of config.listeners) await this.open(listener, config)
    if (config.processRoles.includes('controller')) return
    await this.open(
      { name: config.controllerListenerNames[0]!, securityProtocol: config.controllerSecurityProtocol },
      config,
    )
  }

  /** Sets up security for one listener, replacing any earlier listener of the same name. */
  async open(listener: NamedListener, config: BrokerConfig): Promise<void> {
    const secured = await this.#secure(listener, config)
    if (secured !== undefined) this.#listeners.set(listener.name, secured)
  }

  close(name: string): void {
    this.#listeners.delete(name)
  }

  async #secure({ name, securityProtocol: protocol }: NamedListener, config: BrokerConfig) {
    if (protocol === 'PLAINTEXT') return undefined
    const { SecuredListener } = await loadAuthentication()
    const peers = this.#peersOn(name)
    const isListening = peers !== 'controllers' || config.processRoles.includes('controller')
    const options = { name, protocol, isListening, peers, config, platform: this.#platform, hooks: this.#hooks }
    return SecuredListener.open(options)
  }

  /** Returns the security of a listener, or `undefined` for PLAINTEXT. */
  of({ name, securityProtocol }: NamedListener): ListenerSecurity | undefined {
    if (securityProtocol === 'PLAINTEXT') return undefined
    const listener = this.#listeners.get(name)
    assert(listener?.protocol === securityProtocol, `listener ${name} must be secured before it listens`)
    this.#scheduleRefresh()
    return listener
  }

  /** Applies the dynamic settings of the metadata log, now and after each change. */
  async follow(metadata: MetadataPublisher): Promise<void> {
    metadata.subscribe((image, changes) =>
      hasOtherSettings(changes, this.#config.nodeId) ? this.#refresh(this.#layersIn(image)) : undefined,
    )
    this.#scheduleRefresh()
    await this.#refresh(this.#layersIn(metadata.image))
  }

  /** Rejects with a `SecurityConfigError` if a listener could not work with these settings. */
  async validate(
    layers: ConfigLayers,
    { added, removed }: { added: readonly NamedListener[]; removed: readonly NamedListener[] },
  ): Promise<void> {
    for (const listener of this.#listeners.values()) {
      if (!removed.some(({ name }) => name === listener.name)) await listener.validate(layers)
    }
    for (const listener of added) await this.#secure(listener, { ...this.#config, layers })
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #peersOn(name: string): Peers | undefined {
    if (name === this.#config.controllerListenerNames[0]) return 'controllers'
    return name === this.#config.interBrokerListenerName ? 'brokers' : undefined
  }

  #layersIn(image: MetadataImage): ConfigLayers {
    const textsOf = (name: string) => image.configs.get(configKey(ConfigResourceType.BROKER, name)) ?? new Map()
    return { ...this.#config.layers, dynamicDefault: textsOf(''), dynamicBroker: textsOf(String(this.#config.nodeId)) }
  }

  #refresh(layers?: ConfigLayers): Promise<void> | undefined {
    if (this.#listeners.size === 0 || this.#isStopped) return undefined
    return this.#refreshes.runExclusive(async () => {
      for (const listener of this.#listeners.values()) await listener.refresh(layers)
    })
  }

  #scheduleRefresh(): void {
    if (this.#timer !== undefined || this.#listeners.size === 0 || this.#isStopped) return
    this.#timer = this.#platform.clock.setTimer(REFRESH_INTERVAL_MS, () => {
      void Promise.resolve(this.#refresh()).then(() => {
        this.#timer = undefined
        this.#scheduleRefresh()
      })
    })
  }
}

import {
  advertisedOf,
  type BrokerConfig,
  type ConfigLayers,
  formatListener,
  hasName,
  LISTENER_SETTINGS,
  type ListenerAddress,
  OPEN_LISTENERS_WARNING,
  openListeners,
  wantedListeners,
} from '@ottla/broker-config'
import { unguardedListeners } from '@ottla/controller'
import type { EndpointImage, MetadataImage } from '@ottla/metadata'
import { listenersOf, probeListeners } from '../server/served-listeners.ts'
import type { NodeListeners } from './node-listeners.ts'
import type { NodeParts } from './node-parts.ts'

interface Change {
  readonly added: readonly ListenerAddress[]
  readonly removed: readonly ListenerAddress[]
}

/** Opens and closes a broker's listeners to match its dynamic `listeners` setting. */
export class DynamicListeners {
  readonly #parts: NodeParts
  readonly #listeners: NodeListeners
  #open: readonly ListenerAddress[]

  constructor(parts: NodeParts, listeners: NodeListeners) {
    this.#parts = parts
    this.#listeners = listeners
    this.#open = listenersOf(parts.options.config).forClients
  }

  /** The endpoints that the broker registers with the controller. */
  get endpoints(): EndpointImage[] {
    return this.#listeners.endpoints(advertisedOf(this.#parts.options.config, this.#open))
  }

  /** Rejects if the broker could not open the listeners in these settings. Changes nothing. */
  async validate(layers: ConfigLayers, image: MetadataImage): Promise<void> {
    const { security, options } = this.#parts
    const { added, removed } = this.#changeTo(layers, image)
    await security.validate(layers, { added, removed })
    const unheld = added.filter(({ port }) => !removed.some((listener) => listener.port === port))
    await probeListeners(options.platform.network, unheld)
  }

  /**
   * Applies the settings, and resolves to whether a listener was opened or closed. A failure is logged and leaves the
   * other listeners unchanged. Failures are possible because a change sent directly to a controller skips `validate`.
   */
  async apply(config: BrokerConfig, image: MetadataImage): Promise<boolean> {
    const before = this.#open
    await this.#logFailure(async () => {
      const { added, removed } = this.#changeTo(config.layers, image)
      for (const listener of removed) await this.#remove(listener)
      for (const listener of added) await this.#logFailure(() => this.#add(listener, config))
    })
    return this.#open !== before
  }

  #changeTo(layers: ConfigLayers, image: MetadataImage): Change {
    const { config } = this.#parts.options
    const isDynamic = LISTENER_SETTINGS.some((name) => layers.dynamicBroker.has(name))
    // Without a dynamic override, the static config applies and does not have to be parsed again.
    const wanted = isDynamic ? wantedListeners(config, this.#open, layers) : listenersOf(config).forClients
    if ('problem' in wanted) throw new Error(wanted.problem)
    const added = without(wanted, this.#open)
    const [unguarded] = this.#parts.authorization.authorizer ? [] : unguardedListeners(image, added)
    if (unguarded !== undefined) {
      throw new Error(`other machines could use ${formatListener(unguarded)}, and no authorizer enforces the ACLs`)
    }
    return { added, removed: without(this.#open, wanted) }
  }

  async #add(listener: ListenerAddress, config: BrokerConfig): Promise<void> {
    const { security, options } = this.#parts
    const { logger } = options.platform
    await security.open(listener, config)
    try {
      await this.#listeners.add(listener)
    } catch (error) {
      security.close(listener.name)
      throw error
    }
    this.#open = [...this.#open, listener]
    logger.info({ listener: formatListener(listener) }, 'opened a listener')
    const settings = openListeners([listener], new Map([...config.layers.static, ...config.layers.dynamicBroker]))
    if (settings.length > 0 && !config.allowInsecureListeners) logger.warn({ settings }, OPEN_LISTENERS_WARNING)
  }

  async #remove(listener: ListenerAddress): Promise<void> {
    await this.#listeners.remove(listener.name)
    this.#parts.security.close(listener.name)
    this.#open = without(this.#open, [listener])
    this.#parts.options.platform.logger.info({ listener: formatListener(listener) }, 'closed a listener')
  }

  async #logFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      this.#parts.options.platform.logger.error({ reason: (error as Error).message }, 'cannot change the listeners')
    }
  }
}

function without(listeners: readonly ListenerAddress[], others: readonly ListenerAddress[]): ListenerAddress[] {
  return listeners.filter(({ name }) => !hasName(others, name))
}

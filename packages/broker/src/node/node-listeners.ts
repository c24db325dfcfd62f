import { type BrokerConfig, type ListenerAddress, PROTOCOLS } from '@ottla/broker-config'
import type { EndpointImage } from '@ottla/metadata'
import type { BrokerServices, NodeServices } from '../access/broker-services.ts'
import { loggingAs } from '../instruments/log-levels.ts'
import { AddressLimits } from '../server/limits/address-limits.ts'
import type { RequestMemory } from '../server/limits/request-memory.ts'
import type { ResponseMemory } from '../server/limits/response-memory.ts'
import { RequestAccounting } from '../server/request-accounting.ts'
import { Router } from '../server/router.ts'
import type { ServedApis } from '../server/served-apis.ts'
import { SocketServer, type SocketServerSettings } from '../server/socket-server.ts'
import { creationRatesOf } from './creation-rates.ts'
import type { NodeParts } from './node-parts.ts'

/** An open listener, with its bound port. */
export interface OpenListener {
  readonly name: string
  readonly host: string
  readonly port: number
}

export interface NodeListenersOptions {
  readonly parts: NodeParts
  readonly config: () => BrokerConfig
  readonly memory: RequestMemory
  readonly responses?: ResponseMemory
  /** `NodeServices` is enough if none of the `apis` needs a broker. */
  readonly services: NodeServices | BrokerServices
  readonly apis: ServedApis
  readonly endWaits: (connectionId: number) => void
  readonly onClosed?: (connectionId: number) => void
}

/**
 * The listeners of one role. Each role has its own limits, memory and APIs, so that client load cannot block controller
 * traffic.
 */
export class NodeListeners {
  readonly server: SocketServer
  readonly #addressLimits: AddressLimits
  readonly #config: () => BrokerConfig
  readonly #security: NodeParts['security']
  #open: readonly OpenListener[] = []

  constructor({ parts, config, memory, responses, services, apis, endWaits, onClosed }: NodeListenersOptions) {
    const platform = loggingAs('kafka.network', parts.options.platform)
    const broker = 'quotas' in services ? services : undefined
    const meter = parts.monitor.requests
    const accounting = new RequestAccounting({
      clock: platform.clock,
      meter,
      quotas: broker?.quotas,
      audit: parts.audit,
    })
    this.#config = config
    this.#security = parts.security
    this.#addressLimits = new AddressLimits(platform)
    this.server = new SocketServer({
      platform,
      settings: socketSettingsOf(config, this.#addressLimits),
      creationRates: creationRatesOf(config, broker?.metadata),
      memory,
      responses,
      // The cast is safe because controller handlers use only `NodeServices`.
      broker: services as BrokerServices,
      router: new Router(apis, services.logger, accounting, parts.options.intercept),
      pool: parts.pool,
      // A controller's requests are small, and must not wait on a network thread for those of clients.
      threadCount: broker && (() => config().numNetworkThreads),
      endWaits,
      onClosed,
      onRequestEnded: (request) => meter.onRequestEnded(request),
    })
  }

  /** The open listeners, with their bound ports. */
  get open(): readonly OpenListener[] {
    return this.#open
  }

  /** Opens all listeners or none. Requests are not handled until `server.serve` is called. */
  async listen(listeners: readonly ListenerAddress[]): Promise<void> {
    await this.#addressLimits.set(this.#config().maxConnectionsPerIpOverrides)
    try {
      for (const listener of listeners) await this.add(listener)
    } catch (error) {
      await this.close()
      throw error
    }
  }

  async add(listener: ListenerAddress): Promise<void> {
    const port = await this.server.listen(listener, this.#security.of(listener))
    this.#open = [...this.#open, { name: listener.name, host: listener.host, port }]
  }

  async remove(name: string): Promise<void> {
    this.#open = this.#open.filter((listener) => listener.name !== name)
    await this.server.closeListener(name, STOP_GRACE_MS)
  }

  /** Applies changed per-IP connection limits. Host names are resolved in the background. */
  limitAddresses(): void {
    void this.#addressLimits.set(this.#config().maxConnectionsPerIpOverrides)
  }

  /** Returns the advertised endpoints, with port 0 replaced by the bound port. */
  endpoints(advertised: readonly ListenerAddress[]): EndpointImage[] {
    return advertised.map(({ name, host, port, securityProtocol }) => {
      const bound = this.#open.find((listener) => listener.name === name)?.port
      return {
        name,
        host,
        port: port === 0 && bound !== undefined ? bound : port,
        securityProtocol: PROTOCOLS.indexOf(securityProtocol),
      }
    })
  }

  stop(): Promise<void> {
    return this.server.stop(STOP_GRACE_MS)
  }

  /** Closes the listeners without a grace period. Use it only before any request was served. */
  async close(): Promise<void> {
    await this.server.stop(0)
    this.#open = []
  }
}

function socketSettingsOf(config: () => BrokerConfig, addressLimits: AddressLimits): SocketServerSettings {
  const { socketRequestMaxBytes, connectionsMaxIdleMs } = config()
  return {
    requestBytesMax: socketRequestMaxBytes,
    idleMsMax: connectionsMaxIdleMs < 0 ? Number.POSITIVE_INFINITY : connectionsMaxIdleMs,
    get perListenerMax() {
      return config().maxConnectionsPerListener
    },
    get totalMax() {
      return config().maxConnections
    },
    get perAddressMax() {
      return config().maxConnectionsPerIp
    },
    get perAddressOverrides() {
      return addressLimits.byAddress
    },
  }
}

/** How long a shutdown waits for clients to read their last responses. */
const STOP_GRACE_MS = 1_000

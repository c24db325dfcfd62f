import { ipAddress } from '@ottla/broker-config'
import type { Logger, Network } from '@ottla/platform'

/**
 * Resolves `max.connections.per.ip.overrides` to limits by IP address. Host names are looked up once, when the setting
 * is read.
 */
export class AddressLimits {
  readonly #network: Network
  readonly #logger: Logger
  #byHost: ReadonlyMap<string, number> = new Map()
  #byAddress: ReadonlyMap<string, number> = new Map()
  #ready: Promise<void> = Promise.resolve()

  constructor({ network, logger }: { readonly network: Network; readonly logger: Logger }) {
    this.#network = network
    this.#logger = logger
  }

  get byAddress(): ReadonlyMap<string, number> {
    return this.#byAddress
  }

  /** Sets the overrides, and resolves when all hosts are looked up. The limit of an unknown host is ignored. */
  set(byHost: ReadonlyMap<string, number>): Promise<void> {
    if (!isSame(byHost, this.#byHost)) {
      this.#byHost = byHost
      this.#ready = this.#lookUp(byHost)
    }
    return this.#ready
  }

  async #lookUp(byHost: ReadonlyMap<string, number>): Promise<void> {
    const found = await Promise.all([...byHost].map(([host, limit]) => this.#find(host, limit)))
    // Discard the result if the setting changed again during the lookup.
    if (this.#byHost === byHost) this.#byAddress = new Map(found.flat())
  }

  async #find(host: string, limit: number): Promise<[address: string, limit: number][]> {
    const address = ipAddress(host)
    if (address !== undefined) return [[address, limit]]
    try {
      return (await this.#network.lookup(host)).map((found) => [ipAddress(found) ?? found, limit])
    } catch (error) {
      this.#logger.warn(
        { host, error },
        'max.connections.per.ip.overrides names a host that is not known: its limit has no effect',
      )
      return []
    }
  }
}

function isSame(left: ReadonlyMap<string, number>, right: ReadonlyMap<string, number>): boolean {
  return left.size === right.size && [...left].every(([host, limit]) => right.get(host) === limit)
}

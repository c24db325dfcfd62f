import type { LinkRegistries, RegistryApi, RegistryPlace, SchemaIds, SchemaPlace } from '@ottla/broker'
import type { Platform } from '@ottla/platform'

/** A schema registry that runs in the broker's process. */
export interface LocalRegistry {
  readonly url: string
  /** The token for reading schemas. Set only if the registry requires a login. */
  readonly readToken?: string | undefined
}

/** How long a produce request waits for an unresponsive registry. */
const TIMEOUT_MS = 5_000

/**
 * Looks up schema ids for topics with broker-side schema validation. `findLocalRegistry` returns the registry in the
 * same process once it has started. The registry client is not loaded until the first record needs it.
 */
export class BrokerSchemas implements SchemaIds, LinkRegistries {
  readonly #place: RegistryPlace
  readonly #platform: Platform
  readonly #findLocalRegistry: () => Promise<LocalRegistry | undefined>
  #ids: SchemaIds | undefined
  #opening: Promise<SchemaIds> | undefined

  constructor(place: RegistryPlace, platform: Platform, findLocalRegistry: () => Promise<LocalRegistry | undefined>) {
    this.#place = place
    this.#platform = platform
    this.#findLocalRegistry = findLocalRegistry
  }

  belongs(id: number | string, place: SchemaPlace): boolean | Promise<boolean> {
    if (this.#ids !== undefined) return this.#ids.belongs(id, place)
    this.#opening ??= this.#open().catch((error: unknown) => {
      this.#opening = undefined
      throw error
    })
    return this.#opening.then((ids) => ids.belongs(id, place))
  }

  openSource(settings: ReadonlyMap<string, string>): Promise<RegistryApi> {
    return openRegistry(settings)
  }

  async openTarget(): Promise<RegistryApi> {
    return openRegistry(await this.#findSettings('write'))
  }

  async #open(): Promise<SchemaIds> {
    const { RegistrySchemaIds } = await import('./registry-schema-ids.ts')
    const registry = await openRegistry(await this.#findSettings('read'))
    const { clock, logger } = this.#platform
    this.#ids = new RegistrySchemaIds({ registry, clock, logger })
    return this.#ids
  }

  async #findSettings(use: 'read' | 'write'): Promise<Map<string, string>> {
    const { login, authorities } = this.#place
    const local = this.#place.urls === undefined ? await this.#findLocalRegistry() : undefined
    const urls = this.#place.urls ?? local?.url
    if (urls === undefined) throw new Error('confluent.schema.registry.url is not set')
    const settings = new Map([
      ['schema.registry.url', urls],
      ['http.read.timeout.ms', String(TIMEOUT_MS)],
      ['max.retries', '0'],
    ])
    if (use === 'read' && local?.readToken !== undefined) settings.set('bearer.auth.token', local.readToken)
    else if (login !== undefined) settings.set('basic.auth.user.info', login)
    if (authorities !== undefined) settings.set('schema.registry.ssl.truststore.location', authorities)
    return settings
  }
}

async function openRegistry(settings: ReadonlyMap<string, string>) {
  const [{ serdeOptions }, { withLoginSources }] = await Promise.all([
    import('@ottla/serdes'),
    import('@ottla/app-kit/registry-settings'),
  ])
  return serdeOptions(withLoginSources(settings)).registry
}

import { Client, type ClientOptions, type SettingsByOwner, settingsByOwner } from '@ottla/client'
import { ConfigError } from '@ottla/connect-data'
import type { Platform } from '@ottla/platform'
import { parseJaasConfig } from '@ottla/security/server'
import { type Properties, parseConfig } from '../config/config-def.ts'
import { definedEntries, withPrefix } from '../config/properties.ts'
import { clientDefaults, withDefaults } from '../settings/defaults.ts'
import { policyName, type WorkerConfig, workerSettings } from '../settings/worker-settings.ts'

export const clientRoles = ['producer', 'consumer', 'admin'] as const
export type ClientRole = (typeof clientRoles)[number]

export interface ClientsOptions {
  /** The worker's settings. */
  readonly properties: Properties
  /**
   * Connection settings for all Kafka clients. They have the lowest precedence, so worker and connector settings
   * override them.
   */
  readonly connection?: Properties | undefined
  /** A client shared by all connectors, instead of one per task. The caller closes it. */
  readonly shared?: Client | undefined
  readonly platform: Platform
}

/** A connector's client, with the settings for its producer or consumer. */
export interface ClientLease extends Pick<SettingsByOwner, 'producer' | 'consumer'> {
  readonly client: Client
  release(): Promise<void>
}

const PRINCIPAL_SETTINGS = ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config']

/**
 * Creates the Kafka clients of a worker and its connectors. As in Kafka, connectors' producers and consumers do not
 * inherit the worker's credentials.
 */
export class Clients {
  readonly #options: ClientsOptions
  readonly #config: WorkerConfig

  constructor(options: ClientsOptions) {
    this.#options = options
    this.#config = parseConfig(workerSettings, options.properties)
  }

  /** The connection settings of the worker's own clients. */
  get workerOptions(): ClientOptions & { readonly platform: Platform } {
    return { ...(this.#sort(this.#options.properties).client as ClientOptions), platform: this.#options.platform }
  }

  ofWorker(clientId: string): Client {
    return new Client({ ...this.workerOptions, 'client.id': clientId })
  }

  /**
   * Merges a client's settings. In increasing precedence: `defaults`, the connector's table of defaults, the worker's
   * `ROLE.*`, the connector's `ROLE.override.*`.
   */
  settings(role: ClientRole, connector: Properties, defaults: Properties = {}): SettingsByOwner {
    const overrides = withPrefix(connector, `${role}.override.`)
    const problems = Object.keys(overrides).flatMap((name) => this.overrideProblem(name) ?? [])
    if (problems.length > 0) throw new ConfigError(problems.join('; '))
    const { properties } = this.#options
    // As in Kafka, only admin clients inherit the worker's own settings.
    const inherited = role === 'admin' ? properties : {}
    const selected = withDefaults(clientDefaults[role], connector, {})
    return this.#sort({ ...inherited, ...defaults, ...selected, ...withPrefix(properties, `${role}.`), ...overrides })
  }

  lease(role: ClientRole, connector: Properties, defaults: Properties): ClientLease {
    const { shared, platform } = this.#options
    const settings = this.settings(role, connector, defaults)
    for (const { name, nearest } of role === 'admin' ? [] : settings.unknown) {
      platform.logger.warn(
        { connector: connector.name, role, setting: name, nearest },
        'ignored an unknown client setting',
      )
    }
    const client = shared ?? this.#create(settings)
    const release = () => (client === shared ? Promise.resolve() : client.close())
    return { client, producer: settings.producer, consumer: settings.consumer, release }
  }

  async withAdmin<T>(connector: Properties, clientId: string, work: (client: Client) => Promise<T>): Promise<T> {
    const { client, release } = this.lease('admin', connector, { 'client.id': clientId })
    try {
      return await work(client)
    } finally {
      await release()
    }
  }

  /** Names a client's login for a message. Only a password login and Kerberos have the user in their settings. */
  describeLogin(role: ClientRole, connector: Properties): string {
    if (this.#options.shared !== undefined) return "the login of the worker's client"
    const { client } = this.settings(role, connector)
    const protocol = protocolOf(client)
    if (protocol === 'PLAINTEXT') return 'no login, which makes it the user ANONYMOUS'
    if (protocol === 'SSL') return 'the user of its client certificate, or ANONYMOUS if it has none'
    const jaas = client['sasl.jaas.config']
    const options = jaas === undefined ? undefined : parseJaasConfig(jaas).options
    if (options?.get('tokenauth')?.toLowerCase() === 'true') return 'the login of the owner of its delegation token'
    const user = options?.get('username') ?? options?.get('principal')
    return user === undefined ? `its ${client['sasl.mechanism']} login` : `the login of the user ${user}`
  }

  /** Whether the worker has TLS or SASL, but a connector's client has neither. */
  lacksWorkersLogin(role: ClientRole, connector: Properties): boolean {
    const { shared, properties } = this.#options
    if (shared !== undefined || protocolOf(this.#sort(properties).client) === 'PLAINTEXT') return false
    return protocolOf(this.settings(role, connector).client) === 'PLAINTEXT'
  }

  /** Returns the reason why the override policy forbids a client setting, or undefined if it is allowed. */
  overrideProblem(name: string): string | undefined {
    const policy = policyName(this.#config['connector.client.config.override.policy'])
    if (policy === 'All') return undefined
    if (policy === 'Principal' && PRINCIPAL_SETTINGS.includes(name)) return undefined
    if (policy === 'Allowlist' && this.#config['connector.client.config.override.allowlist'].includes(name))
      return undefined
    return `the override policy ${policy} does not allow a connector to set ${name}`
  }

  #sort(settings: Properties): SettingsByOwner {
    const base = {
      'enable.metrics.push': 'false',
      ...this.#options.connection,
      'bootstrap.servers': this.#config['bootstrap.servers'],
    }
    return settingsByOwner(definedEntries({ ...base, ...settings }))
  }

  #create({ client }: SettingsByOwner): Client {
    return new Client({ ...(client as ClientOptions), platform: this.#options.platform })
  }
}

function protocolOf(settings: SettingsByOwner['client']): string {
  return settings['security.protocol']?.trim().toUpperCase() ?? 'PLAINTEXT'
}

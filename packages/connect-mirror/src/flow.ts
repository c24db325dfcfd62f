import { Client, type ClientOptions, type SettingsByOwner, settingsByOwner } from '@ottla/client'
import { ConfigError, type ConnectorContext, type Properties } from '@ottla/connect'
import { definedEntries, ensureTopic, messageOf, withPrefix } from '@ottla/connect/parts'
import type { Clock, Logger } from '@ottla/platform'
import { ReplicationPolicy } from './replication-policy.ts'
import type { FlowConfig, TopicConfig } from './settings.ts'

export type Side = 'source' | 'target'
export type Role = 'admin' | 'consumer' | 'producer'

/** Merges a client's settings. In increasing precedence: `source.cluster.*`, `consumer.*`, `source.consumer.*`. */
export function clientSettings(properties: Properties, side: Side, role: Role): SettingsByOwner {
  const prefixes = [`${side}.cluster.`, `${role}.`, `${side}.${role}.`]
  return settingsByOwner(prefixes.flatMap((prefix) => definedEntries(withPrefix(properties, prefix))))
}

/**
 * One direction of replication as seen by a connector or task: its cluster aliases, naming policy and clients for both
 * clusters.
 */
export class Flow<Config extends FlowConfig = FlowConfig> {
  readonly config: Config
  readonly context: ConnectorContext
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
  readonly policy: ReplicationPolicy
  readonly aliases: Readonly<Record<Side, string>>
  readonly #clients = new Map<string, Client>()
  #closing: Promise<unknown> | undefined

  constructor(config: Config, context: ConnectorContext) {
    this.config = config
    this.context = context
    this.clock = context.platform.clock
    this.signal = context.signal
    this.aliases = { source: config['source.cluster.alias'], target: config['target.cluster.alias'] }
    this.logger = context.logger
    this.policy = new ReplicationPolicy({
      sourceAlias: this.aliases.source,
      isIdentity: config['replication.policy.class'].endsWith('IdentityReplicationPolicy'),
      separator: config['replication.policy.separator'],
      ...(!config['replication.policy.internal.topic.separator.enabled'] && { internalSeparator: '.' }),
    })
  }

  get name(): string {
    return `${this.aliases.source}->${this.aliases.target}`
  }

  settings(side: Side, role: Role): SettingsByOwner {
    return clientSettings(this.context.properties, side, role)
  }

  /** Returns a client, which is created on first use and closed with the flow. */
  client(side: Side, role: Role = 'admin'): Client {
    const key = `${side}-${role}`
    const known = this.#clients.get(key)
    if (known !== undefined) return known
    if (this.#closing !== undefined) throw new Error(`the flow ${this.name} has stopped`)
    const client = new Client({
      'client.id': `${this.name}|${this.context.connectorName}|${key}`,
      'enable.metrics.push': false,
      ...(this.settings(side, role).client as ClientOptions),
      retryTimeoutMs: this.config['admin.timeout.ms'],
      platform: this.context.platform,
    })
    this.#clients.set(key, client)
    return client
  }

  /**
   * Creates one of MirrorMaker's internal topics if it does not exist. `setting` names the setting for its replication
   * factor.
   */
  async ensureInternalTopic(side: Side, name: string, setting: keyof Config & string): Promise<void> {
    const replicationFactor = Number(this.config[setting])
    const topic = { name, partitions: 1, replicationFactor, configs: { 'cleanup.policy': 'compact' } }
    await ensureTopic(this.client(side), topic).catch((cause: unknown) => {
      if (!(cause instanceof ConfigError)) throw cause
      throw new ConfigError(`${messageOf(cause)} (cluster ${this.aliases[side]}, ${setting}=${replicationFactor})`)
    })
  }

  /**
   * Closes the clients when the task stops. That aborts requests to an unavailable cluster, so stopping does not wait
   * for them.
   */
  closeOnStop(): Disposable {
    const close = () => void this.close()
    this.signal.addEventListener('abort', close, { once: true })
    return { [Symbol.dispose]: () => this.signal.removeEventListener('abort', close) }
  }

  async close(): Promise<void> {
    this.#closing ??= Promise.all([...this.#clients.values()].map((client) => client.close())).catch((error: unknown) =>
      this.logger.warn({ error }, 'could not close a client'),
    )
    await this.#closing
  }
}

export function offsetSyncsPlace({ config, policy, aliases }: Flow<TopicConfig>): { side: Side; topic: string } {
  return config['offset-syncs.topic.location'].toLowerCase() === 'source'
    ? { side: 'source', topic: policy.offsetSyncsTopic(aliases.target) }
    : { side: 'target', topic: policy.offsetSyncsTopic(aliases.source) }
}

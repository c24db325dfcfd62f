import type { Client } from '@ottla/client'
import type { Clock, Logger } from '@ottla/platform'
import { keysNoop } from './keys/key-records.ts'
import { KeyState } from './keys/key-state.ts'
import { type Leader, Leadership } from './nodes/leadership.ts'
import type { NodeIdentity } from './nodes/node-identity.ts'
import { type Change, noop } from './registry/records.ts'
import { RegistryError } from './registry/registry-error.ts'
import { RegistryState } from './registry/state.ts'
import { type FetchSchema, RemoteSchemas } from './remote-schemas.ts'
import { TopicStore } from './topic-store.ts'

export interface SchemaRegistryOptions {
  readonly client: Client
  readonly replicationFactor?: number | undefined
  /** The topic that stores the schemas. */
  readonly topic: string
  /** The topic that stores the encryption keys. */
  readonly keysTopic: string
  /** Fetches schemas that are referenced by URL. Without it, such references are rejected. */
  readonly fetchSchema?: FetchSchema
  readonly clock: Clock
  readonly logger: Logger
}

export interface MembershipOptions {
  readonly groupId: string
  readonly address: Pick<NodeIdentity, 'scheme' | 'host' | 'port'>
  readonly isEligible: boolean
}

/** The part of a registry that the routes for subjects, schemas and settings use. */
export type SchemaStore = Pick<SchemaRegistry, 'state' | 'remoteSchemas' | 'change'>

/** One registry node: its schemas, its encryption keys and its membership in the group of nodes. */
export class SchemaRegistry {
  readonly state = new RegistryState()
  readonly remoteSchemas: RemoteSchemas
  readonly #options: SchemaRegistryOptions
  groupId = ''
  #schemas!: TopicStore<RegistryState>
  #keys: Promise<TopicStore<KeyState>> | undefined
  #leadership: Leadership | undefined

  /**
   * Opens the registry, and resolves when the schemas topic has been read to the end. Call `join` before making
   * changes.
   */
  static async open(options: SchemaRegistryOptions): Promise<SchemaRegistry> {
    const registry = new SchemaRegistry(options)
    registry.#schemas = await registry.#open(options.topic, registry.state, noop)
    return registry
  }

  private constructor(options: SchemaRegistryOptions) {
    this.#options = options
    this.remoteSchemas = new RemoteSchemas(this.state, options.fetchSchema)
  }

  /** Joins the group of nodes that share the topic, advertising the address at which the others reach this node. */
  join(options: MembershipOptions): void {
    const { client, clock, logger } = this.#options
    this.groupId = options.groupId
    this.#leadership = new Leadership({ ...options, client, clock, logger, onElected: () => this.#schemas.repair() })
  }

  /** The ID of the Kafka cluster that has the schemas topic. */
  get clusterId(): string | null {
    return this.#options.client.metadata.clusterId
  }

  /** Returns the leader, to which writes go. Waits if an election is in progress. */
  async leader(withinMs: number): Promise<Leader> {
    if (this.#leadership === undefined) throw new RegistryError('noLeader', 'This registry is not ready to write yet')
    return this.#leadership.leader(withinMs)
  }

  change<Answer>(decide: (state: RegistryState) => Change<Answer>): Promise<Answer> {
    return this.#schemas.change(decide)
  }

  /** Applies all changes that any node has acknowledged. Returns false if the brokers do not respond in time. */
  async catchUp(topic: 'schemas' | 'keys'): Promise<boolean> {
    return (await (topic === 'keys' ? this.#keys : this.#schemas))?.catchUp() ?? true
  }

  /** Returns the key store. Its topic is created and read on first use, because many deployments encrypt nothing. */
  async keys(): Promise<TopicStore<KeyState>> {
    this.#keys ??= this.#open(this.#options.keysTopic, new KeyState(), keysNoop)
    const opening = this.#keys
    try {
      return await opening
    } catch (error) {
      if (this.#keys === opening) this.#keys = undefined
      if (error instanceof RegistryError) throw error
      const text = `The topic ${this.#options.keysTopic} cannot be read: ${(error as Error).message}`
      throw new RegistryError('storeFailed', text, { cause: error })
    }
  }

  async close(): Promise<void> {
    // Ignore a failure to open the keys topic. It was already reported to the client that asked for keys.
    const keys = await this.#keys?.catch(() => undefined)
    await Promise.all([this.#schemas?.finishChanges(), keys?.finishChanges()])
    await this.#leadership?.close()
    await Promise.all([this.#schemas?.close(), keys?.close()])
  }

  #open<State extends RegistryState | KeyState>(topic: string, state: State, first: typeof noop) {
    const { client, replicationFactor, clock, logger } = this.#options
    const leadership = () => this.#leadership
    return TopicStore.open({ client, topic, replicationFactor, state, noop: first, leadership, clock, logger })
  }
}

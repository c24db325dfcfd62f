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
  /** Where the schemas are. */
  readonly topic: string
  /** Where the keys are that data are encrypted with. */
  readonly keysTopic: string
  /** Brings schemas that others refer to by the address of another host. Without it, such references are refused. */
  readonly fetchSchema?: FetchSchema
  readonly clock: Clock
  readonly logger: Logger
}

export interface MembershipOptions {
  readonly groupId: string
  readonly address: Pick<NodeIdentity, 'scheme' | 'host' | 'port'>
  readonly isEligible: boolean
}

/** The schemas and the keys of a registry, and its place among the nodes that share them. */
export class SchemaRegistry {
  readonly state = new RegistryState()
  readonly remoteSchemas: RemoteSchemas
  readonly #options: SchemaRegistryOptions
  groupId = ''
  #schemas!: TopicStore<RegistryState>
  #keys: Promise<TopicStore<KeyState>> | undefined
  #leadership: Leadership | undefined

  /** Resolves when all that is in the topic has been read. Changes need a `join` too. */
  static async open(options: SchemaRegistryOptions): Promise<SchemaRegistry> {
    const registry = new SchemaRegistry(options)
    registry.#schemas = await registry.#open(options.topic, registry.state, noop)
    return registry
  }

  private constructor(options: SchemaRegistryOptions) {
    this.#options = options
    this.remoteSchemas = new RemoteSchemas(this.state, options.fetchSchema)
  }

  /** Takes part in the group of registries that share the topic, under the address at which the others reach this one. */
  join(options: MembershipOptions): void {
    const { client, clock, logger } = this.#options
    this.groupId = options.groupId
    this.#leadership = new Leadership({ ...options, client, clock, logger })
  }

  /** Of the cluster that holds the topic. */
  get clusterId(): string | null {
    return this.#options.client.metadata.clusterId
  }

  /** The node to which changes go; waits for the group to choose one. */
  async leader(withinMs: number): Promise<Leader> {
    if (this.#leadership === undefined) throw new RegistryError('noLeader', 'This registry is not ready to write yet')
    return this.#leadership.leader(withinMs)
  }

  change<Answer>(decide: (state: RegistryState) => Change<Answer>): Promise<Answer> {
    return this.#schemas.change(decide)
  }

  /** Many installations encrypt nothing, so the topic of the keys is made and read when a client first asks for one. */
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
    // The client that asked for the keys has heard why they cannot be read.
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

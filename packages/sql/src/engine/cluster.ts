import type { RegistryClient, SchemaText } from '@ottla/serdes'

/** The properties of an existing topic that statements depend on. */
export interface TopicState {
  readonly partitions: number
  readonly replicas: number
  readonly retentionMs?: number | undefined
  /** The topic's name, if its retention is unknown for lack of a permission. */
  readonly hiddenRetentionOf?: string | undefined
}

/** A topic to create. An undefined replica count leaves the choice to the brokers. */
export interface NewTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number | undefined
  readonly configs: Readonly<Record<string, string>>
}

/** The key of a record, with the partition that it is in. */
export interface SampledKey {
  readonly partition: number
  readonly bytes: Uint8Array
}

/** The log start offset and the high watermark of a partition. */
export interface LogBounds {
  readonly partition: number
  readonly start: number
  readonly end: number
}

/** The topics and schemas that statements read and change. The server and the test driver each implement it. */
export interface Cluster {
  describeTopic(name: string): Promise<TopicState | undefined>
  /** Returns the keys of some of the oldest and newest records of a topic. */
  sampleKeys?(topic: string, partitionCount: number): Promise<SampledKey[]>
  listLogBounds?(topic: string): Promise<LogBounds[]>
  createTopic(topic: NewTopic): Promise<void>
  deleteTopic(name: string): Promise<void>
  readonly registry: RegistryClient | undefined
  /** The schemas that are about to be registered, by subject. */
  readonly plannedSchemas?: ReadonlyMap<string, SchemaText>
}

/** Remembers topic changes without making them, so that all statements of a request can be tried before any runs. */
export class ClusterSandbox implements Cluster {
  readonly plannedSchemas = new Map<string, SchemaText>()
  readonly #cluster: Cluster
  readonly #topics = new Map<string, TopicState | undefined>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  get registry(): RegistryClient | undefined {
    return this.#cluster.registry
  }

  async describeTopic(name: string): Promise<TopicState | undefined> {
    return this.#topics.has(name) ? this.#topics.get(name) : await this.#cluster.describeTopic(name)
  }

  async createTopic({ name, partitions, replicas = 1, configs }: NewTopic): Promise<void> {
    const retention = configs['retention.ms']
    this.#topics.set(name, {
      partitions,
      replicas,
      retentionMs: retention === undefined ? undefined : Number(retention),
    })
  }

  async deleteTopic(name: string): Promise<void> {
    this.#topics.set(name, undefined)
  }
}

import type { RecordHeader } from '@ottla/protocol/record'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import type { RegistryClient } from '@ottla/serdes'
import type { Cluster, NewTopic, TopicState } from '../engine/cluster.ts'

/** A serialized record. */
export interface TopicRecord {
  readonly topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly timestamp: number
  readonly headers: RecordHeader[]
}

/** Topics and a Schema Registry in memory. It keeps the properties of topics, but not their records. */
export class MemoryCluster implements Cluster {
  readonly registry: RegistryClient = createMemoryRegistry()
  readonly #topics = new Map<string, TopicState>()

  async describeTopic(name: string): Promise<TopicState | undefined> {
    return this.#topics.get(name)
  }

  async createTopic({
    name,
    partitions,
    replicas = 1,
    configs = {},
  }: Pick<NewTopic, 'name' | 'partitions'> & Partial<NewTopic>): Promise<void> {
    const retention = configs['retention.ms']
    this.#topics.set(name, {
      partitions,
      replicas,
      retentionMs: retention === undefined ? undefined : Number(retention),
    })
  }

  async deleteTopic(name: string): Promise<void> {
    this.#topics.delete(name)
  }
}

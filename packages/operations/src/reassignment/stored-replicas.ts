import type { Client, TopicPartition } from '@ottla/client'
import { liveBrokerIds } from '../brokers.ts'

export interface StoredReplica {
  /** The replica's current log directory, or `undefined` if only a future replica exists. */
  readonly directory: string | undefined
  readonly sizeBytes: number
  /** The log directory that the replica is being moved to. */
  readonly nextDirectory: string | undefined
}

/** The log directory and size of replicas. Brokers that do not respond are omitted. */
export class StoredReplicas {
  readonly #replicas: ReadonlyMap<string, StoredReplica>

  static async of({ admin }: Client, brokerIds: Iterable<number>, partitions: readonly TopicPartition[]) {
    const replicas = new Map<string, StoredReplica>()
    const live = new Set(await liveBrokerIds(admin))
    const asked = [...new Set(brokerIds)].filter((id) => live.has(id))
    for (const described of asked.length === 0 ? [] : await admin.logDirs.describe(asked, partitions)) {
      if (described.error !== undefined) continue
      for (const { path, replicas: stored } of described.directories) {
        for (const one of stored) {
          const key = keyOf(described.brokerId, one)
          const known = replicas.get(key) ?? { directory: undefined, sizeBytes: 0, nextDirectory: undefined }
          const { sizeBytes } = one
          replicas.set(key, one.isFuture ? { ...known, nextDirectory: path } : { ...known, directory: path, sizeBytes })
        }
      }
    }
    return new StoredReplicas(replicas)
  }

  private constructor(replicas: ReadonlyMap<string, StoredReplica>) {
    this.#replicas = replicas
  }

  get(brokerId: number, partition: TopicPartition): StoredReplica | undefined {
    return this.#replicas.get(keyOf(brokerId, partition))
  }
}

function keyOf(brokerId: number, { topic, partition }: TopicPartition): string {
  return `${brokerId} ${partition} ${topic}`
}

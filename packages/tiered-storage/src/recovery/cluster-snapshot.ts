import { createHash } from 'node:crypto'
import type { Uuid } from '@ottla/protocol'
import { corruptObject, hasKind, RemoteStorageError } from '../errors.ts'
import type { WrappedKey } from '../layouts/aiven/encryption.ts'
import { withDeadline } from '../objects/loading-cache.ts'
import type { RemoteStorage, RemoteStoragePlatform } from '../remote-storage.ts'

type Settings = Readonly<Record<string, string>>
type Base64 = string

export interface SavedTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: Settings
  /** Whether the snapshot has the topic's records, in one part for each partition. */
  readonly hasRecords: boolean
  /** Whether the records are saved if they are a schema history, which only the partition's leader can see. */
  readonly mayBeHistory?: true
}

/** The definitions of a cluster. Types, operations and mechanisms have their codes from Kafka's protocol. */
export interface SavedMetadata {
  readonly clusterId: string
  readonly offsetsPartitions: number
  readonly topics: readonly SavedTopic[]
  readonly settings: readonly {
    readonly resource: { readonly type: 'broker' | 'group' | 'client-metrics'; readonly name: string }
    readonly configs: Settings
  }[]
  readonly acls: readonly (Readonly<Record<'resourceName' | 'principal' | 'host', string>> &
    Readonly<Record<'resourceType' | 'patternType' | 'operation' | 'permissionType', number>>)[]
  readonly quotas: readonly {
    readonly entity: Readonly<Record<string, string | null>>
    readonly values: Readonly<Record<string, number>>
  }[]
  readonly users: readonly {
    readonly name: string
    readonly mechanism: number
    readonly iterations: number
    readonly salt: Base64
    readonly storedKey: Base64
    readonly serverKey: Base64
  }[]
  readonly links?: readonly SavedLink[]
  /** Descriptions of the cluster's state that the snapshot does not include, for messages to the operator. */
  readonly omitted: readonly string[]
}

/** A cluster link that is still open. Its credentials are in the brokers' files. */
export interface SavedLink {
  readonly settings: {
    readonly name: string
    readonly source: string
    readonly topics: readonly string[]
    readonly topicPattern: string
    readonly excludePattern: string
    readonly groupPattern: string
    readonly syncsAcls: boolean
    readonly syncsSchemas: boolean
    readonly throttleBytesPerSecond: number
  }
  /** The topics that it is copying. */
  readonly copying: readonly string[]
  /** The topics that it must not copy again, such as promoted ones. */
  readonly ended: readonly string[]
}

export interface SavedGroup {
  readonly groupId: string
  /** The start offsets of a share group. Its `offsets` are empty. */
  readonly shareOffsets?: SavedGroup['offsets']
  readonly offsets: readonly { readonly topicId: Uuid; readonly partition: number; readonly offset: number }[]
}

/** An offset for each partition, by topic id. Null means that the partition's leader did not respond. */
export type SavedLogOffsets = Readonly<Record<Uuid, readonly (number | null)[]>>

/**
 * Committed offsets, and the ends of all logs as they were afterwards. Every record that an application wrote before
 * its commit is therefore below those ends, whatever the clocks and the records' timestamps say.
 */
export interface RestorePoint {
  /** The groups of some partitions of `__consumer_offsets`, or null if that topic did not exist. */
  readonly groups: Readonly<Record<number, readonly SavedGroup[]>> | null
  readonly ends: SavedLogOffsets
  readonly starts: SavedLogOffsets
  /** When the broker started, if the cluster had no groups then. That stands for a point before the first saved one. */
  readonly noGroupsAtMs?: number | undefined
}

export interface SavedRecord {
  readonly key: Base64 | null
  readonly value: Base64 | null
  readonly timestampMs: number
  readonly headers: readonly { readonly key: string; readonly value: Base64 | null }[]
}

/** The objects of a snapshot, by name. Different brokers write them, each at its own time. */
export interface SnapshotParts {
  metadata: SavedMetadata
  [offsetsPartition: `offsets-${number}`]: readonly SavedGroup[]
  [brokerAndSlot: `points/${string}`]: RestorePoint
  /** Null if the records have turned out to be secrets that the snapshot may not hold. */
  [topicIdAndPartition: `records-${string}`]: readonly SavedRecord[] | null
}

interface Header {
  readonly version: number
  readonly savedMs: number
  readonly sha256: string
  readonly encryption?: WrappedKey | undefined
}

const DIRECTORY = 'ottla-clusters/'
const WRITE_TIMEOUT_MS = 120_000

/**
 * The state that a cluster saves for its restore (docs/formats/tiered-storage.md). Its id is the topic id of
 * `__remote_log_metadata`. The cluster id would not do: a replacement often has the same one, and would overwrite the
 * snapshot with its empty state.
 */
export class ClusterSnapshot {
  readonly id: Uuid
  readonly #storage: RemoteStorage

  /** Lists the snapshots in a store, oldest first. */
  static async list({ objects, layout }: RemoteStorage): Promise<{ id: Uuid; modifiedMs: number }[]> {
    const found = []
    for await (const { key, modifiedMs } of objects.list(layout.prefix + DIRECTORY)) {
      const id = /\/([\w-]{22})\/metadata$/.exec(key)?.[1]
      if (id !== undefined) found.push({ id, modifiedMs })
    }
    return found.sort((a, b) => a.modifiedMs - b.modifiedMs)
  }

  constructor(storage: RemoteStorage, id: Uuid) {
    this.id = id
    this.#storage = storage
  }

  /** Lists the restore points, newest first. */
  async listPoints(): Promise<`points/${string}`[]> {
    const found = []
    for await (const { key, modifiedMs } of this.#storage.objects.list(this.#keyOf('points/'))) {
      const name = /\/points\/([\w-]+)$/.exec(key)?.[1]
      if (name !== undefined) found.push({ name, modifiedMs })
    }
    return found.sort((a, b) => b.modifiedMs - a.modifiedMs).map(({ name }) => `points/${name}` as const)
  }

  async write<Name extends keyof SnapshotParts>(
    { clock, random, signal }: Pick<RemoteStoragePlatform, 'clock' | 'random'> & { readonly signal: AbortSignal },
    name: Name,
    content: SnapshotParts[Name],
  ): Promise<void> {
    const { objects, keyRing } = this.#storage
    const plain = Buffer.from(JSON.stringify(content))
    const secret = await keyRing?.createKey(random)
    const body = (await secret?.key.encrypt(plain, random)) ?? plain
    const header: Header = { version: 1, savedMs: clock.now(), sha256: hash(body), encryption: secret?.wrapped }
    const bytes = Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), body])
    signal.throwIfAborted()
    await withDeadline(clock, WRITE_TIMEOUT_MS, 'a response', (deadline) =>
      objects.put(this.#keyOf(name), bytes, deadline),
    )
  }

  /** Returns `undefined` if the part was never saved. */
  async read<Name extends keyof SnapshotParts>(
    name: Name,
  ): Promise<{ savedMs: number; content: SnapshotParts[Name] } | undefined> {
    const { objects, keyRing } = this.#storage
    const key = this.#keyOf(name)
    try {
      const bytes = await objects.get(key)
      const bodyStart = bytes.indexOf(0x0a) + 1
      const { version, savedMs, sha256, encryption } = parse<Header>(bytes.subarray(0, bodyStart))
      let body = bytes.subarray(bodyStart)
      if (version !== 1) throw corruptObject(key, `its version ${version} is unknown`)
      if (hash(body) !== sha256) throw corruptObject(key, 'its checksum does not match')
      if (encryption !== undefined) {
        if (keyRing === undefined) {
          throw new RemoteStorageError(
            'settings',
            `${key} is encrypted, so the rsm.config.encryption settings are needed`,
          )
        }
        body = await (await keyRing.unwrap(encryption, key)).decrypt(body)
      }
      return { savedMs, content: parse(body) }
    } catch (error) {
      if (hasKind(error, 'not-found')) return undefined
      throw error instanceof RemoteStorageError ? error : corruptObject(key, (error as Error).message, error)
    }
  }

  #keyOf(name: string): string {
    return `${this.#storage.layout.prefix}${DIRECTORY}${this.id}/${name}`
  }
}

function hash(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex')
}

function parse<T>(bytes: Uint8Array): T {
  return JSON.parse(new TextDecoder().decode(bytes))
}

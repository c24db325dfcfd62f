import type { ConsumedRecord } from '@ottla/client'
import type { Clock } from '@ottla/platform'

interface Location {
  /** The partition and timestamp of the key's current record. */
  partition: number
  timestampMs: number
  /** For each partition with a record of the key, whether the last one has a value. */
  readonly hasValue: Map<number, boolean>
}

/** How long a deleted key is remembered, because an older value may yet be read from another partition. */
const DELETED_RETENTION_MS = 3_600_000

/**
 * Tracks which partitions of a compacted topic hold each key. After the topic gains partitions, a key hashes to another
 * one, and compaction never removes its old value from the former partition.
 */
export class KeyLocations {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #locations = new Map<string, Location>()
  /** When each deleted key can be forgotten, earliest first. */
  readonly #expiries = new Map<string, number>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  partitionsOf(key: string): number[] {
    return [...(this.#locations.get(key)?.hasValue.keys() ?? [])]
  }

  /** Notes a record that was read. Returns false if another partition has a newer record of its key. */
  accept(key: string, record: Pick<ConsumedRecord, 'partition' | 'timestampMs' | 'value'>): boolean {
    const { partition, timestampMs, value } = record
    const location: Location = this.#locations.get(key) ?? { partition, timestampMs, hasValue: new Map() }
    this.#locations.set(key, location)
    location.hasValue.set(partition, value !== null)
    this.#expireDeleted(key, location)
    if (partition !== location.partition && timestampMs < location.timestampMs) return false
    location.partition = partition
    location.timestampMs = timestampMs
    return true
  }

  #expireDeleted(key: string, { hasValue }: Location): void {
    const nowMs = this.#clock.monotonicMs()
    this.#expiries.delete(key)
    if ([...hasValue.values()].includes(true)) return
    this.#expiries.set(key, nowMs + DELETED_RETENTION_MS)
    for (const [deleted, expiryMs] of this.#expiries) {
      if (expiryMs > nowMs) break
      this.#expiries.delete(deleted)
      this.#locations.delete(deleted)
    }
  }
}

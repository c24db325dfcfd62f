import type { ConsumedRecord } from '@ottla/client'
import { crc32, murmur2 } from '@ottla/protocol'

type Hash = (key: Uint8Array) => number

/** The default hashes of Java, librdkafka and Sarama. */
const HASHES: readonly Hash[] = [
  (key) => murmur2(key) & 0x7fffffff,
  (key) => crc32(key),
  (key) => Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5)),
]
/** After a change, this many keys are looked up one by one. */
export const LOOKUP_COUNT = 100

/** A record whose key may have older records in another task's partition. */
export interface Doubt {
  readonly key: Uint8Array
  readonly timeMs: number
  /** Whether no known partitioner explains the partition's keys. */
  readonly isCustom: boolean
  /** Set on the last doubt after a change. It selects the keys that can still arrive without one. */
  readonly mayArrive: ((key: Uint8Array) => boolean) | undefined
}

/**
 * Saves the lookups of keys that cannot have moved. It keeps the known partitioners that explain one partition's keys.
 * A key that has moved here contradicts the partitioner that had put it elsewhere.
 */
export class Placement {
  /** The offset after the last observed record. */
  nextOffset = 0
  #partitioners: { readonly hash: Hash; readonly count: number }[] = []
  #unchangedCount = 0
  /** How often no partitioner was left, including at the start. */
  #restartCount = 0

  observe({ key, partition, offset, timestampMs }: ConsumedRecord, partitionCount: number): Doubt | undefined {
    this.nextOffset = offset + 1
    if (key === null || key.length === 0) return undefined
    const known = this.#partitioners
    if (known.length > 0 && known.every(({ hash, count }) => hash(key) % count === partition)) this.#unchangedCount += 1
    else this.#narrow(key, partition, partitionCount)
    if (this.#unchangedCount > LOOKUP_COUNT) return undefined
    const isLast = this.#unchangedCount === LOOKUP_COUNT
    if (isLast) this.#restartCount = 1
    const mayArrive = (other: Uint8Array) => known.every(({ hash, count }) => hash(other) % count === partition)
    return { key, timeMs: timestampMs, isCustom: this.#restartCount > 2, mayArrive: isLast ? mayArrive : undefined }
  }

  #narrow(key: Uint8Array, partition: number, partitionCount: number): void {
    this.#unchangedCount = 0
    this.#partitioners = this.#partitioners.filter(({ hash, count }) => hash(key) % count === partition)
    if (this.#partitioners.length > 0) return
    this.#restartCount += 1
    for (const hash of HASHES)
      for (let value = hash(key), count = 2; count <= partitionCount; count++)
        if (value % count === partition) this.#partitioners.push({ hash, count })
  }
}

import type { ConsumedRecord } from '@ottla/client'
import { crc32, murmur2 } from '@ottla/protocol'

type Hash = (key: Uint8Array) => number
type Partitioner = { readonly hash: Hash; readonly count: number }

/** The default hashes of Java, librdkafka and Sarama. */
const HASHES: readonly Hash[] = [
  (key) => murmur2(key) & 0x7fffffff,
  (key) => crc32(key),
  (key) => Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5)),
]
/** After a change, this many keys are looked up one by one. */
export const LOOKUP_COUNT = 100
/** Fewer different keys can leave and return without contradicting a partitioner, so their lookups never end. */
const DIFFERENT_KEYS_MIN = 16

/** A record whose key may have older records in another task's partition. */
export interface Doubt {
  readonly key: Uint8Array
  readonly timeMs: number
  /** Whether the doubts do not end, because the partition has few keys or no known partitioner explains them with the present count. */
  readonly isLasting: boolean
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
  #partitioners: Partitioner[] = []
  #unchangedCount = 0
  /** How often no partitioner was left, including at the start. */
  #restartCount = 0
  /** The latest keys that fit the topic's present partition count: how many, and the first different ones. */
  #run = { length: 0, keys: new Set<number>() }
  /** The partition count for which the lookups have ended. */
  #settledCount: number | undefined

  observe({ key, partition, offset, timestampMs }: ConsumedRecord, partitionCount: number): Doubt | undefined {
    this.nextOffset = offset + 1
    if (key === null || key.length === 0) return undefined
    const isExplained = this.#partitioners.length > 0 && explains(this.#partitioners, key, partition)
    if (isExplained && this.#settledCount === partitionCount) return undefined
    if (isExplained) this.#unchangedCount += 1
    else this.#narrow(key, partition, partitionCount)
    // An earlier count can explain later keys too, as 2 does after growth to 4 and 6, although they have left and returned.
    const current = this.#partitioners.flatMap(({ hash }) =>
      hash(key) % partitionCount === partition ? { hash, count: partitionCount } : [],
    )
    if (!isExplained || current.length === 0 || this.#settledCount !== undefined)
      this.#run = { length: 0, keys: new Set() }
    this.#settledCount = undefined
    const run = this.#run
    if (run.keys.size < DIFFERENT_KEYS_MIN) run.keys.add(murmur2(key))
    const isLong = this.#unchangedCount >= LOOKUP_COUNT
    if (isLong) this.#restartCount = 1
    const doubt = { key, timeMs: timestampMs, isLasting: isLong || this.#restartCount > 2, mayArrive: undefined }
    if (++run.length <= LOOKUP_COUNT || run.keys.size < DIFFERENT_KEYS_MIN) return doubt
    this.#settledCount = partitionCount
    this.#partitioners = current.slice(0, 1)
    return { ...doubt, isLasting: false, mayArrive: (other) => explains(current.slice(0, 1), other, partition) }
  }

  #narrow(key: Uint8Array, partition: number, partitionCount: number): void {
    this.#unchangedCount = 0
    this.#partitioners = this.#partitioners.filter((one) => explains([one], key, partition))
    if (this.#partitioners.length > 0) return
    this.#restartCount += 1
    for (const hash of HASHES)
      for (let value = hash(key), count = 2; count <= partitionCount; count++)
        if (value % count === partition) this.#partitioners.push({ hash, count })
  }
}

function explains(partitioners: readonly Partitioner[], key: Uint8Array, partition: number): boolean {
  return partitioners.every(({ hash, count }) => hash(key) % count === partition)
}

import type { ConsumedRecord } from '@ottla/client'
import { crc32, murmur2 } from '@ottla/protocol'

type Hash = (key: Uint8Array) => number

/** The default hashes of Java, librdkafka and Sarama. */
const HASHES: readonly Hash[] = [
  (key) => murmur2(key) & 0x7fffffff,
  (key) => crc32(key),
  (key) => Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5)),
]
/** A partitioner is certain once the odds that the keys fit it by chance are one in this many. */
const CERTAIN_ODDS = 2 ** 32
/** The keys of an unknown partitioner contradict each other all the time, so only this many changes count. */
const UNCERTAIN_CHANGES_MAX = 3

/** Notices from the keys of one partition that its producers have changed their hash or their number of partitions. */
export class PartitionerWatch {
  /** The offset after the last observed record. */
  nextOffset = 0
  /** The partitioners that explain all keys since the last change. */
  #candidates: { readonly hash: Hash; readonly count: number }[] | undefined
  readonly #keys = new Set<number>()
  #isCertain = false
  #wasCertain = false
  #changeCount = 0

  /** Whether the keys have contradicted each other, and have not settled on a known partitioner since. */
  get isCustom(): boolean {
    return this.#changeCount > 0 && !this.#isCertain
  }

  /**
   * Returns `changed` for the first key that contradicts the earlier ones, and `mixed` if the keys do not settle on
   * another partitioner then. Returns `settled` when they have left a custom partitioner for a known one.
   */
  observe(
    { key, partition, offset }: ConsumedRecord,
    partitionCount: number,
  ): 'changed' | 'mixed' | 'settled' | undefined {
    this.nextOffset = offset + 1
    if (key === null || key.length === 0) return undefined
    if (this.#isCertain && this.#candidates!.some(({ hash, count }) => hash(key) % count === partition))
      return undefined
    this.#candidates =
      this.#candidates?.filter(({ hash, count }) => hash(key) % count === partition) ??
      this.#listCandidates(key, partition, partitionCount)
    if (this.#candidates.length > 0) {
      const { size } = this.#keys.add(murmur2(key))
      this.#isCertain = this.#candidates.some(({ count }) => count ** size >= CERTAIN_ODDS)
      return this.#isCertain && this.#changeCount > 0 ? 'settled' : undefined
    }
    const isMixed = this.#wasCertain && !this.#isCertain
    this.#changeCount = this.#isCertain ? 0 : this.#changeCount + 1
    this.#wasCertain = this.#isCertain
    this.#isCertain = false
    this.#keys.clear()
    this.#candidates = this.#listCandidates(key, partition, partitionCount)
    if (isMixed) return 'mixed'
    return this.#changeCount <= UNCERTAIN_CHANGES_MAX ? 'changed' : undefined
  }

  /** Earlier counts are left out for an unknown partitioner, for which this runs with nearly every key. */
  #listCandidates(key: Uint8Array, partition: number, partitionCount: number) {
    const length = this.#changeCount > UNCERTAIN_CHANGES_MAX ? 1 : partitionCount - 1
    const counts = Array.from({ length }, (_, less) => partitionCount - less)
    return HASHES.flatMap((hash) => {
      const value = hash(key)
      return counts.filter((count) => value % count === partition).map((count) => ({ hash, count }))
    })
  }
}

import type { Random } from '@ottla/platform'
import { crc32, murmur2 } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { ClientError } from '../errors.ts'
import type { FieldBytes } from './batching/batch-writer.ts'
import type { PartitionQueue } from './batching/partition-queue.ts'

/** The input of a custom partitioner. The key and value are already serialized. */
export interface RecordToPlace {
  /** The name of the topic. */
  readonly topic: string
  /** The serialized key, or null. */
  readonly key: Uint8Array | string | null
  /** The serialized value, or null. */
  readonly value: Uint8Array | string | null
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
  /** The number of partitions, which are numbered from 0. */
  readonly partitionCount: number
  /** The partitions that currently have a leader. */
  readonly availablePartitions: readonly number[]
}

/**
 * Chooses the partition of a record that does not specify one:
 *
 * - `default`: the murmur2 hash of the key, as in Java. Records without a key stick to one partition per batch.
 * - `round-robin`: each partition in turn, ignoring the key.
 * - `consistent-random`: the CRC-32 of the key, as in librdkafka. Records without a key behave as with `default`.
 * - A function that returns the partition, or `undefined` to treat the record as one without a key.
 */
export type Partitioner =
  'default' | 'round-robin' | 'consistent-random' | ((record: RecordToPlace) => number | undefined)

export function isPartitioner(value: unknown): value is Partitioner {
  return typeof value === 'function' || ['default', 'round-robin', 'consistent-random'].includes(value as string)
}

export interface PartitionerOptions {
  readonly partitioner: Partitioner
  readonly ignoresKeys: boolean
  /** Whether partitions with fewer waiting batches get more records. */
  readonly isAdaptive: boolean
  /** If set, records without a key prefer the leaders in this rack. */
  readonly rack?: string | undefined
  readonly batchSize: number
  readonly random: Random
  /** Whether a partition's batches have waited too long for their broker, so that it should be avoided. */
  readonly isStalled: (queue: PartitionQueue) => boolean
}

/** Means that no partition was chosen, so the record goes to the sticky partition. */
export const ANY_PARTITION = -1

/** Chooses partitions in one topic. */
export class TopicPartitioner {
  readonly #options: PartitionerOptions
  readonly #queues: readonly PartitionQueue[]
  #available: readonly number[] = []
  /** The available partitions whose leader is in the preferred rack. */
  #near: readonly number[] = []
  #turn: number
  #sticky = -1
  /** The bytes written to the sticky partition since it was chosen. */
  #stickyBytes = 0

  constructor(queues: readonly PartitionQueue[], options: PartitionerOptions) {
    this.#queues = queues
    this.#options = options
    this.#turn = options.random.integer(2 ** 31)
  }

  /** Must be called whenever the partitions or their leaders change. */
  setAvailable(available: readonly number[], rackOf?: (partition: number) => string | null | undefined): void {
    const { rack } = this.#options
    this.#available = available
    this.#near = rack === undefined ? [] : available.filter((partition) => rackOf?.(partition) === rack)
  }

  /** Returns a record's partition, or `ANY_PARTITION`. */
  choose(topic: string, key: FieldBytes, value: FieldBytes, headers: readonly RecordHeader[] | null): number {
    const { partitioner, ignoresKeys } = this.#options
    const partitionCount = this.#queues.length
    if (typeof partitioner === 'function') {
      const availablePartitions = this.#available
      const record = { topic, key, value, headers: headers ?? [], partitionCount, availablePartitions }
      const chosen = partitioner(record) ?? ANY_PARTITION
      if (chosen === ANY_PARTITION || (Number.isInteger(chosen) && chosen >= 0 && chosen < partitionCount))
        return chosen
      const text = `the partitioner chose ${chosen} for a record of ${topic}, which has partitions 0 to ${partitionCount - 1}`
      throw new ClientError('invalid-argument', text)
    }
    if (partitioner === 'round-robin') {
      const among = this.#available.length > 0 ? this.#available : undefined
      this.#turn = (this.#turn + 1) & 0x7fffffff
      return among === undefined ? this.#turn % partitionCount : among[this.#turn % among.length]!
    }
    if (key === null || ignoresKeys) return ANY_PARTITION
    if (partitioner === 'consistent-random') {
      const length = encodeKey(key)
      return length === 0 ? ANY_PARTITION : crc32(scratch.subarray(0, length)) % partitionCount
    }
    return (hashOf(key) & 0x7fffffff) % partitionCount
  }

  /** Returns the current sticky partition. */
  sticky(): number {
    if (this.#sticky < 0 || this.#sticky >= this.#queues.length) this.#move()
    return this.#sticky
  }

  /** Whether records without a key currently go to this partition. */
  isChoice(partition: number): boolean {
    const { partitioner } = this.#options
    return partition === this.#sticky && (partitioner === 'default' || partitioner === 'consistent-random')
  }

  addStickyBytes(bytes: number): void {
    this.#stickyBytes += bytes
  }

  /**
   * Returns the sticky partition for a new batch. It switches if the last batch was full or `batch.size` bytes were
   * written. A batch sent after `linger.ms` does not cause a switch, so that a slow stream is not spread over many
   * small batches.
   */
  nextSticky(isFull: boolean): number {
    if (isFull || this.#stickyBytes >= this.#options.batchSize) this.#move()
    return this.sticky()
  }

  #move(): void {
    const { random, isAdaptive, isStalled } = this.#options
    const all = this.#available.length > 0 ? this.#available : this.#queues.map(({ partition }) => partition)
    const isReady = (partition: number) => !isStalled(this.#queues[partition]!)
    const ready = (this.#near.some(isReady) ? this.#near : all).filter(isReady)
    const among = ready.length > 0 ? ready : all
    this.#stickyBytes = 0
    if (!isAdaptive || among.length === 1) {
      this.#sticky = among[random.integer(among.length)]!
      return
    }
    // Weight each partition by how much shorter its queue is than the longest, plus one.
    let longest = 0
    for (const partition of among) longest = Math.max(longest, this.#queues[partition]!.queuedCount)
    let total = 0
    for (const partition of among) total += longest + 1 - this.#queues[partition]!.queuedCount
    let drawn = random.integer(total)
    for (const partition of among) {
      drawn -= longest + 1 - this.#queues[partition]!.queuedCount
      if (drawn >= 0) continue
      this.#sticky = partition
      return
    }
  }
}

function hashOf(key: Uint8Array | string): number {
  if (typeof key !== 'string') return murmur2(key)
  const length = encodeKey(key)
  return murmur2(scratch, length)
}

let scratch = Buffer.allocUnsafe(256)

/** Encodes a key into `scratch` and returns its length. */
function encodeKey(key: Uint8Array | string): number {
  const longest = key.length * 3
  if (longest > scratch.length) scratch = Buffer.allocUnsafe(longest * 2)
  if (typeof key !== 'string') {
    scratch.set(key)
    return key.length
  }
  for (let index = 0; index < key.length; index += 1) {
    const code = key.charCodeAt(index)
    if (code >= 0x80) return scratch.write(key, 'utf8')
    scratch[index] = code
  }
  return key.length
}

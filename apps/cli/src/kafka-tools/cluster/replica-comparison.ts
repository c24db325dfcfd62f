import type { TopicPartition } from '@ottla/client'
import { maxOf, minOf } from '@ottla/platform'
import { batches } from '@ottla/protocol/record'
import { InputError } from '../../errors/report.ts'

export interface ReplicaAnswer {
  readonly highWatermark: number
  readonly records: Uint8Array | null
}

/** Tracks the offset up to which the replicas of one partition have been compared. */
export class ReplicaComparison implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  offset: number
  /** The largest difference between the replicas' high watermarks at the last comparison. */
  lag = 0

  constructor({ topic, partition, replicas, offset }: TopicPartition & Pick<ReplicaComparison, 'replicas' | 'offset'>) {
    this.topic = topic
    this.partition = partition
    this.replicas = replicas
    this.offset = offset
  }

  /**
   * Compares the replicas' responses to a fetch at `offset`, and advances past the batches that all of them returned.
   * Returns one line per checksum mismatch. Throws if batch offsets differ, because later batches can then no longer be
   * paired.
   */
  compare(answers: ReadonlyMap<number, ReplicaAnswer>): string[] {
    const marks = [...answers.values()].map(({ highWatermark }) => highWatermark)
    const isComplete = answers.size === this.replicas.length
    const lines = isComplete ? this.#compareBatches(answers) : []
    // A replica that did not respond is assumed to end at the last compared offset.
    if (!isComplete) marks.push(this.offset)
    this.lag = maxOf(marks) - minOf(marks)
    return lines
  }

  toString(): string {
    return `${this.topic}-${this.partition}`
  }

  #compareBatches(answers: ReadonlyMap<number, ReplicaAnswer>): string[] {
    const [first, ...others] = this.replicas.map((id) => ({
      id,
      batches: [...batches(answers.get(id)!.records ?? new Uint8Array())],
    }))
    const lines: string[] = []
    for (const [index, batch] of first!.batches.entries()) {
      if (others.some((other) => index >= other.batches.length)) break
      const { lastOffset, crc } = batch
      for (const { id, batches: ofOther } of others) {
        const other = ofOther[index]!
        if (other.lastOffset !== lastOffset) {
          throw new InputError(
            `partition ${this}: replica ${first!.id}'s offset ${lastOffset} doesn't match replica ${id}'s offset ${other.lastOffset}`,
          )
        }
        if (other.crc === crc) continue
        const checksums = `replica ${first!.id}'s checksum ${crc}; replica ${id}'s checksum ${other.crc}`
        lines.push(`partition ${this} has unmatched checksum at offset ${lastOffset}; ${checksums}`)
      }
      this.offset = lastOffset + 1
    }
    return lines
  }
}

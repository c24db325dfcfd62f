import type { TopicPartition } from '@ottla/client'
import { batches } from '@ottla/protocol/record'
import { InputError } from '../../errors/report.ts'

export interface ReplicaAnswer {
  readonly highWatermark: number
  readonly records: Uint8Array | null
}

/** How far the replicas of one partition are known to hold the same batches. */
export class ReplicaComparison implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  offset: number
  /** The most by which a high watermark was behind another at the last comparison. */
  lag = 0

  constructor({ topic, partition, replicas, offset }: TopicPartition & Pick<ReplicaComparison, 'replicas' | 'offset'>) {
    this.topic = topic
    this.partition = partition
    this.replicas = replicas
    this.offset = offset
  }

  /**
   * Takes what brokers have answered to a fetch at `offset`, and moves over the batches that all replicas have. Gives a line for
   * each checksum that differs. Throws where the offsets differ, because the batches after those cannot be paired.
   */
  compare(answers: ReadonlyMap<number, ReplicaAnswer>): string[] {
    const marks = [...answers.values()].map(({ highWatermark }) => highWatermark)
    const isComplete = answers.size === this.replicas.length
    const lines = isComplete ? this.#compareBatches(answers) : []
    // A replica that does not answer is known to have only what was compared.
    if (!isComplete) marks.push(this.offset)
    this.lag = Math.max(...marks) - Math.min(...marks)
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

import type { Client } from '@ottla/client'
import type { LoadProducer } from './load-producer.ts'
import { readLoadValue } from './load-record.ts'
import { type ReadRecord, readPartition } from './read-partition.ts'

interface ProducerProgress {
  readonly name: string
  readonly isIdempotent: boolean
  /** The next expected record number. A plain producer's unacknowledged records may be missing. */
  next: number
  /** The number of the producer's acknowledgements checked so far. */
  checkedCount: number
}

/**
 * Checks one partition against its producers' acknowledgements. Every record must come from a producer, at most once
 * and in order. An idempotent producer's records must have no gaps, and acknowledged records must be at their
 * acknowledged offsets.
 */
export class PartitionLedger {
  readonly topic: string
  readonly partition: number
  /** The producer and number of each record, by offset. */
  readonly #places: string[] = []
  readonly #progressByProducer = new Map<string, ProducerProgress>()

  constructor(topic: string, partition: number, idempotentOutsiders: readonly string[] = []) {
    this.topic = topic
    this.partition = partition
    for (const name of idempotentOutsiders)
      this.#progressByProducer.set(name, { name, isIdempotent: true, next: 0, checkedCount: 0 })
  }

  get recordCount(): number {
    return this.#places.length
  }

  /**
   * Returns one more than the highest record number read from a producer. For an idempotent producer, this is its
   * record count.
   */
  countOf(name: string): number {
    return this.#progressByProducer.get(name)?.next ?? 0
  }

  /**
   * Reads and checks new records, and returns the number of acknowledged records verified. Throws on the first
   * violation.
   */
  async check(client: Client, producers: readonly LoadProducer[]): Promise<number> {
    const own = producers.filter(({ options }) => options.topic === this.topic && options.partition === this.partition)
    for (const { name, options } of own) {
      if (!this.#progressByProducer.has(name)) {
        this.#progressByProducer.set(name, { name, isIdempotent: options.isIdempotent, next: 0, checkedCount: 0 })
      }
    }
    const { records, end } = await readPartition(client, this.topic, this.partition, this.#places.length)
    if (end < this.#places.length) {
      throw new Error(`${this.#place(end)}: the log ends here, and ${this.#places.length} records had been read`)
    }
    for (const record of records) this.#note(record)
    let count = 0
    for (const producer of own) count += this.#checkAcknowledged(producer)
    return count
  }

  /** Rereads and checks the whole partition. */
  async checkAgain(client: Client): Promise<void> {
    const { records } = await readPartition(client, this.topic, this.partition, 0)
    for (const { offset, value } of records) {
      const { producer, number } = readLoadValue(value)
      const known = this.#places[offset]
      if (known !== `${producer} ${number}`) {
        throw new Error(`${this.#place(offset)}: holds ${producer} ${number} and held ${known}`)
      }
    }
    if (records.length !== this.#places.length) {
      throw new Error(`${this.#place(records.length)}: the log ends here, and held ${this.#places.length} records`)
    }
  }

  #note({ offset, value }: ReadRecord): void {
    const { producer, number } = readLoadValue(value)
    const progress = this.#progressByProducer.get(producer)
    if (progress === undefined) throw new Error(`${this.#place(offset)}: ${producer} does not write here`)
    if (number < progress.next)
      throw new Error(`${this.#place(offset)}: ${producer} ${number} comes after ${progress.next - 1}`)
    if (progress.isIdempotent && number > progress.next) {
      throw new Error(
        `${this.#place(offset)}: ${producer} ${number} follows ${progress.next - 1}, the records in between are missing`,
      )
    }
    progress.next = number + 1
    this.#places.push(`${producer} ${number}`)
  }

  #checkAcknowledged({ name, acknowledged }: LoadProducer): number {
    const progress = this.#progressByProducer.get(name)!
    let count = 0
    for (const { firstNumber, count: size, offset } of acknowledged.slice(progress.checkedCount)) {
      for (let index = 0; index < size; index += 1) {
        const held = this.#places[offset + index]
        const wanted = `${name} ${firstNumber + index}`
        if (held !== wanted) {
          throw new Error(`${this.#place(offset + index)}: acknowledged as ${wanted} and holds ${held ?? 'nothing'}`)
        }
      }
      count += size
    }
    progress.checkedCount = acknowledged.length
    return count
  }

  #place(offset: number): string {
    return `${this.topic}-${this.partition} at ${offset}`
  }
}

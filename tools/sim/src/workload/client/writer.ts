import { type Producer, recoveryOf } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import type { WriterPlan } from './client-plan.ts'
import type { WrittenRecords } from './written-records.ts'

export interface WriterParts {
  readonly name: string
  readonly plan: WriterPlan
  readonly topic: string
  readonly partitionCount: number
  readonly random: SeededRandom
  readonly written: WrittenRecords
  /** Creates a new producer with the same settings. */
  readonly makeProducer: () => Producer
  readonly sleep: (delayMs: number) => Promise<void>
  readonly isEnding: () => boolean
}

/** An application that produces numbered records and remembers the outcome of each. */
export class Writer {
  readonly #parts: WriterParts
  #producer: Producer
  #nextNumber = 0

  constructor(parts: WriterParts) {
    this.#parts = parts
    this.#producer = parts.makeProducer()
  }

  /** Produces until the run ends and every send has completed. */
  async run(): Promise<void> {
    const { plan, random, sleep, isEnding } = this.#parts
    const open = new Set<Promise<void>>()
    while (!isEnding()) {
      if (plan.transactionMax > 0) await this.#writeTransaction()
      else {
        const writing = this.#write(1 + random.integer(plan.recordsMax)).then(() => undefined)
        open.add(writing)
        writing.finally(() => open.delete(writing)).catch(() => undefined)
        if (!plan.isHasty || open.size > 30) await writing
      }
      await sleep(random.between(plan.pauseMs))
    }
    await Promise.all(open)
    await this.#producer.close()
  }

  /** Sends records to one partition, in one or several calls. Returns false if any send failed. */
  async #write(count: number): Promise<boolean> {
    const { name, topic, partitionCount, random, written } = this.#parts
    const partition = random.integer(partitionCount)
    const values = Array.from({ length: count }, () => `${name} ${this.#nextNumber++}`)
    for (const value of values) written.begin(value, partition)
    const records = values.map((value) => ({ value, partition }))
    const isTogether = random.chance(0.5)
    const sends = isTogether
      ? [this.#producer.send(topic, records)]
      : records.map(async (record) => [await this.#producer.send(topic, record)])
    const outcomes = await Promise.allSettled(sends)
    const places = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : [undefined]))
    if (outcomes.some(({ status }) => status === 'rejected') && isTogether) return false
    for (const [index, place] of places.entries()) if (place !== undefined) written.acknowledge(values[index]!, place)
    return places.every((place) => place !== undefined)
  }

  async #writeTransaction(): Promise<void> {
    const { plan, random, written, makeProducer } = this.#parts
    const first = this.#nextNumber
    const wantsAbort = random.chance(0.2)
    let outcome: 'committed' | 'aborted' | 'unknown' = 'unknown'
    try {
      await this.#producer.transaction(async () => {
        const parts = Array.from({ length: 1 + random.integer(plan.transactionMax) }, () => this.#write(1))
        await Promise.all(parts)
        if (wantsAbort) throw new WantedAbort()
      })
      outcome = 'committed'
    } catch (error) {
      if (error instanceof WantedAbort) outcome = 'aborted'
      if (recoveryOf(error) !== 'abortable') {
        await this.#producer.close()
        this.#producer = makeProducer()
      }
    }
    written.endTransaction(this.#parts.name, { first, next: this.#nextNumber, outcome })
  }
}

class WantedAbort extends Error {}

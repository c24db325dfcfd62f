import { setTimeout as delay } from 'node:timers/promises'
import { type Client, type Producer, type ProducerOptions, recoveryOf } from '@ottla/client'
import { loadValue } from '../load/load-record.ts'
import type { Fate, History, Write, WriterKind } from './history.ts'
import { type Outages, writesTo } from './outages.ts'
import { errorKindOf, PARTITIONS, PATIENCE_MS, TOPIC, TRANSACTIONAL_ID } from './topic.ts'

const RECORDS_PER_SEND = 4
const PAUSE_MS = 50
const ABORT_EVERY = 4
/** Timeouts longer than any fault, so that a retrying producer never gives up. */
const PATIENT = { deliveryTimeoutMs: 2 * PATIENCE_MS, maxBlockMs: 2 * PATIENCE_MS }

/** An `acks=all` producer that writes numbered records and records their outcomes. */
export class Writer {
  readonly #kind: WriterKind
  readonly #client: Client
  readonly #history: History
  readonly #outages: Outages
  readonly #producers: Producer[] = []
  #count = 0

  constructor(kind: WriterKind, client: Client, history: History, outages: Outages) {
    this.#outages = outages
    this.#kind = kind
    this.#client = client
    this.#history = history
  }

  /** Produces until the signal aborts, and then waits for sends in flight. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#kind === 'transactional') return this.#transact(signal)
    // Plain producers do not retry, because their legitimate duplicates would hide those caused by the broker.
    const isPlain = this.#kind === 'plain'
    const producer = this.#open(isPlain ? { enableIdempotence: false, retries: 0 } : {})
    // Keep several idempotent sends in flight per partition, to test that retries preserve their order.
    const targets = isPlain ? PARTITIONS : [...PARTITIONS, ...PARTITIONS, ...PARTITIONS]
    const writeTo = async (partition: number) => {
      while (!signal.aborted) {
        const writes = this.#nextWrites(partition)
        await this.#send(producer, writes).then(
          () => settle(writes, 'acknowledged'),
          (error: unknown) => this.#failed(error, isPlain && recoveryOf(error) === 'retriable'),
        )
        await delay((PAUSE_MS * targets.length * 2 * Math.random()) / PARTITIONS.length)
      }
    }
    await Promise.all(targets.map(writeTo))
    await producer.close()
  }

  /** Fails the sends in flight, for a run that ends with a broken cluster. */
  async giveUp(): Promise<void> {
    await this.#producers.at(-1)?.close({ timeoutMs: 0 })
  }

  #open(options: ProducerOptions): Producer {
    this.#producers.push(this.#client.producer({ ...PATIENT, ...options }))
    return this.#producers.at(-1)!
  }

  async #transact(signal: AbortSignal): Promise<void> {
    const open = () => this.#open({ transactionalId: TRANSACTIONAL_ID, transactionTimeoutMs: 2 * PATIENCE_MS })
    let producer = open()
    for (let transaction = 0; !signal.aborted; transaction += 1) {
      const sends = PARTITIONS.map((partition) => this.#nextWrites(partition, transaction))
      let fate: Fate = 'aborted'
      try {
        await producer.begin()
        await Promise.all(sends.map((writes) => this.#send(producer, writes)))
        if (transaction % ABORT_EVERY === ABORT_EVERY - 1) await producer.abort()
        else {
          fate = 'unknown'
          await producer.commit()
          fate = 'acknowledged'
        }
      } catch (error) {
        this.#failed(error, recoveryOf(error) !== 'fatal')
        // The next producer with this transactional ID completes or aborts the open transaction.
        await producer.close({ timeoutMs: 0 })
        producer = open()
      }
      settle(sends.flat(), fate)
      await delay(PAUSE_MS)
    }
    await producer.close()
  }

  #nextWrites(partition: number, transaction?: number): Write[] {
    const writes = Array.from({ length: RECORDS_PER_SEND }, (_, index): Write => {
      const write = { writer: this.#kind, number: this.#count + index, partition, fate: 'unknown' } as const
      return transaction === undefined ? write : { ...write, transaction }
    })
    this.#count += writes.length
    this.#history.writes.push(...writes)
    return writes
  }

  async #send(producer: Producer, writes: readonly Write[]): Promise<void> {
    const records = writes.map(({ writer, number, partition }) => ({ partition, value: loadValue(writer, number) }))
    const places = await producer.send(TOPIC, records)
    const acknowledgedMs = performance.now()
    this.#outages.note(writesTo(writes[0]!.partition), acknowledgedMs)
    for (const [index, { offset }] of places.entries()) {
      Object.assign(writes[index]!, { acknowledgedMs }, offset >= 0 && { offset })
    }
  }

  #failed(error: unknown, isExcused: boolean): void {
    const text = `${this.#kind} producer: ${errorKindOf(error)}`
    if (isExcused) this.#history.noteError(text)
    else this.#history.failures.push(`${text} (${error})`)
  }
}

function settle(writes: readonly Write[], fate: Fate): void {
  for (const write of writes) write.fate = fate
}

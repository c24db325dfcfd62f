import { setTimeout as delay } from 'node:timers/promises'
import { whileCoordinatorMoves } from '../client-error.ts'
import { type Codec, codecs, type ForeignClient, type OutgoingRecord } from '../foreign-client.ts'
import { PATIENCE_MS } from './broker-cluster.ts'

export const topics = { plain: 'plain', compacted: 'compacted', transactional: 'transactional' } as const
export const PARTITIONS = 3

/** The outcome of a write, which is `unknown` after an error. */
export type Fate = 'written' | 'aborted' | 'unknown'

export interface SentRecord {
  readonly partition: number
  readonly value: string
  readonly fate: Fate
  readonly offset: number | undefined
}

/** A client that keeps producing and consuming through broker faults, and records the results. */
export class Worker {
  readonly name: string
  readonly group: string
  readonly plain: SentRecord[] = []
  /** Records sent to the compacted topic, by key and oldest first. */
  readonly compacted = new Map<string, SentRecord[]>()
  /** The transactions, each of which wrote its value to every partition. */
  readonly transactions: { readonly value: string; readonly fate: Fate }[] = []
  /** The values consumed from the plain topic, by partition and offset. */
  readonly read = Array.from({ length: PARTITIONS }, () => new Map<number, string>())
  readonly #complaints = new Map<string, number>()
  readonly #client: ForeignClient
  #round = 0
  #failedCount = 0
  #isPaused = true
  #running: Promise<void> = Promise.resolve()
  readonly #reached = new Map<number, number>()

  constructor(client: ForeignClient) {
    this.#client = client
    this.name = client.name
    this.group = `readers by ${client.name}`
  }

  get rounds(): number {
    return this.#round
  }

  async open(bootstrap: string): Promise<void> {
    await this.#client.open(bootstrap, PATIENCE_MS)
    await this.#client.join('reader', {
      group: this.group,
      topics: [topics.plain],
      protocol: 'classic',
      assignor: 'range',
      reset: 'earliest',
    })
  }

  goOn(): void {
    this.#isPaused = false
    this.#running = this.#run()
  }

  /** Pauses the worker and waits for operations in flight. */
  async pause(): Promise<void> {
    this.#isPaused = true
    await this.#running
  }

  /** Consumes up to these end offsets and commits them. */
  async readTo(ends: readonly number[]): Promise<void> {
    const deadlineMs = performance.now() + 2 * PATIENCE_MS
    while (ends.some((end, partition) => (this.#reached.get(partition) ?? 0) < end)) {
      if (performance.now() > deadlineMs) {
        const reached = ends.map((end, partition) => `${this.#reached.get(partition) ?? 0} of ${end}`)
        this.#complain(`reads no further than ${reached.join(', ')}`)
        return
      }
      await this.#try('reading', () => this.#poll())
    }
    await this.#try('committing', () => this.#commit())
  }

  /** Returns and clears the errors that a client should never see during a migration. */
  takeComplaints(): string[] {
    const complaints = [...this.#complaints].map(
      ([what, count]) => `${this.name}: ${what}${count > 1 ? `, ${count} times` : ''}`,
    )
    this.#complaints.clear()
    return complaints
  }

  end(): Promise<void> {
    return this.#client.end()
  }

  async #run(): Promise<void> {
    while (!this.#isPaused) {
      this.#round += 1
      const codec = codecs[this.#round % codecs.length]!
      await this.#write(codec)
      await this.#writeCompacted(codec)
      await this.#try('reading', () => this.#poll())
      if (this.#round % 3 === 0) await this.#try('committing', () => this.#commit())
      else await this.#transact()
      await delay(PAUSE_MS)
    }
  }

  async #write(codec: Codec): Promise<void> {
    const records = Array.from({ length: 5 * PARTITIONS }, (_, index) => {
      return { partition: index % PARTITIONS, value: `${this.name} ${this.#round}.${index}` }
    })
    const offsets = await this.#try(`writing with ${codec}`, () =>
      this.#client.produce(topics.plain, records.map(outgoing), { codec, idempotent: true }),
    )
    this.plain.push(...records.map((record, index) => sent(record, offsets?.[index])))
  }

  async #writeCompacted(codec: Codec): Promise<void> {
    const records = Array.from({ length: 6 }, (_, index) => {
      const key = `${this.name} ${index}`
      return { partition: index % PARTITIONS, key, value: `${key} is ${this.#round}` }
    })
    const offsets = await this.#try(`writing to a compacted topic with ${codec}`, () =>
      this.#client.produce(topics.compacted, records.map(outgoing), { codec, idempotent: true }),
    )
    for (const [index, record] of records.entries()) {
      const ofKey = this.compacted.get(record.key) ?? []
      ofKey.push(sent(record, offsets?.[index]))
      this.compacted.set(record.key, ofKey)
    }
  }

  async #transact(): Promise<void> {
    const value = `${this.name} ${this.#round}`
    const end = this.#round % 4 === 1 ? 'abort' : 'commit'
    const records = Array.from({ length: PARTITIONS }, (_, partition) => outgoing({ partition, value }))
    const done = await this.#try(`a transaction to ${end}`, async () => {
      const transactionalId = `transactions of ${this.name}`
      const topic = topics.transactional
      // A failed producer may be unusable, so a new one takes over its transactional ID.
      await this.#client.transact(`writer ${this.#failedCount}`, {
        transactionalId,
        topic,
        records,
        offsetsOf: 'reader',
        end,
      })
      return true
    })
    if (done === undefined) this.#failedCount += 1
    const fate = done === undefined ? 'unknown' : end === 'commit' ? 'written' : 'aborted'
    this.transactions.push({ value, fate })
  }

  #commit(): Promise<void> {
    return whileCoordinatorMoves(() => this.#client.commit('reader'))
  }

  async #poll(): Promise<void> {
    const { records } = await this.#client.poll('reader')
    for (const { partition, offset, value } of records) {
      const text = value?.toString() ?? ''
      const before = this.read[partition]!.get(offset)
      if (before !== undefined && before !== text)
        this.#complain(`reads ${text} at ${partition}/${offset}, where it had read ${before}`)
      const reached = this.#reached.get(partition) ?? 0
      // After a rebalance the consumer may rewind to its committed offset, but it must never skip records.
      if (offset > reached) this.#complain(`reads ${partition}/${offset} after ${partition}/${reached - 1}`)
      this.read[partition]!.set(offset, text)
      this.#reached.set(partition, offset + 1)
    }
  }

  #complain(what: string): void {
    this.#complaints.set(what, (this.#complaints.get(what) ?? 0) + 1)
  }

  async #try<T>(what: string, job: () => Promise<T>): Promise<T | undefined> {
    try {
      return await job()
    } catch (error) {
      this.#complain(`${what}: ${String(error).slice(0, 300)}`)
      // Back off while the cluster rejects requests.
      await delay(PAUSE_MS)
      return undefined
    }
  }
}

const PAUSE_MS = 300

interface PlainRecord {
  readonly partition: number
  readonly key?: string
  readonly value: string
}

function outgoing({ partition, key, value }: PlainRecord): OutgoingRecord {
  const [keyBytes, timestamp] = [key === undefined ? null : Buffer.from(key), Date.now()]
  return { partition, key: keyBytes, value: Buffer.from(value), headers: [], timestamp }
}

/** librdkafka acknowledges a record without its offset if the batch timed out, and a later batch has succeeded. */
function sent({ partition, value }: PlainRecord, offset: number | null | undefined): SentRecord {
  return { partition, value, fate: offset === undefined ? 'unknown' : 'written', offset: offset ?? undefined }
}

import { KafkaError } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import { ConnectionError } from '../connection/connection-error.ts'
import { ClientError, describeError } from '../errors.ts'
import { checkArguments, checkOptions, type ProduceOptions, type RecordToProduce } from './produce.ts'
import type { ProducedRecord } from './produced-record.ts'
import { Producer } from './producer.ts'
import { copyRecord, type RecordToSend } from './queued-send.ts'

/** A size limit above any record that a broker can be configured to accept. */
const RECORD_BYTES_MAX = 256 * 1024 * 1024

/** Implements `client.produce` with one producer per combination of options, each with `linger.ms=0`. */
export class SimpleProducers {
  readonly #cluster: Cluster
  readonly #timeoutMs: number
  readonly #producers = new Map<string, Producer>()
  /** For each topic, the last call that waits for metadata. Later calls wait behind it, so that records stay in order. */
  readonly #lastTurns = new Map<string, Promise<unknown>>()
  #isClosed = false

  constructor(cluster: Cluster, timeoutMs: number) {
    this.#cluster = cluster
    this.#timeoutMs = timeoutMs
  }

  /**
   * Returns each record's partition and offset, in order. Rejects with the `KafkaError` or `ConnectionError` of the
   * first failed record. An invalid record causes a `RangeError` or `TypeError` before anything is sent.
   */
  async produce(topic: string, given: readonly RecordToProduce[], options: ProduceOptions): Promise<ProducedRecord[]> {
    checkArguments(topic, given)
    let records: readonly RecordToSend[] = given
    if (records.length === 0) return []
    if (this.#isClosed) throw new ClientError('closed', 'cannot produce: the client was closed')
    const producer = this.#producerFor(options)
    const named = records.reduce((highest, { partition = 0 }) => Math.max(highest, partition), 0)
    try {
      let partitions = this.#cluster.metadata.topic(topic)?.partitions ?? []
      const earlier = this.#lastTurns.get(topic)
      if (earlier !== undefined || partitions.length === 0 || named >= partitions.length) {
        // Unknown fields stay, so that the producer warns of them.
        records = records.map((record) => ({ ...record, ...copyRecord(record) }))
        const turn = Promise.allSettled([this.#lookUp(topic, named), earlier]).then(([lookup]) => lookup)
        this.#lastTurns.set(topic, turn)
        const lookup = await turn
        if (this.#lastTurns.get(topic) === turn) this.#lastTurns.delete(topic)
        if (lookup.status === 'rejected') throw lookup.reason
        partitions = lookup.value.partitions
      }
      const wrong = records.find(({ partition = 0 }) => partition < 0 || partition >= partitions.length)
      if (wrong !== undefined) {
        throw new RangeError(`${topic} has partitions 0 to ${partitions.length - 1}, not ${wrong.partition}`)
      }
      return await producer.send(topic, records)
    } catch (error) {
      throw reasonOf(error)
    }
  }

  /** Rejects new calls, and waits for the earlier ones, including those that are still waiting for metadata. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#lastTurns.values())
    await Promise.all([...this.#producers.values()].map((producer) => producer.close()))
  }

  /** Rejects all unacknowledged records with `error`. */
  giveUp(error: unknown): void {
    for (const producer of this.#producers.values()) producer.giveUp(error)
  }

  async #lookUp(topic: string, highestPartition: number) {
    const known = await this.#cluster.topic(topic, { allowAutoTopicCreation: true, timeoutMs: this.#timeoutMs })
    if (highestPartition < known.partitions.length) return known
    // The topic may have gained partitions since the metadata was cached.
    const metadata = await this.#cluster.refresh({ topics: [topic] })
    const found = metadata.topic(topic)
    if (found === undefined) throw metadata.errors.get(topic) ?? describeError('UNKNOWN_TOPIC_OR_PARTITION', topic)
    return found
  }

  #producerFor({ acks = -1, compression = 'none', timeoutMs = 30_000 }: ProduceOptions): Producer {
    const key = `${acks} ${compression} ${timeoutMs}`
    let producer = this.#producers.get(key)
    if (producer === undefined) {
      checkOptions({ acks, compression, timeoutMs })
      producer = new Producer(this.#cluster, {
        acks: `${acks}`,
        compressionType: compression,
        lingerMs: 0,
        requestTimeoutMs: timeoutMs,
        deliveryTimeoutMs: Math.max(this.#timeoutMs, timeoutMs),
        maxBlockMs: this.#timeoutMs,
        maxRequestSize: RECORD_BYTES_MAX,
        bufferMemory: RECORD_BYTES_MAX,
      })
      this.#producers.set(key, producer)
    }
    return producer
  }
}

/** Unwraps the broker or connection error, which is what `produce` is documented to throw. */
function reasonOf(error: unknown): unknown {
  if (!(error instanceof ClientError)) return error
  const { cause } = error
  return cause instanceof KafkaError || cause instanceof ConnectionError ? cause : error
}

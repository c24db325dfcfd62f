import { ClientError, type Producer, type RecordToSend } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import type { WorkStatus } from '@ottla/platform/internal/work-status'
import { TopicScan } from '@ottla/streams'
import { recordPartOf, type Source } from '../../catalog/source.ts'
import type { Datagen } from '../../catalog/table-connector.ts'
import { createRowGenerator } from '../../engine/generated-rows.ts'
import { createRowSerde } from '../../formats/row-serde.ts'
import { applicationIdOf } from '../queries/query-application.ts'
import type { ServiceContext } from '../service-context.ts'

const TICK_MS = 250
/** A server takes over from another one when the topic has not grown for this long. */
const TAKE_OVER_AFTER_MS = 5000
const BATCH_BYTES = 256 * 1024
/** The last record of a transaction has the number of rows up to it. */
const COUNT_HEADER = 'ottla.datagen.count'

/** Fills the topics of `datagen` tables while queries read them. */
export class Generators {
  readonly #context: ServiceContext
  readonly #isRead: (topic: string) => boolean
  readonly #running = new Map<string, Generator>()

  constructor(context: ServiceContext, isRead: (topic: string) => boolean) {
    this.#context = context
    this.#isRead = isRead
  }

  reconcile(sources: readonly Source[]): void {
    for (const [topic, generator] of this.#running) {
      if (sources.some((source) => source.topic === topic)) continue
      generator.stopping.abort()
      this.#running.delete(topic)
    }
    for (const source of sources) {
      const { topic, connector } = source
      if (connector?.type === 'datagen' && !this.#running.has(topic))
        this.#running.set(topic, new Generator(this.#context, source, connector, () => this.#isRead(topic)))
    }
  }

  failureOf(topic: string): WorkStatus | undefined {
    return this.#running.get(topic)?.failure
  }
}

/** All servers use one transactional id for a table, so the one that starts last fences the others, and no row repeats. */
class Generator {
  readonly stopping = new AbortController()
  failure: WorkStatus | undefined
  readonly #context: ServiceContext
  readonly #source: Source
  readonly #datagen: Datagen
  readonly #isRead: () => boolean

  constructor(context: ServiceContext, source: Source, datagen: Datagen, isRead: () => boolean) {
    this.#context = context
    this.#source = source
    this.#datagen = datagen
    this.#isRead = isRead
    void this.#run()
  }

  async #run(): Promise<void> {
    const { client, settings, logger } = this.#context
    const { name, topic } = this.#source
    for (let isFirst = true; ; isFirst = false) {
      let producer: Producer | undefined
      try {
        if (!isFirst) await this.#waitForSilence()
        await this.#waitForReader()
        producer = client.producer({ transactionalId: applicationIdOf(settings, topic), lingerMs: 0 })
        return await this.#generate(producer)
      } catch (error) {
        if (this.stopping.signal.aborted) return
        if (error instanceof ClientError && error.kind === 'fenced') continue
        if (this.failure === undefined) logger.warn({ table: name, error }, 'could not generate the rows of a table')
        this.failure = {
          state: 'waiting',
          reason: `the rows of ${name} cannot be generated: ${messageOf(error)}`,
          sinceMs: null,
        }
      } finally {
        await producer
          ?.close({ timeoutMs: 0 })
          .catch((error: unknown) => logger.debug({ error }, 'could not close the producer of a generator'))
      }
    }
  }

  async #generate(producer: Producer): Promise<void> {
    const { clock, random } = this.#context.client
    const { topic } = this.#source
    const { rowsPerSecond, rowCount = Number.POSITIVE_INFINITY } = this.#datagen
    const generate = createRowGenerator(this.#source, this.#datagen, {
      now: () => clock.now(),
      random: () => random.float(),
    })
    const serde = createRowSerde(recordPartOf(this.#source, 'value'), topic, undefined)
    // The count is final only after the earlier writer is fenced.
    await producer.begin()
    await producer.abort()
    let count = await this.#readCount()
    for (let dueMs = clock.monotonicMs(); count < rowCount;) {
      await this.#waitForReader()
      const end = Math.min(rowCount, count + Math.ceil((rowsPerSecond * TICK_MS) / 1000))
      const records: RecordToSend[] = []
      for (let sizeBytes = 0; count < end && sizeBytes < BATCH_BYTES; count++) {
        const value = serde.serialize(generate(count), { topic, part: 'value' }, []) as Uint8Array
        sizeBytes += value.length
        records.push({ partition: 0, value })
      }
      records.push({ ...records.pop()!, headers: { [COUNT_HEADER]: String(count) } })
      // The rows of a pause are not made up for.
      dueMs = Math.max(dueMs, clock.monotonicMs() - TICK_MS) + (records.length * 1000) / rowsPerSecond
      await producer.begin()
      await producer.sendInBatches(topic, records)
      await producer.commit()
      this.failure = undefined
      await this.#sleep(Math.max(0, dueMs - clock.monotonicMs()))
    }
    this.failure = undefined
  }

  async #readCount(): Promise<number> {
    const end = await this.#readEnd()
    for (let distance = 16; ; distance *= 16) {
      const fromOffset = Math.max(0, end - distance)
      const options = {
        topic: this.#source.topic,
        partitions: [0],
        fromOffset,
        isolationLevel: 'read_committed',
        signal: this.stopping.signal,
      } as const
      let count: Uint8Array | undefined
      for await (const records of await TopicScan.open(this.#context.client, options))
        for (const { headers } of records) count = headers.find(({ key }) => key === COUNT_HEADER)?.value ?? count
      if (count !== undefined || fromOffset === 0) return Number(Buffer.from(count ?? []).toString())
    }
  }

  #readEnd(): Promise<number> {
    return this.#context.client.admin.partitions.offsetAt({ topic: this.#source.topic, partition: 0 }, 'latest')
  }

  async #waitForSilence(): Promise<void> {
    for (let before: number | undefined; ;) {
      await this.#sleep(TAKE_OVER_AFTER_MS)
      const end = await this.#readEnd()
      if (end === before) return
      if (before !== undefined) this.failure = undefined
      before = end
    }
  }

  async #waitForReader(): Promise<void> {
    while (!this.#isRead()) await this.#sleep(TICK_MS)
  }

  #sleep(delayMs: number): Promise<void> {
    return this.#context.client.clock.sleep(delayMs, this.stopping.signal)
  }
}

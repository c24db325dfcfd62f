import { type SinkRecord, schemas } from '@ottla/connect'
import { type Logger, rateLimited } from '@ottla/platform'
import type { SourceTopic } from './source-topics.ts'
import { TableLedger } from './table-ledger.ts'
import { TableWriter, type WriterHost } from './table-writer.ts'

const DEAD_LETTER = schemas.struct({ id: schemas.string(), error: schemas.string(), value: schemas.bytes() })
const LOG_INTERVAL_MS = 10_000

/**
 * Sends rejected records to Connect's dead letter topic or to the table `NAME_dlq`. Either has a record before its own
 * table moves past it. The rows of a dead-letter table are upserts by position, so reading a record again doubles nothing.
 */
export class DeadLetters {
  readonly writers = new Map<string, TableWriter>()
  readonly #host: WriterHost
  readonly #logger: Logger

  constructor(host: WriterHost) {
    this.#host = host
    this.#logger = rateLimited(host.context.logger, host.context.platform.clock, LOG_INTERVAL_MS)
  }

  async add(table: string, topics: readonly SourceTopic[], record: SinkRecord, error: Error): Promise<void> {
    const { topic, partition, offset, key, value } = record.consumed!
    this.#logger.warn({ table, topic, partition, offset, error }, 'a record cannot be written to its table')
    if (this.#host.config.onError === 'topic') return this.#host.context.reportError(record, error)
    const writer = this.writers.get(table) ?? (await this.#open(table, topics))
    const id = `${topic}/${topics.find((each) => each.topic === topic)!.topicId}/${partition}/${offset}`
    const { error: _ofConverter, ...position } = record
    const letter = { ...position, key, valueSchema: DEAD_LETTER, value: { id, error: error.message, value } }
    if (!writer.tryWrite(letter)) await writer.write(letter, [])
  }

  async commit(): Promise<void> {
    for (const writer of this.writers.values()) if (writer.sizeBytes > 0) await writer.commit()
  }

  async #open(table: string, topics: readonly SourceTopic[]): Promise<TableWriter> {
    const writer = new TableWriter(this.#host, {
      label: `${table}_dlq`,
      holdsDeadLetters: true,
      creates: true,
      evolves: true,
      mode: 'upsert',
      metadataColumn: '_kafka',
      branch: 'main',
      idColumns: ['id'],
      partitionBy: '',
      isRouted: false,
      isRoutedByNewRow: false,
      routeRegex: undefined,
    })
    await writer.load()
    await writer.open(new TableLedger(this.#host.config, 'dead-letters', topics, []))
    this.writers.set(table, writer)
    return writer
  }
}

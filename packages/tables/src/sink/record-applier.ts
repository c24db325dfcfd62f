import { DataError, type SinkRecord, type TopicPartition } from '@ottla/connect'
import {
  CompactRows,
  CopyRules,
  decodeAlteration,
  decodeChange,
  findReadStep,
  IncompleteCopyError,
  isCompact,
  kindOfCaptured,
  readReplacement,
  TableMismatchError,
} from '@ottla/connect/internal/changes'
import { shorten } from '@ottla/platform'
import { PermanentError } from '../format/permanent-error.ts'
import { DeadLetters } from './dead-letters.ts'
import type { Cursor, SourceTopic } from './source-topics.ts'
import type { TableWriter, WriterHost } from './table-writer.ts'

const CAUSE_LENGTH_MAX = 500

/** Applies one record to one table by the rules of all copies: it writes the record, sets it aside, or stops the table. */
export class RecordApplier {
  readonly deadLetters: DeadLetters
  /** The session's topics, once it has described them. */
  topics: readonly SourceTopic[] = []
  readonly #host: WriterHost
  readonly #rules: CopyRules
  /** The topics that name their tables, until a record has shown their source. */
  readonly #unclaimed = new Set<string>()
  #lastRejected: SinkRecord['consumed']

  constructor(host: WriterHost) {
    this.#host = host
    this.#rules = new CopyRules(host.context, { stopsTables: host.config.onError === 'stop-table' })
    this.deadLetters = new DeadLetters(host)
  }

  open(partitions: readonly TopicPartition[]): Promise<void> {
    const { tables, isDynamic } = this.#host.config
    if (tables.length === 0 && !isDynamic) for (const { topic } of partitions) this.#unclaimed.add(topic)
    return this.#rules.open(partitions)
  }

  /** Whether the record goes to `restart`. A replacement before the stop's offset means that the topic is read again, or is a new one. */
  isStopped(record: SinkRecord): boolean {
    const { stopped } = this.#rules
    return stopped?.has(record.originalTopic) === true && (stopped.covers(record) || stopped.isRestart(record))
  }

  isLastRejected(record: SinkRecord): boolean {
    return record.consumed === this.#lastRejected
  }

  /** Returns no promise for a record that the table can buffer at once. `parseBatch` returns the samples for new columns. */
  apply(writer: TableWriter, record: SinkRecord, parseBatch: () => readonly SinkRecord[]): Promise<void> | undefined {
    const { reader } = this.#host.context
    let writing: Promise<void>
    if (writer.mayUpsert && isCompact(record)) writing = this.#writeCompact(writer, reader.parse(record))
    else if (this.#tryWrite(writer, record)) return this.#countStep(writer, record)
    else writing = this.#writeSlowly(writer, reader.parse(record), parseBatch())
    return writing.then(() => this.#countStep(writer, record))
  }

  /** Skips a record of a stopped table, unless it replaces the table. */
  async restart(writer: TableWriter, record: SinkRecord, cursor: Cursor): Promise<void> {
    const stopped = this.#rules.stopped!
    if (!stopped.isRestart(record)) return
    if (cursor.offset < (writer.ledger.offsetOf(cursor) ?? 0)) return
    // The table's position has to pass the skipped records before a restarted task stops skipping them.
    await writer.commit()
    await stopped.resume(record)
    await this.#writeSlowly(writer, record, [])
    await this.#countStep(writer, record)
  }

  async #noteRead({ exists, config, mayUpsert }: TableWriter, record: SinkRecord): Promise<void> {
    const { topic, topicId } = this.topics.find(({ topic }) => topic === record.originalTopic)!
    const isRead = findReadStep(record.headers) !== undefined
    if (isRead) await this.#rules.closeRepairedGaps(record)
    // A table of appended events keeps its history, so what is missing from it still counts.
    if (mayUpsert && readReplacement(record.headers)?.scope === 'drop') await this.#rules.closeGapsOfDropped(record)
    // The user may drop the empty table that remains of a dropped one.
    await this.#host.context.notes?.store(`copy-${topic}`, { label: isRead && exists ? config.label : null, topicId })
  }

  /** The topic may no longer have the read that filled the table, so a new table has to begin with a read too. */
  async stopIfDropped(label: string, { topic, topicId }: SourceTopic): Promise<void> {
    const { stopped } = this.#rules
    if (stopped === undefined || stopped.has(topic)) return
    const note = await this.#host.context.notes?.read(`copy-${topic}`)
    if (note?.label === label && note.topicId === topicId)
      await stopped.stop({ originalTopic: topic, originalOffset: 0 }, `${label} was dropped`, {
        code: 'COPY_INCOMPLETE',
      })
  }

  #countStep(writer: TableWriter, record: SinkRecord): Promise<void> | undefined {
    try {
      if (writer.isInRead && !this.#rules.stopped?.covers(record)) writer.countStep(record)
      return undefined
    } catch (error) {
      if (!(error instanceof IncompleteCopyError)) throw error
      return this.#rules.reject(record, { error })
    }
  }

  #tryWrite(writer: TableWriter, record: SinkRecord): boolean {
    return !(writer.mayUpsert && this.#unclaimed.has(record.originalTopic)) && writer.tryWrite(record)
  }

  /** A commit between two rows has the position before the record. Repeating its first rows is harmless with upserts. */
  async #writeCompact(writer: TableWriter, record: SinkRecord): Promise<void> {
    if (record.error !== undefined) return this.reject(writer, record, record.error)
    let events: SinkRecord[]
    try {
      events = new CompactRows(record).expand()
    } catch (error) {
      if (error instanceof DataError) return this.reject(writer, record, error)
      throw error
    }
    for (const event of events) {
      if (this.#tryWrite(writer, event)) continue
      await this.#writeSlowly(writer, event, events)
      if (this.#rules.stopped?.covers(record)) return
    }
  }

  async #writeSlowly(writer: TableWriter, record: SinkRecord, neighbours: readonly SinkRecord[]): Promise<void> {
    if (record.error !== undefined) return this.reject(writer, record, record.error)
    try {
      if (await this.#claim(writer, record)) await writer.write(record, neighbours)
      if (readReplacement(record.headers) !== undefined) await this.#noteRead(writer, record)
    } catch (error) {
      if (error instanceof DataError) return this.reject(writer, record, error)
      if (!(error instanceof PermanentError || error instanceof TableMismatchError)) throw error
      if (!this.#rules.stopped) throw error instanceof PermanentError ? error : new PermanentError(error.message)
      await this.reject(writer, record, error)
    }
  }

  async #claim({ config, exists, mayUpsert }: TableWriter, record: SinkRecord): Promise<boolean> {
    const topic = record.originalTopic
    if (mayUpsert && this.#unclaimed.has(topic) && kindOfCaptured(record.value)) {
      const target = { id: config.label, inspect: async () => (exists ? 'present' : 'absent') }
      // A change of columns has no row to decode, but it needs the table as a row does.
      const alteration = decodeAlteration(record)
      const change = alteration === undefined ? decodeChange(record) : ({ ...alteration, kind: 'upsert' } as const)
      if (!(await this.#rules.owners.claim(this.#host.config.nameOf(topic), target, record, change))) return false
    }
    if (record.value !== null) this.#unclaimed.delete(topic)
    return true
  }

  reject(writer: TableWriter | undefined, record: SinkRecord, cause: Error): Promise<void> {
    this.#lastRejected = record.consumed
    const error = new DataError(shorten(cause.message, CAUSE_LENGTH_MAX))
    return this.#rules.reject(record, { error, onBadRecord: () => this.#setAside(writer, record, cause) })
  }

  async #setAside(writer: TableWriter | undefined, record: SinkRecord, error: Error): Promise<void> {
    const { config, context } = this.#host
    const { originalTopic: topic, originalPartition: partition, originalOffset: offset } = record
    const message = `${topic}-${partition}, offset ${offset}: ${shorten(error.message, CAUSE_LENGTH_MAX)}`
    if (config.onError === 'stop') {
      // Other tables may already have buffered this record, although the cursor is still before it.
      await writer?.commit()
      throw new PermanentError(`cannot write ${message}. Set tables.on.error=table to continue without such records`, {
        cause: error,
      })
    }
    const label = writer === undefined || config.isDynamic ? config.defaultTableOf(topic) : writer.config.label
    await this.deadLetters.add(label, writer?.ledger.topics ?? this.topics, record, error)
    writer?.ledger.noteRejection({ timestampMs: context.platform.clock.now(), message })
  }
}

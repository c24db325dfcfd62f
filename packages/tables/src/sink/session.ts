import { readTombstoneRetention } from '@ottla/client/parts'
import { DataError, type PartitionOffset, type SinkRecord, type TopicPartition } from '@ottla/connect'
import {
  CompactRows,
  CopyCore,
  decodeAlteration,
  decodeChange,
  findReadStep,
  IncompleteCopyError,
  isCompact,
  kindOfCaptured,
  readReplacement,
  TableMismatchError,
} from '@ottla/connect/internal/changes'
import { assert, type Logger, minOf, once, rateLimited, shorten } from '@ottla/platform'
import { PermanentError } from '../format/permanent-error.ts'
import { DeadLetters } from './dead-letters.ts'
import { followPositions, reportGaps } from './position-checks.ts'
import { RoutedTombstones } from './routed-tombstones.ts'
import { compileRouter, listTables } from './router.ts'
import { type Cursor, describeTopics, moveCursor, type SourceTopic, verifyTopics } from './source-topics.ts'
import { TableLedger } from './table-ledger.ts'
import { describeMissingTable, TableWriter, type WriterHost } from './table-writer.ts'

/** The offset before which all tables have a partition's records, and the ID of the topic if that is known. */
export interface Checkpoint extends PartitionOffset {
  readonly topicId?: string
}

const NOT_ROUTED = 'the rows of a compact record cannot be routed; set copy.record.format=events in the source'
const ROUTED_TABLES_MAX = 1000
const CAUSE_LENGTH_MAX = 500
const TABLES_AT_ONCE = 32

/**
 * Each table needs several round trips to the brokers and the store. One table after another, a whole database would leave little time
 * for reading. A failure is thrown only when no work is in flight.
 */
async function forEachTable<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  for (let start = 0; start < items.length; start += TABLES_AT_ONCE)
    for (const result of await Promise.allSettled(items.slice(start, start + TABLES_AT_ONCE).map(work)))
      if (result.status === 'rejected') throw result.reason
}

/**
 * An uninterrupted read of the assigned partitions, from the positions in the tables. Any failure, rebalance or doubt
 * ends the session, and the next one starts from the tables again, so there is only one path of recovery.
 */
export class Session {
  readonly cursors: readonly Cursor[]
  readonly #host: WriterHost
  readonly #logger: Logger
  readonly #writers = new Map<string, TableWriter>()
  readonly #byTopic = new Map<string, { readonly cursors: Cursor[]; readonly tables: readonly string[] }>()
  readonly #deadLetters: DeadLetters
  readonly #route: ReturnType<typeof compileRouter> | undefined
  /** With routing: the compacted topics, and the partitions whose last record was a delete event. */
  readonly #compacted = new Set<string>()
  readonly #afterDelete = new Set<Cursor>()
  /** The tables of each topic's last routed record. */
  readonly #lastRoutes = new Map<string, readonly string[]>()
  readonly #tombstones: RoutedTombstones
  readonly #core: CopyCore
  /** The topics that name their tables, until a record has shown their source. */
  readonly #unclaimed = new Set<string>()
  #lastRejected: SinkRecord['consumed']
  #hasReportedRoute = false
  #topics: readonly SourceTopic[] = []

  constructor(host: WriterHost) {
    const { config, context } = host
    this.#host = host
    this.#logger = rateLimited(context.logger, context.platform.clock, 60_000)
    this.#core = new CopyCore(context, { stopsTables: config.onError === 'stop-table' })
    this.#deadLetters = new DeadLetters(host)
    this.#tombstones = new RoutedTombstones(config, context, (record) => this.#route!(record))
    this.#route =
      config.routeField === undefined
        ? undefined
        : compileRouter(config, config.routeField, context.platform.clock, (label) => this.#writers.get(label)!)
    this.cursors = context
      .assignment()
      .map(({ topic, partition }) => ({ topic, partition, offset: 0, skippedTo: 0, epoch: -1 }))
    for (const cursor of this.cursors) {
      if (config.tables.length === 0 && !config.isDynamic) this.#unclaimed.add(cursor.topic)
      if (!this.#byTopic.has(cursor.topic))
        this.#byTopic.set(cursor.topic, { cursors: [], tables: listTables(config, cursor.topic) })
      this.#byTopic.get(cursor.topic)!.cursors[cursor.partition] = cursor
    }
  }

  get sizeBytes(): number {
    return this.#listWriters().reduce((sum, writer) => sum + writer.sizeBytes, 0)
  }

  get mayUpsert(): boolean {
    return this.#writers.size === 0 || [...this.#writers.values()].some((writer) => writer.mayUpsert)
  }

  get awaitsDeletes(): boolean {
    return [...this.#writers.values()].some((writer) => writer.awaitsDeletes)
  }

  /** Whether the records have named so many tables that the session should end to release them. */
  get isCrowded(): boolean {
    return this.#host.config.isDynamic && this.#writers.size > ROUTED_TABLES_MAX
  }

  /** Opens the tables, and sets the cursors to the offsets from which the task has to read. */
  async start(checkpointOf: (partition: TopicPartition) => Checkpoint): Promise<void> {
    const { config, context } = this.#host
    await this.#core.open(this.cursors)
    await forEachTable([...new Set([...this.#byTopic.values()].flatMap(({ tables }) => tables))], async (label) => {
      const writer = this.#addWriter(label)
      if (!(await writer.load()) && !writer.config.creates)
        throw new PermanentError(describeMissingTable(writer.config))
    })
    // The topics are described after the tables were loaded, so no table can be newer than the description.
    this.#topics = await describeTopics(context.reader.client, this.cursors)
    for (const { topic } of this.#route === undefined ? [] : this.#topics)
      if (Number.isFinite(await readTombstoneRetention(context.reader.client, topic))) this.#compacted.add(topic)
    await forEachTable([...this.#writers], async ([label, writer]) => {
      const topics = this.#topics.filter(({ topic }) => this.#byTopic.get(topic)!.tables.includes(label))
      await writer.open(new TableLedger(config, 'listed', topics, this.cursors))
      if (!writer.exists) for (const topic of topics) await this.#stopIfDropped(label, topic)
    })
    const storedOf = (cursor: Cursor) =>
      config.isDynamic
        ? [undefined]
        : this.#byTopic.get(cursor.topic)!.tables.map((label) => this.#writers.get(label)!.ledger.offsetOf(cursor))
    const unplaced = this.cursors.filter((cursor) => storedOf(cursor).includes(undefined))
    const resumed = await this.#resume(unplaced.map(checkpointOf))
    for (const cursor of this.cursors) {
      cursor.offset = minOf(storedOf(cursor).map((offset) => offset ?? resumed[unplaced.indexOf(cursor)]!))
      assert(cursor.offset >= 0, 'a session has no offset to start from')
    }
  }

  async write(records: readonly SinkRecord[]): Promise<void> {
    const reader = this.#host.context.reader
    const { stopped } = this.#core
    const parseAll = once(() => records.map(reader.parse))
    for (const cursor of this.cursors) cursor.epoch = reader.leaderEpoch?.(cursor) ?? -1
    for (const given of records) {
      const record = this.#route === undefined ? given : reader.parse(given)
      const { cursors, tables: listed } = this.#byTopic.get(record.originalTopic)!
      const cursor = cursors[record.originalPartition]!
      let tables =
        this.#route === undefined ? listed : isCompact(record) ? new DataError(NOT_ROUTED) : this.#route(record)
      if (this.#route !== undefined && !(tables instanceof Error)) {
        const narrowed = this.#tombstones.narrow(record, cursor, tables)
        tables = narrowed instanceof Promise ? await narrowed : narrowed
      }
      moveCursor(cursor, record.originalOffset)
      // A replacement before the stop's offset means that the topic is read again, or is a new one.
      if (stopped?.has(cursor.topic) && (stopped.covers(record) || stopped.isRestart(record)))
        await this.#restart(reader.parse(record), cursor, listed[0]!)
      else if (tables instanceof Error) await this.#reject(this.#writers.get(listed[0]!), record, tables)
      else if (tables.length === 0) this.#logger.warn({ ...cursor }, 'skipped a record that matches no route')
      else
        for (const label of tables) {
          const writer = this.#writers.get(label) ?? (await this.#openRouted(label))
          if (cursor.offset < (writer.ledger.offsetOf(cursor) ?? 0)) continue
          if (writer.mayUpsert && isCompact(record)) await this.#writeCompact(writer, reader.parse(record))
          else if (!this.#tryWrite(writer, record)) await this.#writeSlowly(writer, reader.parse(record), parseAll())
          const rejecting = writer.isInRead ? this.#countStep(writer, record) : undefined
          if (rejecting !== undefined) await rejecting
        }
      if (this.#route !== undefined && record.key !== null && !(tables instanceof Error)) {
        if (this.#host.config.isDynamic) this.#reportSkippedTombstone(record, cursor)
        // A rejected record replaces nothing, so the earlier row stays.
        if (record.value !== null && record.consumed !== this.#lastRejected)
          this.#evictFromOthers(record, cursor, tables)
      }
      cursor.offset += 1
    }
    for (const cursor of this.cursors) moveCursor(cursor, reader.position(cursor))
  }

  async commit(): Promise<void> {
    await this.#deadLetters.commit()
    await forEachTable([...this.#writers.values()], (writer) => writer.commit())
  }

  listPositions(): Checkpoint[] {
    const held = new Map(
      [...this.#writers.values()].flatMap(({ ledger, heldOffset }) =>
        heldOffset === undefined ? [] : [[ledger.cursors[0], heldOffset]],
      ),
    )
    return this.cursors.map((cursor) => ({
      ...cursor,
      offset: held.get(cursor) ?? cursor.offset,
      topicId: this.#topicOf(cursor.topic).topicId,
    }))
  }

  /** Several tasks could maintain a table safely, but would waste each other's work. */
  async maintain(state: { readonly isBehind: boolean }): Promise<void> {
    for (const { ledger, maintenance } of this.#listWriters()) {
      const isInCharge =
        this.#host.config.isDynamic ||
        ledger.cursors.length === 0 ||
        ledger.cursors.some(({ partition }) => partition === 0)
      if (isInCharge) await maintenance?.run(state)
    }
  }

  /** A record replaces its key's row in other tables only if the key is known to identify one thing in the topic. */
  #evictFromOthers(record: SinkRecord, cursor: Cursor, routed: readonly string[]): void {
    const { routeField, isDynamic, tables, listsOneTopic, settings } = this.#host.config
    if (settings['tables.on.route.change'] === 'keep') return
    const kind = kindOfCaptured(record.value)
    const replaces = kind ? routeField?.startsWith('after.') && kind !== 'delete' : this.#compacted.has(cursor.topic)
    if (!replaces) return
    const earlier = this.#lastRoutes.get(cursor.topic) ?? (listsOneTopic ? tables : [])
    this.#lastRoutes.set(cursor.topic, routed)
    for (const label of isDynamic ? earlier : tables) {
      const writer = this.#writers.get(label)!
      if (routed.includes(label) || cursor.offset < (writer.ledger.offsetOf(cursor) ?? 0)) continue
      if (writer.evict(record) || this.#hasReportedRoute || !earlier.includes(label)) continue
      this.#hasReportedRoute = true
      this.#host.context.reportGap?.({
        code: 'KEY_NOT_UNIQUE',
        subject: cursor.topic,
        detail: `${cursor.topic} has several routes, and a key whose ${routeField} changes keeps its old row in a table such as ${label}`,
        remedy:
          'To accept that, set tables.on.route.change=keep. Otherwise, rebuild the tables with tables.on.route.change=move, iceberg.tables, tables.metadata.column and no transform of the key',
      })
    }
  }

  #reportSkippedTombstone({ value }: SinkRecord, cursor: Cursor): void {
    const isRedundant = this.#afterDelete.delete(cursor)
    if (kindOfCaptured(value) === 'delete') this.#afterDelete.add(cursor)
    if (value !== null || isRedundant) return
    const { config, context } = this.#host
    const { mode, idColumns } = config.tableOf(config.defaultTableOf(cursor.topic))
    const upserts = mode === 'auto' ? idColumns.length > 0 || this.#compacted.has(cursor.topic) : mode === 'upsert'
    if (!upserts && !this.#listWriters().some(({ isUpsert }) => isUpsert)) return
    context.reportGap?.({
      code: 'CHANGE_NOT_APPLIED',
      subject: cursor.topic,
      at: `${cursor.partition} ${cursor.offset}`,
      detail: `dynamic routing finds no table for the tombstone at offset ${cursor.offset} of ${cursor.topic}-${cursor.partition}, so deleted rows stay`,
      remedy: 'List the tables in iceberg.tables instead, and send the tombstones again',
    })
  }

  /** Skips a record of a stopped table, unless it replaces the table. */
  async #restart(record: SinkRecord, cursor: Cursor, label: string): Promise<void> {
    const stopped = this.#core.stopped!
    if (!stopped.isRestart(record)) return
    const writer = this.#writers.get(label)!
    if (cursor.offset < (writer.ledger.offsetOf(cursor) ?? 0)) return
    // The table's position has to pass the skipped records before a restarted task stops skipping them.
    await writer.commit()
    await stopped.resume(record)
    await this.#writeSlowly(writer, record, [])
    await this.#countStep(writer, record)
  }

  async #noteRead({ exists, config }: TableWriter, record: SinkRecord): Promise<void> {
    const { topic, topicId } = this.#topicOf(record.originalTopic)
    const isRead = findReadStep(record.headers) !== undefined
    if (isRead) await this.#core.closeRepairedGaps(record)
    // The user may drop the empty table that remains of a dropped one.
    await this.#host.context.notes?.store(`copy-${topic}`, { label: isRead && exists ? config.label : null, topicId })
  }

  /** The topic may no longer have the read that filled the table, so a new table has to begin with a read too. */
  async #stopIfDropped(label: string, { topic, topicId }: SourceTopic): Promise<void> {
    const { stopped } = this.#core
    if (stopped === undefined || stopped.has(topic)) return
    const note = await this.#host.context.notes?.read(`copy-${topic}`)
    if (note?.label === label && note.topicId === topicId)
      await stopped.stop({ originalTopic: topic, originalOffset: 0 }, `${label} was dropped`, {
        code: 'COPY_INCOMPLETE',
      })
  }

  #countStep(writer: TableWriter, record: SinkRecord): Promise<void> | void {
    try {
      if (!this.#core.stopped?.covers(record)) writer.countStep(record)
    } catch (error) {
      if (!(error instanceof IncompleteCopyError)) throw error
      return this.#core.reject(record, { error })
    }
  }

  #tryWrite(writer: TableWriter, record: SinkRecord): boolean {
    return !(writer.mayUpsert && this.#unclaimed.has(record.originalTopic)) && writer.tryWrite(record)
  }

  /** A commit between two rows has the position before the record. Repeating its first rows is harmless with upserts. */
  async #writeCompact(writer: TableWriter, record: SinkRecord): Promise<void> {
    if (record.error !== undefined) return this.#reject(writer, record, record.error)
    let events: SinkRecord[]
    try {
      events = new CompactRows(record).expand()
    } catch (error) {
      if (error instanceof DataError) return this.#reject(writer, record, error)
      throw error
    }
    for (const event of events) {
      if (this.#tryWrite(writer, event)) continue
      await this.#writeSlowly(writer, event, events)
      if (this.#core.stopped?.covers(record)) return
    }
  }

  async #writeSlowly(writer: TableWriter, record: SinkRecord, neighbours: readonly SinkRecord[]): Promise<void> {
    if (record.error !== undefined) return this.#reject(writer, record, record.error)
    try {
      if (await this.#claim(writer, record)) await writer.write(record, neighbours)
      if (readReplacement(record.headers) !== undefined) await this.#noteRead(writer, record)
    } catch (error) {
      if (error instanceof DataError) return this.#reject(writer, record, error)
      if (!(error instanceof PermanentError || error instanceof TableMismatchError)) throw error
      if (!this.#core.stopped) throw error instanceof PermanentError ? error : new PermanentError(error.message)
      await this.#reject(writer, record, error)
    }
  }

  async #claim({ config, exists, mayUpsert }: TableWriter, record: SinkRecord): Promise<boolean> {
    const topic = record.originalTopic
    if (mayUpsert && this.#unclaimed.has(topic) && kindOfCaptured(record.value)) {
      const target = { id: config.label, inspect: async () => (exists ? 'present' : 'absent') }
      // A change of columns has no row to decode, but it needs the table as a row does.
      const alteration = decodeAlteration(record)
      const change = alteration === undefined ? decodeChange(record) : ({ ...alteration, kind: 'upsert' } as const)
      if (!(await this.#core.owners.claim(this.#host.config.nameOf(topic), target, record, change))) return false
    }
    if (record.value !== null) this.#unclaimed.delete(topic)
    return true
  }

  #reject(writer: TableWriter | undefined, record: SinkRecord, cause: Error): Promise<void> {
    this.#lastRejected = record.consumed
    const error = new DataError(shorten(cause.message, CAUSE_LENGTH_MAX))
    return this.#core.reject(record, { error, onBadRecord: () => this.#setAside(writer, record, cause) })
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
    await this.#deadLetters.add(label, writer?.ledger.topics ?? this.#topics, record, error)
    writer?.ledger.noteRejection({ timestampMs: context.platform.clock.now(), message })
  }

  async #openRouted(label: string): Promise<TableWriter> {
    const writer = this.#addWriter(label)
    await writer.load()
    await verifyTopics(this.#host.context.reader.client, this.#topics)
    await writer.open(new TableLedger(this.#host.config, 'routed', this.#topics, this.cursors))
    return writer
  }

  #addWriter(label: string): TableWriter {
    const writer = new TableWriter(this.#host, this.#host.config.tableOf(label), () => this.#deadLetters.commit())
    this.#writers.set(label, writer)
    return writer
  }

  /** Returns the offsets for tables without positions of their own. */
  async #resume(checkpoints: readonly Checkpoint[]): Promise<number[]> {
    const { config, context } = this.#host
    const checked = await followPositions(context, checkpoints, { own: checkpoints, onGap: 'continue' })
    // The tables that have rows of a replaced topic report that themselves.
    const gaps = checked.flatMap((one) => (one.isReplaced ? [] : one.gaps))
    reportGaps(context, gaps, config.settings['tables.on.gap'])
    return checked.map(({ next }) => next.offset)
  }

  #topicOf(name: string): SourceTopic {
    return this.#topics.find(({ topic }) => topic === name)!
  }

  #listWriters(): TableWriter[] {
    return [...this.#writers.values(), ...this.#deadLetters.writers.values()]
  }
}

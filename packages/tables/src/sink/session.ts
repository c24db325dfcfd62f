import { DataError, type PartitionOffset, type SinkRecord, type TopicPartition } from '@ottla/connect'
import { isCompact } from '@ottla/connect/internal/changes'
import { assert, type Logger, minOf, once, rateLimited } from '@ottla/platform'
import { PermanentError } from '../format/permanent-error.ts'
import { followPositions, reportGaps } from './position-checks.ts'
import { RecordApplier } from './record-applier.ts'
import { RouteChanges } from './route-changes.ts'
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
  readonly #applier: RecordApplier
  readonly #route: ReturnType<typeof compileRouter> | undefined
  readonly #tombstones: RoutedTombstones
  readonly #routeChanges: RouteChanges

  constructor(host: WriterHost) {
    const { config, context } = host
    this.#host = host
    this.#logger = rateLimited(context.logger, context.platform.clock, 60_000)
    this.#applier = new RecordApplier(host)
    this.#routeChanges = new RouteChanges(host, this.#writers, () => this.#listWriters())
    this.#tombstones = new RoutedTombstones(config, context, (record) => this.#route!(record))
    this.#route =
      config.routeField === undefined
        ? undefined
        : compileRouter(config, config.routeField, context.platform.clock, (label) => this.#writers.get(label)!)
    this.cursors = context
      .assignment()
      .map(({ topic, partition }) => ({ topic, partition, offset: 0, skippedTo: 0, epoch: -1 }))
    for (const cursor of this.cursors) {
      if (!this.#byTopic.has(cursor.topic))
        this.#byTopic.set(cursor.topic, { cursors: [], tables: listTables(config, cursor.topic) })
      this.#byTopic.get(cursor.topic)!.cursors[cursor.partition] = cursor
    }
  }

  get #topics(): readonly SourceTopic[] {
    return this.#applier.topics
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
    await this.#applier.open(this.cursors)
    await forEachTable([...new Set([...this.#byTopic.values()].flatMap(({ tables }) => tables))], async (label) => {
      const writer = this.#addWriter(label)
      if (!(await writer.load()) && !writer.config.creates)
        throw new PermanentError(describeMissingTable(writer.config))
    })
    // The topics are described after the tables were loaded, so no table can be newer than the description.
    this.#applier.topics = await describeTopics(context.reader.client, this.cursors)
    if (this.#route !== undefined) await this.#routeChanges.open(this.#topics)
    await forEachTable([...this.#writers], async ([label, writer]) => {
      const topics = this.#topics.filter(({ topic }) => this.#byTopic.get(topic)!.tables.includes(label))
      await writer.open(new TableLedger(config, 'listed', topics, this.cursors))
      if (!writer.exists) for (const topic of topics) await this.#applier.stopIfDropped(label, topic)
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

  /** Moves the cursors through a batch, and passes each record to the tables that do not have it yet. */
  async write(records: readonly SinkRecord[]): Promise<void> {
    const reader = this.#host.context.reader
    const applier = this.#applier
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
      if (applier.isStopped(record)) await applier.restart(this.#writers.get(listed[0]!)!, reader.parse(record), cursor)
      else if (tables instanceof Error) await applier.reject(this.#writers.get(listed[0]!), record, tables)
      else if (tables.length === 0) this.#logger.warn({ ...cursor }, 'skipped a record that matches no route')
      else
        for (const label of tables) {
          const writer = this.#writers.get(label) ?? (await this.#openRouted(label))
          if (cursor.offset < (writer.ledger.offsetOf(cursor) ?? 0)) continue
          const applying = applier.apply(writer, record, parseAll)
          if (applying !== undefined) await applying
        }
      if (this.#route !== undefined && record.key !== null && !(tables instanceof Error)) {
        if (this.#host.config.isDynamic) this.#routeChanges.reportSkippedTombstone(record, cursor)
        // A rejected record replaces nothing, so the earlier row stays.
        if (record.value !== null && !applier.isLastRejected(record))
          this.#routeChanges.evictFromOthers(record, cursor, tables)
      }
      cursor.offset += 1
    }
    for (const cursor of this.cursors) moveCursor(cursor, reader.position(cursor))
  }

  async commit(): Promise<void> {
    await this.#applier.deadLetters.commit()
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

  async #openRouted(label: string): Promise<TableWriter> {
    const writer = this.#addWriter(label)
    await writer.load()
    await verifyTopics(this.#host.context.reader.client, this.#topics)
    await writer.open(new TableLedger(this.#host.config, 'routed', this.#topics, this.cursors))
    return writer
  }

  #addWriter(label: string): TableWriter {
    const writer = new TableWriter(this.#host, this.#host.config.tableOf(label), () =>
      this.#applier.deadLetters.commit(),
    )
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
    return [...this.#writers.values(), ...this.#applier.deadLetters.writers.values()]
  }
}

import type { SinkRecord, TrackingSinkContext } from '@ottla/connect'
import { kindOfCaptured } from '@ottla/connect/internal/changes'
import type { SinkConfig } from './sink-config.ts'
import type { Cursor } from './source-topics.ts'

const REPLAYED_OFFSETS = 1000
/** These fields are the same in all events of a row. */
const SOURCE_NAME = /^source\.(name|db|schema|table|collection)$/

type Route = (record: SinkRecord) => readonly string[] | Error

/** A tombstone has no route field. Finds its tables from the preceding delete event, and reports the doubtful cases. */
export class RoutedTombstones {
  readonly #config: SinkConfig
  readonly #context: TrackingSinkContext
  readonly #isRoutedBySource: boolean
  readonly #deletes = new Map<Cursor, { readonly key: Buffer; readonly tables: readonly string[] }>()
  readonly #route: Route
  readonly #replayed = new Set<Cursor>()
  /** The table of each topic's events, or null if they have several. */
  readonly #onlyTables = new Map<string, string | null>()

  constructor(config: SinkConfig, context: TrackingSinkContext, route: Route) {
    this.#route = route
    this.#config = config
    this.#context = context
    this.#isRoutedBySource = SOURCE_NAME.test(config.routeField ?? '')
  }

  /** Must see every routed record. Returns those of its `tables` that the record is meant for. */
  narrow(
    record: SinkRecord,
    cursor: Cursor,
    tables: readonly string[],
  ): readonly string[] | Promise<readonly string[]> {
    this.#observe(record, cursor, tables)
    const key = record.consumed?.key
    if (!key || record.value !== null || tables.length === 0) return tables
    const previous = this.#deletes.get(cursor)
    if (previous?.key.equals(key)) return tables.filter((label) => previous.tables.includes(label))
    if (this.#isRoutedBySource && !this.#replayed.has(cursor))
      return this.#replayPrevious(record, cursor).then(() => this.narrow(record, cursor, tables))
    if (this.#onlyTables.get(cursor.topic) === null)
      this.#context.reportGap?.({
        code: 'KEYS_COLLIDE',
        subject: cursor.topic,
        detail: `a tombstone of ${cursor.topic} follows no delete event, so it deletes its ID from all routed tables`,
        remedy: 'If the source tables share IDs, give each its own topic, and rebuild the tables',
      })
    if (!this.#config.listsOneTopic && this.#config.tableOf(tables[0]!).metadataColumn === '')
      this.#context.reportGap?.({
        code: 'KEYS_COLLIDE',
        subject: cursor.topic,
        detail: `a tombstone of ${cursor.topic} deletes its ID from all routed tables, including rows from other topics`,
        remedy: 'If the topics share IDs, rebuild the tables with tables.metadata.column=_kafka',
      })
    return tables
  }

  #observe({ value, consumed }: SinkRecord, cursor: Cursor, tables: readonly string[]): void {
    if (!this.#isRoutedBySource || value === null) return
    this.#deletes.delete(cursor)
    const kind = kindOfCaptured(value)
    if (!consumed?.key || kind === undefined) return
    const only = this.#onlyTables.get(cursor.topic)
    const table = tables[0] ?? ''
    if (only !== table) this.#onlyTables.set(cursor.topic, only === undefined ? table : null)
    if (kind === 'delete') this.#deletes.set(cursor, { key: Buffer.from(consumed.key), tables })
  }

  /** Recovers the state from before a restart. Aborted or filtered records can separate a delete event from its tombstone. */
  async #replayPrevious({ originalOffset }: SinkRecord, cursor: Cursor): Promise<void> {
    this.#replayed.add(cursor)
    const { topic, partition } = cursor
    const length = Math.min(originalOffset, REPLAYED_OFFSETS)
    const offsets = Array.from({ length }, (_, index) => originalOffset - length + index)
    for await (const given of this.#context.readAt!({ topic, partition }, offsets)) {
      const record = this.#context.reader.parse(given)
      const tables = this.#route(record)
      if (!(tables instanceof Error)) this.#observe(record, cursor, tables)
    }
  }
}

import type { SinkContext, SinkRecord } from '@ottla/connect'
import { isCapturedChange } from '../rows/change-events.ts'
import type { SinkConfig } from './sink-config.ts'
import type { Cursor } from './source-topics.ts'

const SAMPLE_RECORDS = 1000
/** These fields are the same in all events of a row. */
const SOURCE_NAME = /^source\.(name|db|schema|table|collection)$/

type Route = (record: SinkRecord) => readonly string[] | Error

/** A tombstone has no route field. Finds its tables from the preceding delete event, and reports the doubtful cases. */
export class RoutedTombstones {
  readonly #config: SinkConfig
  readonly #context: SinkContext
  readonly #isRoutedBySource: boolean
  readonly #deletes = new Map<Cursor, { readonly key: Buffer; readonly tables: readonly string[] }>()
  readonly #route: Route
  readonly #started = new Set<Cursor>()
  /** The table of each topic's events, or null if they have several. */
  readonly #onlyTables = new Map<string, string | null>()
  readonly #checkedTopics = new Set<string>()

  constructor(config: SinkConfig, context: SinkContext, route: Route) {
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
    const { value } = record
    const key = record.consumed?.key
    if (this.#isRoutedBySource && !this.#started.has(cursor)) {
      this.#started.add(cursor)
      if (value === null) return this.#replayPrevious(record, cursor).then(() => this.narrow(record, cursor, tables))
    }
    const previous = this.#deletes.get(cursor)
    if (previous !== undefined) this.#deletes.delete(cursor)
    if (!key) return tables
    const only = this.#onlyTables.get(cursor.topic)
    if (this.#isRoutedBySource && isCapturedChange(value)) {
      const table = tables[0] ?? ''
      if (only !== table) this.#onlyTables.set(cursor.topic, only === undefined ? table : null)
      if (value.op === 'd') this.#deletes.set(cursor, { key: Buffer.from(key), tables })
    }
    if (value !== null || tables.length === 0) return tables
    if (previous?.key.equals(key)) return tables.filter((label) => previous.tables.includes(label))
    if (only === null)
      this.#context.reportGap?.(
        `a tombstone of ${cursor.topic} follows no delete event, so it deletes its ID from all routed tables. If the source tables share IDs, give each its own topic, and rebuild the tables`,
        { isCertain: false },
      )
    if (this.#config.listsOneTopic || this.#checkedTopics.has(cursor.topic)) return tables
    this.#checkedTopics.add(cursor.topic)
    return this.#findDoubt(cursor, tables[0]!).then((doubt) => {
      if (doubt !== undefined) this.#context.reportGap?.(doubt, { isCertain: false })
      return tables
    })
  }

  /** The task may have stopped after the delete event. A transaction marker can lie between that and its tombstone. */
  async #replayPrevious({ originalOffset }: SinkRecord, cursor: Cursor): Promise<void> {
    const { topic, partition } = cursor
    const offsets = [originalOffset - 2, originalOffset - 1].filter((offset) => offset >= 0)
    for await (const given of this.#context.readAt!({ topic, partition }, offsets)) {
      const record = this.#context.reader!.parse(given)
      const tables = this.#route(record)
      if (record.value !== null && !(tables instanceof Error)) await this.narrow(record, cursor, tables)
    }
  }

  async #findDoubt({ topic, partition }: Cursor, table: string): Promise<string | undefined> {
    if (this.#config.tableOf(table).metadataColumn === '')
      return `a tombstone of ${topic} deletes its ID from all routed tables, including rows from other topics. If the topics share IDs, rebuild the tables with tables.metadata.column=_kafka`
    const { client } = this.#context.reader!
    let count = 0
    for await (const { value } of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
      if (value !== null) return undefined
      if (++count === SAMPLE_RECORDS) break
    }
    return `${topic} seems to have only tombstones, which do not delete routed rows from other topics. Send each tombstone to its row's topic`
  }
}

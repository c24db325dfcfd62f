import type { SinkContext, SinkRecord } from '@ottla/connect'
import { isCapturedChange } from '../rows/change-events.ts'
import type { SinkConfig } from './sink-config.ts'
import type { Cursor } from './source-topics.ts'

const SAMPLE_RECORDS = 1000
/** These fields are the same in all events of a row. */
const SOURCE_NAME = /^source\.(name|db|schema|table|collection)$/

/** A tombstone has no route field. Finds its tables from the preceding delete event, and reports the doubtful cases. */
export class RoutedTombstones {
  readonly #config: SinkConfig
  readonly #context: SinkContext
  readonly #isRoutedBySource: boolean
  readonly #deletes = new Map<Cursor, { readonly key: Buffer; readonly tables: readonly string[] }>()
  readonly #checkedTopics = new Set<string>()

  constructor(config: SinkConfig, context: SinkContext) {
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
    const previous = this.#deletes.get(cursor)
    if (previous !== undefined) this.#deletes.delete(cursor)
    if (!key) return tables
    if (this.#isRoutedBySource && isCapturedChange(value) && value.op === 'd')
      this.#deletes.set(cursor, { key: Buffer.from(key), tables })
    if (value !== null || tables.length === 0) return tables
    if (previous?.key.equals(key)) return tables.filter((label) => previous.tables.includes(label))
    if (this.#config.listsOneTopic || this.#checkedTopics.has(cursor.topic)) return tables
    this.#checkedTopics.add(cursor.topic)
    return this.#findDoubt(cursor, tables[0]!).then((doubt) => {
      if (doubt !== undefined) this.#context.reportGap?.(doubt, { isCertain: false })
      return tables
    })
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

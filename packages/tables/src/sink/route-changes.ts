import { readTombstoneRetention } from '@ottla/client/parts'
import type { SinkRecord } from '@ottla/connect'
import { kindOfCaptured } from '@ottla/connect/internal/changes'
import type { Cursor, SourceTopic } from './source-topics.ts'
import type { TableWriter, WriterHost } from './table-writer.ts'

/** Removes or reports the rows that routing leaves behind: those of a key that changes its table, or whose tombstone has none. */
export class RouteChanges {
  readonly #host: WriterHost
  readonly #writers: ReadonlyMap<string, TableWriter>
  readonly #listWriters: () => readonly TableWriter[]
  readonly #compacted = new Set<string>()
  /** The partitions whose last record was a delete event. */
  readonly #afterDelete = new Set<Cursor>()
  /** The tables of each topic's last routed record. */
  readonly #lastRoutes = new Map<string, readonly string[]>()
  #hasReportedRoute = false

  /** `listWriters` includes the tables of dead letters. */
  constructor(host: WriterHost, writers: ReadonlyMap<string, TableWriter>, listWriters: () => readonly TableWriter[]) {
    this.#host = host
    this.#writers = writers
    this.#listWriters = listWriters
  }

  async open(topics: readonly SourceTopic[]): Promise<void> {
    const { client } = this.#host.context.reader
    for (const { topic } of topics)
      if (Number.isFinite(await readTombstoneRetention(client, topic))) this.#compacted.add(topic)
  }

  /** A record replaces its key's row in other tables only if the key is known to identify one thing in the topic. */
  evictFromOthers(record: SinkRecord, cursor: Cursor, routed: readonly string[]): void {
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

  reportSkippedTombstone({ value }: SinkRecord, cursor: Cursor): void {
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
}

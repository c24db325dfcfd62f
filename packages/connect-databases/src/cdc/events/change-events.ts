import { isDeepStrictEqual } from 'node:util'
import {
  type ConnectHeader,
  type ConnectorContext,
  type ConnectSchema,
  DataError,
  type SourcePosition,
  type SourceRecordInput,
} from '@ottla/connect'
import { assert } from '@ottla/platform'
import type { RowValue } from '../../sql/row-struct.ts'
import type { CaptureSettings, CommonSettings } from './capture-settings.ts'
import type { CapturedTable } from './captured-table.ts'
import { heartbeatKeySchema, heartbeatSchema, transactionKeySchema, transactionSchema } from './envelope.ts'
import { inHashMapOrder } from './hash-map-order.ts'
import { Notifications } from './notifications.ts'
import { reportSkipped } from './skipped-changes.ts'
import type { Row } from './struct-reader.ts'
import { TableTopics } from './table-topics.ts'

/** A source record. The connector sets its offset. */
export type ChangeEvent = SourceRecordInput & { key: RowValue | null; sourceOffset: SourcePosition | null }

export interface RowChange<Cell = string> {
  readonly kind: 'c' | 'u' | 'd'
  readonly before: Row<Cell> | undefined
  readonly after: Row<Cell> | undefined
}

/** Where in the log or the snapshot an event comes from. */
export interface Origin {
  /** The value of the envelope's `source` field. Several events may share it. */
  readonly source: RowValue
  /** The `id` of the envelope's `transaction` field. It is used only between `begin` and `end`. */
  readonly transactionId?: string | undefined
}

interface Content {
  readonly op: string
  readonly key: RowValue | null
  readonly before: RowValue | null
  readonly after: RowValue | null
}

type EventSettings = CommonSettings & Partial<CaptureSettings>

/** Completes the new row of an update. The log may have an unchanged large value only in the old row. */
export function withOldCells<Cell>(after: Row<Cell>, before: Row<Cell> | undefined): Row<Cell> {
  if (before === undefined || !after.includes(undefined)) return after
  return after.map((cell, index) => (cell === undefined ? before[index] : cell))
}

/** Builds records in Debezium's format from snapshot rows and changes. */
export class ChangeEvents {
  readonly partition: SourcePosition
  readonly topics: TableTopics
  readonly notifications: Notifications
  readonly #settings: EventSettings
  readonly #context: ConnectorContext
  readonly #skipped: ReadonlySet<string>
  /** The number of events in the open transaction, in total and for each table. */
  #transaction: { total: number; readonly byTable: Map<string, number> } | undefined
  #now = { ms: 0, ns: 0n }
  #heartbeatAtMs = 0

  constructor(settings: EventSettings, context: ConnectorContext, partitionKey = 'server') {
    this.partition = { [partitionKey]: settings['topic.prefix'] }
    this.notifications = new Notifications(settings, context)
    this.topics = new TableTopics(context, settings['topic.naming.strategy'])
    this.#settings = settings
    this.#context = context
    this.#skipped = new Set(settings['skipped.operations'])
  }

  /** Returns the event for a snapshot row, or undefined if the row is skipped because it cannot be converted. */
  ofSnapshotRow<Cell>(table: CapturedTable<Cell>, row: Row<Cell>, origin: Origin): ChangeEvent | undefined {
    try {
      const content = { op: 'r', key: table.key.read(row), before: null, after: table.rowBefore(row) }
      return this.#event(table, content, origin, [])
    } catch (error) {
      return this.#failed(table, row, error)[0]
    }
  }

  /** Returns the events for a change: none, one, or several if it has a tombstone or changes the key. */
  ofChange<Cell>(table: CapturedTable<Cell>, change: RowChange<Cell>, origin: Origin): ChangeEvent[] {
    const { kind, before, after } = change
    const row = kind === 'd' ? before : after
    assert(row !== undefined, 'a change has no row')
    try {
      if (kind === 'u' && before !== undefined) return this.#update(table, before, row, origin)
      if (this.#skipped.has(kind)) return []
      if (kind === 'd') return this.#deletion(table, row, origin, [])
      const content = { op: kind, key: table.key.read(row), before: null, after: table.rowAfter(row) }
      return [this.#event(table, content, origin, [])]
    } catch (error) {
      return this.#failed(table, row, error)
    }
  }

  ofTruncation<Cell>(table: CapturedTable<Cell>, origin: Origin): ChangeEvent[] {
    if (!this.#skipped.has('t'))
      return [this.#event(table, { op: 't', key: null, before: null, after: null }, origin, [])]
    this.#context.logger.warn(
      { topic: table.topic },
      'skipped a truncation, so copies keep their rows; skipped.operations=none sends it',
    )
    return []
  }

  /** Starts counting the events of a transaction. Returns its BEGIN record if `provide.transaction.metadata` is set. */
  begin(id: string, timeMs: number): ChangeEvent[] {
    if (!this.#settings['provide.transaction.metadata']) return []
    this.#transaction = { total: 0, byTable: new Map() }
    return [this.#boundary({ status: 'BEGIN', id, event_count: null, data_collections: null, ts_ms: timeMs })]
  }

  /** Returns the END record of the transaction that `begin` started. */
  end(id: string, timeMs: number): ChangeEvent[] {
    if (this.#transaction === undefined) return []
    const { total, byTable } = this.#transaction
    this.#transaction = undefined
    const tables = inHashMapOrder(byTable).map(([name, count]) => ({ data_collection: name, event_count: count }))
    return [this.#boundary({ status: 'END', id, event_count: total, data_collections: tables, ts_ms: timeMs })]
  }

  get isHeartbeatDue(): boolean {
    return (
      this.#settings['heartbeat.interval.ms'] > 0 && this.#context.platform.clock.monotonicMs() >= this.#heartbeatAtMs
    )
  }

  /** Returns a heartbeat record, and starts the next heartbeat interval. */
  heartbeat(sourceOffset: SourcePosition): ChangeEvent {
    const { 'topic.prefix': serverName, 'topic.heartbeat.prefix': prefix } = this.#settings
    const { clock } = this.#context.platform
    this.#heartbeatAtMs = clock.monotonicMs() + this.#settings['heartbeat.interval.ms']
    const topic = prefix + this.#settings['topic.delimiter'] + serverName
    const event = this.record(topic, [heartbeatKeySchema, { serverName }], [heartbeatSchema, { ts_ms: clock.now() }])
    return { ...event, sourceOffset }
  }

  /** Creates a record that is not a change event, such as a logical message or a schema change. */
  record(
    topic: string,
    [keySchema, key]: readonly [ConnectSchema, RowValue],
    [valueSchema, value]: readonly [ConnectSchema, RowValue],
  ): ChangeEvent {
    const sourcePartition = this.partition
    return { topic, keySchema, key, valueSchema, value, headers: [], sourcePartition, sourceOffset: null }
  }

  #boundary(value: RowValue & { id: string }): ChangeEvent {
    const { 'topic.prefix': prefix, 'topic.delimiter': delimiter, 'topic.transaction': suffix } = this.#settings
    return this.record(
      prefix + delimiter + suffix,
      [transactionKeySchema, { id: value.id }],
      [transactionSchema, value],
    )
  }

  #update<Cell>(table: CapturedTable<Cell>, before: Row<Cell>, changed: Row<Cell>, origin: Origin): ChangeEvent[] {
    const after = withOldCells(changed, before)
    const rows = { before: table.rowBefore(before), after: table.rowAfter(after) }
    if (this.#settings['skip.messages.without.change'] && isDeepStrictEqual(rows.before, rows.after)) return []
    const [oldKey, key] = [table.key.read(before), table.key.read(after)]
    const isOldKeyKnown = table.key.indexes.every((index) => before[index] !== undefined)
    if (!isOldKeyKnown || isDeepStrictEqual(oldKey, key))
      return this.#skipped.has('u') ? [] : [this.#event(table, { op: 'u', key, ...rows }, origin, [])]
    // A changed key becomes a delete and a create, so that compaction removes the old key.
    const header = (name: string, value: RowValue | null) => [{ key: name, value, schema: table.key.schema }]
    const events = this.#skipped.has('d') ? [] : this.#deletion(table, before, origin, header('__debezium.newkey', key))
    if (this.#skipped.has('c')) return events
    const content = { op: 'c', key, before: null, after: rows.after }
    return [...events, this.#event(table, content, origin, header('__debezium.oldkey', oldKey))]
  }

  #deletion<Cell>(
    table: CapturedTable<Cell>,
    before: Row<Cell>,
    origin: Origin,
    headers: readonly ConnectHeader[],
  ): ChangeEvent[] {
    const content = { op: 'd', key: table.key.read(before), before: table.rowBefore(before), after: null }
    const event = this.#event(table, content, origin, headers)
    if (!this.#settings['tombstones.on.delete']) return [event]
    return [event, { ...event, valueSchema: null, value: null, headers: [...headers] }]
  }

  #event<Cell>(
    table: CapturedTable<Cell>,
    { op, key, before, after }: Content,
    { source, transactionId }: Origin,
    headers: readonly ConnectHeader[],
  ): ChangeEvent {
    const nowMs = this.#context.platform.clock.now()
    if (nowMs !== this.#now.ms) this.#now = { ms: nowMs, ns: BigInt(nowMs) * 1_000_000n }
    const transaction = transactionId === undefined ? null : this.count(table.name, transactionId)
    return {
      topic: this.topics.claim(table.topic, table.definition),
      keySchema: key === null ? null : table.key.schema,
      key,
      valueSchema: table.valueSchema,
      value: { before, after, source, transaction, op, ts_ms: nowMs, ts_us: nowMs * 1000, ts_ns: this.#now.ns },
      headers: table.headers.length === 0 ? headers : [...headers, ...table.headers],
      sourcePartition: this.partition,
      sourceOffset: null,
    }
  }

  /** Counts an event of the open transaction, and returns its `transaction` field. */
  count(table: string, id: string): RowValue | null {
    const transaction = this.#transaction
    if (transaction === undefined) return null
    const order = (transaction.byTable.get(table) ?? 0) + 1
    transaction.byTable.set(table, order)
    return { id, total_order: ++transaction.total, data_collection_order: order }
  }

  #failed<Cell>(table: CapturedTable<Cell>, row: Row<Cell>, cause: unknown): ChangeEvent[] {
    if (!(cause instanceof DataError)) throw cause
    return this.skipOrFail(new DataError(`${table.describe(row)} cannot be read: ${cause.message}`), table.name)
  }

  /** Applies `event.processing.failure.handling.mode` to a change that cannot be converted. With `table`, a skip is a gap. */
  skipOrFail(error: DataError, table?: string): ChangeEvent[] {
    const mode = this.#settings['event.processing.failure.handling.mode']
    if (mode === 'fail') throw error
    this.#context.logger[mode === 'warn' ? 'warn' : 'debug']({ error }, 'skipped a change')
    if (table !== undefined) reportSkipped(this.#context, table, error.message)
    return []
  }
}

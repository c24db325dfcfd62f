import {
  type ConnectHeader,
  DataError,
  int64,
  type SourceContext,
  type SourcePosition,
  type SourceRecordInput,
} from '@ottla/connect'
import type { RowValue } from '../../sql/row-struct.ts'
import type { CapturedTable } from './captured-table.ts'
import { type CdcSettings, DEBEZIUM_VERSION } from './cdc-settings.ts'
import { heartbeatKeySchema, heartbeatSchema } from './envelope.ts'
import type { RowChange, Tuple } from './pgoutput.ts'

/** The position in the WAL or the snapshot from which an event comes. */
export interface Origin {
  readonly snapshot: 'true' | 'last' | 'false'
  readonly timeUs: number
  readonly transactionId: number | null
  readonly lsn: bigint
  /** The end LSN of the previous transaction. */
  readonly previousLsn: bigint | undefined
}

/** A source record whose offset is set later. */
export type ChangeEvent = SourceRecordInput & { sourceOffset: SourcePosition | null }

type Content = { readonly op: string } & Partial<Record<'key' | 'before' | 'after', RowValue | null>>

const NO_HEADERS: readonly ConnectHeader[] = []

/** Builds records in Debezium's envelope format from snapshot rows and changes. */
export class ChangeEvents {
  readonly partition: SourcePosition
  readonly #settings: CdcSettings
  readonly #context: SourceContext

  constructor(settings: CdcSettings, context: SourceContext) {
    this.partition = { server: settings['topic.prefix'] }
    this.#settings = settings
    this.#context = context
  }

  ofSnapshotRow(table: CapturedTable, row: Tuple, origin: Origin): ChangeEvent[] {
    try {
      return [this.#event(table, { op: 'r', key: table.key(row), after: table.rowAfter(row) }, origin)]
    } catch (error) {
      return this.#failed(table, row, error)
    }
  }

  ofChange(table: CapturedTable, change: RowChange, origin: Origin): ChangeEvent[] {
    if (this.#settings['skipped.operations'].includes(change.kind)) return []
    const before = change.before && table.knownPart(change.before)
    // An unchanged TOAST value is present only in the old row.
    const after =
      before === undefined
        ? change.after
        : change.after?.map((cell, index) => (cell === undefined ? before[index] : cell))
    try {
      if (after === undefined) return this.#deletion(table, before!, origin)
      if (before !== undefined && table.isKeyChanged(before, after)) return this.#move(table, before, after, origin)
      const rows = { before: before === undefined ? null : table.rowBefore(before), after: table.rowAfter(after) }
      return [this.#event(table, { op: change.kind, key: table.key(after), ...rows }, origin)]
    } catch (error) {
      return this.#failed(table, after ?? before!, error)
    }
  }

  ofTruncation(table: CapturedTable, origin: Origin): ChangeEvent[] {
    return this.#settings['skipped.operations'].includes('t') ? [] : [this.#event(table, { op: 't' }, origin)]
  }

  heartbeat(sourceOffset: SourcePosition): ChangeEvent {
    const { 'topic.prefix': serverName, 'topic.heartbeat.prefix': prefix } = this.#settings
    return {
      topic: `${prefix}.${serverName}`,
      keySchema: heartbeatKeySchema,
      key: { serverName },
      valueSchema: heartbeatSchema,
      value: { ts_ms: this.#context.platform.clock.now() },
      sourcePartition: this.partition,
      sourceOffset,
    }
  }

  /** Emits a key change as a delete with the old key, followed by a create with the new key. */
  #move(table: CapturedTable, before: Tuple, after: Tuple, origin: Origin): ChangeEvent[] {
    const header = (key: string, tuple: Tuple) => [{ key, value: table.key(tuple), schema: table.keySchema }]
    const content = { op: 'c', key: table.key(after), after: table.rowAfter(after) }
    return [
      ...this.#deletion(table, before, origin, header('__debezium.newkey', after)),
      this.#event(table, content, origin, header('__debezium.oldkey', before)),
    ]
  }

  #deletion(table: CapturedTable, before: Tuple, origin: Origin, headers = NO_HEADERS): ChangeEvent[] {
    const event = this.#event(
      table,
      { op: 'd', key: table.key(before), before: table.rowBefore(before) },
      origin,
      headers,
    )
    // Skip the tombstone if there is no key: it would delete nothing, and a compacted topic would reject it.
    const hasTombstone = this.#settings['tombstones.on.delete'] && event.key !== null
    return hasTombstone ? [event, { ...event, valueSchema: null, value: null }] : [event]
  }

  #event(table: CapturedTable, content: Content, origin: Origin, headers = NO_HEADERS): ChangeEvent {
    const { op, key = null, before = null, after = null } = content
    const { timeUs, lsn, previousLsn } = origin
    const nowMs = this.#context.platform.clock.now()
    const source = {
      version: DEBEZIUM_VERSION,
      connector: 'postgresql',
      name: this.#settings['topic.prefix'],
      ts_ms: Math.floor(timeUs / 1000),
      snapshot: origin.snapshot,
      db: this.#settings['database.dbname'],
      sequence: `[${previousLsn === undefined ? null : `"${previousLsn}"`},"${lsn}"]`,
      ts_us: timeUs,
      ts_ns: BigInt(timeUs) * 1000n,
      schema: table.relation.schema,
      table: table.relation.name,
      txId: origin.transactionId,
      lsn: int64(lsn),
      xmin: null,
    }
    return {
      topic: table.topic,
      keySchema: key === null ? null : table.keySchema,
      key,
      valueSchema: table.valueSchema,
      value: {
        before,
        after,
        source,
        transaction: null,
        op,
        ts_ms: nowMs,
        ts_us: nowMs * 1000,
        ts_ns: BigInt(nowMs) * 1_000_000n,
      },
      headers,
      sourcePartition: this.partition,
      sourceOffset: null,
    }
  }

  #failed(table: CapturedTable, tuple: Tuple, cause: unknown): [] {
    if (!(cause instanceof DataError)) throw cause
    const error = new DataError(`${table.describe(tuple)} cannot be read: ${cause.message}`)
    const mode = this.#settings['event.processing.failure.handling.mode']
    if (mode === 'fail') throw error
    this.#context.logger[mode === 'warn' ? 'warn' : 'debug']({ error }, 'skipped a change')
    return []
  }
}

import type { ConnectValue, SourcePosition } from '@ottla/connect'
import { assert } from '@ottla/platform'
import type { BinlogEvent } from './binlog/binlog-events.ts'
import { type Gtid, GtidSet } from './binlog/gtid-set.ts'
import { type BinlogOffset, formatBinlogOffset } from './binlog-offset.ts'

interface Transaction {
  /** The offset of the transaction's start. */
  readonly offset: SourcePosition
  /** The index of the current event. The event that begins the transaction has the index 0. */
  index: number
  /** The events and rows that were written before a restart. */
  writtenEvents: number
  writtenRows: number
}

/** Tracks the position in the binlog. It creates offsets, and recognizes the events that a stored offset covers. */
export class BinlogProgress {
  /** The GTID of the current transaction or statement. */
  gtid: Gtid | undefined
  /** The transactions before the current one, if they are known. */
  gtids: GtidSet | undefined
  readonly #stored: BinlogOffset
  readonly #isMariadb: boolean
  readonly #countsAnnotations: boolean
  #transaction: Transaction | undefined
  /** The position after the last complete transaction or statement. */
  #boundary: { readonly file: string; readonly position: number; readonly timeSeconds: number } | undefined

  constructor(stored: BinlogOffset, options: { readonly isMariadb: boolean; readonly countsAnnotations: boolean }) {
    this.#stored = stored
    this.#isMariadb = options.isMariadb
    this.#countsAnnotations = options.countsAnnotations
    this.gtids = stored.gtids && GtidSet.parse(stored.gtids.toString())
  }

  get isInTransaction(): boolean {
    return this.#transaction !== undefined
  }

  /** The offset after everything that has been read, or undefined inside a transaction and before the first one ends. */
  get boundaryOffset(): SourcePosition | undefined {
    if (this.#boundary === undefined || this.#transaction !== undefined) return undefined
    return formatBinlogOffset({ ...this.#boundary, gtids: this.gtids }, this.#boundary.timeSeconds)
  }

  begin(file: string, { start, timestampSeconds }: BinlogEvent): void {
    const stored = this.#stored
    const offset = formatBinlogOffset({ file, position: start, gtids: this.gtids }, timestampSeconds)
    // On another server the position differs, and so may the events. The transaction is then repeated as a whole.
    const isResumed = file === stored.file && start === stored.position && stored.event > 0
    this.#transaction = {
      offset: this.#countsAnnotations ? { ...offset, annotate_rows: true } : offset,
      index: 0,
      writtenEvents: isResumed ? stored.event : 0,
      writtenRows: isResumed ? stored.row : 0,
    }
  }

  /** Counts an event of the current transaction. */
  count(): void {
    if (this.#transaction !== undefined) this.#transaction.index += 1
  }

  /** Moves past the end of a transaction, of a statement outside a transaction, or of an event between them. */
  complete(file: string, position: number, timeSeconds: number): void {
    if (this.gtid !== undefined) this.gtids?.add(this.gtid)
    this.gtid = undefined
    this.#transaction = undefined
    this.#boundary = { file, position, timeSeconds: timeSeconds || (this.#boundary?.timeSeconds ?? 0) }
  }

  /** Returns how many rows of the current event were written before a restart. Infinity means the whole event. */
  writtenRows(file: string, { end }: BinlogEvent): number {
    const stored = this.#stored
    const transaction = this.#transaction
    if (transaction !== undefined && transaction.writtenEvents > 0) {
      const ahead = transaction.index - transaction.writtenEvents
      return ahead < 0 ? Number.POSITIVE_INFINITY : ahead === 0 ? transaction.writtenRows : 0
    }
    if (file !== stored.file || end > stored.position) return 0
    // With GTIDs, only Debezium's offset for DDL covers an event that is read again: its GTIDs lack the statement's own.
    if (stored.gtids !== undefined) return transaction === undefined && end === stored.position ? Infinity : 0
    // On MariaDB, the offset of Debezium's MySQL connector is the end of a rows event, with the rows written of that event.
    return this.#isMariadb && end === stored.position && stored.row > 0 ? stored.row : Number.POSITIVE_INFINITY
  }

  /** Whether Debezium stored its offset with the END record of the current transaction, whose last event this is. */
  get isEndWritten(): boolean {
    const transaction = this.#transaction
    return this.#stored.hasTransactionId && transaction?.index === transaction?.writtenEvents && this.#stored.row === 0
  }

  /** Returns the offset after `row` rows of the current event. */
  rowOffset({ serverId }: BinlogEvent, row: number): SourcePosition {
    assert(this.#transaction !== undefined, 'a row is outside a transaction')
    const { offset, index: event } = this.#transaction
    const { ts_sec, file, pos, gtids } = offset
    // This runs for each row, and an object literal is many times faster than a spread with further properties.
    const result: Record<string, ConnectValue> = { ts_sec, file, pos, row, server_id: serverId, event }
    if (gtids !== undefined) result.gtids = gtids
    if (this.#countsAnnotations) result.annotate_rows = true
    return result
  }

  /** Returns the offset before the current event, or after it. */
  eventOffset(file: string, event: BinlogEvent, isAfter: boolean): SourcePosition {
    const { serverId, start, timestampSeconds } = event
    if (this.#transaction === undefined)
      return formatBinlogOffset(
        { file, position: this.#groupStart(file) ?? start, gtids: this.gtids },
        timestampSeconds,
      )
    return { ...this.#transaction.offset, server_id: serverId, event: this.#transaction.index + Number(isAfter) }
  }

  /** Returns the position that Debezium stores in the history for the current statement. */
  historyPosition(file: string, event: BinlogEvent): SourcePosition {
    if (this.#transaction !== undefined) return this.eventOffset(file, event, false)
    const { end, timestampSeconds, serverId } = event
    return { ...formatBinlogOffset({ file, position: end, gtids: this.gtids }, timestampSeconds), server_id: serverId }
  }

  #groupStart(file: string): number | undefined {
    return this.#boundary?.file === file ? this.#boundary.position : undefined
  }
}

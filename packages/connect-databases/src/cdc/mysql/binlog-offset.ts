import { ConnectError, type SourcePosition } from '@ottla/connect'
import { GtidSet } from './binlog/gtid-set.ts'
import type { LogPosition } from './server/server-state.ts'

/**
 * A stored offset, or the position of a record in the schema history. Inside a transaction, the position is that of the
 * transaction's start, and `event` and `row` count what has been written since then.
 */
export interface BinlogOffset extends LogPosition {
  /** The number of the transaction's events that are complete. The event that begins the transaction is the first. */
  readonly event: number
  /** The number of rows that are complete in the event after those. */
  readonly row: number
  readonly isInSnapshot: boolean
  /** Whether `event` includes MariaDB's events with the text of statements. */
  readonly countsAnnotations: boolean
  /** Whether Debezium stored the offset together with its transaction counters. */
  readonly hasTransactionId: boolean
}

/** Parses an offset of Debezium 2 or 3, which is also the format that this connector writes. */
export function parseBinlogOffset(stored: SourcePosition): BinlogOffset {
  const count = (name: string, fallback?: number) => {
    const value = Number(stored[name] ?? fallback)
    if (Number.isSafeInteger(value) && value >= 0) return value
    throw new ConnectError(`the offset needs a non-negative integer as ${name}`)
  }
  const { file, gtids, snapshot } = stored
  if (typeof file !== 'string') throw new ConnectError('the offset needs the name of a binlog file as file')
  return {
    file,
    position: count('pos'),
    gtids: typeof gtids === 'string' && gtids !== '' ? GtidSet.parse(gtids) : undefined,
    event: count('event', 0),
    row: count('row', 0),
    isInSnapshot: [true, 'true', 'INITIAL'].some((mark) => mark === snapshot) && stored.snapshot_completed !== true,
    countsAnnotations: stored.annotate_rows === true,
    hasTransactionId: typeof stored.transaction_id === 'string',
  }
}

export function formatBinlogOffset({ file, position, gtids }: LogPosition, timeSeconds: number): SourcePosition {
  const offset = { ts_sec: timeSeconds, file, pos: position }
  return gtids === undefined || gtids.isEmpty ? offset : { ...offset, gtids: gtids.toString() }
}

/**
 * Whether a record of the schema history is older than `offset`, so that the binlog will not deliver its statement again.
 * A record has the position of its statement's end, but its GTIDs do not include the statement's own.
 */
export function precedes(record: BinlogOffset, offset: LogPosition): boolean {
  if (offset.gtids !== undefined) {
    if (record.gtids === undefined) return true
    return offset.gtids.includes(record.gtids) && (record.isInSnapshot || !record.gtids.includes(offset.gtids))
  }
  const fileNumber = (file: string) => Number(file.slice(file.lastIndexOf('.') + 1))
  const distance = fileNumber(offset.file) - fileNumber(record.file) || offset.position - record.position
  return distance > 0 || (distance === 0 && record.event === 0)
}

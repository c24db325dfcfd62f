import { ConnectError, type SourcePosition } from '@ottla/connect'

export type RecordFormat = 'debezium' | 'legacy'

/** A stored source offset. It uses Debezium's field names, and Debezium's offsets can be read too. */
export interface CdcOffset {
  /** All fields of the offset, including those of signals. */
  readonly stored: SourcePosition
  readonly isInSnapshot: boolean
  /**
   * All transactions that committed before this LSN have been delivered. 0 means: start at the replication slot's
   * position.
   */
  readonly commitLsn: bigint
  readonly partial: PartialTransaction | undefined
  /** The transactions that committed before this LSN are in the snapshot too. It is 0 if the stream repeats none. */
  readonly snapshotLsn: bigint
  readonly format: RecordFormat
  /**
   * Whether the writer of the offset never advanced the slot beyond it. Debezium and earlier Ottla releases do so while
   * no captured table changes.
   */
  readonly boundsSlot: boolean
}

/** All changes of a transaction before `lsn` have been delivered, and so have the first `count` records at `lsn`. */
export interface PartialTransaction {
  readonly lsn: bigint
  readonly count: number
  /** The transaction's ID, in an offset from Debezium. Otherwise the transaction is the one that commits at `commitLsn`. */
  readonly id?: number
}

const NUMBERS = ['lsn', 'lsn_commit', 'lsn_records', 'snapshot_lsn']

export function parseCdcOffset(stored: SourcePosition): CdcOffset {
  const [lsn = 0n, commitLsn = 0n, count = 0n, snapshotLsn = 0n] = NUMBERS.map((name) => {
    const value = stored[name] ?? 0
    if ((typeof value === 'bigint' || Number.isSafeInteger(value)) && (value as number) >= 0)
      return BigInt(value as number)
    throw new ConnectError(`${name} of an offset has to be a non-negative integer`)
  })
  const isInitial = Boolean(stored.snapshot) && stored.snapshot !== 'BLOCKING' && stored.snapshot !== 'INCREMENTAL'
  return {
    stored,
    isInSnapshot: isInitial && stored.last_snapshot_record !== true && stored.snapshot_completed !== true,
    commitLsn,
    partial: count === 0n ? partialOfDebezium(stored, lsn) : { lsn, count: Number(count) },
    snapshotLsn,
    format: formatOf(stored),
    boundsSlot: stored.record_format !== undefined && commitLsn > 0n,
  }
}

/**
 * Debezium stores the position of its last change, but not how many records it wrote for that change. It wrote at least
 * one, so only the first record is skipped.
 */
function partialOfDebezium({ txId, messageType }: SourcePosition, lsn: bigint): PartialTransaction | undefined {
  const isChange = ['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'MESSAGE'].includes(String(messageType))
  return isChange && typeof txId === 'number' ? { lsn, count: 1, id: txId } : undefined
}

/** Earlier Ottla releases wrote three kinds of offsets, without `record_format`. Debezium writes none of these shapes. */
function formatOf(stored: SourcePosition): RecordFormat {
  const { record_format: format } = stored
  if (format === 'debezium' || format === 'legacy') return format
  if (format !== undefined) throw new ConnectError('record_format of an offset has to be debezium or legacy')
  const shape = Object.keys(stored).sort().join()
  const isLegacy =
    'lsn_records' in stored || ['lsn,lsn_commit', 'last_snapshot_record,lsn,snapshot,ts_usec'].includes(shape)
  return isLegacy ? 'legacy' : 'debezium'
}

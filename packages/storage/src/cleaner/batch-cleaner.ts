import { DECOMPRESSED_BYTES_MAX, DecompressionError } from '@ottla/protocol/compression'
import { type BatchView, CorruptBatchError, RecordCursor } from '@ottla/protocol/record'
import { compareInt64 } from '../indexes/time-index.ts'
import { type LegacyRecord, writeEmpty, writeKept, writeKeptWithHorizon, writeLegacy } from './batch-rewrite.ts'
import type { KeyList } from './key-list.ts'
import { isLastRecord } from './last-records.ts'
import type { OffsetMap } from './offset-map.ts'
import type { OutputBytes } from './output-bytes.ts'
import { type Fate, type KeyedRecord, RecordNotes } from './record-notes.ts'
import type { TransactionWalk } from './transaction-walk.ts'

/** The parameters that apply to all batches of the segment being cleaned. */
export interface CleaningRules {
  readonly nowMs: number
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number
  /** Whether to retain tombstones of magic 0 and 1, which have no delete horizon. */
  readonly keepsLegacyDeletes: boolean
  /** Whether to retain all tombstones and markers, because a replica may not have them yet. */
  readonly keepsAllDeletes?: boolean
  /** The batch that ends here is always retained, so that consumers reach this offset. It is -1 if none must be. */
  readonly endOffset: number
  /** Each producer's last batch, as packed by `packLastRecords`. */
  readonly lastRecords: Float64Array
}

export interface CleaningStats {
  recordsRead: number
  recordsKept: number
  /** The number of keyless records, which compaction drops. */
  recordsWithoutKey: number
}

/** The cleaner's decision about a batch, based only on its header. */
interface Verdict {
  /** Whether all of the batch's records are dropped. */
  readonly isDiscarded: boolean
  /** Whether the batch is the marker of a transaction with no remaining records. */
  readonly isSpentMarker: boolean
  /** Whether the header is retained even if no records are. */
  readonly staysEmpty: boolean
}

/**
 * Copies batches and omits what compaction removes: records with a newer record for the same key, tombstones and
 * transaction markers past their delete horizon, and records of aborted transactions.
 */
export class BatchCleaner {
  readonly stats: CleaningStats = { recordsRead: 0, recordsKept: 0, recordsWithoutKey: 0 }
  readonly #rules: CleaningRules
  readonly #map: OffsetMap
  readonly #transactions: TransactionWalk
  readonly #out: OutputBytes
  readonly #notes = new RecordNotes()
  #runs = new Int32Array(64)

  constructor(rules: CleaningRules, map: OffsetMap, transactions: TransactionWalk, out: OutputBytes) {
    this.#rules = rules
    this.#map = map
    this.#transactions = transactions
    this.#out = out
  }

  /** Appends the retained part of the batch, if any, to the output. */
  clean(batch: BatchView): void {
    const verdict = this.#judge(batch)
    if (verdict.isDiscarded) {
      verifyCrc(batch)
      if (batch.recordCount > 0) this.stats.recordsRead += batch.recordCount
      // The legacy formats have no empty batches, and no producer state that would need one.
      if (verdict.staysEmpty && batch.magic === 2) writeEmpty(batch, this.#out)
    } else if (batch.magic === 2) {
      this.#filter(batch, verdict)
    } else {
      this.#filterLegacy(batch)
    }
  }

  #judge(batch: BatchView): Verdict {
    const { endOffset, lastRecords } = this.#rules
    const staysEmpty = isLastRecord(lastRecords, batch) || batch.lastOffset + 1 === endOffset
    if (!batch.isControl) {
      return { isDiscarded: this.#transactions.isAborted(batch), isSpentMarker: false, staysEmpty }
    }
    const isSpentMarker = this.#transactions.isEmptyTransactionMarker(batch)
    return { isDiscarded: isSpentMarker && !this.#keepsDeletes(batch), isSpentMarker, staysEmpty }
  }

  #keepsDeletes({ deleteHorizonMs }: BatchView): boolean {
    const { nowMs, keepsAllDeletes } = this.#rules
    return keepsAllDeletes === true || deleteHorizonMs === undefined || nowMs < deleteHorizonMs
  }

  #filter(batch: BatchView, verdict: Verdict): void {
    const { nowMs, deleteRetentionMs } = this.#rules
    const { isControl, deleteHorizonMs } = batch
    const keepsDeletes = this.#keepsDeletes(batch)
    const records = recordsOf(batch)
    const notes = this.#notes
    const first = records.position
    notes.clear()
    while (records.moveNext()) notes.add(records, records.position, isControl ? 'stays' : this.#fateOf(records))
    this.#map.getAll(notes.keys)

    const { ends, highs, lows, count: readCount } = notes
    let runs = this.#runs
    let runCount = 0
    let recordCount = 0
    let hasTombstone = false
    let maxHigh = -1
    let maxLow = -1
    let end = first
    for (let index = 0; index < readCount; index += 1) {
      const start = end
      end = ends[index]!
      if (!notes.stays(index, keepsDeletes)) continue
      if (recordCount === 0 || runs[runCount * 2 - 1] !== start) {
        if (runCount * 2 === runs.length) {
          runs = new Int32Array(runs.length * 2)
          runs.set(this.#runs)
          this.#runs = runs
        }
        runs[runCount * 2] = start
        runCount += 1
      }
      runs[runCount * 2 - 1] = end
      recordCount += 1
      if (notes.isTombstone(index)) hasTombstone = true
      if (compareInt64(highs[index]!, lows[index]!, maxHigh, maxLow) > 0) {
        maxHigh = highs[index]!
        maxLow = lows[index]!
      }
    }
    this.stats.recordsRead += readCount
    this.stats.recordsKept += recordCount
    if (recordCount === 0) {
      verifyCrc(batch)
      if (verdict.staysEmpty) writeEmpty(batch, this.#out)
      return
    }
    const needsHorizon = deleteHorizonMs === undefined && (hasTombstone || verdict.isSpentMarker)
    if (recordCount === readCount && !needsHorizon && !batch.hasLinkedBlocks) {
      this.#out.append(batch.batchBytes)
      return
    }
    verifyCrc(batch)
    const kept = { bytes: records.bytes, runs, runCount, recordCount, maxHigh, maxLow }
    if (needsHorizon) {
      const again = { records: recordsOf(batch), out: this.#out }
      writeKeptWithHorizon(batch, kept, nowMs + deleteRetentionMs, again)
    } else {
      writeKept(batch, kept, this.#out)
    }
  }

  #filterLegacy(batch: BatchView): void {
    const records = batch.decodedRecordsSync(DECOMPRESSED_BYTES_MAX) as KeyedRecord
    const notes = this.#notes
    const read: LegacyRecord[] = []
    notes.clear()
    while (records.moveNext()) {
      notes.add(records, 0, this.#fateOf(records))
      const { offset, timestampHigh, timestampLow, key, value } = records
      read.push({ offset, timestampHigh, timestampLow, key, value })
    }
    this.#map.getAll(notes.keys)
    const kept = read.filter((_, index) => notes.stays(index, this.#rules.keepsLegacyDeletes))
    const readCount = read.length
    this.stats.recordsRead += readCount
    this.stats.recordsKept += kept.length
    if (kept.length > 0 && kept.length === readCount) {
      this.#out.append(batch.batchBytes)
      return
    }
    verifyCrc(batch)
    if (kept.length > 0) writeLegacy(batch, kept, this.#out)
  }

  #fateOf(record: KeyedRecord): Fate {
    // The offset map does not cover this record.
    if (record.offset > this.#map.latestOffset) return 'stays'
    if (record.keySize >= 0) return 'by key'
    this.stats.recordsWithoutKey += 1
    return 'goes'
  }
}

/** Adds a batch's keys to the offset map, and returns false if the map is full. `keys` is scratch space. */
export function indexKeys(batch: BatchView, map: OffsetMap, startOffset: number, keys: KeyList): boolean {
  const records = batch.decodedRecordsSync(DECOMPRESSED_BYTES_MAX) as KeyedRecord
  keys.clear()
  while (records.moveNext()) {
    const { keySize, keyPosition, offset } = records
    if (keySize >= 0 && offset >= startOffset) keys.add(records.bytes, keyPosition, keyPosition + keySize, offset)
  }
  return map.putAll(keys)
}

function recordsOf(batch: BatchView): RecordCursor {
  const records = batch.decodedRecordsSync(DECOMPRESSED_BYTES_MAX)
  if (!(records instanceof RecordCursor))
    throw new CorruptBatchError('bad-magic', batch.position, 'Expected a batch with magic 2')
  return records
}

/** Whether an error means that the log's data is corrupt. */
export function isDamage(error: unknown): boolean {
  if (error instanceof CorruptBatchError || error instanceof DecompressionError) return true
  // Errors from a worker thread lose their class but keep their name.
  return error instanceof Error && (error.name === 'CorruptBatchError' || error.name === 'DecompressionError')
}

/** Call this before a batch loses records or gets a new CRC. A damaged key can look like one with a newer value. */
function verifyCrc(batch: BatchView): void {
  if (!batch.isCrcValid()) throw new CorruptBatchError('bad-crc', batch.position, 'Wrong checksum')
}

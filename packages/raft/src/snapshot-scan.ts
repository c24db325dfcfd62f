import { pushAll } from '@ottla/platform'
import { Reader } from '@ottla/protocol'
import { type BatchView, batches, CorruptBatchError, controlRecordType } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import type { QuorumChange } from './core/records.ts'
import { quorumChangesIn } from './quorum-records.ts'

/**
 * The maximum batch size in a snapshot; no node writes larger batches. Without the limit, a corrupt length field could
 * make the scan buffer an unbounded amount of data.
 */
const BATCH_BYTES_MAX = 16 * 1024 * 1024

/** Validates a snapshot chunk by chunk as it arrives, so that a corrupt snapshot never replaces the log. */
export class SnapshotScan {
  /** The start of a batch that continues in the next chunk. */
  #rest: Uint8Array = new Uint8Array(0)
  #hasHeader = false
  #hasFooter = false
  readonly #changes: QuorumChange[] = []

  /** Validates the next chunk. Throws a `CorruptBatchError` if it is corrupt. */
  push(part: Uint8Array): void {
    const bytes = this.#rest.length === 0 ? part : joined(this.#rest, part)
    let position = 0
    for (const batch of batches(bytes, { batchBytesMax: BATCH_BYTES_MAX })) {
      this.#take(batch)
      position = batch.position + batch.sizeBytes
    }
    this.#rest = bytes.slice(position)
  }

  /**
   * Ends the scan and returns the quorum changes in the snapshot, which ends at `endOffset`. Throws a
   * `CorruptBatchError` if the snapshot is incomplete.
   */
  finish(endOffset: number): readonly QuorumChange[] {
    if (this.#rest.length > 0 || !this.#hasFooter)
      throw new CorruptBatchError('truncated', 0, 'The snapshot has no footer')
    return this.#changes.map((change) => ({ ...change, offset: endOffset - 1 }))
  }

  #take(batch: BatchView): void {
    if (batch.magic !== 2)
      throw new CorruptBatchError('bad-magic', batch.position, `A snapshot batch has magic ${batch.magic}`)
    if (!batch.isCrcValid())
      throw new CorruptBatchError('bad-crc', batch.position, 'A snapshot batch has a wrong checksum')
    if (this.#hasFooter)
      throw new CorruptBatchError('trailing-bytes', batch.position, 'The snapshot has a batch after the footer')
    pushAll(this.#changes, quorumChangesIn(batch))
    if (batch.isControl) for (const { key, value } of batch.records()) this.#takeControl(key, value)
    if (!this.#hasHeader)
      throw new CorruptBatchError('bad-control-record', batch.position, 'The snapshot has no header')
  }

  #takeControl(key: Uint8Array | null, value: Uint8Array | null): void {
    if (value === null) throw new CorruptBatchError('bad-control-record', 0, 'A control record has no value')
    switch (controlRecordType(key)) {
      case 'SNAPSHOT_HEADER':
        snapshotHeaderRecord.read(new Reader(value), 0)
        this.#hasHeader = true
        return
      case 'SNAPSHOT_FOOTER':
        snapshotFooterRecord.read(new Reader(value), 0)
        this.#hasFooter = true
        return
      default:
        return
    }
  }
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(first.length + second.length)
  bytes.set(first)
  bytes.set(second, first.length)
  return bytes
}

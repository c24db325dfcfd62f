import type { SnapshotId } from '@ottla/storage'
import { type ImagePosition, MetadataDelta } from '../image/delta.ts'
import { EMPTY_IMAGE, type MetadataImage } from '../image/image.ts'
import { MetadataError } from '../records/errors.ts'
import type { MetadataRecord } from '../records/record.ts'
import type { MetadataLog } from './metadata-log.ts'
import { decodeBatches } from './record-batch.ts'
import { decodeSnapshot } from './snapshot.ts'

export interface Replayed {
  readonly image: MetadataImage
  /** Whether the log contains, or once contained, any metadata record. Control records do not count. */
  readonly hasRecords: boolean
  /** Whether a metadata transaction has begun but not ended or aborted. Its records are not in the image. */
  readonly hasOpenTransaction: boolean
  /** The records of the open metadata transaction, if any. */
  readonly openTransaction: readonly MetadataRecord[] | undefined
  /** The snapshot from which the replay started. */
  readonly snapshot: SnapshotId | undefined
  /** The size of the log batches that were replayed after the snapshot. */
  readonly bytesSinceSnapshot: number
  /** Newer snapshots that were skipped because they are corrupt, with their errors. */
  readonly damaged: readonly DamagedSnapshot[]
}

export interface DamagedSnapshot {
  readonly id: SnapshotId
  readonly error: MetadataError
}

/** The part of `MetadataLog` that a replay needs. */
export type ReadableMetadataLog = Pick<
  MetadataLog,
  'startOffset' | 'endOffset' | 'fileOf' | 'read' | 'listSnapshots' | 'readSnapshot'
>

/**
 * Builds an image from the newest valid snapshot and the log after it. The log before the snapshot is not read and need
 * not exist.
 */
export async function replayLog(log: ReadableMetadataLog): Promise<Replayed> {
  const { base, snapshot, damaged } = await newestImage(log)
  const from = base.offset + 1
  if (log.startOffset > from) {
    const reasons = damaged.map(({ id, error }) => `; the one at ${id.offset} cannot be used: ${error.message}`)
    throw new MetadataError(
      'inconsistent',
      `the log begins at offset ${log.startOffset}, in ${log.fileOf(log.startOffset)}, and there is no ` +
        `snapshot of the earlier records${reasons.join('')}. ${REMEDY}`,
    )
  }
  if (log.endOffset < from) {
    throw new MetadataError('inconsistent', `the log ends at offset ${log.endOffset}, before its snapshot at ${from}`)
  }
  const replay = new Replay(base)
  for await (const bytes of log.read(from)) {
    try {
      replay.add(bytes)
    } catch (cause) {
      if (!(cause instanceof MetadataError) || cause.kind !== 'damaged') throw cause
      throw new MetadataError('damaged', describeDamage(log.fileOf(replay.nextOffset), cause), { cause })
    }
  }
  return { ...replay.result(), snapshot, damaged }
}

const REMEDY =
  'Restore the metadata directory from a backup, or copy it from another controller. ' +
  'If this is the only controller, then run "ottla quorum recover"'

/** Describes a corruption for the operator: the file, and how to inspect and repair it. */
function describeDamage(file: string, { detail }: MetadataError): string {
  return (
    `${detail} in ${file}. ${REMEDY}; "ottla dump-log --cluster-metadata-decoder --files ${file}" shows its ` +
    'contents'
  )
}

async function newestImage(
  log: ReadableMetadataLog,
): Promise<{ base: MetadataImage; snapshot: SnapshotId | undefined; damaged: DamagedSnapshot[] }> {
  const damaged: DamagedSnapshot[] = []
  const newestFirst = [...(await log.listSnapshots())].reverse()
  for (const id of newestFirst) {
    // This snapshot and all older ones are useless, because the log no longer has the records that follow them.
    if (id.offset < log.startOffset) break
    const bytes = await log.readSnapshot(id)
    try {
      return { base: decodeSnapshot(bytes, { offset: id.offset - 1, epoch: id.epoch }), snapshot: id, damaged }
    } catch (error) {
      // An unknown record type or version comes from a newer release. An older snapshot would not help, because the log
      // has the same records.
      if (!(error instanceof MetadataError) || error.kind === 'unknown') throw error
      damaged.push({ id, error })
    }
  }
  return { base: EMPTY_IMAGE, snapshot: undefined, damaged }
}

/** Applies batches to a delta, and holds back the records of a metadata transaction until it ends. */
export class Replay {
  readonly delta: MetadataDelta
  #position: ImagePosition
  #hasRecords: boolean
  #transaction: MetadataRecord[] | undefined
  #sizeBytes = 0

  /** `openTransaction` holds the records of a transaction that was still open at the end of `base`. */
  constructor(base: MetadataImage, openTransaction?: readonly MetadataRecord[]) {
    this.delta = new MetadataDelta(base)
    this.#position = base
    this.#hasRecords = base.features.size > 0
    this.#transaction = openTransaction === undefined ? undefined : [...openTransaction]
  }

  get hasOpenTransaction(): boolean {
    return this.#transaction !== undefined
  }

  get nextOffset(): number {
    return this.#position.offset + 1
  }

  add(bytes: Uint8Array): void {
    for (const { position, records, control, sizeBytes } of decodeBatches(bytes)) {
      // A read may start with a batch that was already applied. Batches are always applied in full, so skip it.
      if (position.offset <= this.#position.offset) continue
      for (const { type, value } of control) this.delta.replayQuorumRecord(type, value)
      for (const record of records) this.#apply(record, position.offset)
      this.#position = position
      this.#sizeBytes += sizeBytes
    }
  }

  result(): Omit<Replayed, 'snapshot' | 'damaged'> {
    const { offset, epoch, timestampMs } = this.#position
    return {
      image: this.delta.image({ offset, epoch, timestampMs }),
      hasRecords: this.#hasRecords,
      hasOpenTransaction: this.hasOpenTransaction,
      openTransaction: this.#transaction,
      bytesSinceSnapshot: this.#sizeBytes,
    }
  }

  #apply(record: MetadataRecord, offset: number): void {
    switch (record.kind) {
      case 'beginTransaction':
        if (this.#transaction !== undefined)
          throw new MetadataError('inconsistent', `a transaction begins inside another, at ${offset}`)
        this.#transaction = []
        return
      case 'endTransaction':
        if (this.#transaction === undefined)
          throw new MetadataError('inconsistent', `no transaction to end, at ${offset}`)
        for (const kept of this.#transaction) this.#replay(kept)
        this.#transaction = undefined
        return
      case 'abortTransaction':
        if (this.#transaction === undefined)
          throw new MetadataError('inconsistent', `no transaction to abort, at ${offset}`)
        this.#transaction = undefined
        return
      default:
        if (this.#transaction === undefined) this.#replay(record)
        else this.#transaction.push(record)
    }
  }

  #replay(record: MetadataRecord): void {
    this.#hasRecords = true
    this.delta.replay(record)
  }
}

import { pushAll } from '@ottla/platform'
import { CorruptBatchError } from '@ottla/protocol/record'
import type { LogFound } from './core/log-view.ts'
import type { LogEnd, QuorumChange } from './core/records.ts'
import { BEFORE_LOG } from './core/voter-history.ts'
import type { LogStore } from './log-store.ts'
import { recordsIn } from './record-bytes.ts'
import { SnapshotScan } from './snapshot-scan.ts'

export interface FoundLog {
  readonly log: LogFound
  /** The quorum changes in the newest valid snapshot and in the log after it. */
  readonly changes: readonly QuorumChange[]
  /** The corrupt snapshots that are newer than the one in use. */
  readonly damaged: readonly DamagedSnapshot[]
}

export interface DamagedSnapshot {
  readonly id: LogEnd
  readonly error: CorruptBatchError
}

interface FoundSnapshot {
  readonly newest: LogEnd | undefined
  readonly changes: readonly QuorumChange[]
  readonly damaged: readonly DamagedSnapshot[]
}

const READ_BYTES = 1024 * 1024

/** Loads the state of the log at startup, and completes a snapshot installation that a crash interrupted. */
export async function findLog(log: LogStore): Promise<FoundLog> {
  const snapshots = await log.listSnapshots()
  const { newest, changes, damaged } = await findSnapshot(log, snapshots)
  // Formatting a voter creates a snapshot at offset 0 that contains only the initial voters.
  const newestSnapshot = newest === undefined || newest.offset === 0 ? undefined : newest
  const lastEpoch = log.epochs.at(-1)?.epoch ?? 0
  // A log that ends exactly at its snapshot can have no epochs, and is still complete.
  const isAllInSnapshot = log.epochs.length === 0 && log.endOffset === newestSnapshot?.offset
  const isLogBehind =
    newestSnapshot !== undefined &&
    !isAllInSnapshot &&
    (newestSnapshot.epoch > lastEpoch || newestSnapshot.offset > log.endOffset)
  if (isLogBehind) {
    await log.truncateFullyAndStartAt(newestSnapshot.offset)
    await log.flush()
  }
  const needsSnapshot = newestSnapshot === undefined && log.startOffset > 0
  const { endOffset, epochs } = log
  const startOffset = isAllInSnapshot ? endOffset : log.startOffset
  const startEpoch = snapshots.find(({ offset }) => offset === startOffset)?.epoch ?? epochs[0]?.epoch ?? 0
  const found = {
    startOffset,
    startEpoch: startOffset === 0 ? 0 : startEpoch,
    endOffset,
    epochs,
    newestSnapshot,
    needsSnapshot,
  }
  const laterChanges = await changesInLog(log, Math.max(startOffset, newest?.offset ?? 0))
  return { log: found, changes: [...changes, ...laterChanges], damaged }
}

async function findSnapshot(log: LogStore, snapshots: readonly LogEnd[]): Promise<FoundSnapshot> {
  const damaged: DamagedSnapshot[] = []
  for (const id of [...snapshots].reverse()) {
    // A snapshot that ends before the log start offset is unusable, because there would be a gap between it and the
    // log.
    if (id.offset < log.startOffset) break
    try {
      return { newest: id, changes: await changesInSnapshot(log, id), damaged }
    } catch (error) {
      if (!(error instanceof CorruptBatchError)) throw error
      damaged.push({ id, error })
    }
  }
  return { newest: undefined, changes: [], damaged }
}

async function changesInSnapshot(log: LogStore, snapshot: LogEnd): Promise<readonly QuorumChange[]> {
  const scan = new SnapshotScan()
  for (let position = 0, sizeBytes = 1; position < sizeBytes;) {
    const part = await log.readSnapshot(snapshot, position, READ_BYTES)
    if (part === undefined || part.bytes.length === 0)
      throw new Error(`the snapshot at ${snapshot.offset} cannot be read`)
    scan.push(part.bytes)
    position += part.bytes.length
    sizeBytes = part.sizeBytes
  }
  const changes = scan.finish(snapshot.offset)
  return snapshot.offset === 0 ? changes.map((change) => ({ ...change, offset: BEFORE_LOG })) : changes
}

async function changesInLog(log: LogStore, from: number): Promise<readonly QuorumChange[]> {
  const changes: QuorumChange[] = []
  for (let offset = from; offset < log.endOffset;) {
    const startedAt = offset
    for (const chunk of await log.read(offset, READ_BYTES)) {
      const records = recordsIn(chunk, { isTrusted: true })
      if (records === undefined) continue
      pushAll(
        changes,
        records.changes.filter((change) => change.offset >= from),
      )
      offset = Math.max(offset, records.endOffset)
    }
    if (offset === startedAt) throw new Error(`the metadata log cannot be read at offset ${offset}`)
  }
  return changes
}

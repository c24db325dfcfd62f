import { type Disk, DiskError } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'

/**
 * Metadata log snapshots are files named `<offset>-<epoch>.checkpoint` in the log's partition directory. A file gets
 * that name only after it is synced, so it is always complete.
 *
 * ```text
 * 00000000000000004711-0000000003.checkpoint       covers offsets below 4711; its last record has epoch 3
 * 00000000000000004711-0000000003.checkpoint.part  is still being written
 * ```
 */
export interface SnapshotId {
  /** The first offset that the snapshot does not cover. */
  readonly offset: number
  /** The epoch of the last record that the snapshot covers. */
  readonly epoch: number
}

export interface SnapshotFile extends SnapshotId {
  readonly sizeBytes: number
}

const SNAPSHOT_FILE = /^(\d{20})-(\d{10})\.checkpoint$/
/** Matches unfinished snapshots, and those that Kafka renamed to `.deleted` before removing them. */
const LEFTOVER_FILE = /\.checkpoint\.(part|deleted)$/

export function snapshotFileName({ offset, epoch }: SnapshotId): string {
  return `${String(offset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`
}

/** Parses a snapshot file name, or returns undefined for any other name. */
export function parseSnapshotFileName(name: string): SnapshotId | undefined {
  const match = SNAPSHOT_FILE.exec(name)
  if (match === null) return undefined
  const id = { offset: Number(match[1]), epoch: Number(match[2]) }
  return Number.isSafeInteger(id.offset) ? id : undefined
}

/** The snapshots in a folder, oldest first. */
export async function listSnapshots(disk: Disk, folder: string): Promise<SnapshotFile[]> {
  const found: SnapshotFile[] = []
  for (const { name } of await disk.list(folder)) {
    const id = parseSnapshotFileName(name)
    if (id === undefined) continue
    const status = await disk.stat(joinPath(folder, name))
    if (status !== undefined) found.push({ ...id, sizeBytes: status.sizeBytes })
  }
  return found.sort((left, right) => left.epoch - right.epoch || left.offset - right.offset)
}

/** Removes files left by an interrupted write or deletion. No snapshot write may be in progress. */
export async function removeSnapshotLeftovers(disk: Disk, folder: string): Promise<void> {
  for (const { name } of await disk.list(folder)) {
    if (LEFTOVER_FILE.test(name)) await disk.remove(joinPath(folder, name))
  }
}

export function readSnapshot(disk: Disk, folder: string, id: SnapshotId): Promise<Uint8Array> {
  return disk.readFile(joinPath(folder, snapshotFileName(id)))
}

/** Reads up to `bytesMax` bytes from the start of a snapshot. */
export async function readSnapshotStart(
  disk: Disk,
  folder: string,
  id: SnapshotId,
  bytesMax: number,
): Promise<Uint8Array> {
  const file = await disk.open(joinPath(folder, snapshotFileName(id)), 'read')
  try {
    const start = new Uint8Array(bytesMax)
    return start.subarray(0, await file.read(start, 0))
  } finally {
    await file.close()
  }
}

/**
 * Writes a snapshot, syncs it and renames it to its final name. `chunks` is consumed lazily, one chunk per write. On
 * failure, any leftover file is removed at the next startup.
 */
export async function writeSnapshot(
  disk: Disk,
  folder: string,
  id: SnapshotId,
  chunks: Iterable<Uint8Array>,
): Promise<number> {
  const path = joinPath(folder, snapshotFileName(id))
  const partPath = `${path}.part`
  const file = await disk.open(partPath, 'create')
  let sizeBytes = 0
  try {
    // An interrupted write may have left a longer file.
    await file.truncate(0)
    for (const chunk of chunks) {
      await file.write([chunk], sizeBytes)
      sizeBytes += chunk.length
    }
    await file.sync()
  } catch (error) {
    await file.close()
    await removeQuietly(disk, partPath)
    throw error
  }
  await file.close()
  await disk.rename(partPath, path)
  await disk.syncDirectory(folder)
  return sizeBytes
}

/**
 * Reads up to `bytesMax` bytes from `position`, along with the total size. Returns undefined if the snapshot does not
 * exist.
 */
export async function readSnapshotPart(
  disk: Disk,
  folder: string,
  id: SnapshotId,
  { position, bytesMax }: { readonly position: number; readonly bytesMax: number },
): Promise<{ readonly sizeBytes: number; readonly bytes: Uint8Array } | undefined> {
  const path = joinPath(folder, snapshotFileName(id))
  const status = await disk.stat(path)
  if (status === undefined) return undefined
  const { sizeBytes } = status
  const bytes = new Uint8Array(Math.max(0, Math.min(bytesMax, sizeBytes - position)))
  if (bytes.length === 0) return { sizeBytes, bytes }
  const file = await disk.open(path, 'read')
  try {
    return { sizeBytes, bytes: bytes.subarray(0, await file.read(bytes, position)) }
  } finally {
    await file.close()
  }
}

/** Writes a chunk of a snapshot fetched from another node. A chunk at position 0 restarts the file. */
export async function receiveSnapshotPart(
  disk: Disk,
  folder: string,
  id: SnapshotId,
  { position, bytes }: { readonly position: number; readonly bytes: Uint8Array },
): Promise<void> {
  const file = await disk.open(`${joinPath(folder, snapshotFileName(id))}.part`, 'create')
  try {
    if (position === 0) await file.truncate(0)
    await file.write([bytes], position)
  } finally {
    await file.close()
  }
}

/** Syncs a fully received snapshot and renames it to its final name. */
export async function keepReceivedSnapshot(disk: Disk, folder: string, id: SnapshotId): Promise<void> {
  const path = joinPath(folder, snapshotFileName(id))
  const file = await disk.open(`${path}.part`, 'read-write')
  try {
    await file.sync()
  } finally {
    await file.close()
  }
  await disk.rename(`${path}.part`, path)
  await disk.syncDirectory(folder)
}

export async function removeSnapshot(disk: Disk, folder: string, id: SnapshotId): Promise<void> {
  await disk.remove(joinPath(folder, snapshotFileName(id)))
}

/** Removes a file during error handling. If that fails too, the next startup removes it. */
async function removeQuietly(disk: Disk, path: string): Promise<void> {
  try {
    await disk.remove(path)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
  }
}

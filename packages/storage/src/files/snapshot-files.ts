import { type Disk, DiskError } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'

/**
 * Snapshots of the metadata log: files `<offset>-<epoch>.checkpoint` in its folder. A name appears when all of the
 * bytes are on the disk, so whatever bears it was written to its end.
 *
 *   00000000000000004711-0000000003.checkpoint            all that came before offset 4711; the record before it is of epoch 3
 *   00000000000000004711-0000000003.checkpoint.part       being written
 */
export interface SnapshotId {
  /** The first offset of the log that is not in the snapshot. */
  readonly offset: number
  /** Epoch of the last record that is in it. */
  readonly epoch: number
}

export interface SnapshotFile extends SnapshotId {
  readonly sizeBytes: number
}

const SNAPSHOT_FILE = /^(\d{20})-(\d{10})\.checkpoint$/
/** `.deleted` is what Kafka leaves of one that it is about to remove. */
const LEFTOVER_FILE = /\.checkpoint\.(part|deleted)$/

export function snapshotFileName({ offset, epoch }: SnapshotId): string {
  return `${String(offset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`
}

/** `undefined` for a name that is not that of a snapshot. */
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

/** Removes what a stop in the middle of writing or removing has left. No write of a snapshot may be under way. */
export async function removeSnapshotLeftovers(disk: Disk, folder: string): Promise<void> {
  for (const { name } of await disk.list(folder)) {
    if (LEFTOVER_FILE.test(name)) await disk.remove(joinPath(folder, name))
  }
}

export function readSnapshot(disk: Disk, folder: string, id: SnapshotId): Promise<Uint8Array> {
  return disk.readFile(joinPath(folder, snapshotFileName(id)))
}

/** At most that many bytes from its beginning. */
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
 * Writes a snapshot and gives it its name when it is on the disk. `chunks` are asked for one at a time, with a write in
 * between. Where it rejects there is no snapshot, and nothing is left of it but what the next start removes.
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
    // Something longer may be left of a write that did not end.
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

/** At most `bytesMax` from `position` on, and the size of the whole; `undefined` where there is no such snapshot. */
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

/** Takes a part of a snapshot that another node has written. The one at position 0 starts it over. */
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

/** All parts have come: the snapshot gets its name when it is on the disk. */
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

/** After a failure that is reported already: what cannot be removed either is left for the next start. */
async function removeQuietly(disk: Disk, path: string): Promise<void> {
  try {
    await disk.remove(path)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
  }
}

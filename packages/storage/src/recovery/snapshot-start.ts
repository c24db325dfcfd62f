import { assert, type Disk, type DiskFile, type Logger } from '@ottla/platform'
import { batches, CorruptBatchError } from '@ottla/protocol/record'
import { scanBatches } from '../files/batch-scan.ts'
import { joinPath, parseSegmentFileName, type SegmentFileKind, segmentFileName } from '../files/disk-layout.ts'
import { listSnapshots, readSnapshot, type SnapshotId, snapshotFileName } from '../files/snapshot-files.ts'
import { corruptionError, type Damage } from './corruption-error.ts'
import { findNextValidBatch } from './next-valid-batch.ts'

export interface MetadataFolder {
  readonly disk: Disk
  readonly logger: Logger
  /** The partition directory of the metadata log, which must not be open yet. */
  readonly path: string
  readonly wasCleanShutdown: boolean
}

/**
 * Restarts the metadata log at its newest snapshot if the log below it is damaged or missing. The snapshot covers those
 * records, so nothing is lost. The damage is logged with its file and position, and the damaged segments are deleted.
 *
 * Records that no snapshot covers are never discarded. After a crash, damage above the snapshot is left to normal
 * recovery. After a clean shutdown it causes a `StorageError`, and so does damage that may hide later records.
 *
 * If a crash interrupts the repair, the next startup completes it.
 */
export async function repairFromSnapshot(folder: MetadataFolder): Promise<void> {
  const { disk, path } = folder
  const ids = [...(await listSnapshots(disk, path)).reverse(), undefined]
  for (const id of ids) {
    const plan = await new Check(folder, id?.offset ?? 0).run()
    if (plan === undefined) return
    // Skip a damaged snapshot and try an older one.
    if (id === undefined || !isWhole(await readSnapshot(disk, path, id))) continue
    await applyPlan(folder, id, plan)
    return
  }
}

interface SegmentFile {
  readonly baseOffset: number
  readonly file: string
  readonly sizeBytes: number
}

interface Place {
  readonly position: number
  readonly offset: number
}

/** The steps that make the log start at a snapshot. */
interface Plan {
  readonly damages: readonly Damage[]
  /** The log end offset, if the log ended before the snapshot. */
  readonly endedAt: number | undefined
  /** The segments to delete, oldest first. */
  readonly removed: readonly SegmentFile[]
  /** The segment to create first: either empty, or a copy of the last removed segment from position `from`. */
  readonly made: { readonly baseOffset: number; readonly from: number | undefined } | undefined
}

class Check {
  readonly #folder: MetadataFolder
  readonly #snapshotOffset: number
  readonly #damages: Damage[] = []
  #segments: readonly SegmentFile[] = []

  constructor(folder: MetadataFolder, snapshotOffset: number) {
    this.#folder = folder
    this.#snapshotOffset = snapshotOffset
  }

  /**
   * Returns a repair plan, or undefined if the log needs none. After a crash, only the log below the snapshot is
   * checked.
   */
  async run(): Promise<Plan | undefined> {
    this.#segments = await listSegments(this.#folder)
    const segments = this.#segments
    const end = this.#snapshotOffset
    const { wasCleanShutdown } = this.#folder
    let expected = segments[0]?.baseOffset ?? 0
    let removedCount = 0
    let tail: Place | undefined
    let from = 0
    for (let index = 0; index < segments.length && (wasCleanShutdown || expected < end);) {
      const segment = segments[index]!
      // Leave overlapping segments to recovery, which reports them.
      if (from === 0 && segment.baseOffset < expected) return undefined
      const damage = await this.#damageIn(segment, from, expected)
      if (typeof damage === 'number') {
        expected = damage
        index += 1
        from = 0
        continue
      }
      if (damage.offset >= end) {
        if (wasCleanShutdown) throw corruptionError(damage, 'the last shutdown was clean')
        expected = damage.offset
        break
      }
      this.#damages.push(damage)
      const holding = segments.findLastIndex(({ baseOffset }) => baseOffset <= end)
      if (holding > index || (holding === index && segment.baseOffset > expected)) {
        index = holding
        removedCount = holding
        expected = segments[holding]!.baseOffset
        continue
      }
      tail = await this.#findContinuation(index, damage)
      if (tail === undefined) return this.#plan(segments.length, { baseOffset: end, from: undefined }, damage.offset)
      removedCount = index + 1
      from = tail.position
      expected = tail.offset
    }
    if (expected < end) return this.#plan(segments.length, { baseOffset: end, from: undefined }, expected)
    const made = tail && { baseOffset: tail.offset, from: tail.position }
    return removedCount === 0 ? undefined : this.#plan(removedCount, made, undefined)
  }

  #plan(removedCount: number, made: Plan['made'], endedAt: number | undefined): Plan {
    return { damages: this.#damages, endedAt, removed: this.#segments.slice(0, removedCount), made }
  }

  /** Returns the first damage in a segment, or the next expected offset if there is none. */
  async #damageIn(segment: SegmentFile, from: number, expected: number): Promise<Damage | number> {
    const { file, sizeBytes } = segment
    if (from === 0 && segment.baseOffset > expected) {
      return { file, position: 0, offset: expected, damage: `the file begins at offset ${segment.baseOffset}` }
    }
    let nextOffset = expected
    let disorder: string | undefined
    const scanned = await this.#withFile(file, (opened) =>
      scanBatches(opened, { from, to: sizeBytes, verifyCrc: true }, (batch) => {
        if (batch.baseOffset !== nextOffset) {
          disorder = `found a batch with offset ${batch.baseOffset}`
          return false
        }
        nextOffset = batch.lastOffset + 1
        return undefined
      }),
    )
    const damage = scanned.damage ?? disorder
    return damage === undefined ? nextOffset : { file, position: scanned.end, offset: nextOffset, damage }
  }

  /**
   * Searches after the damage for the batch that continues the log from the snapshot's end. Returns undefined if no
   * valid batch follows. Throws if records above the snapshot are or may be missing.
   */
  async #findContinuation(index: number, damage: Damage): Promise<Place | undefined> {
    const segment = this.#segments[index]
    assert(segment !== undefined, 'damage is found in a segment of the log')
    const { file, sizeBytes, baseOffset } = segment
    const end = this.#snapshotOffset
    const beyond = `the records from offset ${end} on, where its newest snapshot ends, are damaged or missing too`
    if (baseOffset > end) throw corruptionError(damage, beyond)
    let { position, offset: nextOffset } = damage
    for (;;) {
      const range = { from: position, to: sizeBytes, nextOffset }
      const whole = await this.#withFile(file, (opened) => findNextValidBatch(opened, range))
      if (whole === undefined) break
      const places: Place[] = []
      const scan = { from: whole.position, to: sizeBytes, verifyCrc: true }
      const scanned = await this.#withFile(file, (opened) =>
        scanBatches(opened, scan, (batch, at) => {
          nextOffset = batch.lastOffset + 1
          if (nextOffset <= end) return undefined
          places.push({ position: at, offset: batch.baseOffset })
          return false
        }),
      )
      const [place] = places
      if (place !== undefined && place.offset > end) throw corruptionError(damage, beyond)
      if (place !== undefined) return place
      position = scanned.end
    }
    if (index < this.#segments.length - 1) throw corruptionError(damage, beyond)
    if (this.#folder.wasCleanShutdown && position < sizeBytes) {
      throw corruptionError(damage, `the records from offset ${end} on, where its newest snapshot ends, are unknown`)
    }
    return undefined
  }

  async #withFile<T>(path: string, work: (file: DiskFile) => Promise<T>): Promise<T> {
    const file = await this.#folder.disk.open(path, 'read')
    try {
      return await work(file)
    } finally {
      await file.close()
    }
  }
}

async function applyPlan({ disk, logger, path }: MetadataFolder, id: SnapshotId, plan: Plan): Promise<void> {
  const snapshot = joinPath(path, snapshotFileName(id))
  for (const damage of plan.damages) {
    logger.error({ ...damage, snapshot }, 'metadata log is damaged below its snapshot; using the snapshot')
  }
  if (plan.endedAt !== undefined) {
    logger.error(
      { path, logEndOffset: plan.endedAt, snapshot },
      "metadata log ends before its snapshot; restarting the log at the snapshot's end offset",
    )
  }
  const { made, removed } = plan
  if (made !== undefined) {
    let source: { file: SegmentFile; from: number } | undefined
    if (made.from !== undefined) {
      const file = removed.at(-1)
      assert(file !== undefined, 'the batches of the new segment come from a segment that is removed')
      source = { file, from: made.from }
    }
    await makeSegment(disk, path, made.baseOffset, source)
  }
  // Sync each removal before the next, because a gap in the middle would look like new damage.
  for (const { baseOffset } of removed) {
    for (const kind of SEGMENT_KINDS) await disk.remove(joinPath(path, segmentFileName(baseOffset, kind)))
    await disk.syncDirectory(path)
  }
}

const SEGMENT_KINDS: readonly SegmentFileKind[] = ['log', 'index', 'timeindex', 'txnindex', 'snapshot']
const COPY_BYTES = 1024 * 1024

/** Creates a segment atomically through a `.tmp` file. A partial file left by a crash is overwritten or ignored. */
async function makeSegment(
  disk: Disk,
  folder: string,
  baseOffset: number,
  source: { readonly file: SegmentFile; readonly from: number } | undefined,
): Promise<void> {
  const path = joinPath(folder, segmentFileName(baseOffset, 'log'))
  const made = await disk.open(`${path}.tmp`, 'create')
  try {
    await made.truncate(0)
    if (source !== undefined) {
      const from = await disk.open(source.file.file, 'read')
      try {
        for (let position = source.from; position < source.file.sizeBytes;) {
          const bytes = new Uint8Array(Math.min(COPY_BYTES, source.file.sizeBytes - position))
          const read = await from.read(bytes, position)
          if (read === 0) break
          await made.write([bytes.subarray(0, read)], position - source.from)
          position += read
        }
      } finally {
        await from.close()
      }
    }
    await made.sync()
  } finally {
    await made.close()
  }
  await disk.rename(`${path}.tmp`, path)
  await disk.syncDirectory(folder)
}

async function listSegments({ disk, path }: MetadataFolder): Promise<SegmentFile[]> {
  const found: SegmentFile[] = []
  for (const { name } of await disk.list(path)) {
    const parsed = parseSegmentFileName(name)
    if (parsed?.kind !== 'log') continue
    const file = joinPath(path, name)
    const status = await disk.stat(file)
    if (status !== undefined) found.push({ baseOffset: parsed.baseOffset, file, sizeBytes: status.sizeBytes })
  }
  return found.sort((left, right) => left.baseOffset - right.baseOffset)
}

/** Whether a snapshot has a header, a footer and valid CRCs. The records themselves are not validated. */
function isWhole(bytes: Uint8Array): boolean {
  let sizeBytes = 0
  let isFooter = false
  try {
    for (const batch of batches(bytes)) {
      const isFirst = sizeBytes === 0
      if (!batch.isCrcValid() || (isFirst && !batch.isControl)) return false
      isFooter = !isFirst && batch.isControl
      sizeBytes += batch.sizeBytes
    }
  } catch (error) {
    if (error instanceof CorruptBatchError) return false
    throw error
  }
  return isFooter && sizeBytes === bytes.length
}

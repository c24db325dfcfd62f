import { type Clock, type Logger, noteSituation, type Timer } from '@ottla/platform'
import type { SnapshotId } from '@ottla/storage'
import type { MetadataImage } from '../image/image.ts'
import { MetadataError } from '../records/errors.ts'
import type { SnapshotStore } from './metadata-quorum.ts'
import { snapshotBatches, snapshotTimestampMs } from './snapshot.ts'

export interface SnapshotKeeperOptions {
  readonly log: SnapshotStore
  readonly clock: Clock
  readonly logger: Logger
  /** The bytes of new records that trigger a snapshot (`metadata.log.max.record.bytes.between.snapshots`). */
  readonly recordBytesMax: number
  /** The longest time between snapshots (`metadata.log.max.snapshot.interval.ms`); 0 disables time-based snapshots. */
  readonly intervalMs: number
  /** `metadata.max.retention.bytes` and `metadata.max.retention.ms`. A negative value means no limit. */
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly onWritten?: (sizeBytes: number) => void
}

/** The state of the metadata log at startup. */
export interface KeptSoFar {
  readonly image: MetadataImage
  readonly snapshot: SnapshotId | undefined
  readonly bytesSinceSnapshot: number
  /**
   * Whether a metadata transaction is open. If so, no snapshot may be taken, because the transaction's records are not
   * in the image and would be lost.
   */
  readonly hasOpenTransaction: boolean
  /**
   * Corrupt snapshots. Older snapshots and log segments must not be deleted on the grounds that one of these covers
   * them.
   */
  readonly damaged: readonly SnapshotId[]
}

/** How often snapshot retention is checked. */
const RETENTION_CHECK_MS = 60_000
/** The backoff after a snapshot could not be written, most likely because the disk is full. */
const RETRY_MS = 10_000

/**
 * Writes snapshots of committed images, and applies retention: it deletes old snapshots and the log before the oldest
 * remaining one. The newest snapshot is always kept.
 *
 * The work runs in the background, one step at a time. Images are immutable, so the controller continues while one is
 * written. Snapshots are only an optimization: without one, startup replays the whole log.
 */
export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions
  #image: MetadataImage
  #isImageWhole: boolean
  /** The end offset of the newest snapshot. */
  #snapshotOffset: number
  #bytesSinceSnapshot: number
  #dueMs: number
  #retryMs = Number.NEGATIVE_INFINITY
  #damaged: readonly SnapshotId[]
  #working: Promise<void> | undefined
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: SnapshotKeeperOptions, found: KeptSoFar) {
    this.#options = options
    this.#image = found.image
    this.#isImageWhole = !found.hasOpenTransaction
    this.#snapshotOffset = found.snapshot?.offset ?? 0
    this.#bytesSinceSnapshot = found.bytesSinceSnapshot
    this.#damaged = found.damaged
    this.#dueMs = this.#nextDueMs()
    this.#wait()
  }

  /** Reports a newly committed image and the size of the records that led to it. */
  committed(image: MetadataImage, sizeBytes: number): void {
    this.#image = image
    this.#isImageWhole = true
    this.#bytesSinceSnapshot += sizeBytes
    if (this.#isDue()) this.#work()
  }

  /** Stops, after waiting for a snapshot that is being written. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
    await this.#working
  }

  get #hasNewRecords(): boolean {
    return this.#isImageWhole && this.#image.offset >= this.#snapshotOffset
  }

  #isDue(): boolean {
    if (!this.#hasNewRecords) return false
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs < this.#retryMs) return false
    return this.#bytesSinceSnapshot >= this.#options.recordBytesMax || nowMs >= this.#dueMs
  }

  #nextDueMs(): number {
    const { intervalMs, clock } = this.#options
    return intervalMs > 0 ? clock.monotonicMs() + intervalMs : Number.POSITIVE_INFINITY
  }

  #wait(delayMs = RETENTION_CHECK_MS): void {
    if (this.#isStopped) return
    const { clock } = this.#options
    this.#timer?.cancel()
    const dueMs = Math.max(this.#dueMs, this.#retryMs) - clock.monotonicMs()
    this.#timer = clock.setTimer(Math.max(0, Math.min(delayMs, dueMs)), () => this.#work())
  }

  #work(): void {
    if (this.#isStopped) return
    this.#working ??= this.#workOnce().finally(() => {
      this.#working = undefined
    })
  }

  async #workOnce(): Promise<void> {
    const { logger } = this.#options
    let delayMs = RETENTION_CHECK_MS
    try {
      if (this.#isDue()) await this.#write()
      await this.#removeOld()
    } catch (error) {
      logger.error({ error, offset: this.#image.offset }, 'writing or deleting metadata snapshots failed; retrying')
      delayMs = RETRY_MS
      this.#retryMs = this.#options.clock.monotonicMs() + RETRY_MS
    }
    // Without new records there is nothing to snapshot, so restart the interval.
    if (!this.#hasNewRecords) this.#dueMs = this.#nextDueMs()
    this.#wait(delayMs)
  }

  async #write(): Promise<void> {
    const { log, clock, logger } = this.#options
    const image = this.#image
    const bytes = this.#bytesSinceSnapshot
    const id = { offset: image.offset + 1, epoch: image.epoch }
    const startedMs = clock.monotonicMs()
    const written = { sizeBytes: 0 }
    await log.writeSnapshot(id, counted(snapshotBatches(image, clock.now()), written))
    this.#options.onWritten?.(written.sizeBytes)
    this.#snapshotOffset = id.offset
    // The new snapshot has overwritten a corrupt one with the same name.
    this.#damaged = this.#damaged.filter((damaged) => !isSame(damaged, id))
    this.#bytesSinceSnapshot -= bytes
    this.#dueMs = this.#nextDueMs()
    const durationMs = Math.round(clock.monotonicMs() - startedMs)
    logger.info({ ...id, durationMs }, 'wrote a snapshot of the metadata')
  }

  async #removeOld(): Promise<void> {
    const { log, logger } = this.#options
    const all = await log.listSnapshots()
    const snapshots = all.filter((id) => !this.#damaged.some((damaged) => isSame(damaged, id)))
    let totalBytes = log.sizeBytes
    for (const { sizeBytes } of snapshots) totalBytes += sizeBytes
    let oldestKept = 0
    while (oldestKept < snapshots.length - 1 && (await this.#exceedsRetention(totalBytes, snapshots[oldestKept]!))) {
      totalBytes -= snapshots[oldestKept]!.sizeBytes
      oldestKept += 1
    }
    if (oldestKept === 0) return
    const id = snapshots[oldestKept]!
    await log.deleteBefore(id)
    logger.info({ offset: id.offset, logStartOffset: log.startOffset }, 'deleted metadata before a snapshot')
  }

  async #exceedsRetention(totalBytes: number, oldest: SnapshotId): Promise<boolean> {
    const { log, clock, logger, retentionBytes, retentionMs } = this.#options
    if (retentionBytes >= 0 && totalBytes > retentionBytes) return true
    if (retentionMs < 0 || retentionMs === Number.POSITIVE_INFINITY) return false
    const start = await log.readSnapshotStart(oldest)
    try {
      return clock.now() - snapshotTimestampMs(start) > retentionMs
    } catch (error) {
      if (!(error instanceof MetadataError) || error.kind !== 'damaged') throw error
      noteSituation('oldest-snapshot-has-damaged-header')
      // A corrupt snapshot is useless, and a newer one exists, so delete it.
      logger.warn({ offset: oldest.offset, epoch: oldest.epoch, error }, 'an old snapshot of the metadata is damaged')
      return true
    }
  }
}

function* counted(batches: Iterable<Uint8Array>, total: { sizeBytes: number }): Generator<Uint8Array> {
  for (const batch of batches) {
    total.sizeBytes += batch.length
    yield batch
  }
}

function isSame(left: SnapshotId, right: SnapshotId): boolean {
  return left.offset === right.offset && left.epoch === right.epoch
}

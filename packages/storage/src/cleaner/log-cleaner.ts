import {
  assert,
  type Clock,
  type Disk,
  DiskError,
  type Logger,
  type Metrics,
  noteSituation,
  rateLimited,
  type Timer,
  WorkerLost,
} from '@ottla/platform'
import type { LogCleanerConfig } from '../cleaner-config.ts'
import { Throttle } from '../concurrency/throttle.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { isDamage } from './batch-cleaner.ts'
import { type ChunkWork, workInTurns, workOnThreads } from './chunk-work.ts'
import { cleanLog, MapTooSmallError, type RoundResult, SegmentTooLargeError } from './clean-log.ts'
import { type CleanableLog, SegmentsGoneError } from './cleanable-log.ts'
import { type CleanableRange, cleanableRange, needsCleaning } from './cleanable-range.ts'
import type { CleanerCheckpoint } from './cleaner-checkpoint.ts'
import { cleanerMetrics } from './metrics.ts'
import { TableMemory } from './offset-map.ts'

/**
 * Segments are read in chunks of half a cleaner thread's I/O buffer, so that the next chunk can be read while the
 * current one is processed.
 */
const CHUNKS_IN_MEMORY = 2
const WARNING_INTERVAL_MS = 600_000
const CHUNK_BYTES_MIN = 16 * 1024

export interface LogCleanerOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly logger: Logger
  readonly config: LogCleanerConfig
  /** The worker threads for CPU-heavy tasks. Without them, tasks run on this thread and yield between chunks. */
  readonly workers?: Parameters<typeof workOnThreads>[0]
  readonly metrics?: Metrics
  /** Returns all current logs. The cleaner skips those that are not compacted. */
  readonly logs: () => Iterable<CleanableLog>
  /**
   * Whether all replicas of a log are in sync. Until then its tombstones and transaction markers are kept: a replica
   * that missed them would serve deleted records, or aborted ones as committed.
   */
  readonly isFullyReplicated?: (log: CleanableLog) => boolean
  /** Returns the cleaner checkpoint of a log directory. */
  readonly checkpointOf: (directory: string) => CleanerCheckpoint
  readonly directories: readonly string[]
  /**
   * Checkpoints a log directory's recovery points and log start offsets, before the cleaner relies on them. Compaction
   * leaves offset gaps between segments. If the topic later stops being compacted, recovery would treat such a gap above
   * the recovery point as lost data. Records below the log start offset count as clean, also if a crash brings them back.
   */
  readonly checkpointOffsets: (directory: string) => Promise<void>
  /** Reports an I/O error that takes the log directory offline. */
  readonly onFailure: (directory: string, error: StorageError) => void
}

interface Candidate {
  readonly log: CleanableLog
  readonly range: CleanableRange
}

interface Running {
  readonly abort: AbortController
  readonly done: Promise<void>
}

/**
 * Compacts a node's logs in the background. Each thread repeatedly cleans the dirtiest available log, and backs off
 * when no log needs cleaning.
 *
 * A log that fails because of its content, such as corrupt batches or too many keys for the offset map, is marked
 * uncleanable until the next restart. A full disk does not mark a log.
 */
export class LogCleaner {
  readonly #options: LogCleanerOptions
  readonly #throttle: Throttle
  readonly #work: ChunkWork
  readonly #mapMemory = new TableMemory()
  readonly #warningLogger: Logger
  #config: LogCleanerConfig
  /** The compaction rounds in progress, by partition directory. */
  readonly #running = new Map<string, Running>()
  readonly #paused = new Map<string, number>()
  /**
   * The logs whose cleaning was paused while the cleaner was choosing the next log. The cleanable ranges computed for
   * them are stale.
   */
  readonly #disturbed = new Set<string>()
  readonly #uncleanable = new Map<string, CleanableLog>()
  /** The loop of each cleaner thread. */
  #threads: Promise<void>[] = []
  #isStopped = true
  #wakeUps = new Set<() => void>()
  /** Serializes the choice of a log, so that two threads cannot pick the same one. */
  #choosing: Promise<unknown> = Promise.resolve()
  #lastRunMs: number
  #maxDirtyRatio = 0
  #maxOverdueMs = 0
  #diskErrorCount = 0
  #last: RoundResult | undefined
  #lastDurationMs = 0

  constructor(options: LogCleanerOptions) {
    this.#options = options
    this.#config = options.config
    this.#warningLogger = rateLimited(options.logger, options.clock, WARNING_INTERVAL_MS)
    this.#throttle = new Throttle(options.clock, options.config.ioMaxBytesPerSecond)
    this.#work = options.workers === undefined ? workInTurns(options.clock) : workOnThreads(options.workers)
    this.#lastRunMs = options.clock.monotonicMs()
    this.#observe()
  }

  start(): void {
    assert(this.#isStopped, 'the cleaner is started once')
    this.#isStopped = false
    this.#startThreads()
  }

  /** Aborts the compaction rounds in progress and removes their partial output. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const { abort } of this.#running.values()) abort.abort()
    this.#wakeUp()
    await Promise.all(this.#threads)
    this.#threads = []
  }

  setConfig(config: LogCleanerConfig): void {
    const before = this.#config
    this.#config = config
    if (config.ioMaxBytesPerSecond !== before.ioMaxBytesPerSecond) this.#throttle.setRate(config.ioMaxBytesPerSecond)
    if (this.#isStopped) return
    this.#startThreads()
    this.#wakeUp()
  }

  /**
   * Aborts any cleaning of a log and prevents more until `resume`. Call it before deleting, truncating or moving the
   * log. Calls can be nested.
   */
  async pause(log: Pick<CleanableLog, 'path'>): Promise<void> {
    this.#paused.set(log.path, (this.#paused.get(log.path) ?? 0) + 1)
    this.#disturbed.add(log.path)
    const running = this.#running.get(log.path)
    running?.abort.abort()
    await running?.done
  }

  resume(log: Pick<CleanableLog, 'path'>): void {
    const count = (this.#paused.get(log.path) ?? 1) - 1
    if (count === 0) this.#paused.delete(log.path)
    else this.#paused.set(log.path, count)
  }

  /** Discards the cleaner's state for a deleted log. */
  forget(log: Pick<CleanableLog, 'path'>): void {
    this.#uncleanable.delete(log.path)
    this.#paused.delete(log.path)
  }

  /** Keeps a log marked as uncleanable after it has moved to another log directory. */
  moved(from: string, log: CleanableLog): void {
    if (this.#uncleanable.delete(from)) this.#uncleanable.set(log.path, log)
  }

  isUncleanable(log: Pick<CleanableLog, 'path'>): boolean {
    return this.#uncleanable.has(log.path)
  }

  /** Cleans the dirtiest log. Returns false if no log needs cleaning. */
  async cleanOnce(): Promise<boolean> {
    const { clock } = this.#options
    this.#lastRunMs = clock.monotonicMs()
    const chosen = await this.#choose()
    if (chosen === undefined) return false
    await chosen.run()
    return true
  }

  // ---- threads ----

  #startThreads(): void {
    while (this.#threads.length < this.#config.threads) this.#threads.push(this.#thread(this.#threads.length))
  }

  async #thread(index: number): Promise<void> {
    while (!this.#isStopped) {
      if (index >= this.#config.threads) {
        await this.#sleep(Number.POSITIVE_INFINITY)
        continue
      }
      const diskErrorCount = this.#diskErrorCount
      const hasCleaned = await this.cleanOnce()
      // After a disk error, such as a full disk, an immediate retry would fail in a busy loop.
      if ((hasCleaned && this.#diskErrorCount === diskErrorCount) || this.#isStopped) continue
      this.#mapMemory.trim()
      await this.#sleep(this.#config.backoffMs)
    }
  }

  /** Sleeps for `delayMs`, or until the cleaner is reconfigured or stopped. */
  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      let timer: Timer | undefined
      const end = () => {
        timer?.cancel()
        this.#wakeUps.delete(end)
        resolve()
      }
      this.#wakeUps.add(end)
      if (Number.isFinite(delayMs)) timer = this.#options.clock.setTimer(delayMs, end)
    })
  }

  #wakeUp(): void {
    for (const end of [...this.#wakeUps]) end()
  }

  // ---- choosing ----

  /** Picks the next log and marks it as being cleaned, so that no other thread picks it. */
  #choose(): Promise<{ run: () => Promise<void> } | undefined> {
    const choice = this.#choosing.then(() => this.#chooseNow())
    this.#choosing = choice.catch(() => undefined)
    return choice
  }

  async #chooseNow(): Promise<{ run: () => Promise<void> } | undefined> {
    const { logs, clock } = this.#options
    const candidates: Candidate[] = []
    this.#maxOverdueMs = 0
    this.#disturbed.clear()
    for (const log of [...logs()]) {
      if (this.#isStopped && this.#threads.length > 0) return undefined
      if (!log.config.isCompacted || !this.#isFree(log)) continue
      const range = await this.#rangeOf(log, clock.now())
      if (range === undefined || range.cleanBytes + range.dirtyBytes === 0) continue
      this.#maxOverdueMs = Math.max(this.#maxOverdueMs, range.overdueMs)
      candidates.push({ log, range })
    }
    this.#maxDirtyRatio = candidates.reduce((max, { range }) => Math.max(max, range.dirtyRatio), 0)
    const dirtiest = candidates
      .filter(({ log }) => this.#isFree(log) && !this.#disturbed.has(log.path))
      .filter(({ log, range }) => needsCleaning(range, log.config.minCleanableDirtyRatio))
      .sort((left, right) => right.range.dirtyRatio - left.range.dirtyRatio)[0]
    if (dirtiest === undefined) return undefined
    const { log } = dirtiest
    const abort = new AbortController()
    let finish = () => {}
    const done = new Promise<void>((resolve) => {
      finish = resolve
    })
    this.#running.set(log.path, { abort, done })
    const run = async () => {
      try {
        await this.#clean(dirtiest, abort.signal)
      } finally {
        this.#running.delete(log.path)
        finish()
      }
    }
    return { run }
  }

  #keepsAllDeletes(log: CleanableLog): boolean {
    return this.#options.isFullyReplicated?.(log) === false
  }

  #isFree({ path, isOffline }: CleanableLog): boolean {
    return !isOffline && !this.#running.has(path) && !this.#paused.has(path) && !this.#uncleanable.has(path)
  }

  /** Returns the log's cleanable range, or undefined after handling an error. */
  async #rangeOf(log: CleanableLog, nowMs: number): Promise<CleanableRange | undefined> {
    const { checkpointOf, checkpointOffsets } = this.#options
    const checkpoint = checkpointOf(log.directory)
    try {
      const cleanOffset = checkpoint.get(log.topic, log.partition)
      const range = await cleanableRange(log, cleanOffset, nowMs)
      // Only a higher checkpoint relies on the log start offset. A lower one must be set even if the disk is full.
      if (cleanOffset !== undefined && range.firstDirtyOffset > cleanOffset) await checkpointOffsets(log.directory)
      // The checkpoint of a log that was truncated or deleted meanwhile must not return.
      if (this.#disturbed.has(log.path)) return undefined
      if (range.isCheckpointWrong) await checkpoint.set(log.topic, log.partition, range.firstDirtyOffset)
      return range
    } catch (error) {
      // `pause` does not wait for these reads, so a truncation may have removed the files under them.
      this.#fail(log, this.#disturbed.has(log.path) ? new SegmentsGoneError(log.path) : error)
      return undefined
    }
  }

  // ---- cleaning ----

  async #clean({ log, range }: Candidate, signal: AbortSignal): Promise<void> {
    const { disk, clock, logger, checkpointOf, checkpointOffsets } = this.#options
    const { threads, dedupeBufferBytes, ioBufferBytes, loadFactor } = this.#config
    const { topic, partition } = log
    const startedMs = clock.monotonicMs()
    try {
      await checkpointOffsets(log.directory)
      const keepsAllDeletes = this.#keepsAllDeletes(log)
      const result = await cleanLog(log, range, {
        keepsAllDeletes,
        disk,
        clock,
        work: this.#work,
        throttle: this.#throttle,
        mapBytesMax: Math.floor(dedupeBufferBytes / Math.max(threads, 1)),
        mapLoadFactor: loadFactor,
        mapMemory: this.#mapMemory,
        chunkBytes: Math.max(Math.floor(ioBufferBytes / Math.max(threads, 1) / CHUNKS_IN_MEMORY), CHUNK_BYTES_MIN),
        signal,
      })
      await checkpointOf(log.directory).set(topic, partition, result.endOffset)
      this.#last = result
      this.#options.metrics?.counter(cleanerMetrics.ioBytes).add(result.bytesRead + result.bytesWritten)
      this.#lastDurationMs = clock.monotonicMs() - startedMs
      const durationMs = Math.round(this.#lastDurationMs)
      logger.info({ topic, partition, from: range.firstDirtyOffset, ...result, durationMs }, 'log compacted')
      if (keepsAllDeletes)
        this.#warningLogger.warn({ topic, partition }, 'tombstones and markers are kept until all replicas are in sync')
    } catch (error) {
      if (signal.aborted) logger.debug({ topic, partition }, 'compaction was aborted')
      else this.#fail(log, error)
    }
  }

  /**
   * Handles a failed compaction round: marks the log uncleanable if a retry would fail too, and reports I/O errors to
   * `onFailure`.
   */
  #fail(log: CleanableLog, error: unknown): void {
    const { logger, onFailure } = this.#options
    const { topic, partition, path } = log
    if (log.isOffline) {
      // The log was deleted, moved or taken offline, so missing files do not indicate a disk failure.
      logger.debug({ topic, partition, error }, 'log was closed during compaction')
      return
    }
    if (error instanceof WorkerLost || error instanceof SegmentsGoneError) {
      logger.warn({ topic, partition, error }, 'compaction was interrupted; retrying')
      return
    }
    if (isDamage(error)) log.checkForDamage?.()
    // Any other error comes from this log's content, or from a limit that it exceeds, and must not end the broker.
    if (!(error instanceof DiskError || error instanceof StorageError)) {
      const isExpected = isDamage(error) || error instanceof MapTooSmallError || error instanceof SegmentTooLargeError
      noteSituation('unexpected-error-in-background', !isExpected)
      this.#uncleanable.set(path, log)
      logger.error({ topic, partition, error }, 'log cannot be compacted')
      return
    }
    this.#diskErrorCount += 1
    const failure = storageErrorOf(error, `compact ${path}`)
    logger.warn({ topic, partition, kind: failure.kind, error: failure }, 'compaction failed')
    if (failure.kind === 'io') onFailure(log.directory, failure)
  }

  // ---- metrics ----

  #observe(): void {
    const { metrics, clock, directories } = this.#options
    if (metrics === undefined) return
    metrics.counter(cleanerMetrics.ioBytes)
    metrics.observe(cleanerMetrics.maxBufferUtilizationPercent, () => Math.round((this.#last?.mapUse ?? 0) * 100))
    metrics.observe(cleanerMetrics.cleanerRecopyPercent, () => {
      const { bytesRead = 0, bytesWritten = 0 } = this.#last ?? {}
      return bytesRead === 0 ? 0 : Math.round((bytesWritten / bytesRead) * 100)
    })
    metrics.observe(cleanerMetrics.maxCleanTimeSecs, () => Math.floor(this.#lastDurationMs / 1000))
    metrics.observe(cleanerMetrics.maxCompactionDelaySecs, () => Math.floor(this.#maxOverdueMs / 1000))
    metrics.observe(cleanerMetrics.deadThreadCount, () => 0)
    metrics.observe(cleanerMetrics.maxDirtyPercent, () => Math.round(this.#maxDirtyRatio * 100))
    metrics.observe(cleanerMetrics.timeSinceLastRunMs, () => Math.round(clock.monotonicMs() - this.#lastRunMs))
    const waiting = () => [...this.#options.logs()].filter((log) => this.#keepsAllDeletes(log))
    metrics.observe(cleanerMetrics.waitingPartitions, () => waiting().length)
    for (const directory of directories) {
      const here = () => [...this.#uncleanable.values()].filter((log) => log.directory === directory)
      metrics.observe(cleanerMetrics.uncleanablePartitionsCount, () => here().length, { directory })
      const bytes = () =>
        here()
          .flatMap((log) => log.segments())
          .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      metrics.observe(cleanerMetrics.uncleanableBytes, bytes, { directory })
    }
  }
}

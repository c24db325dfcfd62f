import { setMaxListeners } from 'node:events'
import {
  ConnectError,
  type PartitionOffset,
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
  type TrackingSinkContext,
} from '@ottla/connect'
import { AssertionError, assert, backoffAfter, messageOf, OUTAGE_BACKOFF } from '@ottla/platform'
import { RemoteStorageError } from '@ottla/tiered-storage'
import type { Warehouse } from '../catalog/open-warehouse.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { withRetries } from '../table/retrying-files.ts'
import { FencedError } from '../table/table.ts'
import { type Checkpoint, Session } from './session.ts'
import type { SinkConfig } from './sink-config.ts'

/** A new session that has had nothing to write for this long counts as recovered without a commit. */
const IDLE_RECOVERY_MS = 10_000

const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`

/** Starts and ends sessions, and decides when they commit. */
export class IcebergTask implements SinkTask {
  readonly #config: SinkConfig
  readonly #context: TrackingSinkContext
  readonly #warehouse: Warehouse
  readonly #checkpoints = new Map<string, Checkpoint>()
  #session: Session | undefined
  #ending = new AbortController()
  #maintaining: Promise<void> | undefined
  /** A failed assertion of the maintenance, which runs in the background. */
  #failure: unknown
  #commitAtMs = 0
  #hasCaughtUp = false
  #failureCount = 0
  #sessionSinceMs = 0

  constructor(config: SinkConfig, context: TrackingSinkContext, warehouse: Warehouse) {
    // The requests of many tables are in flight at once, and each listens to this signal.
    setMaxListeners(0, context.signal)
    this.#config = config
    this.#context = context
    this.#warehouse = warehouse
  }

  get needsKeyOrder(): boolean {
    return this.#session?.mayUpsert ?? false
  }

  async open(partitions: readonly TopicPartition[]): Promise<void> {
    for (const partition of partitions)
      this.#checkpoints.set(keyOf(partition), { ...partition, offset: this.#context.reader.position(partition) })
    await this.#finishSession()
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#checkpoints.size === 0) return this.#clearFailures()
    // The commit saves the buffered records, which the log may no longer have.
    if (this.#context.reader.lostPositions().length > 0 || this.#session?.isCrowded) await this.#finishSession()
    try {
      if (this.#session === undefined) await this.#startSession()
      else await this.#write(this.#session, records)
    } catch (error) {
      this.#dropSession()
      if (isPermanent(error)) throw error
      this.#failureCount += 1
      if (error instanceof FencedError && this.#failureCount === 1) {
        this.#context.logger.info({ reason: error.message }, 'reading again from the positions in the tables')
        return this.#context.timeout(1)
      }
      this.#context.timeout(
        backoffAfter(this.#failureCount, { ...OUTAGE_BACKOFF, random: this.#context.platform.random }),
      )
      const message = `the tables could not be written: ${messageOf(error)}`
      // The next `put` only starts a session, so its success does not end the wait.
      this.#context.reader.reportProblem(message)
      throw new RetriableError(message, { cause: error })
    }
  }

  /** The group's offsets never pass the tables, so that they show the real lag. */
  preCommit(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    if (this.#session === undefined) return []
    return offsets.map((given) => ({
      ...given,
      offset: Math.min(given.offset, this.#checkpoints.get(keyOf(given))!.offset),
    }))
  }

  async close(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#finishSession()
    for (const partition of partitions) this.#checkpoints.delete(keyOf(partition))
  }

  async stop(): Promise<void> {
    this.#dropSession()
    await this.#maintaining
    await this.#warehouse.close()
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Runs only in `put`, whose records it discards, because no poll can then return records from before the seek. */
  async #startSession(): Promise<void> {
    const config = this.#config
    const context = this.#context
    const { clock } = context.platform
    const { signal } = this.#ending
    const files = withRetries(this.#warehouse.files, clock, signal)
    const indexBudget = { freeBytes: config.settings['tables.buffer.bytes'] }
    const session = new Session({ config, context, catalog: this.#warehouse.catalog, files, indexBudget, signal })
    await session.start((partition) => this.#checkpoints.get(keyOf(partition))!)
    context.seek(session.cursors)
    this.#noteCheckpoints(session)
    this.#session = session
    this.#sessionSinceMs = clock.monotonicMs()
    this.#commitAtMs = clock.monotonicMs() + config.intervalMs
    this.#hasCaughtUp = false
  }

  async #write(session: Session, records: readonly SinkRecord[]): Promise<void> {
    await session.write(records)
    const nowMs = this.#context.platform.clock.monotonicMs()
    const { sizeBytes } = session
    if (sizeBytes === 0 && this.#failureCount > 0 && nowMs - this.#sessionSinceMs >= IDLE_RECOVERY_MS)
      this.#clearFailures()
    const isFull = sizeBytes >= this.#config.settings['tables.buffer.bytes']
    // A new table shows the topic's history at once, instead of after the first interval.
    const isAwaited = this.#context.reader.isAwaited()
    const catchesUp = !this.#hasCaughtUp && !isAwaited && records.length === 0 && sizeBytes > 0
    const isDue = catchesUp || isAwaited || nowMs >= this.#commitAtMs
    if (!isFull && (!isDue || session.awaitsDeletes)) return
    this.#hasCaughtUp ||= catchesUp
    await this.#commit(session)
    // Slow commits must leave time for reading.
    const tookMs = this.#context.platform.clock.monotonicMs() - nowMs
    this.#commitAtMs = nowMs + Math.max(this.#config.intervalMs, tookMs + this.#config.intervalMs / 2)
    this.#maintaining ??= session.maintain({ isBehind: isFull }).then(
      () => {
        this.#maintaining = undefined
      },
      (error: unknown) => {
        this.#failure = error
        this.#dropSession()
      },
    )
  }

  async #commit(session: Session): Promise<void> {
    await session.commit()
    this.#noteCheckpoints(session)
    this.#clearFailures()
  }

  #clearFailures(): void {
    this.#failureCount = 0
    this.#context.reader.reportProblem(null)
  }

  #noteCheckpoints(session: Session): void {
    assert(session.sizeBytes === 0, "the group's offsets would pass rows that are not committed")
    for (const checkpoint of session.listPositions()) this.#checkpoints.set(keyOf(checkpoint), checkpoint)
    this.#context.requestCommit()
  }

  /** The commit is safe even for a lost partition, because the table decides which writer wins. */
  async #finishSession(): Promise<void> {
    try {
      if (this.#session !== undefined) await this.#commit(this.#session)
    } catch (error) {
      if (error instanceof AssertionError) throw error
      this.#context.logger.warn({ error }, 'could not commit the buffered records; they will be read again')
    } finally {
      this.#dropSession()
    }
  }

  #dropSession(): void {
    this.#session = undefined
    this.#ending.abort()
    this.#ending = new AbortController()
  }
}

function isPermanent(error: unknown): boolean {
  if (error instanceof RemoteStorageError) return error.kind !== 'unavailable' && error.kind !== 'not-found'
  return [AssertionError, PermanentError, ConnectError, TypeError, RangeError, SyntaxError].some(
    (kind) => error instanceof kind,
  )
}

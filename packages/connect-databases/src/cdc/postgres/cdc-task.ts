import {
  ConnectError,
  RetriableError,
  type SourceContext,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { PostgresCatalog } from '../../postgres/postgres-catalog.ts'
import { PostgresClient } from '../../postgres/postgres-client.ts'
import type { ConnectionOptions } from '../../sql/database.ts'
import { pause } from '../../sql/pause.ts'
import { isTransient } from '../../sql/sql-error.ts'
import { SafePosition } from '../events/safe-position.ts'
import type { CaptureOptions } from './captured-table.ts'
import { type CdcOffset, parseCdcOffset } from './cdc-offset.ts'
import { type CdcSettings, connectionOptions } from './cdc-settings.ts'
import { type ChangeEvent, ChangeEvents } from './change-events.ts'
import { ChangeReader } from './change-reader.ts'
import { ensurePublication, publishedTables } from './publication.ts'
import { dropSlot, ReplicationSlot } from './replication-slot.ts'
import { ReplicationStream } from './replication-stream.ts'
import { SnapshotReader } from './snapshot-reader.ts'

/** A task's database connections and readers. They are all replaced when one connection fails. */
interface Session {
  readonly client: PostgresClient
  readonly capture: CaptureOptions
  snapshot?: SnapshotReader | undefined
  changes?: ChangeReader
}

/**
 * Takes a snapshot if needed, then streams changes from the WAL. After a failure it resumes after the last record that
 * `poll` returned.
 */
export class CdcTask implements SourceTask {
  readonly #settings: CdcSettings
  readonly #context: SourceContext
  readonly #options: ConnectionOptions
  readonly #events: ChangeEvents
  readonly #safe = new SafePosition()
  #offset: CdcOffset | undefined
  #needsSnapshot = false
  /** Whether changes would be lost if the replication slot were dropped. */
  #reliesOnSlot = false
  #session: Session | undefined
  #failures = 0
  #heartbeatAtMs = 0

  /** Starts the task. A failure here is not retried, so that a wrong setting appears in the task's status. */
  static async start(settings: CdcSettings, context: SourceContext): Promise<CdcTask> {
    const task = new CdcTask(settings, context)
    const stored = await context.offsetOf(task.#events.partition)
    const mode = settings['snapshot.mode']
    task.#offset = stored === null ? undefined : parseCdcOffset(stored)
    const isResuming = task.#offset?.isInSnapshot === false
    task.#needsSnapshot = mode === 'always' || (!isResuming && mode !== 'no_data' && mode !== 'never')
    task.#reliesOnSlot = isResuming && mode !== 'always' && !settings['slot.drop.on.stop']
    context.signal.addEventListener('abort', () => void task.#session?.client.close(), { once: true })
    try {
      if (!task.#isFinished) await task.#connect()
    } catch (error) {
      await task.#disconnect()
      if (!context.signal.aborted) throw error
    }
    return task
  }

  private constructor(settings: CdcSettings, context: SourceContext) {
    this.#settings = settings
    this.#context = context
    this.#options = connectionOptions(settings, context.properties)
    this.#events = new ChangeEvents(settings, context)
  }

  async poll(): Promise<SourceRecordInput[]> {
    if (this.#isFinished) return []
    try {
      const session = this.#session ?? (await this.#connect())
      const events = await (session.snapshot === undefined ? this.#readChanges(session) : this.#readSnapshot(session))
      const last = events.at(-1)
      if (last !== undefined) this.#offset = parseCdcOffset(last.sourceOffset!)
      this.#safe.markReturned(events.length, session.changes?.readLsn ?? 0n)
      this.#failures = 0
      return events
    } catch (error) {
      await this.#disconnect()
      if (this.#context.signal.aborted) return []
      throw await this.#retryOrFail(error)
    }
  }

  commitRecord(): void {
    this.#safe.acknowledge()
  }

  commit(): void {
    this.#session?.changes?.stream.sendStatus()
  }

  async stop(): Promise<void> {
    await this.#disconnect()
    if (this.#settings['slot.drop.on.stop'] && this.#followsLog) await dropSlot(this.#options, this.#settings)
  }

  get #followsLog(): boolean {
    return this.#settings['snapshot.mode'] !== 'initial_only'
  }

  get #isFinished(): boolean {
    return !this.#followsLog && !this.#needsSnapshot
  }

  async #connect(): Promise<Session> {
    const settings = this.#settings
    const client = await PostgresClient.open(this.#options)
    const capture = { settings, properties: this.#context.properties, catalog: new PostgresCatalog(client) }
    const snapshot = this.#needsSnapshot ? new SnapshotReader(client, capture, this.#events) : undefined
    this.#session = { client, capture, snapshot }
    await (this.#followsLog ? this.#prepareSlot(this.#session) : snapshot?.begin())
    return this.#session
  }

  async #prepareSlot({ client, snapshot }: Session): Promise<void> {
    const settings = this.#settings
    const slot = new ReplicationSlot(client, settings)
    await slot.checkWalLevel()
    const exists = await slot.exists(this.#context)
    if (!exists && this.#reliesOnSlot) {
      throw new ConnectError(
        `the slot ${settings['slot.name']} is gone, and with it the changes since the stored offset. Reset the connector's offsets to take a new snapshot`,
      )
    }
    // Ignore the stored offset if the slot is new or a snapshot is about to be taken. Streaming then starts at the
    // slot's position.
    if (!exists || snapshot !== undefined) this.#offset = undefined
    await slot.checkNotAhead(this.#offset?.commitLsn ?? 0n)
    await ensurePublication(client, settings)
    if ((await publishedTables(client, settings)).length === 0) {
      this.#context.logger.warn(
        { publication: settings['publication.name'] },
        'the publication has no table that the settings capture',
      )
    }
    // Keep an existing slot when taking a snapshot. The slot's changes overlap with the snapshot, but only those
    // changes show which rows were deleted since the slot was last read.
    if (exists) await snapshot?.begin()
    else await slot.create(this.#options, this.#context.signal, async (exported) => snapshot?.begin(exported))
    this.#reliesOnSlot = true
  }

  async #readSnapshot(session: Session): Promise<ChangeEvent[]> {
    const events = await session.snapshot!.read()
    if (!session.snapshot!.isDone) return events
    this.#context.logger.info({}, 'the snapshot is complete')
    this.#needsSnapshot = false
    session.snapshot = undefined
    if (!this.#followsLog) await this.#disconnect()
    return events
  }

  async #readChanges(session: Session): Promise<ChangeEvent[]> {
    if (session.changes === undefined) {
      const from = { lsn: this.#offset?.commitLsn ?? 0n, safe: this.#safe }
      const stream = await ReplicationStream.open(this.#options, this.#settings, from)
      session.changes = new ChangeReader(stream, session.capture, this.#events, this.#offset)
    }
    const events = await session.changes.read()
    const { 'heartbeat.interval.ms': intervalMs, 'heartbeat.action.query': query } = this.#settings
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (intervalMs === 0 || nowMs < this.#heartbeatAtMs) return events
    const offset = session.changes.offsetBetweenTransactions
    if (offset === undefined) return events
    this.#heartbeatAtMs = nowMs + intervalMs
    if (query !== '') await session.client.query(query)
    return [...events, this.#events.heartbeat(offset)]
  }

  async #retryOrFail(cause: unknown): Promise<unknown> {
    if (!isTransient(cause)) return cause
    const { 'errors.max.retries': retriesMax, 'retriable.restart.connector.wait.ms': waitMs } = this.#settings
    this.#failures += 1
    if (retriesMax >= 0 && this.#failures > retriesMax) return cause
    await pause(this.#context, waitMs)
    return new RetriableError(cause.message, { cause })
  }

  async #disconnect(): Promise<void> {
    const session = this.#session
    this.#session = undefined
    await session?.changes?.stream.close()
    await session?.client.close()
  }
}

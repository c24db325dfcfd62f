import { isDeepStrictEqual } from 'node:util'
import {
  ConnectError,
  int64,
  type PlaceOffset,
  type SourceContext,
  type SourcePosition,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { assert } from '@ottla/platform'
import { pause } from '../../sql/pause.ts'
import { explainFailure, isTransient, SqlError } from '../../sql/sql-error.ts'
import { TableCopies } from '../copy/table-copies.ts'
import { type ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import { LOST_DELETES_REMEDY, reportLostDeletes } from '../events/lost-deletes.ts'
import { captureFailure } from '../events/retry.ts'
import { isSignalTable, nameOfTable, orderForSnapshot, snapshotQueryOf } from '../events/table-selection.ts'
import { SignalChannels } from '../signals/signal-channels.ts'
import { type CdcOffset, parseCdcOffset } from './cdc-offset.ts'
import { type CdcSettings, connectionOptions, type SnapshotPlan, snapshotPlanOf } from './cdc-settings.ts'
import { ChangeReader } from './change-reader.ts'
import { needsGeneratedColumns } from './checks/blocked-writes.ts'
import { PartitionWatch } from './checks/partition-watch.ts'
import { TableWatch } from './checks/table-watch.ts'
import type { CopiedTables, PostgresCopies } from './copied-tables.ts'
import { formatLsn } from './pgoutput.ts'
import {
  capturedTables,
  captureFilter,
  ensurePublication,
  publishedTables,
  setReplicaIdentities,
  warnOfPublication,
} from './publication.ts'
import { RenamedColumns } from './renamed-columns.ts'
import { dropSlot, ReplicationSlot, type SlotState } from './replication-slot.ts'
import { ReplicationStream, StreamReleased } from './replication-stream.ts'
import { openSession, type Session, type TaskParts } from './session.ts'
import { describeOverlap } from './snapshot-overlap.ts'
import { SnapshotReader } from './snapshot-reader.ts'

/** A task's database connections and readers. They are all replaced when one connection fails. */
interface Connections {
  readonly session: Session
  /** The slot's position when the task connected. */
  slotLsn: bigint
  snapshot?: SnapshotReader | undefined
  blockingSnapshot?: SnapshotReader | undefined
  changes?: ChangeReader
}

/** With exactly-once support the worker commits after each poll, which is more often than the slot needs to move. */
const CONFIRM_EVERY_MS = 1000

async function setUpPublication(session: Session): Promise<void> {
  const { client, settings } = session
  const hasGenerated = !settings['copy.exact'] && (await needsGeneratedColumns(session))
  const advice =
    'The user needs CREATE on the database and has to own the tables, or be a superuser for all_tables. Alternatively, let an administrator manage the publication, and set publication.autocreate.mode=disabled'
  return ensurePublication(client, settings, { hasGenerated }).catch(
    explainFailure(`cannot set up the publication ${settings['publication.name']}`, advice),
  )
}

/**
 * Takes a snapshot if needed, then streams changes from the WAL. After a failure it resumes after the last record that
 * `poll` returned. The slot only ever advances to the stored offset, so a slot that is ahead of it has lost changes.
 */
export class CdcTask implements SourceTask {
  /** It exists only with `copy.exact`, because the worker calls it for every record. */
  readonly commitRecord?: PostgresCopies['commitRecord']
  readonly #copies: PostgresCopies | undefined
  readonly #parts: TaskParts
  readonly #context: SourceContext
  readonly #plan: SnapshotPlan
  readonly #channels: SignalChannels
  readonly #renames: RenamedColumns
  readonly #partitions: PartitionWatch
  readonly #tables: TableWatch
  /** The offset after the records that `poll` has returned. */
  #offset: CdcOffset | undefined
  /** The stored offset, if the task did not resume from it. It says nothing about the current slot. */
  #abandoned: SourcePosition | undefined
  #needsSnapshot: boolean
  /** The offset's fields for this task's last snapshot, if that was newer than the slot's position. */
  #overlap: SourcePosition | undefined
  /** Whether changes would be lost if the replication slot were dropped. */
  #reliesOnSlot: boolean
  #connections: Connections | undefined
  #reportAtMs = 0
  #confirmAtMs = 0

  static async start(settings: CdcSettings, context: SourceContext): Promise<CdcTask> {
    const events = new ChangeEvents(settings, context)
    const stored = await context.offsetOf(events.partition)
    const offset = stored === null ? undefined : parseCdcOffset(stored)
    const format = settings['record.format'] === 'auto' ? (offset?.format ?? 'debezium') : settings['record.format']
    if (format === 'legacy' && settings['record.format'] === 'auto')
      context.logger.info(
        {},
        "records keep the format of an earlier release; set record.format=debezium for Debezium's",
      )
    const options = connectionOptions(settings, context.properties)
    const task = new CdcTask({ settings, context, options, events, format }, context, offset)
    context.signal.addEventListener('abort', () => void task.#connections?.session.client.close(), { once: true })
    try {
      const isCaptured = stored === null ? () => false : captureFilter(settings)
      await (task.#copies?.load() ?? events.topics.load(isCaptured))
      if (!task.#isFinished && !task.#delaysSnapshot) await task.#connect()
    } catch (error) {
      await task.#disconnect()
      if (!context.signal.aborted) throw captureFailure(settings, error)
    }
    return task
  }

  private constructor(parts: TaskParts, context: SourceContext, offset: CdcOffset | undefined) {
    const { settings } = parts
    const isResuming = offset?.isInSnapshot === false
    this.#parts = parts
    this.#context = context
    this.#partitions = new PartitionWatch(context, offset !== undefined)
    this.#renames = new RenamedColumns(context, offset !== undefined)
    this.#tables = new TableWatch(offset !== undefined)
    this.#plan = snapshotPlanOf(settings)
    this.#channels = new SignalChannels(settings, context, offset?.stored)
    if (settings['copy.exact']) {
      this.#copies = new TableCopies(settings, context, parts.events)
      this.commitRecord = this.#copies.commitRecord
    }
    this.#offset = offset
    this.#needsSnapshot = this.#plan.snapshots === 'always' || (!isResuming && this.#plan.snapshots === 'once')
    this.#reliesOnSlot = isResuming && !this.#needsSnapshot && !settings['slot.drop.on.stop']
    if (!this.#needsSnapshot) parts.events.notifications.initial('SKIPPED')
  }

  async poll(): Promise<SourceRecordInput[]> {
    if (this.#isFinished) return []
    try {
      const events = await this.#read()
      await this.#copies?.states.save()
      const last = events.at(-1)
      if (last !== undefined) this.#offset = parseCdcOffset(last.sourceOffset!)
      return this.#parts.events.notifications.appendTo(events)
    } catch (error) {
      await this.#disconnect()
      if (this.#context.signal.aborted || error instanceof StreamReleased) return []
      throw captureFailure(this.#parts.settings, error)
    } finally {
      const isSilent = this.#connections?.changes?.stream.isSilent
      this.#context.reportWait?.(isSilent ? 'PostgreSQL does not respond on the replication connection' : null)
    }
  }

  currentOffsets(): PlaceOffset[] {
    return [...(this.#copies?.takeOffsets() ?? []), ...this.#takeLogOffset()]
  }

  /** Moves the offset past changes that produce no records, so that the slot can follow and the server can discard WAL. */
  #takeLogOffset(): PlaceOffset[] {
    const { changes, blockingSnapshot } = this.#connections ?? {}
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (changes === undefined || blockingSnapshot !== undefined) return []
    const offset = changes.offsetBetweenTransactions
    const previous = this.#offset?.stored
    // A signal from a topic or a file changes the offset without a record to carry it, so report the offset at once.
    const hasNewSignal = [
      'signal_topic_offset',
      'signal_topic_id',
      'incremental_snapshot_collections',
      'incremental_snapshot_paused',
      'blocking_snapshot',
    ].some((name) => offset?.[name] !== previous?.[name])
    if (offset === undefined || (nowMs < this.#reportAtMs && !hasNewSignal) || isDeepStrictEqual(offset, previous))
      return []
    this.#reportAtMs = nowMs + this.#parts.settings['status.update.interval.ms']
    this.#offset = parseCdcOffset(offset)
    return [{ partition: this.#parts.events.partition, offset }]
  }

  async commit(): Promise<void> {
    const { settings, events } = this.#parts
    const nowMs = this.#context.platform.clock.monotonicMs()
    const stream = this.#connections?.changes?.stream
    if (stream === undefined || !settings['flush.lsn.source']) return
    if (nowMs < this.#confirmAtMs && !this.#context.signal.aborted) return
    this.#confirmAtMs = nowMs + Math.min(CONFIRM_EVERY_MS, settings['status.update.interval.ms'])
    const stored = await this.#context.offsetOf(events.partition)
    // A position on another timeline may be after changes of this one that have not been read.
    if (stored?.timeline && stored.timeline !== this.#connections?.session.timeline) return
    if (stored !== null && !isDeepStrictEqual(stored, this.#abandoned)) stream.confirm(parseCdcOffset(stored).commitLsn)
  }

  async stop(): Promise<void> {
    await this.#disconnect()
    await this.#channels.close()
    if (this.#parts.settings['slot.drop.on.stop'] && this.#plan.streams) await dropSlot(this.#parts)
  }

  get #isFinished(): boolean {
    return !this.#plan.streams && !this.#needsSnapshot
  }

  get #delaysSnapshot(): boolean {
    return this.#needsSnapshot && this.#parts.settings['snapshot.delay.ms'] > 0
  }

  async #read(): Promise<ChangeEvent[]> {
    if (this.#connections === undefined && this.#delaysSnapshot) await this.#pause('snapshot.delay.ms')
    const connections = this.#connections ?? (await this.#connect())
    if (connections.snapshot !== undefined) return this.#readSnapshot(connections, connections.snapshot)
    connections.changes ??= await this.#openStream(connections)
    const { changes, session } = connections
    const { copied } = changes
    if (copied === undefined) {
      if (changes.isBlocked) return this.#readBlockingSnapshot(connections, changes)
      await this.#partitions.poll(session)
      await this.#tables.poll(session)
    }
    const events = await (copied ? this.#readCopies(copied, changes) : changes.read())
    const offset = session.events.isHeartbeatDue ? changes.offsetBetweenTransactions : undefined
    // A failure of the query must not lose events that the copies count as sent.
    if (offset === undefined || (copied && events.length > 0 && session.settings['heartbeat.action.query'] !== ''))
      return events
    const query = session.settings['heartbeat.action.query']
    if (query !== '') await session.client.query(query).catch(explainFailure('heartbeat.action.query failed'))
    return [...events, session.events.heartbeat(offset)]
  }

  async #readCopies(copied: CopiedTables, changes: ChangeReader): Promise<ChangeEvent[]> {
    await copied.poll()
    return copied.copies.poll(copied, {
      offset: () => changes.offsetBetweenTransactions ?? this.#offset?.stored ?? {},
      isBetweenTransactions: () => changes.offsetBetweenTransactions !== undefined,
      read: (waitMs) => changes.read(waitMs),
    })
  }

  async #connect(): Promise<Connections> {
    const connections: Connections = { session: await openSession(this.#parts), slotLsn: 0n }
    this.#connections = connections
    // A stop closes only a connection that is open. Whoever has stopped the task may be dropping its slot by now.
    this.#context.signal.throwIfAborted()
    await (this.#plan.streams ? this.#prepareSlot(connections) : this.#beginSnapshot(connections))
    return connections
  }

  async #prepareSlot(connections: Connections): Promise<void> {
    const { client, settings, context } = connections.session
    const copies = this.#copies
    const slot = new ReplicationSlot(connections.session)
    await slot.checkWalLevel()
    let state = await slot.find()
    await this.#followTimeline(connections.session, slot)
    const loss = this.#describeLoss(state, await slot.findLogEnd())
    if (loss !== undefined && !this.#needsSnapshot) {
      if (!this.#plan.snapshotsAfterLoss) throw new ConnectError(loss)
      context.logger.warn(
        { reason: loss },
        `taking a new snapshot${copies ? '' : '; it cannot show which rows were deleted'}`,
      )
      this.#needsSnapshot = true
    }
    if (
      copies === undefined &&
      this.#offset !== undefined &&
      this.#needsSnapshot &&
      (loss !== undefined || state === undefined || state.isLost)
    )
      reportLostDeletes(context, this.#offset.stored, 'the slot no longer has the changes since the stored offset')
    if (state?.isLost) state = await dropSlot(this.#parts).then(() => undefined)
    // Streaming starts at the slot's position if the slot is new or a snapshot is about to be taken.
    if (state === undefined || this.#needsSnapshot) {
      this.#abandoned ??= this.#offset?.stored
      this.#offset = undefined
      copies?.requestAll('the log no longer has its changes')
      await copies?.states.save()
    }
    await setReplicaIdentities(client, settings)
    await (copies === undefined ? this.#watchPublication(connections.session) : setUpPublication(connections.session))
    const begin = async (lsn: bigint, exported?: string) => {
      connections.slotLsn = lsn
      if (this.#needsSnapshot)
        await (copies ? this.#startCopies(connections) : this.#beginSnapshot(connections, exported))
    }
    // Keep an existing slot when taking a snapshot. The slot's changes overlap with the snapshot, but only those
    // changes show which rows were deleted since the slot was last read.
    if (state === undefined) await slot.create(begin)
    else await slot.enableFailover(state).then(() => begin(state.lsn))
    this.#reliesOnSlot = true
  }

  /** An exact copy reads its tables one by one while it streams. The stored offset lets a restart keep those that are done. */
  async #startCopies({ session, slotLsn }: Connections): Promise<void> {
    const { format, timeline, events } = session
    const offset = { lsn: int64(slotLsn), lsn_commit: int64(slotLsn), record_format: format, timeline }
    await this.#context.storeOffset?.({ partition: events.partition, offset })
    this.#needsSnapshot = false
  }

  async #watchPublication(session: Session): Promise<void> {
    const { client, settings, context } = session
    // Updating the publication would hide that it has lacked a table.
    if (this.#offset !== undefined) await this.#tables.check(session, { isSetUp: false })
    await setUpPublication(session)
    await this.#tables.check(session)
    const published = await publishedTables(client, settings)
    warnOfPublication(settings, published, context.logger)
    await this.#renames.remember(
      client,
      published.map(({ oid }) => oid),
    )
    await this.#partitions.poll(session)
  }

  /** After a failover to a standby that was behind the connector, goes back to the last position that both logs share. */
  async #followTimeline(session: Session, slot: ReplicationSlot): Promise<void> {
    const offset = this.#offset
    const { systemId, timeline, forkLsn } = await slot.findTimeline(Number(offset?.stored.timeline ?? 0))
    session.systemId = systemId
    session.timeline = timeline
    if (offset === undefined || forkLsn === undefined) return
    // Inside a transaction, `commitLsn` is the start of its commit record instead of the end.
    if (offset.commitLsn + (offset.partial === undefined ? 0n : 1n) <= forkLsn) return
    this.#context.reportGap?.({
      code: 'SOURCE_ROLLED_BACK',
      subject: 'the server',
      at: formatLsn(forkLsn),
      detail: `the server was promoted at ${formatLsn(forkLsn)}, but the connector had read its predecessor up to ${formatLsn(offset.commitLsn)}, so the topics may have changes that the database has lost`,
      remedy: `${this.#copies ? 'Acknowledge this gap; all tables are read again' : 'Empty the copies and signal a snapshot'}. Set synchronized_standby_slots to prevent this`,
    })
    this.#offset = parseCdcOffset({ ...offset.stored, lsn: int64(forkLsn), lsn_commit: int64(forkLsn), lsn_records: 0 })
    this.#needsSnapshot ||= this.#plan.snapshotsAfterLoss || this.#copies !== undefined
  }

  /** Returns the reason why streaming from the current offset would miss changes, if it would. */
  #describeLoss(slot: SlotState | undefined, logEnd: bigint): string | undefined {
    const { settings, context } = this.#parts
    const name = settings['slot.name']
    const advice = "Reset the connector's offsets to take a new snapshot"
    const { commitLsn = 0n, partial, boundsSlot = false } = this.#offset ?? {}
    if (slot === undefined || slot.isLost) {
      const fate = slot === undefined ? 'is gone' : 'was invalidated by the server'
      return this.#reliesOnSlot
        ? `the slot ${name} ${fate}, so the changes since the stored offset are lost. ${advice}. ${LOST_DELETES_REMEDY}`
        : undefined
    }
    // The server would accept such a position, and skip all changes until its WAL reached it.
    if (commitLsn > logEnd)
      return `the stored offset ${formatLsn(commitLsn)} is beyond the end of the log, ${formatLsn(logEnd)}. If this is another or a restored server, reset the connector's offsets. ${LOST_DELETES_REMEDY}`
    if (!this.#reliesOnSlot || this.#offset === undefined || slot.lsn <= commitLsn || slot.lsn <= (partial?.lsn ?? 0n))
      return undefined
    const positions = { slot: formatLsn(slot.lsn), offset: formatLsn(commitLsn) }
    if (boundsSlot && settings['offset.mismatch.strategy'] === 'trust_offset') {
      return `the slot ${name} is at ${positions.slot}, after the stored offset ${positions.offset}, so the changes in between are lost. It was created again, or something else has read from it. ${advice}, or set offset.mismatch.strategy=trust_slot to continue without them. ${LOST_DELETES_REMEDY}`
    }
    context.logger.warn(
      positions,
      'the slot is ahead of the stored offset; if it was created again, the changes in between are lost',
    )
    return undefined
  }

  async #beginSnapshot(connections: Connections, exported?: string): Promise<void> {
    const { client, settings, context, format } = connections.session
    connections.snapshot = await SnapshotReader.begin(connections.session, {
      exported,
      tables: async () => {
        const all = await (this.#plan.streams ? publishedTables : capturedTables)(client, settings)
        return orderForSnapshot(settings, all)
          .filter((table) => !isSignalTable(settings, table))
          .map((table) => ({ ...table, query: snapshotQueryOf(settings, context.properties, table) }))
      },
      offsetOf: (position, isLast) => ({
        ...position,
        snapshot: true,
        last_snapshot_record: isLast,
        ...(isLast && { lsn_commit: int64(connections.slotLsn), ...this.#overlap }),
        record_format: format,
        timeline: connections.session.timeline,
      }),
    })
    const overlaps = this.#plan.streams && exported === undefined
    this.#overlap = overlaps ? describeOverlap(connections.snapshot, connections.session.timeline) : undefined
  }

  async #readSnapshot(connections: Connections, snapshot: SnapshotReader): Promise<ChangeEvent[]> {
    const events = await snapshot.read()
    if (!snapshot.isDone) return events
    this.#context.logger.info({}, 'the snapshot is complete')
    this.#needsSnapshot = false
    connections.snapshot = undefined
    if (!this.#plan.streams) await this.#disconnect()
    return events
  }

  async #openStream({ session, slotLsn }: Connections): Promise<ChangeReader> {
    assert(!this.#needsSnapshot, 'streaming would start before the snapshot is complete')
    if (this.#offset?.stored.last_snapshot_record === true) await this.#pause('streaming.delay.ms')
    const stream = await ReplicationStream.open(session, this.#offset?.commitLsn ?? 0n, slotLsn)
    // A snapshot without rows leaves no offset.
    const from = this.#offset ?? (this.#overlap && parseCdcOffset(this.#overlap))
    return new ChangeReader(session, stream, this.#channels, from, this.#renames, this.#copies)
  }

  /** The offsets of a blocking snapshot's records name its tables, so it starts again after a crash. */
  async #readBlockingSnapshot(connections: Connections, changes: ChangeReader): Promise<ChangeEvent[]> {
    const { session } = connections
    const { client, settings, context } = session
    const { signals } = changes
    try {
      connections.blockingSnapshot ??= await SnapshotReader.begin(session, {
        tables: async () => {
          const all = await publishedTables(client, settings)
          return signals.blocking.flatMap(({ table: name, query }) =>
            all
              .filter((table) => nameOfTable(table) === name)
              .map((table) => ({ ...table, query: query ?? snapshotQueryOf(settings, context.properties, table) })),
          )
        },
        offsetOf: (_position, isLast) => {
          if (isLast) signals.finishBlocking()
          const offset = changes.offsetBetweenTransactions
          assert(offset !== undefined, 'a blocking snapshot runs inside a transaction of the stream')
          return offset
        },
      })
      const events = await connections.blockingSnapshot.read()
      if (!connections.blockingSnapshot.isDone) return events
      context.logger.info({}, 'the blocking snapshot is complete')
      connections.blockingSnapshot = undefined
      signals.finishBlocking()
      return events
    } catch (error) {
      // A mistake in the signal's query must not stop the task, which would read the same signal after each restart.
      if (!(error instanceof SqlError) || isTransient(error)) throw error
      context.logger.error({ error }, 'abandoned a blocking snapshot; correct the cause and signal again')
      session.events.notifications.initial('ABORTED')
      await client.query('ROLLBACK')
      connections.blockingSnapshot = undefined
      signals.finishBlocking()
      return []
    }
  }

  async #pause(setting: 'snapshot.delay.ms' | 'streaming.delay.ms'): Promise<void> {
    const delayMs = this.#parts.settings[setting]
    if (delayMs > 0) await pause(this.#context, delayMs)
    this.#context.signal.throwIfAborted()
  }

  async #disconnect(): Promise<void> {
    const connections = this.#connections
    this.#connections = undefined
    this.#copies?.rewind()
    await connections?.changes?.stream.close()
    await connections?.session.client.close()
  }
}

import { ConnectError, DataError, int64, type SourcePosition } from '@ottla/connect'
import { assert } from '@ottla/platform'
import { explainFailure, SqlError } from '../../sql/sql-error.ts'
import type { CopyState } from '../copy/copy-states.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import { type ChangeEvent, type Origin, type RowChange, withOldCells } from '../events/change-events.ts'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import type { SignalChannels } from '../signals/signal-channels.ts'
import { Signals } from '../signals/signals.ts'
import type { CdcOffset, PartialTransaction } from './cdc-offset.ts'
import { CopiedTables, type PostgresCopies } from './copied-tables.ts'
import { CurrentRows } from './current-rows.ts'
import { DeferredKeys, type OldKeyState } from './deferred-keys.ts'
import type { LoggedChange, Message, Relation } from './pgoutput.ts'
import { captureFilter, findCapturedAncestor, publishedTables } from './publication.ts'
import type { RenamedColumns } from './renamed-columns.ts'
import type { ReplicationStream } from './replication-stream.ts'
import { Reselector } from './reselect.ts'
import type { Session } from './session.ts'
import { SnapshotOverlap } from './snapshot-overlap.ts'
import { snapshotDatabaseOf } from './snapshot-queries.ts'
import { type Moment, messageRecorder, momentOf, sourceOf } from './source-info.ts'
import type { Translation } from './table-alterations.ts'
import type { ReadMark } from './table-reads.ts'
import { WalProbe } from './wal-probe.ts'

/** How long a poll waits for a change. */
const WAIT_MS = 300

interface Transaction {
  readonly id: number
  readonly commitLsn: number | bigint
  readonly moment: Moment
  /** The part of the transaction that was delivered before the task resumed. */
  readonly delivered: PartialTransaction | undefined
  readonly isInSnapshot: boolean
  deferredKeys?: DeferredKeys
}

interface LoggedTable {
  readonly table: CapturedTable
  readonly relation: Relation
  readonly isSignalTable: boolean
  readonly hasDeferrableKey: boolean
  /** Whether the relation is a partition that is captured under the name of its partitioned table. */
  readonly isPartition: boolean
}

interface CopiedRelation {
  readonly relation: Relation
  /** The table as the copies with this mark have it. */
  fitted?: Translation & { readonly mark: ReadMark | undefined; readonly target: LoggedTable }
}

/** Whether a change moves a row to another key without its unchanged large values. */
function movesPartialRow({ table, relation }: LoggedTable, { before, after }: LoggedChange): boolean {
  if (before === undefined || after === undefined || !after.includes(undefined)) return false
  const isMoved = table.key.indexes.some((at) => after[at] !== undefined && after[at] !== before[at])
  return isMoved && after.some((cell, at) => cell === undefined && !relation.columns[at]!.isIdentity)
}

function findDescribed<Table>(tables: ReadonlyMap<number, Table>, oid: number): Table {
  const table = tables.get(oid)
  if (table === undefined)
    throw new ConnectError(`PostgreSQL has sent a change of table ${oid} without its description`)
  return table
}

/** Converts replication messages to records with offsets, and skips those already written to Kafka. */
export class ChangeReader {
  readonly stream: ReplicationStream
  readonly signals: Signals
  readonly copied: CopiedTables | undefined
  readonly #session: Session
  readonly #from: CdcOffset | undefined
  readonly #recordMessage: ReturnType<typeof messageRecorder>
  readonly #currentRows: CurrentRows
  readonly #renames: RenamedColumns
  readonly #overlap: SnapshotOverlap
  readonly #probe: WalProbe
  readonly #reselectors: readonly Reselector[]
  /** The known tables, keyed by OID. The value is null for a table that is not captured. */
  readonly #tables = new Map<number, LoggedTable | null>()
  /** With `copy.exact`, this takes the place of `#tables`. */
  readonly #copiedRelations = new Map<number, CopiedRelation>()
  /** The table of the Relation message since the last change. Before a change of another table, it is that one's partition. */
  #describedOid: number | undefined
  #messages: readonly Message[] = []
  #next = 0
  #transaction: Transaction | undefined
  /** All transactions that committed before this position have been read. */
  #readLsn: bigint
  #previousLsn: bigint | undefined
  /**
   * The LSN of the current change, and the number of records emitted for that LSN. Several table rows can share one
   * LSN, for example the rows of a COPY.
   */
  #lsn = 0n
  #count = 0

  constructor(
    session: Session,
    stream: ReplicationStream,
    channels: SignalChannels,
    from: CdcOffset | undefined,
    renames: RenamedColumns,
    copies?: PostgresCopies,
  ) {
    this.#renames = renames
    this.stream = stream
    this.#session = session
    this.#from = from
    this.#overlap = new SnapshotOverlap(session, from)
    this.#probe = new WalProbe(session)
    this.copied = copies && new CopiedTables(session, copies, this.#probe)
    this.#readLsn = stream.startLsn
    this.#recordMessage = messageRecorder(session.settings, session.events)
    const { client, context, settings } = session
    this.#currentRows = new CurrentRows(client, context)
    this.#reselectors = settings['post.processors'].map((name) => new Reselector(name, context, this.#currentRows))
    const database = snapshotDatabaseOf(session, (table) => this.#originOfChunk(table))
    this.signals = new Signals({ ...session, channels, database, stored: from?.stored ?? {} })
  }

  /**
   * The offset after all messages that have been read. It is undefined inside a transaction, and until a partly
   * delivered transaction has been read again.
   */
  get offsetBetweenTransactions(): SourcePosition | undefined {
    const { partial, commitLsn = 0n } = this.#from ?? {}
    const isBefore = partial !== undefined && this.#readLsn <= (partial.id === undefined ? commitLsn : partial.lsn)
    return this.#transaction !== undefined || isBefore ? undefined : this.#offsetAt(this.#readLsn)
  }

  /** Whether streaming has to wait for a blocking snapshot, or for a table that has to be read again. */
  get isBlocked(): boolean {
    if (this.copied?.copies.isAltering) return true
    const isWanted = this.signals.blocking.length > 0 || this.copied?.copies.isDue === true
    return isWanted && this.offsetBetweenTransactions !== undefined
  }

  async read(waitMs = WAIT_MS): Promise<ChangeEvent[]> {
    await this.stream.keepOpenDuring(this.signals.work())
    const offset = this.#session.settings['read.only'] ? this.offsetBetweenTransactions : undefined
    const chunk = offset && (await this.stream.keepOpenDuring(this.signals.readWithoutMarkers(offset, this.#probe)))
    if (chunk?.length) return chunk
    if (this.#next === this.#messages.length) {
      this.#messages = await this.stream.read(Math.min(waitMs, this.#session.settings['copy.check.interval.ms']))
      this.#next = 0
    }
    const events: ChangeEvent[] = []
    const sizeMax = this.#session.settings['max.batch.size']
    while (this.#next < this.#messages.length && events.length < sizeMax && !this.isBlocked) {
      const waiting = this.#apply(this.#messages[this.#next++]!, events)
      if (waiting !== undefined) await waiting
    }
    return events
  }

  /** Returns a promise only for the few messages that need the database. */
  #apply(message: Message, events: ChangeEvent[]): Promise<void> | void {
    switch (message.kind) {
      case 'relation':
        return this.#addRelation(message.relation)
      case 'begin':
        return this.#begin(message, events)
      case 'commit':
        return this.#commit(message.endLsn, events)
      case 'keepalive':
        // Advance on keepalives too, so that the slot does not retain WAL for changes to other tables and databases.
        if (this.#transaction === undefined && message.lsn > this.#readLsn) this.#readLsn = message.lsn
        return
      case 'm':
        return this.#addMessage(message, events)
      case 't':
        if (this.copied !== undefined) return this.#truncateCopies(this.copied, message, events)
        return this.#addTruncations(message.oids, message.lsn, events)
      default: {
        if (this.copied !== undefined) return this.#addCopied(this.copied, message, events)
        const logged = this.#tableOf(message.oid)
        if (logged === null) return
        return logged.isSignalTable
          ? this.#addSignal(logged, message, events)
          : this.#addChange(logged, message, events)
      }
    }
  }

  async #addRelation(relation: Relation): Promise<void> {
    const { client, settings, tables } = this.#session
    // An exact copy goes by the table's OID, whatever name it has for the moment.
    if (this.copied !== undefined) {
      this.#describedOid = relation.oid
      return void this.#copiedRelations.set(relation.oid, { relation })
    }
    const target = captureFilter(settings)(relation) ? relation : await findCapturedAncestor(client, settings, relation)
    if (target === undefined) return void this.#tables.set(relation.oid, null)
    const named = { ...relation, ...target }
    const table = await tables.ofRelation(named, await this.#renames.findFormerNames(client, named))
    this.#tables.set(relation.oid, await this.#describe(table, relation, target !== relation))
  }

  async #describe(table: CapturedTable, relation: Relation, isPartition = false): Promise<LoggedTable> {
    const { tables } = this.#session
    const isSignalTable = this.signals.isSignalTable(table)
    // PostgreSQL cannot use a deferrable key as the replica identity, so it then logs the key only with the whole row.
    const hasDeferrableKey = !relation.hasDefaultIdentity && (await tables.hasDeferrableKey(relation.oid, table))
    return { table, relation, isSignalTable, hasDeferrableKey, isPartition }
  }

  #begin({ id, lsn, commitLsn, commitUs }: Extract<Message, { kind: 'begin' }>, events: ChangeEvent[]): void {
    assert(this.#transaction === undefined, 'a transaction begins before the previous one has committed')
    const partial = this.#from?.partial
    // Debezium stores the transaction's ID with its epoch in the upper 32 bits, or without it.
    const isResumed = partial?.id === undefined ? commitLsn === this.#from?.commitLsn : partial.id % 2 ** 32 === id
    const moment = momentOf(this.#streamMark, commitUs, id, this.#previousLsn)
    const delivered = isResumed ? partial : undefined
    const isInSnapshot = this.#overlap.includes(commitLsn)
    this.#transaction = { id, commitLsn: int64(commitLsn), moment, delivered, isInSnapshot }
    this.#lsn = -1n
    // The BEGIN record gets a position before the first change, so that it does not count as one of that change's records.
    this.#emit(this.#session.events.begin(`${id}:${lsn}`, Math.floor(commitUs / 1000)), 0n, events)
  }

  #commit(endLsn: bigint, events: ChangeEvent[]): void {
    const { id, moment } = this.#openTransaction
    assert(endLsn >= (this.#previousLsn ?? 0n), 'transactions are read out of commit order')
    this.#transaction = undefined
    this.#previousLsn = this.#readLsn = endLsn
    this.#probe.noteCommit(id)
    for (const event of this.#session.events.end(`${id}:${endLsn}`, Math.floor(moment.timeUs / 1000)))
      events.push({ ...event, sourceOffset: this.#offsetAt(endLsn) })
  }

  #addMessage(message: Extract<Message, { kind: 'm' }>, events: ChangeEvent[]): void {
    const nowMs = this.#session.context.platform.clock.now()
    if (this.#transaction !== undefined) {
      this.#emit(this.#recordMessage(message, this.#transaction.moment, nowMs), message.lsn, events)
      return
    }
    // The position of a message is its end, so a stream that starts there does not repeat it.
    this.#previousLsn = this.#readLsn = message.lsn
    for (const event of this.#recordMessage(message, momentOf(null, nowMs * 1000, null, message.lsn), nowMs))
      events.push({ ...event, sourceOffset: this.#offsetAt(message.lsn) })
  }

  async #addTruncations(oids: readonly number[], lsn: bigint, events: ChangeEvent[]): Promise<void> {
    const { client, settings, context, events: builder } = this.#session
    const truncated = new Map(
      oids.flatMap((oid) => this.#tableOf(oid) ?? []).map((logged) => [logged.table.name, logged]),
    )
    for (const { table, relation, isPartition } of truncated.values()) {
      this.signals.observe(table)
      const partitionOids =
        isPartition && !settings['skipped.operations'].includes('t')
          ? (await publishedTables(client, settings)).find((one) => nameOfTable(one) === table.name)?.partitionOids
          : []
      // A truncate event tells consumers that all partitions are empty.
      if (partitionOids?.every((oid) => oids.includes(oid)))
        this.#emit(builder.ofTruncation(table, this.#originOf(table, lsn)), lsn, events)
      else {
        const detail = `the partition ${nameOfTable(relation)} was truncated, which no event of ${table.name} can express`
        const remedy = 'delete its rows from the copies, or copy the table again with a new connector and topic.prefix'
        builder.skipOrFail(new DataError(`${detail}. Set skipped.operations=t to continue, and ${remedy}`))
        context.reportGap?.({
          code: 'CHANGES_NOT_LOGGED',
          subject: table.name,
          at: String(lsn),
          detail,
          remedy: `Either ${remedy}`,
        })
      }
    }
  }

  async #addSignal(logged: LoggedTable, change: LoggedChange, events: ChangeEvent[]): Promise<void> {
    const { delivered } = this.#openTransaction
    const count = change.lsn === this.#lsn ? this.#count : 0
    const isOld =
      delivered !== undefined &&
      (change.lsn < delivered.lsn || (change.lsn === delivered.lsn && count < delivered.count))
    if (!isOld) await this.signals.receive(logged.table, change)
    await this.#addChange(logged, change, events)
    for (const event of this.signals.takeChunk(this.#positionInTransaction())) events.push(event)
  }

  async #truncateCopies(
    copied: CopiedTables,
    { oids, lsn }: Extract<Message, { kind: 't' }>,
    events: ChangeEvent[],
  ): Promise<void> {
    const { tables, events: builder } = this.#session
    this.#describedOid = undefined
    for (const oid of oids) {
      const state = copied.findStreaming(oid, this.#openTransaction)
      if (state === undefined) continue
      const table = await tables.ofRelation({ ...findDescribed(this.#copiedRelations, oid).relation, ...state.id })
      this.#emit(builder.ofTruncation(table, this.#originOf(table, lsn)), lsn, events)
    }
  }

  /** Adds a change for `copy.exact`, unless a read of its table includes it. An error stops only that table. */
  #addCopied(copied: CopiedTables, given: LoggedChange, events: ChangeEvent[]): Promise<void> | void {
    const described = this.#describedOid ?? given.oid
    this.#describedOid = undefined
    if (described !== given.oid) copied.notePartition(given.oid, described, this.#openTransaction)
    const state = copied.findStreaming(given.oid, this.#openTransaction)
    if (state === undefined) return
    const logged = findDescribed(this.#copiedRelations, given.oid)
    if (logged.fitted === undefined || logged.fitted.mark !== state.mark) return this.#fit(copied, logged, state)
    const { target, translate, lacksGenerated } = logged.fitted
    const { before, after } = given
    const change = translate
      ? { ...given, before: before && translate(before), after: after && translate(after) }
      : given
    const fitting = copied.fitRow(state, change.after) ?? copied.fitRow(state, change.before)
    if (fitting !== undefined) {
      this.#next -= 1
      return fitting
    }
    // During a read, the change takes the place of the chunk's row, so it has to be whole.
    const replacesRow = state.state === 'reading' && change.after?.includes(undefined)
    try {
      return (
        lacksGenerated || replacesRow || movesPartialRow(target, change)
          ? this.#complete(target, change).then((whole) => this.#addChange(target, whole, events))
          : this.#addChange(target, change, events)
      )?.catch((error: unknown) => {
        // The queries name the columns of the log, which a later migration may have changed.
        if (error instanceof SqlError && error.kind !== 'transient') copied.copies.request(state.id, error.message)
        else copied.copies.stop(state.id, error)
      })
    } catch (error) {
      copied.copies.stop(state.id, error)
    }
  }

  /** Matches a relation with its table's copies. The change is then handled again, after any alteration that this finds. */
  async #fit(copied: CopiedTables, logged: CopiedRelation, state: CopyState<ReadMark>): Promise<void> {
    const translation = await copied.fitRelation(state, logged.relation, this.#openTransaction.commitLsn)
    if (translation === undefined) return
    const { relation } = translation
    const target = await this.#describe(await this.#session.tables.ofRelation(relation), relation)
    logged.fitted = { ...translation, mark: state.mark, target }
    this.#next -= 1
  }

  /** Reads the cells that a copy cannot take from the key's earlier row. If the row is gone, a later change follows. */
  async #complete({ table, relation }: LoggedTable, change: LoggedChange): Promise<LoggedChange> {
    if (change.after === undefined) return change
    const old = change.before?.map((cell, at) => (relation.columns[at]!.isIdentity ? cell : undefined))
    const row = [...withOldCells(change.after, old)]
    const indexes = [...row.keys()].filter((at) => row[at] === undefined)
    if (indexes.length === 0) return change
    const lookup = { relation, transactionId: this.#openTransaction.id, row, keyIndexes: table.key.indexes, indexes }
    const cells = await this.stream.keepOpenDuring(this.#currentRows.find(lookup))
    if (cells === undefined) await this.#session.tables.checkRowSecurity(relation)
    for (const [count, at] of indexes.entries()) row[at] = cells?.[count] ?? null
    return { ...change, after: row }
  }

  /** Returns a promise only if the change needs a row from the table. */
  #addChange(target: LoggedTable, logged: LoggedChange, events: ChangeEvent[]): Promise<void> | void {
    const { table, relation } = target
    const { kind, lsn } = logged
    const transaction = this.#openTransaction
    const { delivered } = transaction
    // The log has null for the old values outside the replica identity, which are in fact unknown.
    const before = logged.before?.map((cell, index) => (relation.columns[index]!.isIdentity ? cell : undefined))
    const after = logged.after && withOldCells(logged.after, before)
    const change = { kind, before, after }
    if (target.hasDeferrableKey) transaction.deferredKeys ??= new DeferredKeys()
    const oldKey = target.hasDeferrableKey ? transaction.deferredKeys!.observe(table, change) : 'free'
    // With transaction metadata, delivered changes still have to be counted.
    if (delivered !== undefined && lsn < delivered.lsn && !this.#session.settings['provide.transaction.metadata'])
      return
    const isIncomplete = after && this.#reselectors.some((one) => one.missingCells(table, after).length > 0)
    if (oldKey !== 'free' || isIncomplete)
      return this.stream.keepOpenDuring(this.#addCorrected(target, change, { lsn, oldKey }, events))
    this.#emit(this.#eventsOf(target, change, lsn), lsn, events)
  }

  async #addCorrected(
    { table, relation }: LoggedTable,
    { kind, before, after }: RowChange,
    { lsn, oldKey }: { lsn: bigint; oldKey: OldKeyState },
    events: ChangeEvent[],
  ): Promise<void> {
    const { id: transactionId, delivered } = this.#openTransaction
    for (const one of this.#reselectors) after &&= await one.complete(table, { relation, transactionId, row: after })
    const changes: RowChange[] = []
    if (oldKey === 'unknown') {
      const lookup = { relation, transactionId, row: before!, keyIndexes: table.key.indexes }
      const advice = `If its columns have changed since, reset the connector's offsets to take a new snapshot. ${LOST_DELETES_REMEDY}`
      const current = await this.#currentRows
        .find({ ...lookup, indexes: [...relation.columns.keys()] })
        .catch(explainFailure(`cannot read ${table.describe(before!)}, whose key is deferrable`, advice))
      if (current !== undefined) changes.push({ kind: 'u', before: undefined, after: current })
      // The table may have had other contents before the task resumed, so the delivered records may have been others.
      if (lsn === delivered?.lsn)
        [this.#lsn, this.#count] = [lsn, Math.max(delivered.count, lsn === this.#lsn ? this.#count : 0)]
    }
    if (oldKey !== 'taken' && changes.length === 0) changes.push({ kind, before, after })
    else if (after !== undefined) changes.push({ kind: 'c', before: undefined, after })
    for (const change of changes) this.#emit(this.#eventsOf({ table, relation }, change, lsn), lsn, events)
  }

  #eventsOf(
    { table, relation }: Pick<LoggedTable, 'table' | 'relation'>,
    change: RowChange,
    lsn: bigint,
  ): ChangeEvent[] {
    this.signals.observe(table, change)
    let made = this.#session.events.ofChange(table, change, this.#originOf(table, lsn))
    if (this.#openTransaction.isInSnapshot) made = this.#overlap.mark(relation.oid, table.definition, change, made)
    // The legacy format has no tombstone without a key.
    return this.#session.format === 'legacy' ? made.filter(({ key, value }) => key !== null || value !== null) : made
  }

  #emit(made: readonly ChangeEvent[], lsn: bigint, events: ChangeEvent[]): void {
    const { delivered } = this.#openTransaction
    if (lsn !== this.#lsn) {
      this.#lsn = lsn
      this.#count = 0
    }
    for (const event of made) {
      this.#count += 1
      if (delivered !== undefined && (lsn < delivered.lsn || (lsn === delivered.lsn && this.#count <= delivered.count)))
        continue
      const position = this.#positionInTransaction()
      event.sourceOffset = this.signals.hasOffsetFields ? { ...position, ...this.signals.offsetFields } : position
      events.push(event)
    }
  }

  #positionInTransaction(): SourcePosition {
    const { id, commitLsn, moment, isInSnapshot } = this.#openTransaction
    const position = {
      lsn: int64(this.#lsn),
      lsn_commit: commitLsn,
      lsn_records: this.#count,
      txId: id,
      ts_usec: moment.timeUs,
      record_format: this.#session.format,
      timeline: this.#session.timeline,
    }
    return isInSnapshot ? this.#overlap.addTo(position) : position
  }

  #offsetAt(position: bigint): SourcePosition {
    const lsn = int64(position)
    const { format, timeline } = this.#session
    const offset = { lsn, lsn_commit: lsn, record_format: format, timeline, ...this.signals.offsetFields }
    return this.#overlap.includes(position) ? this.#overlap.addTo(offset) : offset
  }

  #originOf({ definition }: CapturedTable, lsn: bigint): Origin {
    const { settings } = this.#session
    const { id, moment } = this.#openTransaction
    const transactionId = settings['provide.transaction.metadata'] ? `${id}:${lsn}` : undefined
    return { source: sourceOf(settings, moment, definition, int64(lsn)), transactionId }
  }

  /** The value of `source.snapshot` outside a snapshot. Converters write the field's default, `false`, for null. */
  get #streamMark(): string | null {
    return this.#session.format === 'legacy' ? 'false' : null
  }

  get #openTransaction(): Transaction {
    if (this.#transaction === undefined) throw new ConnectError('PostgreSQL has sent a change outside a transaction')
    return this.#transaction
  }

  #tableOf(oid: number): LoggedTable | null {
    return findDescribed(this.#tables, oid)
  }

  #originOfChunk(table: TableId): Origin {
    const { settings, context } = this.#session
    const moment = momentOf('incremental', context.platform.clock.now() * 1000, null, this.#previousLsn)
    return { source: { ...sourceOf(settings, moment, table, this.#lsn), lsn: null } }
  }
}

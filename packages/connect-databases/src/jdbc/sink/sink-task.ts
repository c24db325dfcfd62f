import { isDeepStrictEqual } from 'node:util'
import {
  ConnectError,
  type ConnectSchema,
  DataError,
  type PartitionOffset,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@ottla/connect'
import {
  type Change,
  CopyCore,
  type CopyWriter,
  findReadStep,
  IncompleteCopyError,
  isCompact,
  TableMismatchError,
  type WriteFailure,
} from '@ottla/connect/internal/changes'
import { addRemedy } from '@ottla/connect/internal/error-text'
import { type Column, qualifiedName, type SqlValue, type TableName } from '../../sql/database.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { JdbcDatabase } from '../jdbc-database.ts'
import { KeyCheck } from './key-check.ts'
import { reduceRows } from './reduction.ts'
import { RowBuffer } from './row-buffer.ts'
import { type RowPlan, RowPlanner } from './row-plan.ts'
import type { SinkSettings } from './sink-settings.ts'
import type { SinkVariant } from './sink-variant.ts'
import { columnOfValue, keyOf, type PlannedRow, statementsOf } from './statements.ts'
import { locateTable, tableOfTopic } from './table-name.ts'
import { TargetCopies } from './target-copies.ts'

/** The task connects only for its first record, so even a login that has never worked gets half a minute. */
const LOGIN_RETRIES = 2

/** What a write has of its batch. Only after a `part` do its records count as written if the batch fails. */
type Share = 'whole' | 'part' | 'keys'

interface KnownPlan {
  readonly keySchema: ConnectSchema | null
  readonly valueSchema: ConnectSchema | null
  readonly isTombstone: boolean
  readonly plan: RowPlan
}

class BulkRejected extends Error {}

const PLANS_PER_TOPIC_MAX = 32
/** The error codes of PostgreSQL, MySQL and SQLite for a NOT NULL column that got no value. */
const MISSING_VALUE = /^(23502|ER_NO_DEFAULT_FOR_FIELD|SQLITE_CONSTRAINT_NOTNULL)$/
/** The error codes for an unknown label, a composite value with other attributes, and a string that is too long. */
const OUTGROWN_TYPE = /^(22P02|22001|ER_DATA_TOO_LONG)$/

/**
 * Writes each `put` batch in one transaction. If the database rejects a row, the task writes the other rows and reports
 * the rejected one.
 */
export class JdbcSinkTask implements SinkTask {
  readonly needsKeyOrder: boolean
  readonly identifiesByOffset: boolean
  readonly #settings: SinkSettings
  readonly #context: SinkContext
  readonly #database: JdbcDatabase
  readonly #planner: RowPlanner
  readonly #variant: SinkVariant
  readonly #core: CopyCore
  readonly #copies: TargetCopies | undefined
  readonly #plans = new Map<string, KnownPlan[]>()
  #retries = 0
  readonly #keyCheck: KeyCheck
  /** Whether the connection and the cached `RowPlan`s were created during this `put`, and therefore cannot be stale. */
  #isFresh = true

  constructor(settings: SinkSettings, context: SinkContext, variant: SinkVariant = {}) {
    this.identifiesByOffset = settings['pk.mode'] === 'kafka'
    this.needsKeyOrder =
      !this.identifiesByOffset && (settings['insert.mode'] !== 'insert' || settings['delete.enabled'])
    this.#variant = variant
    this.#settings = settings
    this.#context = context
    this.#core = new CopyCore(context, {
      ...variant,
      identifiesByOffset: this.identifiesByOffset,
      missingRowTimeoutMs: settings['missing.row.timeout.ms'],
    })
    this.#database = new JdbcDatabase(settings, context, {
      mayCreate: settings['auto.create'],
      // A 0 in a record's key identifies a row. In its value, it can also mean that the row has no ID yet.
      keepsZero: settings['pk.mode'] === 'record_key' && settings['insert.mode'] === 'upsert',
    })
    this.#keyCheck = new KeyCheck(this.needsKeyOrder ? this.#database.dialect.keyCheck : undefined, context)
    this.#planner = new RowPlanner(settings, this.#database, variant, context)
    const parts = { settings, context, database: this.#database, planner: this.#planner, core: this.#core }
    this.#copies = variant.replaces ? new TargetCopies({ ...parts, merges: variant.merges ?? false }) : undefined
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    await this.#checkIdle(records)
    if (records.length === 0) {
      this.#core.waiting.retryDue()
      return this.#core.missing.throwIfOverdue()
    }
    try {
      await this.#writeBatch(records)
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      const wasFresh = this.#isFresh
      const cause = this.#database.isConnected ? error : this.#asConnectFailure(error)
      await this.#reset()
      // Retry at once if the connection and the cached `RowPlan`s were created before this `put`. The server may have
      // closed the idle connection, or the table may have changed.
      if (!wasFresh) return this.put(records)
      this.#core.waiting.status.endAll()
      throw this.#retryOrFail(cause)
    }
    this.#retries = 0
    this.#isFresh = false
  }

  preCommit(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return this.#core.limitOffsets(offsets)
  }

  /** The previous owner of a partition may have added columns. */
  async open(partitions: readonly TopicPartition[] = []): Promise<void> {
    this.#plans.clear()
    await Promise.all([this.#core.open(partitions), this.#copies?.open(partitions)])
  }

  async close(partitions: readonly TopicPartition[]): Promise<void> {
    this.#core.close(partitions)
    await this.#copies?.close(partitions)
  }

  async stop(): Promise<void> {
    await Promise.all([this.#database.disconnect(), this.#copies?.stop()])
  }

  /** An outage counts only when there is something to write. */
  async #checkIdle(batch: readonly SinkRecord[]): Promise<void> {
    try {
      await this.#copies?.checkIdle(batch)
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      this.#context.logger.debug({ error }, 'could not look for dropped tables')
      await this.#reset()
    }
  }

  async #reset(): Promise<void> {
    this.#plans.clear()
    this.#isFresh = true
    await this.#database.disconnect()
  }

  /** A server or its pooler can reject a session with any error, for example while its database is being restored. */
  #asConnectFailure(error: SqlError): SqlError {
    if (error.failureClass !== 'permanent' || this.#database.dialect.name === 'SQLite') return error
    return new SqlError(error.message, { kind: 'other', code: error.code, failureClass: 'login' })
  }

  #retryOrFail(cause: SqlError): Error {
    if (cause.failureClass !== 'permanent') {
      const { 'max.retries': retriesMax, 'retry.backoff.ms': retryDelayMs } = this.#settings
      const setting = this.#variant.retriesSetting ?? 'max.retries'
      const isSlow = cause.failureClass === 'login' && this.#context.properties[setting] === undefined
      const retryLimit = { setting, count: isSlow ? LOGIN_RETRIES : retriesMax }
      return new RetriableError(cause.message, { cause, retryDelayMs, retryLimit })
    }
    if (this.#retries >= this.#settings['max.retries'] && !this.#context.signal.aborted) {
      return new ConnectError(addRemedy(cause.message, `The write has failed after ${this.#retries} retries`), {
        cause,
      })
    }
    this.#retries += 1
    this.#context.timeout(this.#settings['retry.backoff.ms'])
    return new RetriableError(cause.message, { cause })
  }

  /** COPY rejects the rows that a restart has repeated, and only the event of a compact record's row can name that row. */
  async #writeBatch(records: readonly SinkRecord[]): Promise<void> {
    try {
      await this.#core.write(records, this.#createWriter(true))
    } catch (error) {
      if (!(error instanceof BulkRejected)) throw error
      this.#context.logger.debug({ error: error.cause }, 'a bulk write has failed; writing the batch as single changes')
      await this.#core.write(records, this.#createWriter(false))
    }
  }

  #createWriter(isBulk: boolean): CopyWriter {
    const format = this.#settings['table.name.format']
    const { unwrap = (record) => record, nameOf = ({ topic }) => (format.includes('{topic}') ? topic : format) } =
      this.#variant
    const copies = this.#copies
    const findPlan = (row: SinkRecord, existing?: TableName) => this.#knownPlan(row) ?? this.#newPlan(row, existing)
    const buffer = new RowBuffer({ findPlan, copies, dialect: this.#database.dialect, isBulk })
    const locate = (record: SinkRecord, change: Change) =>
      locateTable(this.#tableOf(unwrap(record, change)), this.#database)
    const addRows: CopyWriter['addRows'] = (rows, first, change) =>
      buffer.addRows(rows, change, (kind) => unwrap(first, { ...change, kind }))
    const takesRows = isBulk && copies !== undefined && this.#variant.keysRows === true
    return {
      ...this.#variant,
      targets: this.needsKeyOrder || this.#variant.truncates ? { nameOf, locate } : undefined,
      add: (record, change) => buffer.add(record, unwrap(record, change), change),
      addRows: takesRows ? addRows : undefined,
      ...(copies && this.#changeTables(copies, unwrap)),
      flush: async () => {
        const { rows, keys } = buffer.take()
        // The keys come first. A retry skips the records whose rows are written, and a row without its key would be deleted.
        await this.#write(keys, 'keys')
        await this.#write(rows)
        await copies?.storeSteps((error) => this.#isFaultOfTable(error))
      },
      classify: (error) => {
        const failure = this.#classify(error, buffer.plan)
        buffer.plan = undefined
        return failure
      },
    }
  }

  #tableOf({ topic }: SinkRecord) {
    return tableOfTopic(this.#settings['table.name.format'], topic, this.#database)
  }

  /** Each change ends the connection, whose prepared statements would still convert values to the old types. */
  #changeTables(copies: TargetCopies, unwrap: NonNullable<SinkVariant['unwrap']>): Partial<CopyWriter> {
    return {
      replace: async (record, change) => {
        const row = unwrap(record, change)
        const { successor, predecessors = [] } = change.replacement!
        const { nameUnder } = this.#variant
        await copies.checkRenamed(
          row,
          predecessors.map((source) => ({ source, name: nameUnder?.(source, record, change) })),
        )
        await copies.replace(row, change, successor && nameUnder?.(successor, record, change))
        this.#core.missing.settle(qualifiedName(this.#tableOf(row)))
        await this.#reset()
      },
      alter: async (record, alteration) => {
        const replacement = { ...alteration.layout, scope: 'table' } as const
        await copies.alter(unwrap(record, { ...alteration, kind: 'truncate', replacement }), alteration)
        await this.#reset()
      },
      // A failure counts as the table's own only while the task has a new connection.
      finishRead: (record, change) =>
        copies.finishRead(unwrap(record, change), async () => {
          await this.#reset()
          await this.#database.connection()
        }),
    }
  }

  #classify(error: unknown, plan: RowPlan | undefined): WriteFailure {
    // The column may have been widened since the plan was cached. A SqlError has the batch retried with a new plan.
    if (error instanceof DataError && plan !== undefined && !this.#isFresh)
      return { error: new SqlError(error.message, { kind: 'row' }) }
    const table = plan && qualifiedName(plan.table)
    return { error: this.#isFaultOfTable(error) ? new TableMismatchError(error.message) : error, table }
  }

  /** Whether an error concerns one table, and a retry would not help. A wrong login concerns all of them. */
  #isFaultOfTable(error: unknown): error is ConnectError {
    if (this.#core.stopped === undefined || !this.#database.isConnected) return false
    return error instanceof SqlError && error.failureClass === 'permanent' && this.#isFresh
  }

  #knownPlan({ topic, key, keySchema, value, valueSchema }: SinkRecord): RowPlan | undefined {
    const hasKeys = this.#settings['pk.mode'] === 'record_key'
    if (hasKeys && (key === null || key === undefined)) return undefined
    const isTombstone = value === null || value === undefined
    const find = (isSame: (one: unknown, other: unknown) => boolean) =>
      this.#plans
        .get(topic)
        ?.find(
          (known) =>
            known.isTombstone === isTombstone &&
            isSame(known.valueSchema, valueSchema) &&
            (!hasKeys || isSame(known.keySchema, keySchema)),
        )
    // Compare schemas by identity first, because converters reuse one object per schema. Then compare by value, because
    // a transform may create a new schema object for each record.
    return (find(Object.is) ?? find(isDeepStrictEqual))?.plan
  }

  async #newPlan(record: SinkRecord, existing?: TableName): Promise<RowPlan | undefined> {
    const { topic, keySchema, valueSchema } = record
    const plan = await this.#planner.plan(existing ?? this.#tableOf(record), record, {
      mustExist: existing !== undefined,
    })
    if (plan === undefined) return undefined
    const known = { keySchema, valueSchema, isTombstone: plan.operation === 'delete', plan }
    const current = (this.#plans.get(topic) ?? []).filter((one) =>
      [undefined, plan.tableWidth].includes(one.plan.tableWidth),
    )
    this.#plans.set(topic, [known, ...current].slice(0, PLANS_PER_TOPIC_MAX))
    return plan
  }

  async #write(given: readonly PlannedRow[], share: Share = 'whole'): Promise<void> {
    const stopped = this.#core.stopped
    const rows = stopped === undefined ? given : given.filter(({ record }) => !stopped.covers(record))
    const missing: PlannedRow[] = []
    if (rows.length === 0) return
    const statements = statementsOf(
      await reduceRows(rows, await this.#database.connection()),
      this.#database.dialect,
      this.#settings['batch.size'],
      (row) => missing.push(row),
      (plan) => this.#keyCheck.covers(plan),
    )
    if (statements.length === 0) return
    try {
      await (await this.#database.connection()).write(statements)
      if (missing.length > 0) this.#warnOfMissingRows(missing)
      if (missing.length > 0 || !this.#core.missing.isEmpty) this.#trackMissingRows(rows, new Set(missing))
      if (share === 'part') for (const { record } of rows) this.#core.settle(record)
    } catch (error) {
      const isPermanent = error instanceof SqlError && error.failureClass === 'permanent'
      if (isPermanent && rows.some(({ isNew, record }) => isNew || isCompact(record)))
        throw new BulkRejected('', { cause: error })
      if (error instanceof SqlError && this.#keyCheck.suspendAfter(error, rows)) return this.#write(rows, share)
      if (!(error instanceof SqlError && (this.#isFaultOfRow(error) || this.#isFaultOfTable(error)))) throw error
      if (rows.length === 1) return this.#rejectRow(rows[0]!, error, share)
      const half = rows.length >> 1
      for (const part of [rows.slice(0, half), rows.slice(half)])
        await this.#write(part, share === 'keys' ? share : 'part')
    }
  }

  async #rejectRow(row: PlannedRow, cause: SqlError, share: Share): Promise<void> {
    const lacksColumn = MISSING_VALUE.test(cause.code ?? '')
    if (lacksColumn && (await this.#planner.allowMissingColumns(row.plan))) return this.#write([row], share)
    // A type may be ahead of this table's topic or behind it, which a read repairs. A failed read must not ask for another.
    const needsRead =
      this.#copies && this.#core.stopped && OUTGROWN_TYPE.test(cause.code ?? '') && !findReadStep(row.record.headers)
    // A required column for which the records have no field rejects all of them.
    const error =
      lacksColumn && !(await this.#hasRequiredColumns(row.plan))
        ? new TableMismatchError(addRemedy(cause.message, 'Give the column a default'))
        : new (needsRead ? IncompleteCopyError : DataError)(await this.#explain(cause, row))
    await this.#core.reject(row.record, { error, table: qualifiedName(row.plan.table) })
  }

  async #hasRequiredColumns({ table, columns }: RowPlan): Promise<boolean> {
    const required = await (await this.#database.connection()).planNullableColumns(table)
    return [...required.keys()].every((name) => columns.some((column) => column.name === name))
  }

  #trackMissingRows(rows: readonly PlannedRow[], missing: ReadonlySet<PlannedRow>): void {
    // With insert.mode=update, the user has asked to leave out the rows that the table lacks.
    if (this.#settings['insert.mode'] !== 'upsert') return
    for (const row of rows) {
      const { table, keyCount, kept, operation } = row.plan
      const key = String(keyOf(row.values, keyCount))
      if (missing.has(row)) this.#core.missing.add(qualifiedName(table), key, row.record)
      else if (kept === undefined)
        this.#core.missing.settle(qualifiedName(table), operation === 'truncate' ? undefined : key)
    }
  }

  #warnOfMissingRows(rows: readonly PlannedRow[]): void {
    const { originalTopic: topic, originalPartition: partition, originalOffset: offset } = rows[0]!.record
    this.#context.logger.warn(
      { count: rows.length, topic, partition, offset },
      'skipped updates of rows that the table does not have, because they lack unchanged large (TOAST) values',
    )
  }

  /** Adds the column name to an error message. PostgreSQL omits it when a value does not fit its type or domain. */
  async #explain({ message, code = '', valueIndex }: SqlError, { plan, values }: PlannedRow): Promise<string> {
    let column = valueIndex === undefined ? undefined : columnOfValue(plan, valueIndex)
    if (code === '22001' || code === '22003') column ??= plan.columns.find((one, index) => exceeds(values[index]!, one))
    if (column === undefined && /^(22|23514|23502)/.test(code) && !message.includes('column "')) {
      const connection = await this.#database.connection()
      column = plan.columns[(await connection.findRejectedValue?.(plan.table, plan.columns, values)) ?? -1]
    }
    return column === undefined ? message : `column ${column.name}: ${message}`
  }

  #isFaultOfRow({ kind }: SqlError): boolean {
    return this.#isFresh && (kind === 'row' || (kind === 'reference' && this.#retries >= this.#settings['max.retries']))
  }
}

function exceeds(value: SqlValue, { kind, precision, scale = 0 }: Column): boolean {
  if (precision === undefined || value === null) return false
  return kind === 'string'
    ? [...String(value).trimEnd()].length > precision
    : Math.abs(Number(value)) >= 10 ** (precision - scale)
}

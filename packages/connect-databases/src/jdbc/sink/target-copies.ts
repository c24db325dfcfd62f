import type { SinkContext, SinkRecord, TopicPartition } from '@ottla/connect'
import {
  type Alteration,
  advanceRead,
  CASCADE_HEADER,
  type Change,
  type CopyCore,
  findReadStep,
  OVERTAKEN_WAIT_MS,
  TableBlockedError,
  type TableLayout,
} from '@ottla/connect/internal/changes'
import type { Gap } from '@ottla/platform/gaps'
import { qualifiedName, type TableName } from '../../sql/database.ts'
import { ColumnIdentities } from '../copies/column-identities.ts'
import { copyTypes } from '../copies/copied-types.ts'
import { droppedError, LiveTable, type TrackedRead, type WantedTable } from '../copies/live-table.ts'
import { SlowChanges } from '../copies/slow-changes.ts'
import { targetDdl } from '../copies/target-ddl.ts'
import { JdbcDatabase } from '../jdbc-database.ts'
import { fieldsOf, type RecordField } from './record-fields.ts'
import type { RowPlanner } from './row-plan.ts'
import type { SinkSettings } from './sink-settings.ts'
import { locateTable, tableOfTopic } from './table-name.ts'

export interface TargetCopy {
  readonly table: LiveTable
  /** Whether a read has filled the table, so that a new one in its place would lack rows. */
  readonly mustExist: boolean
  /** The foreign keys that are known to have an index. */
  readonly indexed: Set<string>
  read: TrackedRead | undefined
  /** The highest step of `read` that the task has seen, and the offset of its latest record. */
  step: number
  offset: number
}

/** An earlier name of a source table, and that of its copy if the sink can know it. */
interface FormerName {
  readonly source: Record<'schema' | 'name', string>
  readonly name: string | undefined
}

interface Parts {
  readonly settings: SinkSettings
  readonly context: SinkContext
  readonly database: JdbcDatabase
  readonly planner: RowPlanner
  readonly core: CopyCore
  readonly merges: boolean
}

const CHECK_EVERY_MS = 10_000
const noteOf = (topic: string) => `copy-${topic}`
const dropNoteOf = (topic: string) => `dropped-${topic}`
const keyOf = ({ originalTopic, topic }: Pick<SinkRecord, 'originalTopic' | 'topic'>) => `${originalTopic} ${topic}`

/** Follows the reads and migrations of a source with `copy.exact`. Its methods take unwrapped records. */
export class TargetCopies {
  readonly #parts: Parts
  readonly #slow: SlowChanges
  readonly #copies = new Map<string, TargetCopy>()
  /** The table that the last read of each assigned topic has filled. */
  readonly #filled = new Map<string, string>()
  readonly #rejected = new Map<string, TableBlockedError>()
  /** Since when each topic has waited for the rename of its table. */
  readonly #awaitedMs = new Map<string, number>()
  #checkAtMs = 0
  /** The number of tables with each name at the last check. */
  #counts = new Map<string, number>()

  constructor(parts: Parts) {
    const { settings, context } = parts
    this.#parts = parts
    this.#slow = new SlowChanges(() => new JdbcDatabase(settings, context, { keepsZero: true }), context.platform.clock)
  }

  async open(partitions: readonly TopicPartition[]): Promise<void> {
    const { notes, platform } = this.#parts.context
    this.#checkAtMs = platform.clock.monotonicMs() + CHECK_EVERY_MS
    const load = async (topic: string) => {
      const table = (await notes?.read(noteOf(topic)))?.table
      if (typeof table === 'string') this.#filled.set(topic, table)
    }
    await Promise.all(Array.from(new Set(partitions.map(({ topic }) => topic)), load))
  }

  close(partitions: readonly TopicPartition[]): Promise<void> {
    const topics = new Set(partitions.map(({ topic }) => topic))
    for (const topic of topics) {
      this.#filled.delete(topic)
      this.#awaitedMs.delete(topic)
    }
    for (const key of this.#copies.keys()) if (topics.has(key.split(' ')[0]!)) this.#copies.delete(key)
    return this.#slow.cancel(topics)
  }

  stop(): Promise<void> {
    return this.#slow.cancel()
  }

  /** Returns a row's copy, and counts the row. It is a promise only for the first row, and the first delete by a foreign key. */
  admit(row: SinkRecord, change: Change): TargetCopy | Promise<TargetCopy> {
    const copy = this.#copies.get(keyOf(row))
    if (copy === undefined) return this.#load(row).then(() => this.admit(row, change))
    // A tombstone has no number.
    if (copy.read !== undefined && change.source !== undefined)
      copy.step = advanceRead({ id: copy.read.id, step: copy.step }, row.headers)
    copy.offset = row.originalOffset
    if (change.kind !== 'delete' || !row.headers.some(({ key }) => key === CASCADE_HEADER)) return copy
    const columns = fieldsOf(row, this.#parts.settings).map(({ name }) => this.#parts.database.storedName(name))
    if (copy.indexed.has(columns.join())) return copy
    return copy.table.ensureIndex(columns).then(() => {
      copy.indexed.add(columns.join())
      return copy
    })
  }

  /** Call it when the admitted rows are written, and before their offsets are committed. */
  async storeSteps(isFaultOfTable: (error: unknown) => error is Error): Promise<void> {
    const { stopped } = this.#parts.core
    for (const [key, copy] of this.#copies) {
      const originalTopic = key.split(' ')[0]!
      if (copy.read === undefined || copy.read.step === copy.step || stopped?.has(originalTopic)) continue
      try {
        await copy.table.storeStep(copy.step, copy.offset)
        copy.read = { ...copy.read, step: copy.step }
      } catch (error) {
        if (stopped === undefined || !isFaultOfTable(error)) throw error
        const problem = `the progress of its read cannot be stored: ${error.message}`
        await stopped.stop({ originalTopic, originalOffset: copy.offset }, problem)
      }
    }
  }

  /** Has a renamed table's topic wait while the copy has a former name. Only that name's topic may rename it, after its last row. */
  async checkRenamed({ topic, originalTopic }: SinkRecord, formerNames: readonly FormerName[]): Promise<void> {
    const former = await this.#findFormer(this.#tableOf(topic), formerNames)
    if (former === undefined) return void this.#awaitedMs.delete(originalTopic)
    const nowMs = this.#parts.context.platform.clock.monotonicMs()
    const sinceMs = this.#awaitedMs.get(originalTopic) ?? nowMs
    this.#awaitedMs.set(originalTopic, sinceMs)
    throw new TableBlockedError(
      `its copy is still named ${qualifiedName(former)}, and is renamed when the sink has applied that table's topic`,
      { isBrief: nowMs - sinceMs < OVERTAKEN_WAIT_MS },
    )
  }

  /** `successor` is the name that a dropped table has from now on. */
  async replace(row: SinkRecord, { replacement, source }: Change, successor: string | undefined): Promise<void> {
    const { scope, isFirst = false } = replacement!
    const table = this.#forget(row)
    const step = this.#parts.merges ? findReadStep(row.headers) : undefined
    if (scope === 'drop') {
      await this.#noteFilled(row, null)
      await this.#parts.context.notes?.store(dropNoteOf(row.originalTopic), { offset: row.originalOffset })
      const identities = this.#identitiesOf(table)
      if (successor === undefined || !this.#parts.merges) await table.drop()
      else {
        const next = new LiveTable(this.#parts.database, this.#tableOf(successor), row.originalTopic)
        // A copied type may still have that name.
        await this.#copyTypes(next, replacement!)
        await table.passTo(next.name, () => identities.copyTo(this.#identitiesOf(next)))
      }
      return identities.reset()
    }
    const { wanted, closeFixedGaps } = await this.#describe(table, row, replacement!, source)
    await (step
      ? table.beginRead({ ...step, offset: row.originalOffset }, wanted, isFirst)
      : table.replace(wanted, { keepsColumns: scope === 'rows' }))
    await this.#noteFilled(row, row.topic)
    await closeFixedGaps()
  }

  async alter(row: SinkRecord, { layout, source }: Alteration): Promise<void> {
    const { read } = await this.#load(row)
    if (read !== undefined) advanceRead(read, row.headers)
    const table = this.#forget(row)
    const { wanted, closeFixedGaps } = await this.#describe(table, row, layout, source)
    await table.alter(wanted)
    await closeFixedGaps()
  }

  /** Calls `beforeChange` if the table has old rows to remove. */
  async finishRead(row: SinkRecord, beforeChange: () => Promise<void>): Promise<void> {
    const topic = row.originalTopic
    const { read } = await this.#load(row)
    if (read === undefined) return this.#slow.cancel([topic])
    const { name } = this.#forget(row)
    await beforeChange()
    await this.#slow.finish(topic)
    await this.#slow.start(topic, (database) => new LiveTable(database, name, topic, this.#rejected).finishRead(read))
  }

  /** Looks for dropped tables and unfinished reads, which no record reveals if the table has no changes. */
  async checkIdle(batch: readonly SinkRecord[]): Promise<void> {
    const { context, database, core } = this.#parts
    const nowMs = context.platform.clock.monotonicMs()
    if (nowMs < this.#checkAtMs || this.#filled.size === 0) return
    this.#checkAtMs = nowMs + CHECK_EVERY_MS
    const connection = await database.connection()
    const counts = new Map<string, number>()
    for (const { name } of await connection.listTables()) counts.set(name, (counts.get(name) ?? 0) + 1)
    for (const [topic, name] of this.#filled) {
      const table = this.#tableOf(name)
      if (core.stopped?.has(topic) || core.waiting.covers({ originalTopic: topic })) continue
      const live = new LiveTable(database, table, topic)
      const isUnfollowed =
        counts.has(live.state.name) && !this.#copies.has(keyOf({ originalTopic: topic, topic: name }))
      if (isUnfollowed && batch.every(({ originalTopic }) => originalTopic !== topic)) await this.#rewind(live, topic)
      // Other schemas may have tables of that name, so only an unchanged count proves that it still exists.
      if (core.stopped === undefined || counts.get(table.name) === (this.#counts.get(table.name) ?? 0)) continue
      if ((await connection.describe(table)) !== undefined) continue
      await core.stopped.stop({ originalTopic: topic, originalOffset: 0 }, droppedError(table).message, {
        code: 'COPY_INCOMPLETE',
      })
    }
    this.#counts = counts
  }

  /** A task of release 0.5 may have consumed the rest of the read, without removing the old rows. */
  async #rewind(table: LiveTable, topic: string): Promise<void> {
    const { context } = this.#parts
    const read = await table.loadRead()
    if (read === undefined) return
    const position = { topic, partition: 0, offset: read.offset }
    for await (const { headers } of context.readAt?.(position, [read.offset]) ?? [])
      if (findReadStep(headers)?.id === read.id) context.seek([position])
  }

  async #findFormer(table: TableName, formerNames: readonly FormerName[]): Promise<TableName | undefined> {
    const { database, core, merges } = this.#parts
    if (formerNames.length === 0 || !merges) return undefined
    if ((await (await database.connection()).describe(table)) !== undefined) return undefined
    for (const { source, name } of formerNames) {
      const former = name === undefined ? undefined : this.#tableOf(name)
      // A copy does not move to another schema.
      if (former === undefined || former.schema !== table.schema) continue
      if (await core.owners.holdsCopyOf(await locateTable(former, database), source)) return former
    }
    return undefined
  }

  #tableOf(topic: string): TableName {
    return tableOfTopic(this.#parts.settings['table.name.format'], topic, this.#parts.database)
  }

  #identitiesOf({ name }: LiveTable): ColumnIdentities {
    return new ColumnIdentities(this.#parts.context.notes, name)
  }

  /** The target knows best how far an operation has come, also if it fails. */
  #forget(row: SinkRecord): LiveTable {
    this.#copies.delete(keyOf(row))
    return new LiveTable(this.#parts.database, this.#tableOf(row.topic), row.originalTopic, this.#rejected)
  }

  async #load(row: SinkRecord): Promise<TargetCopy> {
    const table = this.#forget(row)
    const read = await table.loadRead()
    const copy = {
      table,
      indexed: new Set<string>(),
      read,
      step: read?.step ?? 0,
      offset: row.originalOffset,
      mustExist: this.#filled.get(row.originalTopic) === row.topic,
    }
    this.#copies.set(keyOf(row), copy)
    return copy
  }

  async #noteFilled({ originalTopic: topic }: SinkRecord, table: string | null): Promise<void> {
    if (this.#filled.get(topic) !== table) await this.#parts.context.notes?.store(noteOf(topic), { table })
    if (table === null) this.#filled.delete(topic)
    else this.#filled.set(topic, table)
    this.#counts.clear()
  }

  async #copyTypes(table: LiveTable, { declared }: TableLayout) {
    const { database } = this.#parts
    if (declared === undefined || database.dialect.name !== 'PostgreSQL') return undefined
    return copyTypes(declared, table, await database.connection())
  }

  async #describe(
    live: LiveTable,
    row: SinkRecord,
    layout: TableLayout,
    source: Change['source'],
  ): Promise<{ wanted: WantedTable; closeFixedGaps(): Promise<void> }> {
    const { renames, columnIds, formerIds, types } = layout
    const declared = await this.#copyTypes(live, layout)
    const { settings, database, planner, context } = this.#parts
    const fields = fieldsOf(row, settings)
    const { acceptTypes } = targetDdl[database.dialect.name]
    const accepted = types && (await acceptTypes?.([...types.values()], source?.connector, await database.connection()))
    const subject = row.originalTopic
    const isPostgresPair = database.dialect.name === 'PostgreSQL' && source?.connector === 'postgresql'
    // A drop closes the topic's gaps, which must not cover those of a later table with the same name.
    const dropped = isPostgresPair ? await context.notes?.read(dropNoteOf(subject)) : undefined
    let isExact = isPostgresPair && types !== undefined
    const report = (at: string, text: Pick<Gap, 'detail' | 'remedy'>) => {
      isExact = false
      context.reportGap?.(
        { code: 'TYPE_REPLACED', subject, at: dropped ? `${at} ${dropped.offset}` : at, ...text },
        { onGap: 'continue' },
      )
    }
    const reportCollation = (problem: string) =>
      report(problem, {
        detail: `in ${live.name.name}, ${problem}`,
        remedy: 'Remove the cause, and have the table read again',
      })
    for (const [column, type] of (isPostgresPair && types) || [])
      if (!accepted?.includes(type))
        report(`${column} ${type}`, {
          detail: `the target lacks the type ${type}, so the column ${column} of ${live.name.name} has another`,
        })
    for (const problem of declared?.problems ?? []) reportCollation(problem)
    const typeOf = ({ name, isKey }: RecordField) => {
      const type = types?.get(name) ?? ''
      if (!accepted?.includes(type)) return undefined
      if (database.dialect.name !== 'MySQL') return type
      // MySQL indexes only a prefix of a long value, and older servers make a TIMESTAMP required and automatic.
      return !isKey ? `${type} NULL` : /^\w*(text|blob|timestamp)/.test(type) ? undefined : type
    }
    const collatedTypeOf = (field: RecordField) => {
      const type = declared?.typeOf(field.name, field.isKey) ?? typeOf(field)
      const collation = declared?.collationOf(field.name)
      const base = type ?? (field.schema.type === 'string' ? 'text' : undefined)
      return collation === undefined || base === undefined ? type : `${base} COLLATE ${collation}`
    }
    const byColumn = (ids: ReadonlyMap<string, string> | undefined) =>
      new Map(Array.from(ids ?? [], ([name, id]) => [database.storedName(name), id]))
    const wanted: WantedTable = {
      onKeptCollation: declared?.hasCollations ? reportCollation : undefined,
      identities: this.#identitiesOf(live),
      columnIds: byColumn(columnIds),
      formerIds: byColumn(formerIds),
      renames: new Map(
        Array.from(renames ?? [], ([name, former]) => [database.storedName(name), database.storedName(former)]),
      ),
      create: (table, columns) =>
        planner.createTable(
          table,
          fields.filter(({ isKey }) => isKey || columns === 'all'),
          collatedTypeOf,
        ),
      defaultOf: (column, type) => {
        const field = fields.find(({ name }) => database.storedName(name) === column.name)!
        return planner.defaultClause(field, { type, column }, field.read(row))
      },
    }
    const closeFixedGaps = async () => {
      if (isExact) await context.closeGaps?.({ subjects: [subject], code: 'TYPE_REPLACED' })
    }
    return { wanted, closeFixedGaps }
  }
}

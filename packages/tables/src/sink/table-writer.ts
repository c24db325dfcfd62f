import { isDeepStrictEqual } from 'node:util'
import { DataError, type SchemaAndValue, type SinkRecord, type TrackingSinkContext } from '@ottla/connect'
import { isCapturedChange, placeholderBytes } from '@ottla/connect/formats'
import {
  type Alteration,
  advanceRead,
  CASCADE_HEADER,
  decodeAlteration,
  decodeChange,
  endsRead,
  findReadStep,
  kindOfCaptured,
  type ReadStep,
  seesWholeReads,
} from '@ottla/connect/internal/changes'
import { assert, once } from '@ottla/platform'
import { ConflictError } from '../catalog/catalog.ts'
import { currentSchemaOf, headOf } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import {
  DEAD_LETTERS_PROPERTY,
  DOCUMENTS_PROPERTY,
  MODE_PROPERTY,
  progressPropertyOf,
  ROW_SETTINGS_PROPERTY,
} from '../format/progress.ts'
import { type RowChange, readChange } from '../rows/change-events.ts'
import { findUnfilledColumn } from '../rows/column-changes.ts'
import { type MappingOptions, NO_COLUMNS, RowMapper, type SchemaState } from '../rows/row-mapper.ts'
import { traitsOf } from '../rows/sources.ts'
import { type IndexBudget, KeyIndex } from '../table/key-index.ts'
import { Maintenance } from '../table/maintenance.ts'
import { FencedError, Table, type TableOptions } from '../table/table.ts'
import { designTable } from './new-table.ts'
import { alterSchema, replaceSchema } from './replaced-schema.ts'
import { findKeyColumns, missingKeyError, RowBatch } from './row-batch.ts'
import { RowIdentity } from './row-identity.ts'
import { parseTableLabel, type SinkConfig, type TableConfig } from './sink-config.ts'
import { isCompacted, verifyTopics } from './source-topics.ts'
import { TableCommitter } from './table-committer.ts'
import { CREATOR_PROPERTY, type TableLedger } from './table-ledger.ts'

const EMPTY_ROW: RowChange = { kind: 'upsert', schema: null, value: null, source: undefined }

/** The parts of a session that its writers share. */
export interface WriterHost extends Pick<TableOptions, 'catalog' | 'files'> {
  readonly config: SinkConfig
  readonly context: TrackingSinkContext
  readonly indexBudget: IndexBudget
  /** Aborted when the session ends. */
  readonly signal: AbortSignal
}

/** Writes one task's records to one table, which it creates and evolves. After a failed commit it is of no further use. */
export class TableWriter {
  readonly config: TableConfig
  maintenance: Maintenance | undefined
  ledger!: TableLedger
  readonly #host: WriterHost
  readonly #options: TableOptions
  readonly #beforeCommit: () => Promise<void>
  readonly #identity: RowIdentity
  #committer!: TableCommitter
  #table: Table | undefined
  #index: KeyIndex | undefined
  #batch: RowBatch | undefined
  #mode: string
  /** The unfinished read for which the table is a draft. */
  #read: ReadStep | undefined
  #draftOffset = 0

  constructor(host: WriterHost, config: TableConfig, beforeCommit = async () => {}) {
    const { settings, maintains, writeProperties } = host.config
    const retention = {
      ageMs: settings['tables.snapshot.retention.ms'],
      countMax: settings['tables.snapshot.count.max'],
    }
    this.config = config
    this.#host = host
    this.#identity = new RowIdentity(host.context, config)
    this.#beforeCommit = beforeCommit
    this.#mode = config.mode
    this.#options = {
      catalog: host.catalog,
      files: host.files,
      platform: host.context.platform,
      name: parseTableLabel(config.label)!,
      branch: config.branch,
      retention: maintains ? retention : undefined,
      writeProperties,
    }
  }

  get sizeBytes(): number {
    return this.#batch?.sizeBytes ?? 0
  }

  /** Whether a commit should wait for the deletes that may follow incomplete updates. */
  get awaitsDeletes(): boolean {
    return this.#committer.missingDocuments.isWaiting
  }

  get isUpsert(): boolean {
    return this.#mode === 'upsert'
  }

  get exists(): boolean {
    return this.#table !== undefined
  }

  get mayUpsert(): boolean {
    return this.#mode !== 'append'
  }

  /** The offset from which the table's one partition has to be read after a crash, if that is before its last commit. */
  get heldOffset(): number | undefined {
    return this.#table?.isDraft ? this.#draftOffset : undefined
  }

  get isInRead(): boolean {
    return this.#read !== undefined
  }

  /** Counts a record that was written or set aside during a read. Throws if earlier ones are missing. */
  countStep({ headers, consumed }: SinkRecord): void {
    if (this.#read === undefined || consumed?.value === null) return
    const step = advanceRead(this.#read, headers)
    this.#read = endsRead(headers) ? undefined : { id: this.#read.id, step }
  }

  /** Returns whether the table exists. */
  async load(): Promise<boolean> {
    const loaded = await this.#host.catalog.loadTable(this.#options.name)
    if (loaded !== undefined) this.#attach(new Table(this.#options, loaded.metadata))
    return loaded !== undefined
  }

  async open(ledger: TableLedger): Promise<void> {
    this.ledger = ledger
    await ledger.open(this.#table, this.#host.context)
    this.#committer = new TableCommitter(this.#host.config, this.#host.context, ledger)
  }

  /** Buffers a record if the table is ready for it. Otherwise it returns false, and `write` has to be called. */
  tryWrite(record: SinkRecord): boolean {
    if (this.#batch === undefined || record.error !== undefined) return false
    const reader = this.#host.context.reader
    try {
      if (reader.isUnparsed(record)) return this.#batch.appendJson(record) || this.tryWrite(reader.parse(record))
      const change = this.#readChange(record)
      if (change?.replacement !== undefined) return false
      if (change !== undefined) this.#apply(this.#batch, record, change)
      return true
    } catch (error) {
      if (error instanceof DataError) return false
      throw error
    }
  }

  /** Buffers a record, after creating or evolving the table. Throws a DataError if that is impossible. */
  async write(record: SinkRecord, neighbours: readonly SinkRecord[]): Promise<void> {
    const similar = once(() => neighbours.filter(({ topic, value }) => topic === record.topic && value !== null))
    const nearby = once(() => similar().flatMap((other) => this.#readSample(other)))
    if (this.#mode === 'auto')
      this.#mode = await this.#detectMode(similar().find(({ value }) => isCapturedChange(value)) ?? record)
    if (this.isUpsert && record.key === null) {
      const alteration = decodeAlteration(record)
      if (alteration !== undefined) return this.#alter(record, alteration)
      const change = this.#readChange(record)
      if (change?.replacement !== undefined) return this.#replace(record, change)
    }
    if (this.isUpsert && this.#hasOneTopic) await this.#identity.learnSpelling(record)
    const change = this.#readChange(record)
    if (change === undefined) return
    if (this.#table === undefined) {
      if (!this.config.creates) throw new DataError(describeMissingTable(this.config))
      if (change.kind !== 'upsert') return
      await this.#create(
        designTable(record, change, nearby(), { ...this.#mappingOptions(), partitionBy: this.config.partitionBy }),
        traitsOf(change).hasDocuments === true && this.#expandsDocuments,
      )
    }
    const table = this.#table!
    for (;;) {
      const batch = this.#openBatch(table)
      if (!this.config.evolves || change.kind !== 'upsert') return this.#apply(batch, record, change)
      const next = batch.mapper.evolve(record, change, () => nearby().map(({ value }) => value))
      if (next === batch.mapper.state) return this.#apply(batch, record, change)
      if (batch.sizeBytes > 0) await this.commit()
      // Once the schema has changed, a restarted task no longer sees the new column.
      const doubt = findUnfilledColumn(batch.mapper.state.schema, next.schema, change)
      if (doubt !== undefined)
        this.#host.context.reportGap?.({ ...doubt, subject: table.label, at: next.lastColumnId, remedy: '' })
      await this.#host.context.reader.flushGaps?.()
      if (await table.changeSchema(batch.base, next.schema, next.lastColumnId))
        table.platform.logger.info(
          { table: table.label, schemaId: table.metadata['current-schema-id'] },
          "changed the table's schema",
        )
      if (doubt !== undefined) this.#committer.notes.push(doubt.detail)
      if (batch.isCurrent) throw new Error(`the catalog did not change the schema of ${table.label}`)
      this.#dropBatch()
    }
  }

  /** Deletes the earlier row of a record that is routed elsewhere. Returns false if such a row may remain. */
  evict(record: SinkRecord): boolean {
    if (this.#table === undefined || !this.isUpsert) return true
    const { isDynamic, transformsKeys, settings } = this.#host.config
    // A user may keep a key in several tables on purpose.
    if (settings['tables.on.route.change'] !== 'move') return false
    if (isDynamic || transformsKeys) return false
    this.#identity.observeEvicted(record)
    return this.#openBatch(this.#table).evict(record)
  }

  /** Commits the buffered rows together with the positions of the cursors. */
  async commit(): Promise<void> {
    const table = this.#table
    await this.#beforeCommit()
    if (table === undefined) {
      if (await this.load()) throw new FencedError(`another writer has created ${this.config.label}`)
      return
    }
    const properties = this.#mode === 'auto' ? {} : { [MODE_PROPERTY]: this.#mode, ...this.#rowProperties }
    await this.#committer.commit(table, this.#batch, this.isUpsert, properties)
    if (table.isDraft && this.#read === undefined) await table.publish()
    if (!this.#batch?.isCurrent) this.#dropBatch()
  }

  /**
   * Empties the table, and gives it the columns of the rows that follow. Their keys may have other fields too. Readers keep
   * the old table until the read has ended, and so do its positions, which makes a restarted task repeat the read's records.
   */
  async #replace(record: SinkRecord, change: RowChange): Promise<void> {
    const { schema } = change
    const hasColumns = change.replacement!.scope !== 'drop' && schema !== null
    const design = (empty: SchemaState) => new RowMapper(empty, [], this.#mappingOptions()).declare(record, schema!)
    if (this.#table === undefined) {
      if (!hasColumns || !this.config.creates || this.config.partitionBy !== '') return
      await this.#create({ schema: design(NO_COLUMNS).schema, spec: { 'spec-id': 0, fields: [] } }, false)
    }
    const table = this.#table!
    const read =
      this.#hasOneTopic && seesWholeReads(this.#host.context.properties) ? findReadStep(record.headers) : undefined
    if (
      read !== undefined &&
      this.#read === undefined &&
      (this.sizeBytes > 0 || headOf(table.metadata, table.branch))
    ) {
      await this.commit()
      await table.beginDraft()
      this.#draftOffset = record.originalOffset
    }
    // A commit for the new schema must not publish a read that was abandoned.
    if (table.isDraft) this.#read = read ?? this.#read
    if (hasColumns && this.config.evolves) await this.#changeSchema(table, replaceSchema(table.metadata, design))
    if (read === undefined) this.#read = undefined
    this.#identity.forgetSpelling()
    this.#openBatch(table).apply(record, change)
  }

  async #alter(record: SinkRecord, { schema, value, layout }: Alteration): Promise<void> {
    const table = this.#table
    if (Object.entries(value ?? {}).some(([name, cell]) => cell !== null && !layout.keyNames.includes(name)))
      throw new DataError('a new column has a default, which needs copy.alter.mode=without_defaults in the source')
    if (!this.ledger.hasOneSource)
      throw new DataError('a migration has no order relative to the rows of other partitions and topics')
    if (table === undefined || schema === null || !this.config.evolves) return
    const design = (empty: SchemaState) => new RowMapper(empty, [], this.#mappingOptions()).declare(record, schema)
    // A restarted task must not write the earlier records under the new columns.
    await this.commit()
    await this.#changeSchema(table, alterSchema(table.metadata, layout.renames, design))
  }

  async #changeSchema(table: Table, next: SchemaState): Promise<void> {
    if (isDeepStrictEqual(next.schema, currentSchemaOf(table.metadata))) return
    if (this.sizeBytes > 0) await this.commit()
    this.#dropBatch()
    if (!(await table.changeSchema(table.metadata, next.schema, next.lastColumnId)))
      throw new FencedError(`another writer has changed the schema of ${table.label}`)
  }

  #openBatch(table: Table): RowBatch {
    this.#batch ??= new RowBatch(table, this.config, this.#mappingOptions(), this.isUpsert ? this.#index : undefined)
    return this.#batch
  }

  #dropBatch(): void {
    assert(this.sizeBytes === 0, 'a change of the table would discard buffered rows')
    this.#batch = undefined
  }

  #apply(batch: RowBatch, record: SinkRecord, change: RowChange): void {
    const doubt = batch.isKeyedByRecord ? this.#identity.observe(record) : undefined
    if (doubt !== undefined) this.#committer.notes.push(doubt)
    this.#committer.buffer(batch, record, change)
  }

  #readChange(record: SinkRecord): RowChange | undefined {
    // Without the metadata column, the row of a tombstone would have nothing in it.
    if (this.#mode !== 'upsert')
      return record.value !== null
        ? decodeChange(record, false)
        : this.config.metadataColumn === ''
          ? undefined
          : EMPTY_ROW
    const change = readChange(record, this.#expandsDocuments)
    if (change.kind === 'truncate' && !this.ledger.hasOneSource)
      throw new DataError('a truncate event has no order relative to the rows of other partitions and topics')
    if (change.kind === 'delete' && record.headers.some(({ key }) => key === CASCADE_HEADER))
      throw new DataError('a delete by a foreign key needs copy.alter.mode=without_defaults in the source')
    this.#committer.missingDocuments.observe(record, change)
    return change.kind === 'patch' ? undefined : this.#identity.respell(record, change)
  }

  /** Returns the row of a nearby record, if it has one. A bad record is rejected when its own turn comes. */
  #readSample(record: SinkRecord): SchemaAndValue[] {
    if (!this.isUpsert) return [{ schema: record.valueSchema, value: record.value }]
    try {
      return [readChange(record, this.#expandsDocuments)].filter(({ kind }) => kind === 'upsert')
    } catch (error) {
      if (error instanceof DataError) return []
      throw error
    }
  }

  get #expandsDocuments(): boolean {
    if (this.#table === undefined) return this.#host.config.settings['tables.document.format'] === 'columns'
    return this.#table.metadata.properties?.[DOCUMENTS_PROPERTY] !== undefined
  }

  /** Whether all records are likely to come from one source table. A routed table also gets the tombstones of others. */
  get #hasOneTopic(): boolean {
    return (
      this.ledger.progress.topics.length === 1 &&
      this.#host.config.routeField === undefined &&
      !this.config.holdsDeadLetters
    )
  }

  get #rowProperties() {
    const settings = this.#host.config.rowSettings.join()
    const stored = this.#table?.metadata.properties?.[ROW_SETTINGS_PROPERTY] ?? ''
    return { ...(settings !== stored && { [ROW_SETTINGS_PROPERTY]: settings }), ...this.#identity.properties }
  }

  async #detectMode({ key, value, originalTopic }: SinkRecord): Promise<string> {
    const hasKeys =
      this.config.idColumns.length > 0 ||
      (key === null ? kindOfCaptured(value) === 'truncate' : isCapturedChange(value))
    return hasKeys || (await isCompacted(this.#host.context.reader.client, originalTopic)) ? 'upsert' : 'append'
  }

  #mappingOptions(): MappingOptions {
    const { settings, timeType } = this.#host.config
    return {
      timeType,
      followsRenames: this.#hasOneTopic && this.#table?.metadata.properties?.[CREATOR_PROPERTY] !== undefined,
      metadataColumn: this.config.metadataColumn,
      evolves: this.config.evolves,
      onLoss: (loss) => this.#host.context.reportGap?.(loss),
      isCaseInsensitive: settings['iceberg.tables.schema-case-insensitive'],
      placeholder: this.#mode === 'upsert' ? placeholderBytes(settings['unavailable.value.placeholder']) : undefined,
    }
  }

  async #create({ schema, spec }: ReturnType<typeof designTable>, hasDocuments: boolean): Promise<void> {
    const { catalog, config, context } = this.#host
    if (this.#mode === 'upsert' && findKeyColumns(schema, this.config) === undefined) throw missingKeyError(this.config)
    const properties = {
      ...(config.maintains && { 'write.metadata.delete-after-commit.enabled': 'true' }),
      ...config.createProperties,
      [MODE_PROPERTY]: this.#mode,
      ...(this.config.holdsDeadLetters && { [DEAD_LETTERS_PROPERTY]: 'true' }),
      ...(hasDocuments && { [DOCUMENTS_PROPERTY]: 'true' }),
      ...this.#rowProperties,
      [CREATOR_PROPERTY]: context.connectorName,
      [progressPropertyOf(this.config.branch)]: JSON.stringify(this.ledger.progress),
    }
    await verifyTopics(context.reader.client, this.ledger.topics)
    try {
      this.#attach(
        new Table(
          this.#options,
          (await catalog.createTable(this.#options.name, { schema, spec, properties })).metadata,
        ),
      )
    } catch (error) {
      throw error instanceof ConflictError ? new FencedError(`another writer has created ${this.config.label}`) : error
    }
    context.logger.info({ table: this.config.label, mode: this.#mode }, 'created a table')
  }

  #attach(table: Table): void {
    const { config, indexBudget, signal } = this.#host
    const properties = table.metadata.properties ?? {}
    if (
      CREATOR_PROPERTY in properties &&
      Object.hasOwn(properties, DEAD_LETTERS_PROPERTY) !== this.config.holdsDeadLetters
    )
      throw new PermanentError(
        `the table ${table.label} cannot hold both dead letters and a topic's rows; choose another name for one of the tables`,
      )
    this.#mode = properties[MODE_PROPERTY] ?? this.#mode
    if (this.config.mode !== 'auto' && this.config.mode !== this.#mode)
      throw new PermanentError(
        `the table ${table.label} was written with tables.mode=${this.#mode}; keep that mode, or write to a new table`,
      )
    if (this.#mode === 'append' && this.config.idColumns.length > 0)
      table.platform.logger.warn({ table: table.label }, 'ID columns have no effect without tables.mode=upsert')
    this.#identity.attach(table)
    this.#table = table
    this.#index = new KeyIndex(table, indexBudget)
    const { 'tables.file.target.bytes': targetBytes, 'tables.orphan.age.ms': orphanAgeMs } = config.settings
    if (config.maintains) this.maintenance = new Maintenance(table, { targetBytes, orphanAgeMs, signal })
  }
}

export function describeMissingTable({ label }: TableConfig): string {
  return `the table ${label} does not exist; create it, or set iceberg.tables.auto-create-enabled=true`
}

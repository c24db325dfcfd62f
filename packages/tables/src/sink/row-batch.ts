import { DataError, type SchemaAndValue, type SinkRecord } from '@ottla/connect'
import { guessOtherEpochUnit, isChangeEvent, isPlainObject } from '@ottla/connect/formats'
import { bufferOf } from '@ottla/platform'
import type { Row } from '../format/cells.ts'
import { type Column, listColumns } from '../format/columns.ts'
import { currentSchemaOf, specOf, type TableMetadata, type TableSchema } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { DOCUMENTS_PROPERTY } from '../format/progress.ts'
import type { RowChange } from '../rows/change-events.ts'
import { parseDocument } from '../rows/documents.ts'
import { type MappingOptions, RowMapper } from '../rows/row-mapper.ts'
import { compileScalar } from '../rows/scalars.ts'
import type { KeyIndex } from '../table/key-index.ts'
import { PendingRows } from '../table/pending-rows.ts'
import { PendingUpserts } from '../table/pending-upserts.ts'
import type { NewFile } from '../table/snapshot-writer.ts'
import type { Table } from '../table/table.ts'
import { findUnitProblem, TIME_TRANSFORM } from './new-table.ts'
import type { TableConfig } from './sink-config.ts'

/** The uncommitted changes to a table, under one version of its schema and partition spec. */
export class RowBatch {
  readonly base: TableMetadata
  readonly mapper: RowMapper
  readonly upserts: PendingUpserts | undefined
  readonly #table: Table
  readonly #rows: PendingRows
  readonly #isUpsert: boolean
  readonly #config: TableConfig
  /** The column with the record's key, if other columns identify a row. */
  readonly #recordKey: Column | undefined
  /** The columns with the record's topic and key, if the table has both. */
  readonly #origin: readonly [Column, Column] | undefined
  readonly #hasDocuments: boolean
  /** The timestamps by which the table is partitioned. */
  readonly #times: readonly Column[]
  #evictedBy: readonly Column[] | undefined
  #mapJson: ReturnType<RowMapper['compileJson']> | undefined

  /** Without a key index, the rows are appended. */
  constructor(table: Table, config: TableConfig, options: MappingOptions, index: KeyIndex | undefined) {
    const base = table.metadata
    const schema = currentSchemaOf(base)
    const keyColumns = findKeyColumns(schema, config, base.schemas)
    const [topic, key] = ['topic', 'key'].map((field) =>
      listColumns(schema).find(({ name }) => name === `${config.metadataColumn}.${field}`),
    )
    this.#origin = topic && key && [topic, key]
    this.#recordKey = keyColumns?.some(({ id }) => id === key?.id) ? undefined : key
    this.#hasDocuments = base.properties?.[DOCUMENTS_PROPERTY] !== undefined
    const timeIds = specOf(base).fields.flatMap((field) =>
      TIME_TRANSFORM.test(field.transform) ? field['source-id'] : [],
    )
    this.#times = listColumns(schema).filter(({ id, type }) => timeIds.includes(id) && type.startsWith('timestamp'))
    this.base = base
    this.mapper = new RowMapper({ schema, lastColumnId: base['last-column-id'] }, base.schemas, options)
    this.#table = table
    this.#config = config
    this.#rows = new PendingRows(schema, specOf(base))
    this.#isUpsert = index !== undefined
    this.upserts = index && keyColumns && new PendingUpserts(table, index, this.#rows, keyColumns)
  }

  get sizeBytes(): number {
    return this.#rows.sizeBytes + (this.upserts?.sizeBytes ?? 0)
  }

  /** Whether the record's key identifies a row, rather than ID columns. */
  get isKeyedByRecord(): boolean {
    return this.#isUpsert && this.#origin !== undefined && this.#recordKey === undefined
  }

  get isCurrent(): boolean {
    const { metadata } = this.#table
    return (['current-schema-id', 'last-column-id', 'default-spec-id'] as const).every(
      (name) => metadata[name] === this.base[name],
    )
  }

  /** Throws a DataError, and changes nothing, if the record does not fit. */
  apply(record: SinkRecord, change: RowChange, isRepeated = false): void {
    const { upserts, mapper } = this
    for (const { name } of change.kind === 'upsert' ? this.#times : []) {
      const problem = findUnitProblem(change, name)
      if (problem !== undefined) throw new DataError(problem)
    }
    // Mapping comes first, because its error may lead to the creation of the key's column.
    const mapped = change.kind === 'upsert' ? mapper.map(record, change) : undefined
    if (!this.#isUpsert) {
      this.#mapJson ??= mapper.compileJson(this.#rows.spec.fields.map((field) => field['source-id']))
      this.#rows.add(mapped!.row)
    } else if (upserts === undefined) throw missingKeyError(this.#config)
    else if (mapped !== undefined) {
      // An update can change an ID column that is not in the primary key.
      const column = change.connector !== undefined && record.key !== null ? this.#recordKey : undefined
      const mayChangeId = column !== undefined && this.#findIdInKey(record, change).includes(null)
      // A large value may have changed while the row was in another table.
      if (mapped.unchanged.length > 0 && this.#evictedBy) upserts.applyDelete(this.#evictedBy, mapped.row)
      const position = upserts.put(mapped.row, mapped.unchanged, mapped.absent, isRepeated)
      if (mayChangeId) upserts.deleteWhere([column], [column.read(mapped.row)], position)
    } else if (change.kind === 'delete') this.#delete(upserts, record, change)
    else upserts.truncate()
  }

  /** Deletes the row that a record from its topic would replace. Returns false if rows do not store their origin. */
  evict(record: SinkRecord): boolean {
    const { upserts, mapper } = this
    if (this.#origin === undefined || upserts === undefined) return false
    // Rows with different IDs can share a key, unless it is the primary key of a change event.
    const ids = this.isKeyedByRecord || isChangeEvent(record.value) ? [] : upserts.keyColumns
    const columns = [...new Map([...ids, ...this.#origin].map((column) => [column.id, column])).values()]
    this.#evictedBy = columns
    try {
      upserts.deleteWhere(columns, mapper.mapKey(record, { schema: record.valueSchema, value: record.value }, columns))
    } catch (error) {
      // No row has an ID that its column cannot hold.
      if (!(error instanceof DataError)) throw error
    }
    return true
  }

  #delete(upserts: PendingUpserts, record: SinkRecord, change: RowChange): void {
    const { keyColumns } = upserts
    // A tombstone reaches every routed table, including those whose rows come from other topics with the same keys.
    const { isRouted, isRoutedByNewRow } = this.#config
    const topic = isRoutedByNewRow || (isRouted && record.value === null) ? this.#origin?.[0] : undefined
    const remove = (columns: readonly Column[], values: Row) => {
      // The rows of another writer have no topic.
      if (topic !== undefined)
        for (const name of [record.originalTopic, null]) upserts.deleteWhere([...columns, topic], [...values, name])
      else if (columns === keyColumns) upserts.delete(values)
      else upserts.deleteWhere(columns, values)
    }
    const named = this.#findIdInKey(record, change)
    if (!named.includes(null)) {
      remove(keyColumns, named)
      return
    }
    const [{ type }] = keyColumns as [Column]
    const { schema, value } = readKey(record, !/^(binary|fixed)/.test(type))
    const isPrimitive = value !== null && !isPlainObject(value) && keyColumns.length === 1
    const whole = (isPrimitive ? compileScalar(type, schema)(value) : null) ?? null
    if (this.#recordKey !== undefined && value !== null) {
      remove([this.#recordKey], this.mapper.mapKey(record, change, [this.#recordKey]))
      // The key may be the ID of a row that was written without a key.
      if (whole !== null) remove([keyColumns[0]!, this.#recordKey], [whole, null])
    } else if (whole !== null && change.connector === undefined) upserts.delete([whole])
    else {
      const old = this.mapper.mapKey(record, change, keyColumns)
      // A delete event has a zero or an empty value for each required column that the database did not log.
      if (value !== null && old.some((cell, at) => named[at] === null && (!cell || String(cell) === '')))
        throw new DataError(
          `the delete has no value for the ID column ${keyColumns[named.indexOf(null)]!.name}; use the fields of the record's key as ID columns`,
        )
      upserts.delete(old)
    }
  }

  /** Returns null for each ID column that the record's key does not name. */
  #findIdInKey(record: SinkRecord, change: RowChange): Row {
    const { keyColumns } = this.upserts!
    const needsFields = keyColumns.some(({ name }) => !name.startsWith(`${this.#config.metadataColumn}.`))
    let key = needsFields ? readKey(record, true) : { schema: null, value: null }
    if (this.#hasDocuments && isPlainObject(key.value))
      key = { schema: null, value: { _id: parseDocument(String(key.value.id)) } }
    return this.mapper.mapKey(record, { ...key, key: change.key }, keyColumns)
  }

  /** Returns false if the record has to be parsed and passed to `apply`. */
  appendJson(record: SinkRecord): boolean {
    const row = this.#mapJson?.(record)
    if (row === undefined || this.#times.some(({ read }) => guessOtherEpochUnit(Number(read(row)) / 1000))) return false
    this.#rows.add(row, record.consumed!.value!)
    return true
  }

  async flush(): Promise<NewFile[]> {
    return [...((await this.upserts?.prepareFlush()) ?? []), ...(await this.#rows.flush(this.#table))]
  }
}

/** Returns a record's key, with its fields if the converter has left it as JSON. */
function readKey({ key, keySchema }: SinkRecord, decodesBytes: boolean): SchemaAndValue {
  const value = key instanceof Uint8Array && decodesBytes ? bufferOf(key).toString() : (key ?? null)
  if (typeof value !== 'string') return { schema: keySchema, value }
  try {
    return { schema: null, value: /^\s*\{\s*"/.test(value) ? parseDocument(value) : value }
  } catch (error) {
    if (error instanceof DataError) return { schema: null, value }
    throw error
  }
}

/** An ID column is also found by a name that it had in the table's `history`. */
export function findKeyColumns(
  schema: TableSchema,
  { idColumns, metadataColumn }: TableConfig,
  history: readonly TableSchema[] = [],
): Column[] | undefined {
  const columns = listColumns(schema)
  const identifiers = columns.filter(({ id }) => schema['identifier-field-ids']?.includes(id))
  if (idColumns.length === 0 && identifiers.length > 0) return identifiers
  const found = (idColumns.length > 0 ? idColumns : [`${metadataColumn}.key`]).map((wanted) => {
    const isWanted = ({ name }: Column) => name === wanted
    const named = columns.find(isWanted) ?? history.flatMap(listColumns).findLast(isWanted)
    return columns.find(({ id }) => id === named?.id)
  })
  return found.every((column) => column !== undefined) ? found : undefined
}

export function missingKeyError({ label, idColumns }: TableConfig): Error {
  if (idColumns.length > 0)
    return new DataError(`upserts to ${label} need the primitive ID columns ${idColumns.join(', ')}`)
  return new PermanentError(
    `upserts to ${label} need a key: set iceberg.tables.default-id-columns, or give the table the column tables.metadata.column`,
  )
}

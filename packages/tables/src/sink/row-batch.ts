import { DataError, type SinkRecord } from '@ottla/connect'
import { type Column, listColumns } from '../format/columns.ts'
import { currentSchemaOf, specOf, type TableMetadata, type TableSchema } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import type { RowChange } from '../rows/change-events.ts'
import { type MappingOptions, RowMapper } from '../rows/row-mapper.ts'
import type { KeyIndex } from '../table/key-index.ts'
import { PendingRows } from '../table/pending-rows.ts'
import { PendingUpserts } from '../table/pending-upserts.ts'
import type { NewFile } from '../table/snapshot-writer.ts'
import type { Table } from '../table/table.ts'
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
  #mapJson: ReturnType<RowMapper['compileJson']> | undefined

  /** Without a key index, the rows are appended. */
  constructor(table: Table, config: TableConfig, options: MappingOptions, index: KeyIndex | undefined) {
    const base = table.metadata
    const schema = currentSchemaOf(base)
    const keyColumns = findKeyColumns(schema, config)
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

  get isCurrent(): boolean {
    const { metadata } = this.#table
    return (['current-schema-id', 'last-column-id', 'default-spec-id'] as const).every(
      (name) => metadata[name] === this.base[name],
    )
  }

  /** Throws a DataError, and changes nothing, if the record does not fit. */
  apply(record: SinkRecord, change: RowChange): void {
    const { upserts, mapper } = this
    // Mapping comes first, because its error may lead to the creation of the key's column.
    const mapped = change.action === 'put' ? mapper.map(record, change) : undefined
    if (!this.#isUpsert) {
      this.#mapJson ??= mapper.compileJson(this.#rows.spec.fields.map((field) => field['source-id']))
      this.#rows.add(mapped!.row)
    } else if (upserts === undefined) throw missingKeyError(this.#config)
    else if (mapped !== undefined) upserts.put(mapped.row, mapped.unchanged)
    else if (change.action === 'delete') upserts.delete(mapper.mapKey(record, change, upserts.keyColumns))
    else upserts.truncate()
  }

  /** Returns false if the record has to be parsed and passed to `apply`. */
  appendJson(record: SinkRecord): boolean {
    const row = this.#mapJson?.(record)
    if (row !== undefined) this.#rows.add(row, record.consumed!.value!)
    return row !== undefined
  }

  async flush(): Promise<NewFile[]> {
    return [...((await this.upserts?.flushIncomplete()) ?? []), ...(await this.#rows.flush(this.#table))]
  }
}

export function findKeyColumns(schema: TableSchema, { idColumns, metadataColumn }: TableConfig): Column[] | undefined {
  const columns = listColumns(schema)
  const identifiers = columns.filter(({ id }) => schema['identifier-field-ids']?.includes(id))
  if (idColumns.length === 0 && identifiers.length > 0) return identifiers
  const found = (idColumns.length > 0 ? idColumns : [`${metadataColumn}.key`]).map((wanted) =>
    columns.find(({ name }) => name === wanted),
  )
  return found.every((column) => column !== undefined) ? found : undefined
}

export function missingKeyError({ label, idColumns }: TableConfig): Error {
  if (idColumns.length > 0)
    return new DataError(`upserts to ${label} need the primitive ID columns ${idColumns.join(', ')}`)
  return new PermanentError(
    `upserts to ${label} need a key: set iceberg.tables.default-id-columns, or give the table the column tables.metadata.column`,
  )
}

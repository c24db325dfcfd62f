import { isDeepStrictEqual } from 'node:util'
import { type ConnectSchema, type ConnectValue, DataError, type SinkRecord, schemas } from '@ottla/connect'
import {
  compileUnchanged,
  hstorePlaceholder,
  isPlainObject,
  type OnLoss,
  placeholderTest,
  uuidPlaceholder,
} from '@ottla/connect/formats'
import type { Row } from '../format/cells.ts'
import { type Column, selectColumns } from '../format/columns.ts'
import type { TableSchema } from '../format/metadata.ts'
import { findField, listFieldNames, type RowChange } from './change-events.ts'
import { applyRenameHeaders } from './column-changes.ts'
import { ColumnMatcher } from './column-match.ts'
import { JsonRowParser } from './json-rows.ts'
import { METADATA, readMetadata } from './record-metadata.ts'
import { type Fields, MissingValueError, MissingVariantError, RowConverter, sourceOf } from './row-converter.ts'
import { SchemaEvolution } from './schema-evolution.ts'
import { findShape } from './shape.ts'
import { traitsOf } from './sources.ts'

export interface MappingOptions {
  /** The name of the column for the topic, offset and so on, or an empty string. */
  readonly metadataColumn: string
  readonly evolves: boolean
  readonly isCaseInsensitive: boolean
  readonly onLoss?: OnLoss | undefined
  /** The type of new columns for a time of day. */
  readonly timeType?: string
  /** Whether the table's columns are in the order of one source table, so that a position identifies a column. */
  readonly followsRenames?: boolean
  /** The value with which change events mark a field as unchanged. Only tables with upserts have one. */
  readonly placeholder?: Buffer | undefined
}

export interface SchemaState {
  readonly schema: TableSchema
  readonly lastColumnId: number
}

export interface MappedRow {
  readonly row: Row
  /** The indexes of the columns for which the record has a placeholder. They are null in the row. */
  readonly unchanged: readonly number[]
  /** With `unchanged`: the columns for which the record has no field, among which are those of renamed fields. */
  readonly absent?: readonly number[] | undefined
}

type RowData = Omit<RowChange, 'kind' | 'source'>
type MapFields = (record: SinkRecord, fields: Fields, key: ConnectValue) => MappedRow

export const NO_COLUMNS: SchemaState = { schema: { type: 'struct', 'schema-id': 0, fields: [] }, lastColumnId: 0 }
const NONE: readonly number[] = []
const SCHEMALESS = {}
const SCHEMALESS_CHANGE = {}

/** Maps records to the rows of one version of a table's schema, and finds the next version if one does not fit. */
export class RowMapper {
  readonly state: SchemaState
  readonly #history: readonly TableSchema[]
  readonly #options: MappingOptions
  readonly #matcher: ColumnMatcher
  readonly #converter: RowConverter
  readonly #compiled = new WeakMap<object, MapFields>()

  constructor(state: SchemaState, history: readonly TableSchema[], options: MappingOptions) {
    this.state = state
    this.#history = history
    this.#options = options
    this.#matcher = new ColumnMatcher(history, options.isCaseInsensitive)
    this.#converter = new RowConverter(this.#matcher, { ignoresUnknown: !options.evolves, splitsTypes: false })
  }

  /** Throws a DataError if the value does not fit. */
  map(record: SinkRecord, { schema, value, connector, key }: RowData): MappedRow {
    const kind = schema ?? (connector === undefined ? SCHEMALESS : SCHEMALESS_CHANGE)
    let convert = this.#compiled.get(kind)
    if (convert === undefined) {
      if (this.#options.evolves && this.#differs(this.#extend(record, { schema, value: null, connector }, () => [])))
        throw new DataError("the table's schema cannot follow the record's schema")
      convert = this.#compile(toStruct(schema), kind === SCHEMALESS_CHANGE)
      this.#compiled.set(kind, convert)
    }
    return convert(record, toFields(value), key)
  }

  /** Returns the fast path for unparsed JSON. It may be used once `map` has succeeded, which checks the metadata column. */
  compileJson(decodedIds: readonly number[]): (record: SinkRecord) => Row | undefined {
    const { fields } = this.state.schema
    const index = fields.findIndex(({ name }) => name === this.#options.metadataColumn)
    const parser = new JsonRowParser(fields, decodedIds, fields[index]?.id)
    const convertMetadata = fields[index] && this.#converter.compileColumn(fields[index], sourceOf(METADATA))
    return (record) => {
      const row = parser.parse(record.consumed!.value!)
      if (row !== undefined && convertMetadata !== undefined) row[index] = convertMetadata(readMetadata(record))
      return row
    }
  }

  /** Returns a schema that fits a record for which `map` has thrown. Throws a DataError if there is none. */
  evolve(record: SinkRecord, data: RowData, later: () => readonly ConnectValue[]): SchemaState {
    const evolution = this.#extend(record, data, later)
    if (evolution.schema.fields.length === 0)
      throw new DataError('the record has no field from which to create the table')
    for (;;) {
      const { schema, lastColumnId } = evolution
      try {
        const mapper = this.#differs(evolution)
          ? new RowMapper({ schema, lastColumnId }, this.#history, this.#options)
          : this
        mapper.map(record, data)
        return mapper.state
      } catch (error) {
        if (error instanceof MissingValueError) evolution.makeOptional(error.columnId)
        else if (error instanceof MissingVariantError) evolution.addVariant(error.variant)
        else throw error
        const ids = schema['identifier-field-ids'] ?? []
        const keepsIdentifiers = isDeepStrictEqual(selectColumns(schema, ids), selectColumns(evolution.schema, ids))
        if (!keepsIdentifiers || isDeepStrictEqual(schema, evolution.schema)) throw error
      }
    }
  }

  /** Returns a schema with columns for all fields of a row's schema, before there is a row. */
  declare(record: SinkRecord, schema: ConnectSchema): SchemaState {
    const { schema: declared, lastColumnId } = this.#extend(record, { schema, value: null }, () => [])
    return { schema: declared, lastColumnId }
  }

  /** Converts the fields of a key or a row that have the columns' names. Metadata columns come from the record. */
  mapKey(record: SinkRecord, data: RowData, columns: readonly Column[]): Row {
    const prefix = `${this.#options.metadataColumn}.`
    return columns.map((column) => {
      const found = column.name.startsWith(prefix)
        ? { schema: null, value: readMetadata(record, data.key)[column.name.slice(prefix.length)] }
        : findField(data, column.name)
      const optional = { ...column, required: false }
      return this.#converter.compileColumn(optional, sourceOf(found.schema), '', { isLookup: true })(found.value)
    })
  }

  #differs({ schema }: SchemaState): boolean {
    return !isDeepStrictEqual(schema, this.state.schema)
  }

  #extend(
    record: SinkRecord,
    { schema, value, connector }: RowData,
    later: () => readonly ConnectValue[],
  ): SchemaEvolution {
    const { metadataColumn, timeType } = this.#options
    const evolution = new SchemaEvolution(this.state.schema, this.state.lastColumnId, this.#matcher, timeType)
    const shape = findShape(toStruct(schema), toFields(value))
    if (connector !== undefined && this.#options.followsRenames)
      evolution.schema = applyRenameHeaders(evolution.schema, record, listFieldNames({ schema, value }))
    if (
      shape !== undefined &&
      schema !== null &&
      traitsOf({ connector }).appendsColumns &&
      this.#options.followsRenames
    )
      evolution.followRenames(listFieldNames({ schema, value }), metadataColumn)
    if (shape !== undefined) evolution.include(shape, { own: [toFields(value)], later: () => later().map(toFields) })
    if (metadataColumn !== '') evolution.include(findShape(schemas.struct({ [metadataColumn]: METADATA }), null)!)
    return evolution
  }

  #compile(schema: ConnectSchema | null, splitsTypes: boolean): MapFields {
    const { metadataColumn, placeholder, evolves } = this.#options
    const metadataIndex = this.state.schema.fields.findIndex(({ name }) => name === metadataColumn)
    const columns = this.state.schema.fields.map((column, index) =>
      index === metadataIndex ? { ...column, required: false } : column,
    )
    const source = sourceOf(schema)
    const convert = new RowConverter(
      this.#matcher,
      {
        ignoresUnknown: !evolves,
        splitsTypes: splitsTypes && evolves,
      },
      this.#options.onLoss,
    ).compileStruct(columns, source)
    const convertMetadata =
      metadataIndex < 0 ? undefined : this.#converter.compileColumn(columns[metadataIndex]!, sourceOf(METADATA))
    const findUnchanged = placeholder && compilePlaceholderSearch(schema, placeholder)
    return (record, given, key) => {
      if (convertMetadata !== undefined && given[metadataColumn] !== undefined)
        throw new DataError(`the record has a field ${metadataColumn}; set tables.metadata.column to another name`)
      const names = findUnchanged?.(given)
      let fields = given
      let unchanged = NONE
      let absent: number[] | undefined
      if (names !== undefined && names.length > 0) {
        const shape = source?.shape ?? findShape(null, given)!
        fields = { ...given, ...Object.fromEntries(names.map((name) => [name, null])) }
        unchanged = names.map((name) => this.#converter.findColumn(columns, name, shape))
        if (evolves && unchanged.includes(-1)) throw new DataError('the table has no column for an unchanged value')
        unchanged = unchanged.filter((index) => index >= 0)
        absent = columns.flatMap(({ name }, index) =>
          name in given || index === metadataIndex || unchanged.includes(index) ? [] : index,
        )
      }
      const row = convert(fields)
      if (convertMetadata !== undefined) row[metadataIndex] = convertMetadata(readMetadata(record, key))
      return { row, unchanged, absent: absent?.length ? absent : undefined }
    }
  }
}

/** A value that has no fields is stored in the column `value`. The entries of a map are schemaless fields. */
function toStruct(schema: ConnectSchema | null): ConnectSchema | null {
  if (schema === null || schema.type === 'map') return null
  return schema.type === 'struct' ? schema : schemas.struct({ value: schema })
}

function toFields(value: ConnectValue): Fields {
  return isPlainObject(value) ? value : { value: value ?? null }
}

/** Returns a function that lists the fields which have the placeholder. */
function compilePlaceholderSearch(schema: ConnectSchema | null, placeholder: Buffer): (fields: Fields) => string[] {
  if (schema !== null) return compileUnchanged(schema, placeholder)
  const text = placeholder.toString()
  const strings: ConnectValue[] = [
    text,
    placeholder.toString('base64'),
    hstorePlaceholder(placeholder),
    uuidPlaceholder(placeholder),
  ]
  const isNumbers = placeholderTest(schemas.array(schemas.int32()), placeholder)!
  const isPlaceholder = (value: ConnectValue): boolean => {
    if (typeof value === 'string') return strings.includes(value)
    if (Array.isArray(value))
      return value.length === 1 ? isPlaceholder(value[0]) : value.length === placeholder.length && isNumbers(value)
    // A map, a geometry or a decimal of variable scale.
    return isPlainObject(value) && strings.includes(value[text] ?? value.wkb ?? value.value)
  }
  return (fields) => Object.keys(fields).filter((name) => isPlaceholder(fields[name]))
}

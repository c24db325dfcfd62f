import {
  type ConnectHeader,
  type ConnectorContext,
  type ConnectSchema,
  type ConnectValue,
  DataError,
  schemas,
} from '@ottla/connect'
import { placeholderBytes, placeholderOf, renameHeader } from '@ottla/connect/formats'
import { assert } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import type { RowValue } from '../../sql/row-struct.ts'
import { nameFilter } from '../../sql/settings.ts'
import { shown } from '../../sql/sql-time.ts'
import type { CaptureSettings } from './capture-settings.ts'
import { findColumnRule, type SqlType } from './column-rules.ts'
import { envelopeSchema } from './envelope.ts'
import { type FieldType, zeroOf } from './field-types.ts'
import { adjustFieldName, adjustSchemaName, nameTopic } from './names.ts'
import { type Row, type StructField, StructReader } from './struct-reader.ts'
import { nameOfTable, parseKeyRules, type TableId } from './table-selection.ts'

const PASS_BAD_VALUE =
  'A logged change keeps this value even if its row is corrected. To write such values as null, set event.converting.failure.handling.mode=warn, and acknowledge the gap that follows'

export interface CapturedColumn<Cell = string> {
  readonly name: string
  /** The mapping of the column's values. A column without one is left out of records. */
  readonly type: FieldType<Cell> | undefined
  readonly sqlType: SqlType
  readonly isNullable: boolean
  /** The column's default, converted to a value of the field's schema. */
  readonly default?: ConnectValue
  readonly comment?: string | undefined
  /** The column's name before its last rename. */
  readonly formerName?: string | undefined
}

/** Whether a converter may write the column's default in place of a null. */
export function losesNull<Cell>(column: CapturedColumn<Cell>): boolean {
  return column.isNullable && (column.default ?? null) !== null
}

export interface TableDefinition<Cell = string> extends TableId {
  /** The columns, in the order of a row's cells. */
  readonly columns: readonly CapturedColumn<Cell>[]
  /** The columns of the primary key, in key order. `message.key.columns` overrides them. */
  readonly keyNames: readonly string[]
  /** Builds the key instead of the usual rules, for a connector that has to keep an earlier format. */
  readonly keyReader?: KeyReader<Cell>
  /** Replaces the topic's name in the names of schemas, for the same purpose. */
  readonly schemaPrefix?: string
}

export interface KeyReader<Cell = string> {
  /** The schema of keys, or null if the table has no key. */
  readonly schema: ConnectSchema | null
  /** The positions of the key's cells in a row. */
  readonly indexes: readonly number[]
  read(row: Row<Cell>): RowValue | null
}

/** The parts of a connector that are the same for all of its tables. */
export interface Capture {
  readonly settings: CaptureSettings
  readonly context: ConnectorContext
  /** The schema of the `source` field, which differs for each database. */
  readonly sourceSchema: ConnectSchema
  /** Whether `TableId.schema` is a schema or a database. */
  readonly namespace: 'schema' | 'database'
}

/** A copy needs neither. A converter would write a default in place of null, and NOT NULL may be dropped at any time. */
function withoutConstraints<Cell>(definition: TableDefinition<Cell>): TableDefinition<Cell> {
  const isNullable = ({ name }: CapturedColumn<Cell>) => !definition.keyNames.includes(name)
  const columns = definition.columns.map((column) => ({ ...column, isNullable: isNullable(column), default: null }))
  return { ...definition, columns }
}

/** Holds a table's topic and schemas, and converts its rows to record keys and Connect structs. */
export class CapturedTable<Cell = string> {
  readonly definition: TableDefinition<Cell>
  /** The table's name, as `schema.table`. */
  readonly name: string
  readonly topic: string
  readonly key: KeyReader<Cell>
  /** The fields of a row's struct. */
  readonly fields: readonly StructField<Cell>[]
  /** The positions of the cells that record values contain. */
  readonly valueIndexes: readonly number[]
  /** The headers of every event, which name the renamed columns. */
  readonly headers: readonly ConnectHeader[]
  readonly #capture: Capture
  readonly #row: StructReader<Cell>
  readonly #reportedColumns = new Set<string>()
  #envelope: { readonly row: ConnectSchema; readonly schema: ConnectSchema } | undefined

  constructor(given: TableDefinition<Cell>, capture: Capture) {
    const { settings } = capture
    const definition = settings['copy.exact'] ? withoutConstraints(given) : given
    const { topic, keyField } = nameTopic(settings, definition, capture.namespace)
    this.definition = definition
    this.name = nameOfTable(definition)
    this.topic = topic
    this.#capture = capture
    this.key = definition.keyReader ?? this.#createKey(keyField)
    const isIncluded = nameFilter(settings['column.include.list'], settings['column.exclude.list'])
    const fields = definition.columns.flatMap((column, index) =>
      column.type !== undefined && isIncluded(`${this.name}.${column.name}`)
        ? [{ ...this.#valueField(column, index), formerName: this.#findFormerName(column) }]
        : [],
    )
    this.headers = fields.flatMap(({ name, formerName }) =>
      formerName === undefined ? [] : renameHeader(name, formerName),
    )
    this.fields = fields
    this.valueIndexes = fields.map(({ index }) => index)
    this.#row = new StructReader(fields, { name: this.#schemaName('Value'), optional: true }, this.#onBadValue)
  }

  /** The envelope schema. It is valid for every row read so far. */
  get valueSchema(): ConnectSchema {
    const row = this.#row.schema
    if (this.#envelope?.row !== row) {
      this.#envelope = { row, schema: envelopeSchema(this.#schemaName('Envelope'), row, this.#capture.sourceSchema) }
    }
    return this.#envelope.schema
  }

  /** Converts an old row or a snapshot's row. An omitted cell becomes null, or the default or zero if the column is NOT NULL. */
  rowBefore(row: Row<Cell>): RowValue {
    return this.#read(row, 'unknown')
  }

  /** Converts a new row. A cell that the log omits becomes the placeholder for unchanged values. */
  rowAfter(row: Row<Cell>): RowValue {
    return this.#read(row, 'unavailable')
  }

  /** Identifies a row in an error message. */
  describe(row: Row<Cell>): string {
    const key = this.key.indexes.map((index) => `${this.definition.columns[index]!.name} = ${shown(row[index])}`)
    return `${key.length === 0 ? 'a row' : `the row with ${key.join(', ')}`} of ${this.name}`
  }

  #read(row: Row<Cell>, omitted: 'unknown' | 'unavailable'): RowValue {
    // A row can be longer, because MariaDB logs hidden columns after the others.
    assert(row.length >= this.definition.columns.length, 'a row has fewer cells than its table has columns')
    return this.#row.read(row, omitted)
  }

  #findFormerName({ formerName }: CapturedColumn<Cell>): string | undefined {
    const { settings } = this.#capture
    // An exact copy replaces the table instead.
    if (formerName === undefined || settings['copy.exact']) return undefined
    return adjustFieldName(formerName, settings['field.name.adjustment.mode'])
  }

  #schemaName(suffix: string): string {
    if (this.definition.schemaPrefix !== undefined) return `${this.definition.schemaPrefix}.${suffix}`
    return adjustSchemaName(`${this.topic}.${suffix}`, this.#capture.settings['schema.name.adjustment.mode'])
  }

  #createKey(added: { readonly name: string; readonly value: string } | undefined): KeyReader<Cell> {
    const { columns } = this.definition
    const indexes = this.#findKeyColumns().filter((index) => columns[index]?.type !== undefined)
    const fields = indexes.map((index) => this.#field(columns[index]!, index))
    if (added !== undefined) {
      const { name, value } = added
      // No row has a cell at index -1, so the field always gets its `unknown` value.
      fields.push({ name, index: -1, schema: schemas.string(), read: () => value, unknown: value, unavailable: value })
    }
    if (fields.length === 0) return { schema: null, indexes, read: () => null }
    const struct = new StructReader(fields, { name: this.#schemaName('Key') })
    return {
      get schema() {
        return struct.schema
      },
      indexes,
      read: (row) => struct.read(row, 'unknown'),
    }
  }

  #findKeyColumns(): number[] {
    const names = this.definition.columns.map(({ name }) => name)
    const rules = parseKeyRules(this.#capture.settings['message.key.columns'])!
    const matching = rules.flatMap(({ column }) => names.filter((name) => column.test(`${this.name}.${name}`)))
    if (matching.length === 0 && rules.some(({ table }) => table.test(this.name)))
      this.#capture.context.logger.warn({ table: this.name }, 'message.key.columns matches no column of the table')
    return [...new Set(matching.length > 0 ? matching : this.definition.keyNames)].map((name) => names.indexOf(name))
  }

  #field(column: CapturedColumn<Cell>, index: number): StructField<Cell> {
    const { settings } = this.#capture
    const { schema, read, findLoss, isSqlText, zero = zeroOf(schema), unavailable } = column.type!
    const { isNullable, default: defaultValue = null, comment } = column
    return {
      name: adjustFieldName(column.name, settings['field.name.adjustment.mode']),
      index,
      schema: {
        ...schema,
        ...(isNullable && { optional: true }),
        ...(settings['include.schema.comments'] && comment !== undefined && { doc: comment }),
        ...(defaultValue !== null && { default: defaultValue }),
      },
      read:
        findLoss === undefined
          ? read
          : (cell) => {
              const loss = findLoss(cell)
              if (loss !== undefined) this.#report(column.name, loss)
              return read(cell)
            },
      isSqlText,
      unknown: isNullable ? null : (defaultValue ?? zero),
      unavailable: unavailable ?? placeholderOf(schema, placeholderBytes(settings['unavailable.value.placeholder'])),
    }
  }

  #valueField(column: CapturedColumn<Cell>, index: number): StructField<Cell> {
    const { settings, context } = this.#capture
    const field = this.#field(column, index)
    const { schema } = field
    const comment = settings['include.schema.comments'] ? column.comment : undefined
    const rule = findColumnRule(context.properties, {
      ...column,
      table: this.name,
      schema,
      comment,
      zero: column.type!.zero ?? zeroOf(schema),
      isKey: this.key.indexes.includes(index),
    })
    if (rule === undefined) return field
    if ('masked' in rule.parameters && rule.apply === undefined) {
      context.logger.warn(
        { table: this.name, column: column.name },
        'a mask has no effect on a column that is not a string, unless it names the column and the key does not have it',
      )
    }
    const parameters = { ...schema.parameters, ...rule.parameters }
    const unavailable = rule.constant ?? field.unavailable
    return { ...field, schema: { ...schema, parameters }, unavailable, finish: rule.apply }
  }

  readonly #onBadValue = (field: string, error: DataError): void => {
    const mode = this.#capture.settings['event.converting.failure.handling.mode']
    if (mode === 'fail') {
      const isReadAgain = this.#capture.settings['copy.exact']
      throw new DataError(`column ${field}: ${error.message}${isReadAgain ? '' : `. ${PASS_BAD_VALUE}`}`)
    }
    if (this.#reportedColumns.has(field)) return
    this.#capture.context.logger[mode === 'warn' ? 'warn' : 'debug'](
      { table: this.name, column: field, error },
      'a column has values that its field cannot represent; they are written as null',
    )
    this.#report(field, {
      code: 'VALUE_REPLACED',
      detail: 'a value that the field cannot represent was written as null',
      remedy:
        "Choose another handling mode for the column's type, such as decimal.handling.mode=string, and take a snapshot",
    })
  }

  #report(column: string, loss: Pick<Gap, 'code' | 'detail' | 'remedy'>): void {
    if (this.#reportedColumns.has(column)) return
    const subject = `${this.name}.${column}`
    this.#capture.context.reportGap?.({ ...loss, subject, detail: `in the column ${subject}, ${loss.detail}` })
    this.#reportedColumns.add(column)
  }
}

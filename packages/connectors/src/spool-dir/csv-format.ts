import { type ConnectSchema, DataError, type SourceContext } from '@ottla/connect'
import { messageOf } from '@ottla/platform'
import { normalizeLineEnds } from '../text/text-file.ts'
import { absentValue, quoted, textReader } from '../text/value-reader.ts'
import { type CsvRow, csvRows } from './csv-rows.ts'
import type { FileFormat, Row, RowData } from './file-format.ts'
import { type FieldReader, RowSchemas } from './row-schemas.ts'
import type { CsvSettings } from './settings.ts'

/** The column limit, which is above that of spreadsheets. */
const COLUMNS_MAX = 20_000

export function csvFormat(settings: CsvSettings, context: SourceContext): FileFormat {
  const schemas = new RowSchemas(settings, context)
  const hasHeader = settings['csv.first.row.as.header']
  return {
    charset: { setting: 'csv.file.charset', value: settings['csv.file.charset'] || settings['file.charset'] },
    async *rowsOf(file) {
      let table: Table | undefined
      for await (const rows of csvRows(file, settings, hasHeader ? undefined : schemas.value?.fields?.length)) {
        if (rows.length === 0) continue
        if (table === undefined) {
          table = new Table(hasHeader ? rows.shift()! : rows[0]!, schemas, settings)
          const fields = [...table.absent]
          if (fields.length > 0)
            context.logger.warn({ file: file.path, fields }, 'the file has no columns for these fields')
        }
        yield rows.map((row) => table!.rowOf(row))
      }
    },
  }
}

/** The columns of one file, matched to the fields of the schemas. */
class Table {
  readonly #schemas: RowSchemas
  readonly #settings: CsvSettings
  readonly #firstLine: number
  readonly #names: readonly string[]
  readonly #read: (row: CsvRow) => RowData
  #matchCount = 0
  /** The optional fields for which the file has no column. */
  readonly absent = new Set<string>()

  constructor(first: CsvRow, schemas: RowSchemas, settings: CsvSettings) {
    if (first.cells.length > COLUMNS_MAX) throw new DataError(`line ${first.line} has more than ${COLUMNS_MAX} columns`)
    this.#schemas = schemas
    this.#settings = settings
    this.#firstLine = first.line
    this.#names = settings['csv.first.row.as.header']
      ? headerNames(first)
      : (schemas.value?.fields?.map(({ name }) => name) ?? first.cells.map((_, index) => numberedName(index)))
    this.#read = schemas.readerOf(this.#names, (name, schema) => this.#fieldReader(name, schema))
    if (this.#matchCount === 0) throw this.#headerError('no column matches a field of value.schema')
  }

  rowOf(row: CsvRow): Row {
    // Stored checksums must stay valid, whether or not carriage returns are kept.
    return { offset: row.lastLine, text: normalizeLineEnds(row.cells.join('\0')), read: () => this.#checkedRead(row) }
  }

  #checkedRead(row: CsvRow): RowData {
    const { cells, line } = row
    const count = this.#names.length
    if (cells.length === count || (cells.length > count && cells.slice(count).every((cell) => !cell?.trim())))
      return this.#read(row)
    const source = this.#settings['csv.first.row.as.header'] ? `the header in line ${this.#firstLine}` : 'the schema'
    const hint = count === 1 ? '; if a title comes before the header, set csv.skip.lines' : ''
    throw new DataError(
      `line ${line}, column ${Math.min(cells.length, count) + 1}: the row has ${cells.length} columns, but ${source} has ${count}${hint}`,
    )
  }

  #fieldReader(name: string, schema: ConnectSchema): FieldReader<CsvRow> {
    const index = this.#columnOf(name)
    if (index < 0) {
      if (!schema.optional && schema.default === undefined) throw this.#headerError(`the column ${name} is missing`)
      this.absent.add(name)
      return () => absentValue(schema)
    }
    this.#matchCount += 1
    const read = textReader(schema, this.#schemas.spelling)
    return ({ cells, line }) => {
      try {
        return read(cells[index] ?? null)
      } catch (error) {
        throw new DataError(`line ${line}, column ${index + 1} (${name}): ${messageOf(error)}`)
      }
    }
  }

  #columnOf(name: string): number {
    const exact = this.#names.indexOf(name)
    if (exact >= 0 || this.#settings['csv.case.sensitive.field.names']) return exact
    const folded = (text: string) =>
      text
        .normalize()
        .toLowerCase()
        .replace(/[\s_-]/g, '')
    return this.#names.findIndex((column) => folded(column) === folded(name))
  }

  #headerError(reason: string): DataError {
    const hint = 'check csv.skip.lines and csv.separator.char'
    return new DataError(`line ${this.#firstLine}: ${reason} in the header ${quoted(this.#names.join(', '))}; ${hint}`)
  }
}

/**
 * Returns the column names. Trailing unnamed columns are ignored, because spreadsheets often end rows with extra
 * separators.
 */
function headerNames({ cells, line }: CsvRow): string[] {
  const given = cells.map((cell) => normalizeLineEnds(cell?.trim() ?? ''))
  const names = given
    .slice(0, given.findLastIndex((name) => name !== '') + 1)
    .map((name, index) => name || numberedName(index))
  const seen = new Set<string>()
  for (const [index, name] of names.entries()) {
    if (seen.has(name)) throw new DataError(`line ${line}, column ${index + 1}: the header has ${quoted(name)} twice`)
    seen.add(name)
  }
  return names
}

function numberedName(index: number): string {
  return `column${String(index + 1).padStart(2, '0')}`
}

/** Debezium's ReselectColumnsPostProcessor, which reads the values that an event lacks from the table. */
import { ConnectError, type ConnectorContext, type Properties, type SettingProblems } from '@ottla/connect'
import { z } from 'zod'
import { compiled, nameFilter } from '../../sql/settings.ts'
import { SqlError } from '../../sql/sql-error.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { Row } from '../events/struct-reader.ts'
import { splitList } from '../events/table-selection.ts'
import type { CurrentRows, RowLookup } from './current-rows.ts'

const CLASS_NAME = 'io.debezium.processors.reselect.ReselectColumnsPostProcessor'
const UNDEFINED_COLUMN = '42703'

const word = z.string().toLowerCase()
const flag = (fallback: string) =>
  word
    .pipe(z.enum(['true', 'false']))
    .prefault(fallback)
    .transform((text) => text === 'true')
const columns = z
  .string()
  .default('')
  .transform((text) => splitList(text))
  .refine((all) => all.every(compiled), 'it has to list valid regular expressions')

const processorSettings = z.object({
  type: z.literal(CLASS_NAME, `it has to be ${CLASS_NAME}, because Ottla cannot load Java classes`),
  'reselect.columns.include.list': columns,
  'reselect.columns.exclude.list': columns,
  'reselect.unavailable.values': flag('true'),
  'reselect.null.values': flag('true'),
  'reselect.use.event.key': flag('false'),
  'reselect.error.handling.mode': word.pipe(z.enum(['warn', 'fail'])).prefault('warn'),
})

/** Debezium 3 has `post.processors.` before the name of a processor, and Debezium 2 does not. */
function parseProcessor(name: string, properties: Properties) {
  const givenAs = (key: string) =>
    (properties[`post.processors.${name}.${key}`] ?? properties[`${name}.${key}`])?.trim()
  const given = Object.keys(processorSettings.shape).map((key) => [key, givenAs(key) || undefined])
  return processorSettings.safeParse(Object.fromEntries(given))
}

export function reselectProblems(names: readonly string[], properties: Properties): SettingProblems {
  const problems = names.flatMap((name) => {
    const { data, error } = parseProcessor(name, properties)
    if (error) return error.issues.map(({ path, message }) => `post.processors.${name}.${path.join()}: ${message}`)
    const hasBoth = data['reselect.columns.include.list'].length * data['reselect.columns.exclude.list'].length > 0
    return hasBoth ? [`the post-processor ${name} cannot have both an include list and an exclude list`] : []
  })
  return problems.length === 0 ? {} : { 'post.processors': problems.join('; ') }
}

export class Reselector {
  readonly #settings: z.output<typeof processorSettings>
  readonly #context: ConnectorContext
  readonly #rows: CurrentRows
  readonly #selected = new WeakMap<CapturedTable, readonly number[]>()

  /** The settings must have passed `reselectProblems`. */
  constructor(name: string, context: ConnectorContext, rows: CurrentRows) {
    this.#settings = parseProcessor(name, context.properties).data!
    this.#context = context
    this.#rows = rows
  }

  /** Returns the positions of the cells that have to be read from the table. */
  missingCells(table: CapturedTable, row: Row): number[] {
    const { 'reselect.unavailable.values': readsOmitted, 'reselect.null.values': readsNulls } = this.#settings
    return this.#columnsOf(table).filter((at) =>
      row[at] === undefined ? readsOmitted : readsNulls && row[at] === null,
    )
  }

  /** Returns the row with the current values of its missing cells. */
  async complete(table: CapturedTable, lookup: Omit<RowLookup, 'keyIndexes' | 'indexes'>): Promise<Row> {
    const { row, relation } = lookup
    const indexes = this.missingCells(table, row)
    if (indexes.length === 0) return row
    const keyIndexes = this.#settings['reselect.use.event.key']
      ? table.key.indexes
      : table.definition.keyNames.map((key) => relation.columns.findIndex(({ name }) => name === key))
    if (keyIndexes.length === 0) return this.#giveUp(table, row, 'the table has no key')
    try {
      const cells = await this.#rows.find({ ...lookup, keyIndexes, indexes })
      if (cells === undefined) return this.#giveUp(table, row, 'the row no longer exists')
      return row.map((cell, index) => (indexes.includes(index) ? cells[indexes.indexOf(index)] : cell))
    } catch (error) {
      if (!(error instanceof SqlError) || error.kind === 'transient') throw error
      if (error.code === UNDEFINED_COLUMN) return this.#giveUp(table, row, error.message)
      throw new ConnectError(`cannot reselect ${table.describe(row)}: ${error.message}`, { cause: error })
    }
  }

  #columnsOf(table: CapturedTable): readonly number[] {
    let indexes = this.#selected.get(table)
    if (indexes === undefined) {
      const settings = this.#settings
      const isListed = nameFilter(settings['reselect.columns.include.list'], settings['reselect.columns.exclude.list'])
      indexes = table.valueIndexes.filter((index) => isListed(`${table.name}:${table.definition.columns[index]!.name}`))
      this.#selected.set(table, indexes)
    }
    return indexes
  }

  #giveUp(table: CapturedTable, row: Row, reason: string): Row {
    if (this.#settings['reselect.error.handling.mode'] === 'fail')
      throw new ConnectError(`cannot reselect ${table.describe(row)}: ${reason}`)
    this.#context.logger.warn({ row: table.describe(row), reason }, 'cannot reselect the columns of a row')
    return row
  }
}

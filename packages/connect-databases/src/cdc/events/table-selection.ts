/** Decides which tables are captured, in which order a snapshot reads them, and which columns form their keys. */
import type { Properties } from '@ottla/connect'
import { compiled, nameFilter } from '../../sql/settings.ts'

export interface TableId {
  /** PostgreSQL's schema or MySQL's database. */
  readonly schema: string
  readonly name: string
}

interface SelectionSettings {
  readonly 'table.include.list': readonly string[]
  readonly 'table.exclude.list': readonly string[]
  readonly 'snapshot.include.collection.list': readonly string[]
  readonly 'snapshot.select.statement.overrides': readonly string[]
  readonly 'signal.data.collection': string
}

export function nameOfTable({ schema, name }: TableId): string {
  return `${schema}.${name}`
}

export function isSignalTable(settings: SelectionSettings, table: TableId): boolean {
  return settings['signal.data.collection'].replaceAll('"', '') === nameOfTable(table)
}

/** Creates the filter for captured tables. The signal table is always captured, because signals arrive through the log. */
export function tableFilter(
  settings: SelectionSettings,
  hasSchema: (schema: string) => boolean,
): (table: TableId) => boolean {
  const hasTable = nameFilter(settings['table.include.list'], settings['table.exclude.list'])
  return (table) => (hasSchema(table.schema) && hasTable(nameOfTable(table))) || isSignalTable(settings, table)
}

/** Selects the captured tables that a snapshot reads, ordered by the entries of `table.include.list` and then by name. */
export function orderForSnapshot<Table extends TableId>(
  settings: SelectionSettings,
  tables: readonly Table[],
): Table[] {
  const isWanted = nameFilter(settings['snapshot.include.collection.list'], [])
  const entries = settings['table.include.list'].map((entry) => compiled(entry)!)
  const rankOf = (table: Table) => {
    const rank = entries.findIndex((entry) => entry.test(nameOfTable(table)))
    return rank < 0 ? entries.length : rank
  }
  return tables
    .filter((table) => isWanted(nameOfTable(table)))
    .sort((one, other) => rankOf(one) - rankOf(other) || (nameOfTable(one) < nameOfTable(other) ? -1 : 1))
}

/** Returns the query that the user has configured for a table's snapshot, if there is one. */
export function snapshotQueryOf(
  settings: SelectionSettings,
  properties: Properties,
  table: TableId,
): string | undefined {
  const entry = settings['snapshot.select.statement.overrides'].find(
    (name) => name.replace(/["`]/g, '') === nameOfTable(table),
  )
  return entry && properties[`snapshot.select.statement.overrides.${entry}`]?.trim().replace(/;$/, '')
}

/**
 * Parses `message.key.columns` into one pattern for each entry of its column lists. A pattern matches
 * `schema.table.column`. Returns undefined if the setting is invalid.
 */
export function parseKeyRules(text: string): { readonly table: RegExp; readonly column: RegExp }[] | undefined {
  const rules = []
  for (const entry of splitList(text, ';')) {
    const colon = entry.lastIndexOf(':')
    const [tableText, names] = [entry.slice(0, colon), splitList(entry.slice(colon + 1))]
    const table = compiled(tableText)
    if (colon < 0 || table === undefined || names.length === 0) return undefined
    for (const name of names) {
      const column = compiled(`(?:${tableText})\\.(?:${name})`)
      if (column === undefined) return undefined
      rules.push({ table, column })
    }
  }
  return rules
}

export function splitList(text: string, separator = ','): string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter(Boolean)
}

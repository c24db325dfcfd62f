/** Lists the tables that match the connector's settings. */
import { ConfigError } from '@ottla/connect'
import { type ListedTable, qualifiedName, type TableName } from '../../sql/database.ts'
import { nameFilter } from '../../sql/settings.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { JdbcDatabase } from '../jdbc-database.ts'
import type { SourceSettings } from './source-settings.ts'

export async function findTables(settings: SourceSettings, database: JdbcDatabase): Promise<TableName[]> {
  let listed: ListedTable[]
  try {
    listed = await (await database.connection({ attempts: 1 })).listTables()
  } finally {
    await database.disconnect()
  }
  const tables = listed.filter(tableFilter(settings, database))
  const byName = new Map<string, TableName>()
  for (const table of tables) {
    const other = byName.get(table.name)
    if (other !== undefined) {
      const both = `${qualifiedName(other)} and ${qualifiedName(table)}`
      throw new ConfigError(`${both} would share a topic. Choose one with schema.pattern or table.whitelist`)
    }
    byName.set(table.name, table)
  }
  return tables
}

function tableFilter(settings: SourceSettings, database: JdbcDatabase): (table: ListedTable) => boolean {
  const types = settings['table.types'].map((type) => type.toUpperCase())
  const stored = (name: string) => (/["`]/.test(name) ? name.replace(/["`]/g, '') : database.storedName(name))
  const listOf = (names: readonly string[]) => new Set([...names, ...names.map(stored)])
  const [whitelist, blacklist] = [listOf(settings['table.whitelist']), listOf(settings['table.blacklist'])]
  const isIncluded = nameFilter(settings['table.include.list'], settings['table.exclude.list'])
  const { 'catalog.pattern': catalogs, 'schema.pattern': schemas } = settings
  return (table) => {
    const names = [table.name, qualifiedName(table), `${table.catalog}.${qualifiedName(table)}`]
    if (table.isElsewhere && !catalogs && !whitelist.has(qualifiedName(table))) return false
    if (!types.includes(table.type) || !isLike(table.catalog, catalogs)) return false
    if (database.dialect.name === 'PostgreSQL' && !isLike(table.schema, schemas)) return false
    if (whitelist.size > 0) return names.some((name) => whitelist.has(name))
    return !names.some((name) => blacklist.has(name)) && isIncluded(...names)
  }
}

function isLike(name: string | undefined, pattern: string | undefined): boolean {
  if (name === undefined || !pattern) return true
  const source = pattern.replace(/\\?[^a-zA-Z0-9]/gs, (sign) => {
    if (sign === '%') return '.*'
    return sign === '_' ? '.' : `\\${sign.at(-1)}`
  })
  return new RegExp(`^${source}$`, 's').test(name)
}

/** Formats a task's table list, as in `"public"."orders","public"."users"`. */
export function formatTables(tables: readonly TableName[]): string {
  return tables
    .map(({ schema, name }) => (schema === undefined ? [name] : [schema, name]).map(doubleQuoted).join('.'))
    .join(',')
}

/**
 * Parses a task's table list. Lists written by Java workers, which may have a catalog and other quotes, are accepted
 * too.
 */
export function parseTables(text: string): TableName[] {
  const tables: string[][] = [[]]
  for (const [plain, doubled, backed] of text.matchAll(/"((?:[^"]|"")*)"|`((?:[^`]|``)*)`|,|[^.,]+/g)) {
    if (plain === ',') tables.push([])
    else tables.at(-1)!.push(doubled?.replaceAll('""', '"') ?? backed?.replaceAll('``', '`') ?? plain)
  }
  return tables
    .filter((parts) => parts.length > 0)
    .map((parts) => ({ name: parts.at(-1)!, ...(parts.length > 1 && { schema: parts.at(-2)! }) }))
}

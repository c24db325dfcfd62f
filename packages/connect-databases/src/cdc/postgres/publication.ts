import { ConfigError } from '@ottla/connect'
import type { PostgresClient } from '../../postgres/postgres-client.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'
import { captureFilter } from './captured-table.ts'
import type { CdcSettings } from './cdc-settings.ts'

export interface PublishedTable {
  readonly oid: number
  readonly schema: string
  readonly name: string
  readonly isPartitioned: boolean
  /** The publication's column list for this table, if it has one. */
  readonly columns: readonly string[] | undefined
  readonly rowFilter: string | undefined
}

/**
 * Lists a publication's tables. `attnames` and `rowfilter` are read through JSON because they exist only since
 * PostgreSQL 15.
 */
const PUBLISHED = `SELECT c.oid, n.nspname, c.relname, c.relkind, to_jsonb(p)->>'attnames', to_jsonb(p)->>'rowfilter'
  FROM pg_publication_tables p
  JOIN pg_namespace n ON n.nspname = p.schemaname JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = p.tablename
  WHERE p.pubname = $1 ORDER BY 2, 3`

const ALL = `SELECT c.oid, n.nspname, c.relname, c.relkind, NULL, NULL FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p') AND c.relpersistence = 'p' AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
    AND CASE WHEN $1 THEN NOT c.relispartition ELSE c.relkind = 'r' END
  ORDER BY 2, 3`

/** Returns the database's tables that match the settings, whether or not the publication includes them. */
export function capturedTables(client: PostgresClient, settings: CdcSettings): Promise<PublishedTable[]> {
  return tablesOf(client, settings, ALL, String(settings['publish.via.partition.root']))
}

export function publishedTables(client: PostgresClient, settings: CdcSettings): Promise<PublishedTable[]> {
  return tablesOf(client, settings, PUBLISHED, settings['publication.name'])
}

/**
 * Creates or updates the publication. It must exist before the slot does, because the server looks it up as of the time
 * of each change.
 */
export async function ensurePublication(client: PostgresClient, settings: CdcSettings): Promise<void> {
  const { 'publication.name': name, 'publication.autocreate.mode': mode } = settings
  const [found] = await client.rows('SELECT puballtables FROM pg_publication WHERE pubname = $1', [name])
  if (found !== undefined && (mode !== 'filtered' || found[0] === 't')) return
  if (mode === 'disabled')
    throw new ConfigError(`the publication ${name} does not exist, and publication.autocreate.mode is disabled`)
  const create = (scope: string) => {
    const options = settings['publish.via.partition.root'] ? 'WITH (publish_via_partition_root = true)' : ''
    return client.query(`CREATE PUBLICATION ${doubleQuoted(name)} ${scope} ${options}`)
  }
  if (mode !== 'filtered') return void (await create(mode === 'all_tables' ? 'FOR ALL TABLES' : ''))
  const tables = (await capturedTables(client, settings)).map(quotedTable).join(', ')
  if (tables === '')
    throw new ConfigError('no table matches the settings, so the publication would be empty; check table.include.list')
  await (found === undefined
    ? create(`FOR TABLE ${tables}`)
    : client.query(`ALTER PUBLICATION ${doubleQuoted(name)} SET TABLE ${tables}`))
}

/** Quotes a table name. ONLY excludes inheriting tables, which are captured under their own names. */
export function quotedTable({ schema, name, isPartitioned }: PublishedTable): string {
  return `${isPartitioned ? '' : 'ONLY '}${doubleQuoted(schema)}.${doubleQuoted(name)}`
}

async function tablesOf(
  client: PostgresClient,
  settings: CdcSettings,
  sql: string,
  value: string,
): Promise<PublishedTable[]> {
  const tables = (await client.rows(sql, [value])).map(([oid, schema, name, kind, columns, rowFilter]) => ({
    oid: Number(oid),
    schema: schema!,
    name: name!,
    isPartitioned: kind === 'p',
    columns: columns ? (JSON.parse(columns) as string[]) : undefined,
    rowFilter: rowFilter ?? undefined,
  }))
  return tables.filter(captureFilter(settings))
}

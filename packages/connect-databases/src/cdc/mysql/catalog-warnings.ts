/** The warnings of validation that need the database. */
import type { SettingWarning, ValidationContext } from '@ottla/connect'
import { nameFilter } from '../../sql/settings.ts'
import { losesNull } from '../events/captured-table.ts'
import { CONNECT_TIMEOUT_SECONDS, replacesNulls, TABLES_MAX, warnOfReplacedNulls } from '../events/column-warnings.ts'
import { nameOfTable, type TableId, tableFilter } from '../events/table-selection.ts'
import { databaseFilter } from './binlog-capture.ts'
import { PLAIN_DEFINITIONS } from './binlog-session.ts'
import type { BinlogSettings } from './binlog-settings.ts'
import { Catalog } from './schema/catalog.ts'
import { applyStatement, quoteTable } from './schema/ddl-statements.ts'
import type { Table } from './schema/table.ts'
import { ServerConnection } from './server/server-connection.ts'
import { readServerOptions } from './server/server-options.ts'
import { queryIfAllowed } from './snapshot-schemas.ts'
import { captureColumn } from './values/column-types.ts'

/** MariaDB shows the default NULL as a string, and quotes a default that is a string. MySQL does neither. */
const NULLABLE_WITH_DEFAULT = `SELECT table_schema, table_name, column_name FROM information_schema.columns
  WHERE is_nullable = 'YES' AND column_default IS NOT NULL AND (column_default <> 'NULL' OR version() NOT LIKE '%MariaDB%')
  AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.views)
  ORDER BY 1, 2, ordinal_position`

export async function findCatalogWarnings(
  settings: BinlogSettings,
  context: ValidationContext,
): Promise<SettingWarning[]> {
  if (settings['copy.exact'] || !replacesNulls(context.pipeline)) return []
  const hasTable = tableFilter(settings, databaseFilter(settings))
  const connection = await ServerConnection.open(
    await readServerOptions({ ...settings, 'connect.timeout.ms': CONNECT_TIMEOUT_SECONDS * 1000 }, context.signal),
  )
  try {
    await connection.query(PLAIN_DEFINITIONS)
    const isIncluded = nameFilter(settings['column.include.list'], settings['column.exclude.list'])
    const candidates = (await connection.query(NULLABLE_WITH_DEFAULT))
      .map(([schema, name, column]) => ({ id: { schema: schema!, name: name! }, column: column! }))
      .filter(({ id, column }) => hasTable(id) && isIncluded(`${nameOfTable(id)}.${column}`))
    const columns: string[] = []
    for (const [index, [name, own]] of [...Map.groupBy(candidates, ({ id }) => nameOfTable(id))].entries()) {
      const table = index < TABLES_MAX ? await describeTable(connection, own[0]!.id) : undefined
      for (const { column } of own) {
        // Not every default gets into the schema. Without the definition, the column may lose its nulls.
        const defined = table?.columns.find((one) => one.name === column)
        if (defined === undefined || losesNull(captureColumn(defined, name, settings, context.properties)))
          columns.push(`${name}.${column}`)
      }
    }
    return warnOfReplacedNulls(columns, context.pipeline)
  } finally {
    connection.close()
  }
}

async function describeTable(connection: ServerConnection, id: TableId): Promise<Table | undefined> {
  const rows = await queryIfAllowed(connection, `SHOW CREATE TABLE ${quoteTable(id)}`)
  const catalog = new Catalog('utf8mb4', 0)
  if (rows !== undefined) applyStatement(catalog, rows[0]![1]!, id.schema)
  return catalog.find(id)
}

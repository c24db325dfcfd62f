import { type Connection, queryTexts } from '../sql/database.ts'
import { type DatabaseAddress, withConnection } from './address.ts'
import { labelOf } from './connector-settings.ts'
import type { SourceTable } from './server-kind.ts'

/** The extensions whose types a table has, directly, in an array or as the base of a domain. */
const USES = `SELECT DISTINCT extname, nspname, relname
  FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
  JOIN pg_type t ON t.oid = atttypid CROSS JOIN unnest(ARRAY[t.oid, typelem, typbasetype]) used
  JOIN pg_depend ON classid = 'pg_type'::regclass AND objid = used AND deptype = 'e'
  JOIN pg_extension e ON e.oid = refobjid ORDER BY 1, 2, 3`

/** Returns the extensions that a PostgreSQL target lacks, each with the tables that use its types. */
export async function findMissingExtensions(
  source: Connection,
  tables: readonly SourceTable[],
  to: DatabaseAddress,
): Promise<Map<string, string[]>> {
  const installed = (
    await withConnection(to, (target) => queryTexts(target, 'SELECT extname FROM pg_extension'))
  ).flat()
  const missing = new Map<string, string[]>()
  for (const [extension = '', schema, name] of await queryTexts(source, USES)) {
    const table = tables.find((one) => one.schema === schema && one.name === name)
    if (table && !installed.includes(extension))
      missing.set(extension, [...(missing.get(extension) ?? []), labelOf(table)])
  }
  return missing
}

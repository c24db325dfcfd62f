import type { TableName } from '../sql/database.ts'
import { mysqlLiteral } from './mysql-text.ts'

const GRANTEE = `CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')`

/** Returns the query for `Connection.findSoleKey`. The catalog hides triggers from a user without the privilege TRIGGER. */
export function selectSoleKey({ schema, name }: TableName): string {
  const database = schema === undefined ? 'DATABASE()' : mysqlLiteral(schema)
  const table = mysqlLiteral(name)
  const isOwn = `table_schema = ${database} AND table_name = ${table}`
  const granted = (level: string) =>
    `SELECT 1 FROM information_schema.${level}_privileges WHERE grantee = ${GRANTEE} AND privilege_type = 'TRIGGER'`
  return `SELECT column_name, data_type = 'varchar' AND collation_name = 'utf8mb4_bin' FROM information_schema.columns
    WHERE ${isOwn} AND column_key = 'PRI'
      AND NOT EXISTS (SELECT 1 FROM information_schema.statistics
        WHERE ${isOwn} AND NOT non_unique AND (index_name <> 'PRIMARY' OR sub_part IS NOT NULL))
      AND NOT EXISTS (SELECT 1 FROM information_schema.table_constraints WHERE ${isOwn} AND constraint_type = 'FOREIGN KEY')
      AND NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE ${isOwn} AND table_type <> 'BASE TABLE')
      AND NOT EXISTS (SELECT 1 FROM information_schema.triggers
        WHERE event_object_schema = ${database} AND event_object_table = ${table})
      AND (EXISTS (${granted('user')}) OR EXISTS (${granted('schema')} AND ${database} LIKE table_schema))`
}

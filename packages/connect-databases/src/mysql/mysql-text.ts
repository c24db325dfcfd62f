import type { SqlValue } from '../sql/database.ts'
import { hexOf, singleQuoted } from '../sql/standard-sql.ts'

export function backQuoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``
}

/** Formats a SQL literal. It relies on the session settings of MysqlConnection: UTF-8, with backslash escapes. */
export function mysqlLiteral(value: SqlValue): string {
  if (value === null) return 'NULL'
  if (typeof value === 'string') return singleQuoted(value.replaceAll('\\', '\\\\'))
  return value instanceof Uint8Array ? `x'${hexOf(value)}'` : String(value)
}

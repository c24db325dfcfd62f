import { DataError } from '@ottla/connect'
import type { Target } from '@ottla/connect/internal/changes'
import { qualifiedName, type TableName } from '../../sql/database.ts'
import type { JdbcDatabase } from '../jdbc-database.ts'

const PART = /"((?:[^"]|"")+)"|`((?:[^`]|``)+)`|[^.]+/g

/**
 * Returns the table for a topic. As in Confluent's sink, a dot separates the schema from the table, even if it comes
 * from the topic name.
 */
export function tableOfTopic(format: string, topic: string, database: JdbcDatabase): TableName {
  const { dialect, options } = database
  const text = format.replace(/\$\{topic\}/g, () => topic)
  const parts = [...text.matchAll(PART)].map(([plain, doubled, backed]) => {
    const quoted = doubled?.replaceAll('""', '"') ?? backed?.replaceAll('``', '`')
    return quoted === undefined ? database.storedName(plain) : dialect.storedName(quoted, true)
  })
  if (dialect.name === 'SQLite') return { name: parts.join('.') }
  if (dialect.name === 'PostgreSQL' && parts.length === 3 && parts[0] === options.database) parts.shift()
  if (parts.length === 1) return { name: parts[0]! }
  if (parts.length === 2) return { schema: parts[0]!, name: parts[1]! }
  throw new DataError(
    `${text} is not a valid table name. Set table.name.format, put it in double quotes, or rename the topic with RegexRouter`,
  )
}

export async function locateTable(table: TableName, database: JdbcDatabase): Promise<Target> {
  const connection = await database.connection()
  const fold = await connection.findCaseFolding?.()
  const inspect = async () => {
    if ((await connection.describe(table)) === undefined) return 'absent'
    // MySQL may store all names in lower case.
    if (database.dialect.name !== 'SQLite') return 'present'
    return (await connection.listTables()).some(({ name }) => name === table.name) ? 'present' : 'respelled'
  }
  return { id: fold?.(qualifiedName(table)) ?? qualifiedName(table), inspect }
}

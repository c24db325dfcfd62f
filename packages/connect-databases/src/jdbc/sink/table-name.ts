import { DataError } from '@ottla/connect'
import type { TableName } from '../../sql/database.ts'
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

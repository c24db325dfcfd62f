import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { SnapshotDatabase } from '../signals/snapshot-database.ts'
import { type PublishedTable, publishedTables } from './publication.ts'
import type { Session } from './session.ts'

/** Lets incremental snapshots use a session's connection. */
export function snapshotDatabaseOf(
  { client, settings, tables }: Session,
  originOf: SnapshotDatabase['originOf'],
): SnapshotDatabase {
  // An escape string means the same with any value of standard_conforming_strings.
  const quoteString = (text: string) => `E'${text.replace(/['\\]/g, '$&$&')}'`
  return {
    tables: () => publishedTables(client, settings),
    // The argument is an item of the list that `tables` returned.
    open: (table) => tables.ofTable(table as PublishedTable, { skipsUnused: false }),
    query: (sql) => client.rows(sql),
    quoteName: doubleQuoted,
    quoteString,
    quoteCell: quoteString,
    originOf,
  }
}

import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { RangeDatabase, SnapshotDatabase } from '../signals/snapshot-database.ts'
import { type PublishedTable, publishedTables } from './publication.ts'
import type { Session } from './session.ts'

/** An escape string means the same with any value of standard_conforming_strings. */
const quoteString = (text: string) => `E'${text.replace(/['\\]/g, '$&$&')}'`

export const rangeSyntax: Omit<RangeDatabase, 'query'> = {
  quoteName: doubleQuoted,
  quoteCell: quoteString,
  // The order has to be that of the comparisons, which differs for a type such as citext outside the search path.
  orderBy: (name, direction) => `${name} USING ${direction}`,
}

/** Lets incremental snapshots use a session's connection. */
export function snapshotDatabaseOf(
  { client, settings, tables }: Session,
  originOf: SnapshotDatabase['originOf'],
): SnapshotDatabase {
  return {
    tables: () => publishedTables(client, settings),
    // The argument is an item of the list that `tables` returned.
    open: (table) => tables.ofTable(table as PublishedTable, { skipsUnused: false }),
    query: (sql) => client.rows(sql),
    ...rangeSyntax,
    quoteString,
    originOf,
  }
}

import type { Properties } from '@ottla/connect'
import type { Connection, TableName } from '../sql/database.ts'
import { SqlError } from '../sql/sql-error.ts'
import type { DatabaseAddress } from './address.ts'

export interface SourceTable extends Required<TableName> {
  /** The columns of the primary key, or none. */
  readonly key: readonly string[]
  readonly estimatedRows: number
}

/** Something that prevents a copy, with the SQL that fixes it. */
export interface Obstacle {
  readonly problem: string
  readonly statements: readonly string[]
}

/** What `ottla sync` needs to know about one kind of database server. */
export interface ServerKind {
  /** The parameters of a source's URL that its connector gets, in lower case. */
  readonly parameters: readonly string[]
  listTables(connection: Connection): Promise<SourceTable[]>
  /** Returns the part of a FROM clause that reads exactly the rows of a table's copy. */
  from(connection: Connection, table: SourceTable): Promise<string>
  /** Returns a string that is the same for any address of one database. */
  identify(connection: Connection): Promise<string>
  checkSource(connection: Connection, tables: readonly SourceTable[], source: NewSource): Promise<Obstacle[]>
  /** Returns the permissions that a target lacks, after it has rejected a trial. */
  checkTarget(connection: Connection, rejection: SqlError): Promise<Obstacle[]>
  /** Returns the settings of the source connector that depend on the server. */
  settingsFor(connection: Connection, source: NewSource): Promise<Properties>
  /** The reverse of `settingsFor`. */
  urlOf(settings: Properties): string
  /** Removes what the source connector has created on the server. */
  release?(connection: Connection, settings: Properties): Promise<void>
}

export interface NewSource {
  readonly address: DatabaseAddress
  readonly slot: string
  readonly topicPrefix: string
  /** The settings with which a client reaches the brokers. */
  readonly kafka: Properties
  /** Whether the user has named the tables to copy. */
  readonly hasIncludeList?: boolean
  /** Whether the sync exists, and so has its slot and its connection already. */
  readonly exists?: boolean
}

/** Returns the settings of a source connector that say where its database is. */
export function placeSettings({ host, port, user, password }: DatabaseAddress): Properties {
  return {
    'database.hostname': host,
    'database.port': String(port),
    'database.user': user ?? '',
    ...(password && { 'database.password': password }),
  }
}

/** Returns the URL of `placeSettings`, with the parameters that have a value. */
export function formatUrl(scheme: string, settings: Properties, database: string, parameters: Properties): string {
  const host = settings['database.hostname']!.replace(/.*:.*/, '[$&]')
  const all = { ...parameters, user: settings['database.user'], password: settings['database.password'] }
  const query = new URLSearchParams(Object.entries(all).filter((entry): entry is [string, string] => Boolean(entry[1])))
  return `jdbc:${scheme}://${host}:${settings['database.port']}/${encodeURIComponent(database)}?${query}`
}

export function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}

/** Tries an operation, and returns the database's error. */
export async function findRejection(operation: () => Promise<unknown>): Promise<SqlError | undefined> {
  try {
    await operation()
    return undefined
  } catch (error) {
    if (error instanceof SqlError) return error
    throw error
  }
}

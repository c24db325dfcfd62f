import type { ConnectorContext } from '@ottla/connect'
import type { PostgresClient, TextRow } from '../../postgres/postgres-client.ts'
import { pause } from '../../sql/pause.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { Row } from '../events/struct-reader.ts'
import type { Relation } from './pgoutput.ts'

export interface RowLookup {
  readonly relation: Relation
  /** The transaction whose change is being read. */
  readonly transactionId: number
  /** A row with the wanted key, and the positions of the key's cells in it. */
  readonly row: Row
  readonly keyIndexes: readonly number[]
  /** The positions of the columns to read. */
  readonly indexes: readonly number[]
}

const STATE = `SELECT (SELECT oid::regclass FROM pg_class WHERE oid = $1),
  EXISTS (SELECT FROM pg_locks WHERE locktype = 'transactionid' AND transactionid = $2::xid AND mode = 'ExclusiveLock')`
const RETRY_MS = 20
const ATTEMPTS_MAX = 500

/** Reads rows as they are now, for the changes that the log does not describe completely. */
export class CurrentRows {
  readonly #client: PostgresClient
  readonly #context: ConnectorContext
  /** The current name of the last table that was read, or null if it has been dropped. */
  #last: { readonly oid: number; readonly transactionId: number; readonly name: string | null } | undefined

  constructor(client: PostgresClient, context: ConnectorContext) {
    this.#client = client
    this.#context = context
  }

  /** Returns the wanted cells, or undefined if no row has the key. */
  async find({ relation, transactionId, row, keyIndexes, indexes }: RowLookup): Promise<TextRow | undefined> {
    const table = await this.#findTable(relation.oid, transactionId)
    if (table === null) return undefined
    const nameAt = (index: number) => doubleQuoted(relation.columns[index]!.name)
    const condition = keyIndexes.map((index, at) => `${nameAt(index)} = $${at + 1}`).join(' AND ')
    const key = keyIndexes.map((index) => row[index] ?? null)
    return (await this.#client.rows(`SELECT ${indexes.map(nameAt)} FROM ${table} WHERE ${condition} LIMIT 1`, key))[0]
  }

  /** A commit is in the log before queries see it, above all while it waits for a synchronous standby. */
  async #findTable(oid: number, transactionId: number): Promise<string | null> {
    for (let attempt = 0; this.#last?.oid !== oid || this.#last.transactionId !== transactionId; attempt += 1) {
      if (attempt === ATTEMPTS_MAX)
        throw new SqlError(`transaction ${transactionId} is committed, but not visible yet`, { kind: 'transient' })
      const [name = null, isRunning] = (await this.#client.rows(STATE, [oid, transactionId]))[0]!
      if (isRunning === 't') await pause(this.#context, RETRY_MS)
      else this.#last = { oid, transactionId, name }
    }
    return this.#last.name
  }
}

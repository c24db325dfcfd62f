/** The stored parts of a live view, which is a query of PostgreSQL over the tables of a sync. */
import { SqlError } from '../errors.ts'
import type { PostgresType } from '../types/postgres-type.ts'

export interface ViewColumn {
  /** The name in PostgreSQL. */
  readonly name: string
  readonly type: PostgresType
}

/** What a view needs of one table. The rows of its `copy` step have these columns. */
export interface SyncedTable {
  /** Such as `public.orders`. */
  readonly label: string
  /** An enum has its labels only if the view relies on the order of an enum. */
  readonly columns: readonly ViewColumn[]
  /** Set if the query relies on this primary key. */
  readonly key?: readonly string[] | undefined
  /** True if the result would change if an integer became a bigint. */
  readonly pinsIntegers: boolean
  /** The sync's `unavailable.value.placeholder`. */
  readonly placeholder: string
  /** The offset at which a read of the table begins. */
  readonly start: number
}

export interface LiveView {
  /** The name in the file, which is also that of its table in a target. */
  readonly name: string
  readonly sync: string
  /** Empty if the rows have no key, and so cannot be looked up. */
  readonly key: readonly string[]
  readonly columns: readonly ViewColumn[]
  readonly query: string
  /** Two views with the same fingerprint have the same rows, and write them to the same place. */
  readonly fingerprint: string
}

/** The settings of a database that can change the result of a query. */
export interface DatabaseFacts {
  readonly version: number
  readonly timeZone: string
  /** Whether its default collation sorts strings by their bytes. */
  readonly sortsBytes: boolean
  /** The locale of its default collation, if that is ICU's without further rules. */
  readonly icuLocale?: string | undefined
  /** How it maps letters to the other case: only ASCII, each by itself, or by Unicode's full rules. */
  readonly cases: 'ascii' | 'simple' | 'full' | 'unknown'
  /** The schemas in which a table without one is searched. */
  readonly searchPath: readonly string[]
  /** The names of its enum types. */
  readonly enums: readonly string[]
}

export interface DatabaseTable {
  readonly schema: string
  readonly name: string
  readonly topic: string
  readonly key: readonly string[]
  readonly columns: readonly {
    readonly name: string
    readonly type: string
    readonly collation?: 'C' | 'other'
    readonly labels?: readonly string[]
  }[]
  /** Why a view cannot read it. */
  readonly problem?: string
  readonly start?: number
}

/** A view of the database, whose query takes the place of its name. */
export interface DatabaseView {
  readonly schema: string
  readonly name: string
  readonly definition: string
}

/** The argument of APPLY VIEW. `ottla apply` reads the tables and facts from the source database. */
export interface ViewRequest {
  readonly name: string
  readonly sync: string
  readonly query: string
  readonly key?: readonly string[]
  /** Names the target, if there is one. */
  readonly target?: string
  readonly placeholder: string
  readonly database: DatabaseFacts
  readonly tables: readonly DatabaseTable[]
  readonly views?: readonly DatabaseView[]
}

export const APPLY_AGAIN = 'Run ottla apply again, which computes the view from a new read of its tables'

export const ONLY_LOOKUPS =
  'Only a pull query can read it. To build on it, repeat its query as a subquery of another view.'

export function requireNoView({ view }: { readonly view?: LiveView | undefined }, hint: string): void {
  if (view !== undefined) throw new SqlError('unsupported', `${view.name} is a live view.`, { hint })
}

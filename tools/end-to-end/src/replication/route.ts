/** The interfaces between the randomized replication test and the databases that take part in it. */
import type { Dice } from './dice.ts'

export type Settings = Readonly<Record<string, string>>

/** A table or a collection. Each has the key `id`, and gets the rows -1 and -2 as markers at the end of a seed. */
export interface Table {
  readonly name: string
  /** The current columns apart from `id`. A collection has none. */
  readonly columns: readonly Column[]
}

export interface Column {
  readonly name: string
  /** The type in the source's DDL. */
  readonly type: string
  /** The other columns of a copy that can hold its values, after it was renamed or retyped. */
  readonly aliases?: readonly string[]
}

/** Rows by their key. Each cell is a string that is equal in the source and the target exactly if the values are. */
export type Rows = ReadonlyMap<string, Readonly<Record<string, string>>>

/** The source or the target of one seed. */
export interface Side {
  /** The connector's settings, except for the topic settings. */
  readonly settings: Settings
  /** Returns no rows if the table does not exist yet. */
  read(table: Table): Promise<Rows>
  drop(): Promise<void>
}

export interface Source extends Side {
  readonly tables: readonly Table[]
  /** Matches the documented failures that this seed's settings can lead to. */
  readonly allowedFailure?: RegExp | undefined
  /** Makes some random changes. */
  change(): Promise<void>
  /** Inserts a row with this key into every table. */
  mark(id: number): Promise<void>
}

/** A running server. A new target needs only `openTarget`, and an entry in `SYSTEMS`. */
export interface System {
  /** Whether its targets follow renamed and retyped columns and keys. */
  readonly followsAlterations?: boolean
  /** Creates a database with random tables and rows. */
  openSource?(name: string, dice: Dice, altersColumns?: boolean): Promise<Source>
  /** Creates an empty database. Its sink gets each record with the table's name as the topic. */
  openTarget(name: string): Promise<Side>
  crash(): Promise<void>
  stop(): Promise<void>
}

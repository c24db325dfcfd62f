import type { Connection } from '../../sql/database.ts'
import type { DatabaseAddress } from '../address.ts'
import { kindOf } from '../connector-settings.ts'
import type { SourceTable } from '../server-kind.ts'
import { reducerFor } from './comparable.ts'
import { type Compared, type Comparison, compareRows } from './compare-rows.ts'
import { type Copy, scanTable } from './row-readers.ts'

export interface Verified extends Compared {
  /** The columns whose types cannot be compared. */
  readonly skippedColumns: readonly string[]
  /** The compared columns that the copy lacks. If the source has only nulls in them, no row differs. */
  readonly missingColumns: readonly string[]
}

export interface Verification extends Pick<Comparison, 'catchUp' | 'onRows'> {
  readonly from: DatabaseAddress
  readonly connection: Connection
  readonly table: SourceTable
  readonly copy: Copy
}

/** Compares every row of a table with its copy. In a table without a key, the whole row is the key. */
export async function verifyTable({ from, connection, table, copy, ...rest }: Verification): Promise<Verified> {
  const all = (await connection.describe(table)) ?? []
  const compared = all.flatMap((column) => {
    const reduce = reducerFor(column)
    return reduce === undefined
      ? []
      : { ...column, reduce, isKey: table.key.length === 0 || table.key.includes(column.name) }
  })
  const relation = await kindOf(from)!.from(connection, table)
  const names = compared.map(({ name }) => name)
  const result = await compareRows({
    ...rest,
    columns: compared,
    source: () => scanTable(connection, from.dialect, relation, compared),
    copy: () => copy.scan(names),
  })
  return {
    ...result,
    skippedColumns: all.map(({ name }) => name).filter((name) => !names.includes(name)),
    missingColumns: (await copy.findMissing?.(names)) ?? [],
  }
}

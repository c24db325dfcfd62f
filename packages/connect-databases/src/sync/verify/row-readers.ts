/** Reads the rows of a table and of its copy, with as little conversion as their drivers allow. */
import type { Column, Connection, Dialect } from '../../sql/database.ts'

export type RawRow = readonly unknown[]
/** Starts a new read of a whole table. */
export type Scan = () => AsyncIterable<readonly RawRow[]>

/** A table of the target. */
export interface Copy {
  /** Returns those of these columns that the table lacks. */
  findMissing?(columns: readonly string[]): Promise<string[]>
  /** Reads these columns. One that the table lacks is null. */
  scan(columns: readonly string[]): ReturnType<Scan>
}

const BATCH_ROWS_MAX = 4000
const BATCH_BYTES = 4 * 1024 * 1024

export async function openCopy(connection: Connection, dialect: Dialect, name: string): Promise<Copy | undefined> {
  const columns = await connection.describe({ name })
  if (columns === undefined) return undefined
  const find = (wanted: string) => columns.find((column) => column.name === dialect.storedName(wanted, true))
  return {
    findMissing: async (wanted) => wanted.filter((column) => find(column) === undefined),
    scan: (wanted) => scanTable(connection, dialect, dialect.quote(name), wanted.map(find)),
  }
}

export async function* scanTable(
  connection: Connection,
  dialect: Dialect,
  from: string,
  columns: readonly (Column | undefined)[],
): ReturnType<Scan> {
  const items = columns.map((column) => (column === undefined ? 'NULL' : selectExactly(column, dialect)))
  const cursor = await connection.openCursor(`SELECT ${items.join(', ')} FROM ${from}`)
  const bits = columns.flatMap((column, index) => (dialect.name === 'MySQL' && column?.typeName === 'bit' ? index : []))
  for (let count = 16; ;) {
    const rows = await cursor.read(count)
    yield bits.length === 0
      ? rows
      : rows.map((row) =>
          row.map((cell, index) => (cell !== null && bits.includes(index) ? BigInt(String(cell)) : cell)),
        )
    if (rows.length < count) return
    // The size of the last rows limits the next batch, so that large values do not fill the memory.
    let bytes = 1
    for (const row of rows) for (const cell of row) bytes += (cell as { length?: number } | null)?.length ?? 8
    count = Math.max(1, Math.min(BATCH_ROWS_MAX, 4 * count, Math.floor((BATCH_BYTES * rows.length) / bytes)))
  }
}

/** Avoids the text forms that round, or that depend on the server's locale. */
function selectExactly({ name, kind, typeName }: Column, dialect: Dialect): string {
  const column = dialect.quote(name)
  if (dialect.name === 'MySQL') {
    if (typeName === 'geometry') return `SUBSTRING(${column}, 5)`
    return kind === 'float32' ? `${column} + 0e0` : typeName === 'bit' ? `${column} + 0` : column
  }
  if (typeName === 'hstore') return `to_json(${column})`
  return typeName === 'money' ? `${column}::numeric` : column
}

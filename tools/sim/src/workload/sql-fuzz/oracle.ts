import Database from 'libsql'
import { type InputRecord, type Source, TOO_FAR_MS } from './input.ts'
import { listRelations, type Relation } from './relation.ts'
import { type Cell, fromSqlite, toSqliteLiteral } from './values.ts'

/** Computes a query's result in SQLite. `replacedAt` is the position of the first record after a replacement. */
export function computeInSqlite(query: Relation, records: readonly InputRecord[], replacedAt?: number): Cell[][] {
  const database = new Database(':memory:')
  try {
    database.exec('CREATE TABLE replacement (first_seq)')
    if (replacedAt !== undefined) database.exec(`INSERT INTO replacement VALUES (${replacedAt})`)
    for (const { name, source, lite } of listRelations(query))
      database.exec(source === undefined ? `CREATE TABLE ${name} AS ${lite}` : loadSource(source, records))
    const select = database.prepare(`SELECT ${query.columns.map(({ name }) => name)} FROM ${query.name}`)
    const rows = select.raw().safeIntegers().all() as unknown[][]
    return rows.map((row) => query.columns.map(({ type }, index) => fromSqlite(row[index], type)))
  } finally {
    database.close()
  }
}

function loadSource({ name, kind, columns }: Source, records: readonly InputRecord[]): string {
  const inserts = records.flatMap(({ source, key, value, timeMs }, seq) => {
    if (source !== name || value === 'corrupt') return []
    const cells = value === 'tombstone' ? [key] : [key, ...value]
    const literals = columns.map(({ type }, index) => toSqliteLiteral(cells[index] ?? null, type))
    return `INSERT INTO ${name} VALUES (${literals}, ${timeMs}, ${seq}, ${value === 'tombstone'});`
  })
  const key = columns[0]!.name
  const isOutdated = `${key} IS NULL OR seq NOT IN (SELECT MAX(seq) FROM ${name} GROUP BY ${key})`
  return `CREATE TABLE ${name} (${columns.map((column) => column.name)}, rt, seq, is_tombstone);
    ${inserts.join('')}
    DELETE FROM ${name} WHERE rt IS NULL OR rt < 0 OR rt >= ${TOO_FAR_MS};
    DELETE FROM ${name} WHERE is_tombstone OR ${kind === 'stream' ? 'FALSE' : isOutdated};`
}

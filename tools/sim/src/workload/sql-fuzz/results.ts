import type { Client } from '@ottla/client'
import type { SqlNode } from '../sql/sql-node.ts'
import type { Relation } from './relation.ts'
import { type Cell, fromOttla, toSqlLiteral } from './values.ts'

type Rows = readonly (readonly Cell[])[]

/** Parses JSON with its numbers as strings, which keeps all of their digits. */
function parseJson(bytes: Uint8Array | null | undefined) {
  const quote = (token: string) => (token.startsWith('"') ? token : `"${token}"`)
  return bytes?.length
    ? JSON.parse(
        Buffer.from(bytes)
          .toString()
          .replace(/"(?:\\.|[^"])*"|-?\d[\d.E+-]*/g, quote),
      )
    : null
}

/** Compares the committed records of a stream's topic, or the latest ones of a table's topic. */
export async function compareTopic(client: Client, query: Relation, expected: Rows): Promise<string | undefined> {
  const { name: topic, columns, keyWidth, windowBytes } = query
  const rows = new Map<string, Cell[]>()
  for (const { partition } of (await client.admin.topics.metadata([topic]))[0]!.partitions) {
    const records = client.read({ topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' })
    for await (const { key, value, offset } of records) {
      const id = `${partition} ${query.type === 'TABLE' && !query.isFinal ? key?.join() : offset}`
      const parsed = parseJson(key?.subarray(0, key.length - windowBytes))
      const fields = { ...(keyWidth === 1 ? { [columns[0]!.name]: parsed } : parsed), ...parseJson(value) }
      if (value === null) rows.delete(id)
      else
        rows.set(
          id,
          columns.map(({ name, type }) => fromOttla(fields[name] ?? null, type)),
        )
    }
  }
  return compare(`the topic ${topic}`, [...rows.values()], expected)
}

/** Compares a scan of a table, and lookups of some of its keys. */
export async function comparePulls(server: SqlNode, query: Relation, expected: Rows): Promise<string | undefined> {
  const { name, columns, keyWidth } = query
  const keys = expected.map((row) => row.slice(0, keyWidth)).filter((key) => !key.includes(null))
  for (const key of [[], ...keys.slice(0, 2), ...keys.slice(2).slice(-2)]) {
    const conditions = key.map(
      (cell, index) => `${columns[index]!.name} = ${toSqlLiteral(cell!, columns[index]!.type)}`,
    )
    const where = key.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`
    const text = `SELECT ${columns.map((column) => column.name)} FROM ${name}${where};`
    const rows = (await server.runQuery({ text })).map((row) =>
      columns.map(({ type }, index) => fromOttla(row[index], type)),
    )
    const problem = compare(
      text,
      rows,
      expected.filter((row) => key.every((cell, index) => row[index] === cell)),
    )
    if (problem !== undefined) return problem
  }
  return undefined
}

function compare(subject: string, found: Rows, expected: Rows): string | undefined {
  const missing = expected.map((row) => JSON.stringify(row))
  const extra: string[] = []
  for (const row of found.map((one) => JSON.stringify(one))) {
    if (missing.includes(row)) missing.splice(missing.indexOf(row), 1)
    else extra.push(row)
  }
  if (missing.length + extra.length === 0) return undefined
  return `${subject} lacks ${missing.length} of SQLite's ${expected.length} rows (${missing.slice(0, 3)}), and has ${extra.length} others (${extra.slice(0, 3)})`
}

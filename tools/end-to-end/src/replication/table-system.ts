/** Iceberg tables as the target of PostgreSQL. A PostgreSQL server casts the values that were read to the source's types. */
import { deepStrictEqual } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startPostgres } from '@ottla/connect-databases/testing'
import { startTablesProcess, TableReader, type TableRow } from '@ottla/rig'
import type { Rows, System, Table } from './route.ts'
import { CREATE_MOOD, parseRows, renderPostgres } from './sql-systems.ts'

export async function startTableSystem(bootstrap: string): Promise<System> {
  const readers = await Promise.all(TableReader.NAMES.map((name) => TableReader.start(name)))
  const postgres = await startPostgres({ timezone: 'UTC' })
  await postgres.sql('postgres', CREATE_MOOD)
  const directory = mkdtempSync(join(tmpdir(), 'ottla-lake-'))
  const servers = new Set<AsyncDisposable>()

  async function read(uri: string, { name, columns }: Table): Promise<Rows> {
    if (!(await fetch(`${uri}/v1/namespaces/default/tables/${name}`, { method: 'HEAD' })).ok) return new Map()
    const readWith = async (reader: TableReader) => {
      const rows = await reader.read({
        catalog: { uri },
        table: `default.${name}`,
        // The markers are never updated, and their key's column may have another name at the moment.
        ...(columns.length === 0 && { where: ['n', '<', '1'] }),
      })
      return rows
        .map((row): TableRow => ({ ...row, id: row.id ?? row.code ?? row.id_string }))
        .sort((one, other) => String(one.id).localeCompare(String(other.id)))
    }
    const rows = await readWith(readers[0]!)
    if (columns.length > 0) for (const reader of readers.slice(1)) deepStrictEqual(await readWith(reader), rows)
    // A doubled row gets a key that the source does not have.
    const select = (row: TableRow, index: number) =>
      `SELECT ${[
        `'${row.id}${row.id === rows[index - 1]?.id ? ' again' : ''}'`,
        ...columns.map(({ name, type, aliases = [] }) =>
          renderPostgres({
            name: toLiteral(
              aliases.reduce((value, alias) => value ?? row[alias], row[name]),
              type,
            ),
            type,
          }),
        ),
      ]};`
    return parseRows(await postgres.sql('postgres', rows.map(select).join('\n')), columns)
  }

  return {
    followsAlterations: true,
    async openTarget(name) {
      const warehouse = join(directory, name)
      const server = await startTablesProcess(bootstrap, '--warehouse', warehouse)
      servers.add(server)
      return {
        settings: {
          'connector.class': 'IcebergSink',
          'iceberg.catalog.warehouse': warehouse,
          'iceberg.control.commit.interval-ms': '200',
        },
        // The sink names a table after the topic that it reads, whatever the transforms do.
        read: (table) => read(server.uri, { ...table, name: `${name.replace(/_copy$/, '')}_public_${table.name}` }),
        async drop() {
          servers.delete(server)
          await server[Symbol.asyncDispose]()
        },
      }
    },
    // The tables have no server that writes them, apart from the worker.
    crash: async () => {},
    async stop() {
      for (const reader of readers) reader.stop()
      for (const server of servers) await server[Symbol.asyncDispose]()
      await postgres.stop()
      rmSync(directory, { recursive: true })
    },
  }
}

function toLiteral(value: unknown, type: string): string {
  if (value === null || value === undefined) return 'NULL'
  if (Array.isArray(value)) return `ARRAY[${value.map((item) => toLiteral(item, type.slice(0, -2)))}]`
  return `'${toText(value, type).replaceAll("'", "''")}'`
}

/** Types that Iceberg lacks keep Debezium's representation. */
function toText(value: unknown, type: string): string {
  if (type === 'bytea') return `\\x${value}`
  if (type === 'interval') return `${value} microseconds`
  if (type === 'point') return `(${(value as TableRow).x},${(value as TableRow).y})`
  if (type === 'bit(10)')
    return Buffer.from(String(value).padEnd(4, '0'), 'hex').readUint16LE().toString(2).padStart(10, '0')
  return String(value)
}

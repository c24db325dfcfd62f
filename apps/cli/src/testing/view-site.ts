import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { runOttla } from './run-ottla.ts'
import { eventually } from './secured-platform.ts'
import { startSyncSite } from './sync-site.ts'

export type ViewSite = Awaited<ReturnType<typeof startViewSite>>

/** Starts the servers of live views, and applies files to them. */
export async function startViewSite() {
  const site = await startSyncSite({ hasSql: true })
  const { postgres, broker, connectUrl, sqlUrl } = site
  const servers = ['-b', broker, '--connect-url', connectUrl, '--sql-url', sqlUrl]
  const run = (verb: string, file: object, ...flags: string[]) => {
    const path = join(site.folder, 'kafka.json')
    writeFileSync(path, JSON.stringify(file))
    return runOttla(verb, path, ...servers, ...flags)
  }
  const health = async () => {
    const { out, err } = await runOttla('cluster', 'health', '--services', ...servers)
    return out + err
  }
  return {
    ...site,
    /** Creates a database of that name with its tables, and an empty one with `_out` after the name. */
    async createDatabases(name: string, tables: string, options = '') {
      await postgres.sql('postgres', `CREATE DATABASE ${name} TEMPLATE template0 ENCODING 'UTF8' ${options}`)
      await postgres.sql('postgres', `CREATE DATABASE ${name}_out TEMPLATE template0 ENCODING 'UTF8'`)
      await postgres.sql(name, tables)
      return { from: site.urlOf(postgres, name), to: site.urlOf(postgres, `${name}_out`) }
    },
    plan: (file: object, ...flags: string[]) => run('plan', file, ...flags),
    tryApply: (file: object, ...flags: string[]) => run('apply', file, '--yes', ...flags),
    async apply(file: object, ...flags: string[]) {
      const { code, out, err } = await run('apply', file, '--yes', ...flags)
      expect(code, out + err).toBe(0)
      return out + err
    },
    lookUp: (statement: string) => runOttla('sql', '--url', sqlUrl, '-o', 'json', '-e', statement),
    health,
    /** Waits until the copy of a view has the rows that PostgreSQL returns for its query. Numbers are compared by value. */
    async expectEqual(database: string, view: string, query: string, timeZone = 'UTC') {
      const read = async (name: string, select: string) => {
        const rows = await postgres.sql(
          name,
          `SET TimeZone = '${timeZone}'; CREATE TEMP TABLE result AS ${select}; SET TimeZone = 'UTC'; SELECT to_jsonb(result) - '_ottla_key' FROM result`,
        )
        return rows
          .map((row) => row.replace(/(?<=: -?\d+)(\.\d*?)0+(?=[,}])/g, (_, kept) => (kept === '.' ? '' : kept)))
          .sort()
      }
      const expected = await read(database, query)
      await eventually(async () => {
        const difference = describeDifference(expected, await read(`${database}_out`, `SELECT * FROM ${view}`), query)
        if (difference !== undefined) throw new Error(`${view}: ${difference}\n${await health()}`)
      })
      return expected
    },
  }
}

/** Compares each missing row with the most similar one, because a row can have a hundred columns. */
function describeDifference(expected: readonly string[], actual: readonly string[], query: string): string | undefined {
  if (expected.join() === actual.join()) return undefined
  const toCells = (row: string) => row.slice(1, -1).split(/, (?="\w+": )/)
  const [missing, others] = [
    expected.filter((row) => !actual.includes(row)),
    actual.filter((row) => !expected.includes(row)),
  ]
  const lines = new Map<string, string>()
  for (const cells of missing.map(toCells)) {
    const [nearest = []] = others
      .map((row) =>
        toCells(row).flatMap((cell, index) => (cell === cells[index] ? [] : [[cell, cells[index]!] as const])),
      )
      .sort((a, b) => a.length - b.length)
    for (const [cell, wanted] of nearest) {
      const name = cell.split('"')[1]!
      lines.set(
        name,
        `${cell} instead of ${wanted}, for ${query.split('\n').find((line) => new RegExp(`AS ${name}\\b`).test(line))}`,
      )
    }
  }
  return [
    `${actual.length} rows for ${expected.length}`,
    ...lines.values(),
    query.slice(query.indexOf(' FROM ', query.lastIndexOf('\n'))),
  ].join('\n')
}

// @module-tag release
import { join } from 'node:path'
import { mariadbColumns, postgresColumns } from '@ottla/connect-databases/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type SyncSite, startSyncSite } from '../testing/sync-site.ts'

const POSTGRES_TYPES = `CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree; CREATE TYPE mood AS ENUM ('sad', 'so, so');
  CREATE DOMAIN price AS numeric(8, 2); CREATE TYPE pair AS (n int, s text);`
const CASES = { postgres: postgresColumns, mariadb: mariadbColumns }
let site: SyncSite

beforeAll(async () => {
  site = await startSyncSite()
  for (const [kind, columns] of Object.entries(CASES)) {
    const server = site[kind as keyof typeof CASES]
    const tables = columns.map(
      ([type, first, second = 'NULL'], index) =>
        `CREATE TABLE t${index} (id int PRIMARY KEY, v ${type}); INSERT INTO t${index} VALUES (1, ${first}); INSERT INTO t${index} VALUES (2, ${second});`,
    )
    await server.sql(kind === 'postgres' ? 'postgres' : 'mysql', 'CREATE DATABASE types')
    await server.sql(
      'types',
      (kind === 'postgres' ? POSTGRES_TYPES : "SET sql_mode = 'NO_BACKSLASH_ESCAPES';") + tables.join(''),
    )
  }
}, 180_000)
afterAll(() => site?.stop())

const pairs = (['postgres', 'mariadb'] as const).flatMap((from) =>
  (['postgres', 'mariadb', 'sqlite', 'tables'] as const).map((to) => [from, to] as const),
)

test.for(pairs)(
  'copies each type of %s to %s exactly, or stops its table',
  { timeout: 600_000 },
  async ([from, to]) => {
    const name = `${from}_${to}`
    if (to === 'postgres' || to === 'mariadb')
      await site[to].sql(to === 'postgres' ? to : 'mysql', `CREATE DATABASE ${name}`)
    const target =
      to === 'tables' ? to : to === 'sqlite' ? `sqlite:${join(site.folder, name)}` : site.urlOf(site[to], name)
    expect(await site.sync('create', name, '--from', site.urlOf(site[from], 'types'), '--to', target)).toMatchObject({
      code: 0,
    })
    const outcomes: { table: string; problem?: string; differences?: unknown[] }[] = JSON.parse(
      (await site.sync('verify', name, '-o', 'json')).out,
    )
    await site.sync('delete', name, '--yes')
    const unequal = outcomes
      .filter(({ differences }) => differences?.length !== 0)
      .map(
        ({ table, problem, differences }) =>
          `${CASES[from][Number(table.split('.t')[1])]!.join(' ')}: ${problem ?? `SILENT ${JSON.stringify(differences)}`}`,
      )
    expect(outcomes).toHaveLength(CASES[from].length)
    expect(unequal.filter((line) => line.includes('SILENT'))).toEqual([])
  },
)

test('verifies a million rows with a small heap, and reports how long that takes', { timeout: 1_200_000 }, async ({
  annotate,
}) => {
  const { postgres, urlOf } = site
  for (const name of ['large', 'large_copy']) await postgres.sql('postgres', `CREATE DATABASE ${name}`)
  await postgres.sql(
    'large',
    `CREATE TABLE orders (id bigint PRIMARY KEY, customer text, total numeric(10, 2), is_paid boolean, placed timestamptz);
    INSERT INTO orders SELECT n, md5(n::text), n / 7.0, n % 3 = 0, now() - n * interval '1.001 s' FROM generate_series(1, 1000000) n`,
  )
  await site.sync('create', 'large', '--from', urlOf(postgres, 'large'), '--to', urlOf(postgres, 'large_copy'))
  expect((await site.sync('verify', 'large', '--wait', '15m')).out).toContain('1000000 rows, equal')
  for (const expected of ['1000000 rows, equal', 'missing  id=765432']) {
    const startMs = performance.now()
    expect(await site.runApart(['--max-old-space-size=96'], 'verify', 'large')).toContain(expected)
    await annotate(`${expected}: ${Math.round((performance.now() - startMs) / 1000)} s`)
    await postgres.sql('large_copy', 'DELETE FROM orders WHERE id = 765432')
  }
})

// The results that PostgreSQL determines are compared with it in apps/cli/src/apply/run-apply.oracle.test.ts.
import { TopologyTestDriver } from '@ottla/streams/testing'
import { expect, it, onTestFinished } from 'vitest'
import { Catalog } from '../../catalog/catalog.ts'
import { FunctionCatalog } from '../../functions/catalog.ts'
import { planLiveView } from '../../plan/postgres/live-view.ts'
import type { Row } from '../../types/value.ts'
import { encodeRow } from '../row-encoding.ts'
import { ViewEvents } from '../sync/view-events.ts'
import { PARTITION_ROWS_MAX } from './table-window.ts'
import { buildPersistentTopology } from './topologies.ts'

const HOUR_MS = 3_600_000
const COLUMNS = Object.entries({ id: 'integer', name: 'text', x: 'double precision' }).map(([name, type]) => ({
  name,
  type,
}))
const functions = new FunctionCatalog()

function plan(query: string) {
  const database = {
    version: 170_000,
    timeZone: 'Asia/Tokyo',
    sortsBytes: true,
    cases: 'ascii',
    searchPath: ['public'],
    enums: [],
  } as const
  const tables = [{ schema: 'public', name: 't', topic: 't', key: [], columns: COLUMNS }]
  return planLiveView(
    { name: 'v', sync: 's', placeholder: '?', database, tables, query },
    { catalog: Catalog.EMPTY, functions, settings: {} },
  )
}

/** Runs a view of the empty table `t`. The events of a view have the form of a sync's, so they serve as its input. */
async function start(query: string) {
  const events = new ViewEvents(plan('SELECT * FROM t').view)
  const clock = { nowMs: 0 }
  const environment = {
    functions,
    registry: undefined,
    settings: {},
    now: () => clock.nowMs,
    random: () => 0,
    onError(error: Error) {
      throw error
    },
  }
  const driver = new TopologyTestDriver(buildPersistentTopology(plan(query).query, environment).topology)
  onTestFinished(() => driver.close())
  for await (const { value, headers } of events.asRead((async function* () {})(), 'r1', true))
    await driver.pipe({ topic: 't', timestamp: 0, key: null, value: value as Uint8Array, headers: headers as never })
  const results = () => driver.written.filter(({ topic }) => topic === 'view.s.v')
  const add = (row: Row) => {
    const [key, value] = events.encode(encodeRow([row[0]!]), row)
    return driver.pipe({ topic: 't', timestamp: 0, key, value, headers: [] }, { commit: false })
  }
  return {
    results,
    add,
    /** Writes rows, and commits. */
    async put(...rows: Row[]) {
      for (const row of rows) await add(row)
      await driver.commit()
    },
    async advance(ms: number) {
      clock.nowMs += ms
      await driver.advanceWallClockTime(ms)
    },
    rows() {
      const latest = new Map(
        results().map(({ key, value }) => [String(key), value && JSON.parse(String(value)).payload.after]),
      )
      return [...latest.values()].flatMap((row) => (row ? [Object.values(row).slice(0, -1)] : []))
    },
  }
}

it("changes the current date at midnight in the database's zone, without any change of a row", async () => {
  const view = await start(
    "SELECT CURRENT_DATE::text AS day, count(*) FROM t WHERE DATE '1970-01-01' + id > CURRENT_DATE",
  )
  await view.put([1, 'a', 0], [2, 'b', 0])
  await view.advance(15 * HOUR_MS - 1)
  expect(view.rows()).toEqual([['1970-01-01', 2]])
  await view.advance(1000)
  expect(view.rows()).toEqual([['1970-01-02', 1]])
})

it('keeps the elements of two arrays together, although their order is open', async () => {
  const view = await start('SELECT array_agg(name) AS names, array_agg(id) AS ids FROM t')
  await view.put([1, 'b', 0], [3, 'a', 0], [2, null, 0])
  expect(view.rows()).toEqual([
    [
      ['a', 'b', null],
      [3, 1, 2],
    ],
  ])
})

it.each([
  ['substring(name FOR 2)', 'he'],
  ['abs(x::real)::text', '0.1'],
  ['(-x::real)::text', '-0.1'],
  ['round(-x)::text', '-0'],
  ["extract(year FROM age(now(), DATE '1971-01-01'))::int", 0],
  ["extract(year FROM age(now(), DATE '1969-01-01'))::int", 1],
  ["array_to_string(ARRAY(SELECT id::text FROM t ORDER BY id), ' ')", '10 9'],
  ['(SELECT (sum(a) / 2 * 2)::int FROM (VALUES (1)) l (a) JOIN (VALUES (1::bigint)) r (a) USING (a))', 1],
])("has PostgreSQL's result of %s", async (expression, expected) => {
  const view = await start(`SELECT ${expression} AS result FROM t WHERE name = 'hello'`)
  await view.put([9, 'hello', 0.1], [10, 'a', 0])
  expect(view.rows()).toEqual([[expected]])
})

it('rounds a sum of floats once, and leaves no trace of a value that has changed', async () => {
  const view = await start('SELECT sum(x) FROM t')
  await view.put([1, 'a', 0.1], [2, 'a', 1e300], [3, 'a', 0.2], [4, 'a', 0.3], [5, 'a', 5e-324])
  expect(view.rows()).toEqual([[1e300]])
  await view.put([2, 'a', null])
  expect(view.rows()).toEqual([[0.6]])
  await view.put([1, 'a', 0.3], [3, 'a', -0.6])
  expect(view.rows()).toEqual([[5e-324]])
})

it('has a null while a subquery for one value has several rows', async () => {
  const view = await start("SELECT (SELECT id FROM t WHERE name = 'a')")
  await view.put([1, 'a', 0], [2, 'a', 0])
  expect(view.rows()).toEqual([[null]])
  await view.put([1, 'b', 0])
  expect(view.rows()).toEqual([[2]])
})

it('emits the rows of a window once for each commit, and only those whose results have changed', async () => {
  const view = await start('SELECT id, rank() OVER (ORDER BY x DESC) FROM t')
  await view.put([1, 'a', 1], [2, 'a', 2], [3, 'a', 3])
  expect(view.results()).toHaveLength(3)
  await view.put([4, 'a', 1.5])
  expect(view.results()).toHaveLength(5)
  expect(view.rows().sort()).toEqual([
    [1, 4],
    [2, 2],
    [3, 1],
    [4, 3],
  ])
})

it('stops at a partition that is too large to compute in memory', { tags: 'slow', timeout: 120_000 }, async () => {
  const view = await start('SELECT id, rank() OVER (ORDER BY id) FROM t')
  for (let id = 0; id < PARTITION_ROWS_MAX; id++) await view.add([id, 'a', 0])
  await expect(view.put([-1, 'a', 0])).rejects.toThrow('Add PARTITION BY')
})

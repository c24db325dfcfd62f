// @module-tag slow
import type { Metrics } from '@ottla/platform'
import { expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const FLINK = "SET 'ksql.dialect'='flink';"
const SETTINGS = { 'auto.offset.reset': 'earliest' }
const STREAMS = ['a', 'b'].map((name) => `CREATE TABLE ${name} (k STRING, n INT, pt AS PROCTIME());`).join('')

async function read(sql: SimulatedService, topic: string, partition = 0) {
  const records = []
  const range = { topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
  for await (const { key, value } of sql.client.read(range))
    records.push([String(key), value && Buffer.from(value).toString()] as const)
  return records
}

const readValues = async (sql: SimulatedService, topic: string) =>
  (await read(sql, topic)).map(([, value]) => value && JSON.parse(value).n)

const ranked = (order: string) =>
  `SELECT k, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY ${order}) AS place FROM a) WHERE place = 1`

// The rows 1, 2 and 3 are 40 seconds apart. The row 4 comes after more than a minute.
test.each([
  ['SELECT k, SUM(n) AS n FROM a GROUP BY k', [1, 3, 6, 4]],
  ['SELECT k, COUNT(DISTINCT n > 0) AS n FROM a GROUP BY k', [1, 1, 1, 1]],
  ['SELECT DISTINCT k AS n FROM a', ['x', 'x']],
  [ranked('pt'), [1, 3, 4]],
  [ranked('n'), [1, 4]],
  ['SELECT SUM(n) OVER (PARTITION BY k ORDER BY pt) AS n FROM a', [1, 3, 6, 4]],
  ['SELECT 10 * x.n + y.n AS n FROM a x JOIN a y ON x.k = y.k AND x.n < y.n', [12, 23]],
])('%s forgets idle state after its time to live, also across a restart', (select, expected) =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} ${STREAMS} SET 'table.exec.state.ttl'='1 min'; CREATE TABLE result AS ${select};`)
    expect((await sql.describeLastQuery()).executionPlan).toContain('state expires after 1 MINUTE')
    for (const [index, pauseMs] of [37_000, 37_000, 60_000, 95_000].entries()) {
      await sql.write('a', [{ value: { k: 'x', n: index + 1 } }])
      if (index === 1) await sql.start('one', SETTINGS)
      await sql.world.sleep(pauseMs)
    }
    expect(await readValues(sql, 'result')).toEqual(expected)
    const changelogs = (await sql.client.admin.topics.list()).filter(({ name }) =>
      /(?<!Lookup.*)-changelog$/.test(name),
    )
    expect(changelogs.length).toBeGreaterThan(1)
    for (const { name } of changelogs)
      expect([...new Map(await read(sql, name)).values()].filter(Boolean), name).toEqual([])
  }, SETTINGS),
)

test('EXPLAIN and a metric show the state of a join without a bound', () => {
  const readers = new Map<string, () => Iterable<{ value: number }>>()
  const metrics = { observeAll: ({ name }, read) => void readers.set(name, read) } as Metrics
  return SimulatedService.run(
    async (sql) => {
      await sql.execute(`${FLINK} ${STREAMS} CREATE TABLE result AS SELECT a.n FROM a, b WHERE a.k = b.k AND a.n > 0;`)
      await sql.write(
        'a',
        [
          { k: 'x', n: 1 },
          { k: 'x', n: 0 },
          { k: null, n: 2 },
          { k: 'y', n: 3 },
        ].map((value) => ({ value })),
      )
      expect((await sql.describeLastQuery()).executionPlan).toContain('by 1 column (state without a bound)')
      expect([...readers.get('ottla_sql_query_unbounded_state_entries')!()]).toMatchObject([{ value: 2 }])
    },
    SETTINGS,
    { metrics },
  )
})

test('joins two tables by their keys, whatever their partition counts are', () =>
  SimulatedService.run(async (sql) => {
    const declare = (name: string, count: number) =>
      `CREATE TABLE ${name} (k INT PRIMARY KEY NOT ENFORCED, n INT) DISTRIBUTED INTO ${count} BUCKETS;`
    const rows = 'VALUES (1, 1), (2, 2), (3, 3), (4, 4)'
    await sql.execute(`${FLINK} ${declare('a', 2)} ${declare('b', 3)} ${declare('result', 1)}
      INSERT INTO result SELECT a.k, a.n + b.n FROM a JOIN b ON a.k = b.k; INSERT INTO a ${rows}; INSERT INTO b ${rows};`)
    await sql.world.sleep(10_000)
    expect((await readValues(sql, 'result')).filter(Boolean).sort()).toEqual([2, 4, 6, 8])
  }, SETTINGS))

const row = { id: 1, note: 'a', price: 1 }

test.each([
  ['an update without its old row', { op: 'u', after: row }, 'REPLICA IDENTITY FULL'],
  ['a delete of an unknown row', { op: 'd', before: row }, 'has not read'],
  ['a truncation', { op: 't' }, 'truncated'],
  ['a plain row', row, 'upsert-kafka'],
  [
    'an unchanged large value',
    { op: 'c', after: { ...row, note: '__debezium_unavailable_value' } },
    'LARGE_VALUE_LOST',
  ],
  ['a binary decimal without its schema', { op: 'c', after: { ...row, price: 'B8Y=' } }, 'schemas.enable=true'],
])('reports %s in a changelog as a gap', (_name, value, message) =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} CREATE TABLE c (id INT, note STRING, price DECIMAL(9, 2)) WITH ('format' = 'debezium-json');
      CREATE TABLE result AS SELECT note, SUM(price) AS n FROM c GROUP BY note;`)
    await sql.write('c', [{ value }])
    expect(JSON.stringify(await sql.service.listGaps(sql.service.ownCaller))).toContain(message)
  }),
)

test('passes on the delete of a row that is older than the changelog', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} CREATE TABLE c (id INT PRIMARY KEY NOT ENFORCED, n INT) WITH ('format' = 'debezium-json');
      CREATE TABLE result AS SELECT * FROM c;`)
    await sql.write('c', [{ value: { op: 'd', before: { id: 1 } } }])
    expect(await readValues(sql, 'result')).toEqual([null])
  }))

test('MAX and DISTINCT over updated rows take more values than fit in one record', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} CREATE TABLE c (id INT PRIMARY KEY NOT ENFORCED, note STRING) WITH ('format' = 'debezium-json');
      CREATE TABLE result AS SELECT id / 100 AS k, LEFT(MAX(note), 2) || CAST(COUNT(DISTINCT note) AS STRING) AS n FROM c GROUP BY id / 100;`)
    for (let id = 10; id < 40; id++)
      await sql.write('c', [{ value: { op: 'c', after: { id, note: `${id}`.repeat(20_000) } } }])
    await sql.write('c', [{ value: { op: 'd', before: { id: 39 } } }])
    expect((await readValues(sql, 'result')).at(-1)).toBe('3829')
  }))

test('a top-N replaces a row that was idle for longer than the time to live, while its partition was not', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} CREATE TABLE a (id INT PRIMARY KEY NOT ENFORCED, k STRING, n INT);
      SET 'table.exec.state.ttl'='1 min'; CREATE TABLE result AS ${ranked('n')};`)
    for (const values of ["1, 'x', 1", "2, 'x', 5", "1, 'x', 9"]) {
      await sql.execute(`${FLINK} INSERT INTO a VALUES (${values});`)
      await sql.world.sleep(40_000)
    }
    expect(await readValues(sql, 'result')).toEqual([1, 5])
  }))

test('a join forgets an expired row that the other side has matched before', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`${FLINK} ${STREAMS} SET 'table.exec.state.ttl'='1 min';
      CREATE TABLE result AS SELECT a.n FROM a JOIN b ON a.k = b.k;`)
    await sql.write('b', [{ value: { k: 'x' } }])
    for (const [index, pauseMs] of [5_000, 120_000].entries()) {
      await sql.world.sleep(pauseMs)
      await sql.write('a', [{ value: { k: 'x', n: index + 1 } }])
    }
    expect(await readValues(sql, 'result')).toEqual([1])
  }, SETTINGS))

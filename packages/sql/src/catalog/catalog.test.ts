// @ts-nocheck
import { expect, it } from 'vitest'
import { planScript } from '../testing/statement-outcomes.ts'
import { isTableStep, listSteps } from './query-plan.ts'

const COPY = 'CREATE OR REPLACE STREAM x AS SELECT * FROM s'
const COUNT = 'CREATE OR REPLACE TABLE x AS SELECT k, COUNT(*) c FROM s GROUP BY k'
const planCatalog = async (sql) => (await planScript(sql)).runner.catalog
const planQuery = async (sql) => (await planCatalog(sql)).creatorOf('X')

it.each([
  ['PAUSE ALL; RESUME cst_pairs_1', { KEPT: true, PAIRS: false, X: true }],
  ['TERMINATE ALL', { KEPT: false, PAIRS: false }],
  ['DROP TABLE kept', { PAIRS: false, X: false }],
  [`PAUSE csas_x_2; ${COPY} WHERE n > 0`, { KEPT: false, PAIRS: false, X: true }],
  ['ALTER STREAM s2 SWAP WITH x', { KEPT: false, PAIRS: false, S2: false }],
])('knows which queries exist and are paused after %s', async (sql, expected) => {
  const { queries } = await planCatalog(`${COPY}; ${sql}`)
  expect(Object.fromEntries([...queries.values()].map(({ sink, isPaused }) => [sink, isPaused]))).toEqual(expected)
})

it('remembers the original name through swaps and a replacement', async () => {
  const catalog = await planCatalog(`ALTER STREAM s SWAP WITH s2; ALTER STREAM s SWAP WITH timed;
    CREATE OR REPLACE STREAM timed (k INT KEY, n INT) WITH (KAFKA_TOPIC='s2', FORMAT='JSON')`)
  expect(['S', 'S2', 'TIMED', 'T'].map((name) => catalog.originalNameOf(name))).toEqual(['TIMED', 'S', 'S2', 'T'])
})

it.each([
  ["ALTER QUERY csas_x_2 SET 'linger.ms'='2'", '2'],
  ["ALTER QUERY csas_x_2 UNSET 'linger.ms'", undefined],
  [`UNSET 'linger.ms'; ${COPY}`, '1'],
  [`SET 'linger.ms'='3'; SET 'auto.offset.reset'='latest'; ${COPY}`, '3'],
])('keeps the other overrides after %s', async (sql, linger) => {
  const { settings } = await planQuery(`SET 'auto.offset.reset'='earliest'; SET 'linger.ms'='1'; ${COPY}; ${sql}`)
  expect(settings).toEqual({ 'ksql.streams.auto.offset.reset': 'earliest', 'ksql.streams.linger.ms': linger })
})

it('keeps the start positions of a replaced query', async () => {
  const union = (a, b) => `${COPY} STARTING AT OFFSET ${a} UNION ALL SELECT * FROM s STARTING AT TIMESTAMP ${b};`
  const { plan } = await planQuery(union(1, 2) + union(3, 4))
  expect(listSteps(plan.step).flatMap(({ start }) => start ?? [])).toEqual([{ offset: 1 }, { timestamp: 2 }])
})

it.each([
  [[1, 1], undefined],
  [[1, 2], true],
  [[1, 2, 2], true],
])('remembers whether HAVING has ever changed: %j', async (counts, expected) => {
  const versions = counts.map(
    (count, index) => `${COUNT.replace('GROUP', `WHERE n > ${index} GROUP`)} HAVING COUNT(*) > ${count};`,
  )
  expect((await planQuery(versions.join(''))).plan.step.input.isReplaced).toBe(expected)
})

it.each([
  [`${COUNT}; ${COUNT} HAVING RANDOM() > 0.5`, { kind: 'project' }],
  [
    `${COUNT} HAVING RANDOM() > 0.5; ${COUNT.replace(' c ', ' c, 1 d ')}`,
    { kind: 'materialize', width: 2, input: { kind: 'project' } },
  ],
])('keeps the stores of a replaced query: %s', async (sql, step) => {
  expect((await planQuery(sql)).plan.step).toMatchObject(step)
})

it.each([
  [COUNT, 1],
  ['ALTER STREAM s SWAP WITH s2', 2],
  [`SET 'ksql.preaggregate.max.keys'='0'; ${COUNT}`, 1],
  [`SET 'ksql.preaggregate.max.keys'='1'; ${COUNT}`, 3],
  ["SET 'ksql.preaggregate.max.keys'='1'; DROP STREAM s", 1],
])('uses the oldest command version that can express %s', async (sql, version) => {
  expect((await planScript(sql)).prepared.command.version).toBe(version)
})

it.each([
  ['* FROM s', false],
  ['* FROM s JOIN t ON s.k = t.k', false],
  ['* FROM t JOIN t2 ON t.k = t2.k WHERE t.n > 0', true],
  ['COUNT(*) FROM s GROUP BY k', true],
  ['* FROM t WHERE RANDOM() > 0.5', true],
  ['* FROM s QUALIFY ROW_NUMBER() OVER (ORDER BY n) = 1', true],
])('knows whether SELECT %s is a table', async (sql, expected) => {
  expect(isTableStep((await planScript(`SELECT ${sql} EMIT CHANGES`)).push.step)).toBe(expected)
})

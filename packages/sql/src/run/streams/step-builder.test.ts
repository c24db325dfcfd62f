// @ts-nocheck
import { expect, it, onTestFinished, vi } from 'vitest'
import { planScript } from '../../testing/statement-outcomes.ts'
import { StepBuilder } from './step-builder.ts'
import { buildPersistentTopology, buildPushTopology } from './topologies.ts'

async function pipe(runner, topology, records) {
  const driver = runner.createDriver(topology)
  onTestFinished(() => driver.close())
  const encode = (data) => (data === null ? null : Buffer.from(JSON.stringify(data)))
  for (const [topic, key, value, timestamp = 0] of records)
    await driver.pipe({ topic, key: encode(key), value: encode(value), timestamp, headers: [] })
  return driver.written
}

/** Returns the rows, the deletes and the errors of a push query, in their order. */
async function run(select, records) {
  const { push, runner } = await planScript(`SELECT ${select} EMIT CHANGES`)
  const events = []
  const environment = { ...runner.createEnvironment(), onError: ({ message }) => events.push(message) }
  await pipe(
    runner,
    buildPushTopology(push, environment, (row, isTombstone) => void events.push(isTombstone ? { deleted: row } : row)),
    records,
  )
  return events
}

it.each([
  ['t', 'earliest'],
  ['s', undefined],
  ['s STARTING AT TIMESTAMP 3', { timestamp: 3 }],
  ['timed STARTING AT TIMESTAMP 3', 'earliest'],
  ['timed STARTING AT OFFSET 3', { offset: 3 }],
  ['s STARTING AT OFFSET 3 UNION ALL SELECT 1 FROM s', 'earliest'],
  ['s STARTING AT OFFSET 3 UNION ALL SELECT 1 FROM s STARTING AT OFFSET 3', { offset: 3 }],
  ['s STARTING AT OFFSET 3 UNION ALL SELECT 1 FROM s2', { offset: 3 }],
])('chooses where to start reading %s', async (from, reset) => {
  const { push, runner } = await planScript(`SELECT 1 FROM ${from} EMIT CHANGES`)
  const builder = new StepBuilder(push.step, runner.createEnvironment())
  const stream = vi.spyOn(builder.streams, 'stream')
  builder.build(push.step)
  expect(stream.mock.calls[0][1].reset).toEqual(reset)
})

const RANK = 'QUALIFY ROW_NUMBER() OVER'
const ungrouped = (index) => `The row is left out of its aggregate, because GROUP BY expression ${index} is null.`

it.each([
  ['n FROM s', [[5], [null], [5]]],
  ['DISTINCT n FROM s', [[5], [null]]],
  ['COUNT(*) FROM s', [[1], [2], [3]]],
  ['COUNT(*) FROM s GROUP BY k, n', [[1], ungrouped(2), [1]]],
  ['COUNT(*) FROM s LEFT JOIN t ON s.k = t.k GROUP BY t.k', [1, 1, 1].map(ungrouped)],
  [`k FROM s ${RANK} (ORDER BY n) = 1`, [[1]]],
  [
    `k FROM s ${RANK} (PARTITION BY n ORDER BY k DESC) = 1`,
    [[1], 'The row is left out of its ranking, because its PARTITION BY expression is null.', [3]],
  ],
  [`k FROM s ${RANK} (PARTITION BY n ORDER BY k DESC) <= 2`, [[1], [2], [3], [1]]],
  [`k FROM s ${RANK} (PARTITION BY n, v ORDER BY k) = 1`, [[1], [2]]],
])('handles nulls and tombstones in SELECT %s', async (select, expected) => {
  expect(
    await run(select, [
      ['s', 1, { N: 5 }],
      ['s', 1, null],
      ['s', 2, {}],
      ['s', 3, { N: 5 }],
    ]),
  ).toEqual(expected)
})

it('moves up the next row when a ranked row leaves its partition', async () => {
  const records = [
    ['t', 1, { N: 5 }],
    ['t', 2, { N: 5 }],
    ['t', 1, { N: 6 }],
    ['t', 2, null],
  ]
  expect(await run(`n, k FROM t ${RANK} (PARTITION BY n ORDER BY k) = 1`, records)).toEqual([
    [5, 1],
    [5, 2],
    [6, 1],
    { deleted: [5, null] },
  ])
})

it('drops duplicates up to the end of WITHIN, on both sides of the first record', async () => {
  const records = [100, 90, 89, 110, 111].map((time) => ['s', 1, {}, time])
  expect(await run(`ROWTIME FROM s ${RANK} (PARTITION BY k) = 1 WITHIN 10 MILLISECONDS`, records)).toEqual([
    [100],
    [89],
    [111],
  ])
})

it.each([
  ['INNER', []],
  ['LEFT', [[1, null]]],
  ['RIGHT', [[null, 1]]],
  [
    'FULL',
    [
      [1, null],
      [null, 1],
    ],
  ],
])('matches nothing with a partly null key in a join of the type %s', async (type, expected) => {
  expect(
    await run(`s.k, s2.k FROM s ${type} JOIN s2 WITHIN 1 HOUR ON s.k = s2.k AND s.n = s2.n`, [
      ['s', 1, {}],
      ['s2', 1, {}],
    ]),
  ).toEqual(expected)
})

it('skips a result whose time is negative or too far ahead', async () => {
  const { runner } = await planScript("CREATE STREAM x WITH (TIMESTAMP='ms') AS SELECT k, ms FROM s")
  const errors = []
  const { topology } = buildPersistentTopology(runner.catalog.creatorOf('X'), {
    ...runner.createEnvironment(),
    now: () => 100,
    maxTimestampAheadMs: 10,
    onError: ({ message }, row) => errors.push([message, row]),
  })
  const written = await pipe(
    runner,
    topology,
    [0, 110, 111, -1].map((MS) => ['s', 1, { MS }, 7]),
  )
  expect(written.map(({ timestamp }) => timestamp)).toEqual([0, 110])
  expect(errors).toEqual([
    ['Skipped a result: its time 111 is more than max.timestamp.ahead.ms (10) in the future.', [111]],
    [expect.stringContaining('before 1970'), [-1]],
  ])
})

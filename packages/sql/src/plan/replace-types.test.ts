import { expect, it } from 'vitest'
import { describeOutcome } from '../testing/statement-outcomes.ts'

const declare = (columns: string, type = 'STREAM') =>
  `CREATE OR REPLACE ${type} o (${columns}) WITH (KAFKA_TOPIC='o', PARTITIONS=2, FORMAT='AVRO');`
const widenAfter = (queries: string) =>
  describeOutcome(declare('k INT KEY, n INT') + queries + declare('k INT KEY, n BIGINT'))

it.each([
  ['INT', 'BIGINT'],
  ['STRUCT<a INT>', 'STRUCT<a BIGINT, b STRING>'],
  ['ARRAY<MAP<STRING, STRUCT<a INT>>>', 'ARRAY<MAP<STRING, STRUCT<a INT, b INT>>>'],
])('widens %s to %s only in the value of a stream', async (from, to) => {
  const replace = (old: string, next: string, type?: string) =>
    describeOutcome(declare(old, type) + declare(next, type))
  expect(await replace(`v ${from}`, `v ${to}`)).toBe('Stream created')
  for (const outcome of [
    await replace(`v ${to}`, `v ${from}`),
    await replace(`v ${from}`, `w ${to}`),
    await replace(`k INT KEY, v ${from}`, `k BIGINT KEY, v ${to}`),
    await replace(`k INT PRIMARY KEY, v ${from}`, `k INT PRIMARY KEY, v ${to}`, 'TABLE'),
  ])
    expect(outcome).toContain('[invalid-replace]')
})

it.each([
  'CREATE TABLE x AS SELECT k, MAX(n) m FROM r GROUP BY k;',
  'CREATE STREAM x AS SELECT * FROM r JOIN t ON r.k = t.k;',
  'CREATE STREAM x AS SELECT * FROM r PARTITION BY n;',
  "CREATE STREAM x WITH (VALUE_FORMAT='PROTOBUF') AS SELECT * FROM r;",
  'INSERT INTO s2 SELECT * FROM r;',
])('keeps the types if a later query could not follow: %s', async (query) => {
  expect(await widenAfter(`CREATE STREAM r AS SELECT * FROM o; ${query}`)).toMatch(
    /O cannot be replaced, because the query \w+_3 depends on its present types.*Before the DROP, .* CSAS_R_2/,
  )
})

it('names the queries that go on with the earlier types', async () => {
  expect(await widenAfter('CREATE STREAM r AS SELECT k, n > 0 p FROM o;')).toBe(
    'Stream created. Warning: CSAS_R_2 reads the earlier types until its statement runs again with CREATE OR REPLACE',
  )
})

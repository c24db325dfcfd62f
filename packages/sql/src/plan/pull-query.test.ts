// @ts-nocheck
import { expect, it } from 'vitest'
import { resolveReadBounds } from '../run/pull-evaluator.ts'
import { describeOutcome, planScript } from '../testing/statement-outcomes.ts'

const withoutScans = (sql) => describeOutcome(`SET 'ksql.query.pull.table.scan.enabled'='false'; ${sql}`)

/** Returns the bounds that exclude something. */
async function findBounds(sql) {
  const { pull, runner } = await planScript(sql)
  const bounds = Object.entries(resolveReadBounds(pull, runner.createEnvironment()))
  return Object.fromEntries(
    bounds.filter(([, bound]) => bound && (bound.min !== 0 || bound.max !== Number.MAX_SAFE_INTEGER)),
  )
}

it.each([
  [
    'WITH q AS (SELECT * FROM s) SELECT * FROM q',
    '[invalid-pull-query] Line 1, column 1: A pull query cannot have WITH. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT * FROM s UNION ALL SELECT * FROM s',
    '[invalid-pull-query] Line 1, column 27: A pull query cannot have UNION ALL. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT * FROM (SELECT * FROM s)',
    '[invalid-pull-query] Line 1, column 15: A pull query cannot have a subquery. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT * FROM s JOIN t ON s.k = t.k',
    '[invalid-pull-query] Line 1, column 17: A pull query cannot have a JOIN. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k',
    '[invalid-pull-query] Line 1, column 29: A pull query cannot have a WINDOW. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT * FROM s PARTITION BY n',
    '[invalid-pull-query] Line 1, column 30: A pull query cannot have PARTITION BY. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT * FROM t',
    '[not-queryable] Line 1, column 15: No running query keeps the rows of the table T, so a pull query cannot read them. Query a copy from CREATE TABLE ... AS SELECT * FROM T, or declare the table with CREATE SOURCE TABLE. Add EMIT CHANGES to run it as a push query.',
  ],
  [
    'SELECT ROWOFFSET FROM kept',
    '[invalid-pull-query] Line 1, column 8: A pull query on a table cannot use ROWOFFSET, because the table does not keep it.',
  ],
  [
    'SELECT * FROM kept ORDER BY ROWPARTITION',
    '[invalid-pull-query] Line 1, column 29: A pull query on a table cannot use ROWPARTITION, because the table does not keep it.',
  ],
  [
    "SET 'ksql.query.pull.stream.enabled'=' FALSE '; SELECT * FROM s",
    '[invalid-pull-query] Pull queries on streams are disabled by ksql.query.pull.stream.enabled. Add EMIT CHANGES to run it as a push query.',
  ],
  ["SET 'ksql.query.pull.stream.enabled'='false'; SELECT * FROM kept", 'accepted'],
  [
    "SET 'ksql.query.pull.stream.enabled'='no'; SELECT * FROM s",
    '[invalid-property] The setting ksql.query.pull.stream.enabled must be true or false, but is "no".',
  ],
  [
    "SET 'ksql.query.pull.limit.clause.enabled'='false'; SELECT * FROM s LIMIT 1",
    '[invalid-limit] Line 1, column 1: LIMIT in a pull query is disabled by ksql.query.pull.limit.clause.enabled.',
  ],
  ["SET 'ksql.query.pull.limit.clause.enabled'='false'; SELECT * FROM s", 'accepted'],
])('checks a pull query: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  ['SELECT * FROM s', 'accepted'],
  [
    'SELECT * FROM kept',
    '[table-scan-disabled] The query must scan KEPT, but ksql.query.pull.table.scan.enabled is false. Compare K with constants, using = or IN.',
  ],
  ['SELECT * FROM kept WHERE k = 1', 'accepted'],
  ['SELECT * FROM kept WHERE k > 1 AND n > 1', 'accepted'],
  [
    'SELECT * FROM kept WHERE k = 1.5',
    '[table-scan-disabled] Line 1, column 28: The query must scan KEPT, but ksql.query.pull.table.scan.enabled is false. Compare K with constants, using = or IN.',
  ],
  [
    'SELECT * FROM kept WHERE k BETWEEN 1 AND 2',
    '[table-scan-disabled] Line 1, column 28: The query must scan KEPT, but ksql.query.pull.table.scan.enabled is false. Compare K with constants, using = or IN.',
  ],
  [
    'SELECT * FROM pairs WHERE k > 1',
    '[table-scan-disabled] Line 1, column 29: The query must scan PAIRS, but ksql.query.pull.table.scan.enabled is false. Compare K and J with constants, using = or IN.',
  ],
  [
    'CREATE TABLE x AS SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k; SELECT * FROM x WHERE k > 1',
    '[table-scan-disabled] Line 1, column 25: The query must scan X, but ksql.query.pull.table.scan.enabled is false. Compare K with constants, using = or IN.',
  ],
  [
    "SET 'ksql.query.pull.range.scan.enabled'='false'; SELECT * FROM kept WHERE k > 1",
    '[table-scan-disabled] Line 1, column 28: The query must scan KEPT, but ksql.query.pull.table.scan.enabled is false. Compare K with constants, using = or IN.',
  ],
])('allows only lookups and one range if table scans are disabled: %s', async (sql, expected) => {
  expect(await withoutScans(sql)).toEqual(expected)
})

it.each([
  ['SELECT * FROM kept WHERE k IN (1, 2, 1, NULL)', { keys: [[1], [2]] }],
  ['SELECT * FROM kept WHERE k = 1 OR 1 = k', { keys: [[1]] }],
  ['SELECT * FROM kept WHERE k = 1 OR n = 2', {}],
  ['SELECT * FROM kept WHERE k IN (1, n)', {}],
  ['SELECT * FROM kept WHERE k + 1 IN (1)', {}],
  ['SELECT * FROM kept WHERE k <> 1 AND ROWTIME > 5', {}],
  [
    'SELECT * FROM pairs WHERE n = 0 AND j IN (3, 4) AND (k = 1 OR k = 2)',
    {
      keys: [
        [1, 3],
        [2, 3],
        [1, 4],
        [2, 4],
      ],
    },
  ],
  [
    'SELECT * FROM s WHERE ROWOFFSET > 2 AND ROWOFFSET < 9 AND ROWPARTITION = 1',
    { partition: { min: 1, max: 1 }, offset: { min: 3, max: 8 } },
  ],
  [
    'SELECT * FROM s WHERE 2 < ROWOFFSET AND 9 > ROWOFFSET AND 3 <= ROWTIME AND 7 >= ROWTIME',
    { offset: { min: 3, max: 8 }, timestamp: { min: 3, max: 7 } },
  ],
  ["SELECT * FROM s WHERE ROWTIME BETWEEN 5 AND '1970-01-01T00:00:01'", { timestamp: { min: 5, max: 1000 } }],
  ['SELECT * FROM s WHERE ROWOFFSET > n AND ROWOFFSET <> 3 AND ROWOFFSET < 1.5', {}],
  ['SELECT * FROM s WHERE ROWOFFSET = CAST(NULL AS BIGINT)', { offset: { min: 1, max: 0 } }],
  [
    'SELECT * FROM s STARTING AT OFFSET 4 WHERE ROWOFFSET BETWEEN 2 AND 6 AND ROWOFFSET < 9',
    { offset: { min: 4, max: 6 } },
  ],
  ['SELECT * FROM s STARTING AT TIMESTAMP 4 WHERE ROWTIME < 9', { timestamp: { min: 4, max: 8 } }],
  ['SELECT * FROM timed STARTING AT TIMESTAMP 4 WHERE ROWTIME < 9', {}],
  [
    'CREATE TABLE x AS SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k; SELECT * FROM x WHERE WINDOWSTART = 3 AND WINDOWEND <= 8',
    { windowStart: { min: 3, max: 3 }, windowEnd: { min: 0, max: 8 } },
  ],
])('narrows the read: %s', async (sql, expected) => {
  expect(await findBounds(sql)).toEqual(expected)
})

// @ts-nocheck
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Catalog } from '../catalog/catalog.ts'
import { listSteps } from '../catalog/query-plan.ts'
import { SqlError } from '../errors.ts'
import { FunctionCatalog } from '../functions/catalog.ts'
import { explainPlan } from '../plan/explain.ts'
import { planPullQuery } from '../plan/pull-query.ts'
import { PullEvaluator, resolveReadBounds } from '../run/pull-evaluator.ts'
import { buildPersistentTopology, buildPushTopology } from '../run/streams/topologies.ts'
import { parseStatement } from '../syntax/parse-statement.ts'
import { splitStatements } from '../syntax/split.ts'
import { ClusterSandbox } from './cluster.ts'
import { applyEffects } from './effects.ts'
import { isCommandStatement, prepareCommand, preparePushQuery } from './prepare.ts'

const functions = new FunctionCatalog()
const environment = {
  functions,
  settings: {},
  now: () => 0,
  random: () => 0,
  onError: () => undefined,
  registry: undefined,
}

/** Plans statements and builds their topologies, without running them. */
async function plan(text, { catalog, cluster: base }) {
  const cluster = new ClusterSandbox(base)
  let last: unknown
  for (const source of splitStatements(text)) {
    const context = { catalog, functions, settings: {}, sequence: catalog.sources.size }
    const statement = parseStatement(source, { types: (name) => catalog.types.get(name) })
    if (isCommandStatement(statement)) {
      last = await prepareCommand(statement, source.text, context, cluster)
      await applyEffects(last, cluster)
      if (last.command) catalog = catalog.apply(JSON.parse(JSON.stringify(last.command)))
      if (last.command?.change.query)
        buildPersistentTopology(catalog.queries.get(last.command.change.query.id), environment)
    } else if (statement.query?.emit) {
      last = await preparePushQuery(statement.query, context, cluster)
      buildPushTopology(last, environment, () => undefined)
    } else if (statement.query) {
      last = planPullQuery(statement.query, context)
      new PullEvaluator(last, environment).finish()
    }
  }
  return { catalog, cluster, last }
}

const shop = await plan(
  `CREATE STREAM orders (id BIGINT KEY, customer STRING, total DECIMAL(9, 2), tags ARRAY<STRING>, address STRUCT<city STRING>) WITH (KAFKA_TOPIC='orders', FORMAT='JSON', PARTITIONS=4);
  CREATE STREAM visits (customer STRING KEY, page STRING) WITH (KAFKA_TOPIC='visits', VALUE_FORMAT='DELIMITED', PARTITIONS=4);
  CREATE TABLE customers (id STRING PRIMARY KEY, country STRING) WITH (KAFKA_TOPIC='customers', VALUE_FORMAT='JSON', PARTITIONS=4);
  CREATE TABLE countries (code STRING PRIMARY KEY, name STRING) WITH (KAFKA_TOPIC='countries', VALUE_FORMAT='JSON', PARTITIONS=1);
  CREATE TABLE spent AS SELECT customer, SUM(total) total FROM orders WHERE id > 0 GROUP BY customer;
  CREATE TABLE hourly WITH (FORMAT='JSON') AS SELECT customer, page, COUNT(*) n FROM visits WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY customer, page;`,
  { catalog: Catalog.EMPTY, cluster: { describeTopic: async () => undefined } },
)

test.each([
  ['SELECT totl FROM orders;', 'unknown-column', 'Line 1, column 8: There is no column TOTL. Did you mean TOTAL?'],
  ['SELECT UCASE(customer) c, COUNT(*) FROM orders GROUP BY c;', 'unknown-column', 'Repeat its expression here.'],
  ['SELECT * FROM ordres;', 'unknown-source', 'Did you mean ORDERS?'],
  ['SELECT address.city FROM orders;', 'unknown-source', 'Use -> to read a field of a struct.'],
  [
    'SELECT id FROM orders o JOIN customers c ON customer = c.id EMIT CHANGES;',
    'ambiguous-column',
    'Write O.ID or C.ID.',
  ],
  ['CREATE STREAM s AS SELECT total FROM orders;', 'key-not-selected', 'must include the key column ID'],
  [
    'CREATE STREAM s AS SELECT customer, COUNT(*) FROM orders GROUP BY customer;',
    'wrong-source-type',
    'Write CREATE TABLE instead.',
  ],
  ['SELECT customer, total, COUNT(*) FROM orders GROUP BY customer;', 'not-grouped', 'TOTAL is neither in GROUP BY'],
  [
    'SELECT * FROM orders o JOIN visits v ON o.customer = v.customer EMIT CHANGES;',
    'invalid-join',
    'needs a WITHIN clause',
  ],
  [
    'SELECT * FROM orders JOIN countries ON customer = code EMIT CHANGES;',
    'partition-mismatch',
    'ORDERS has 4 partitions and COUNTRIES has 1',
  ],
  [
    'SELECT id FROM orders UNION ALL SELECT page FROM visits EMIT CHANGES;',
    'schema-mismatch',
    'The branches of UNION ALL differ.',
  ],
  ['SELECT * FROM orders ORDER BY total EMIT CHANGES;', 'unsupported', 'use QUALIFY'],
  ['SELECT * FROM customers;', 'not-queryable', 'CREATE SOURCE TABLE'],
  ["CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='new', VALUE_FORMAT='JSON');", 'invalid-topic', 'add PARTITIONS=1'],
  [
    "CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='orders', VALUE_FROMAT='JSON');",
    'invalid-property',
    'Did you mean VALUE_FORMAT?',
  ],
  ["CREATE STREAM s WITH (KAFKA_TOPIC='orders') AS SELECT * FROM orders;", 'invalid-topic', 'which it reads as ORDERS'],
  ['DROP STREAM orders;', 'in-use', 'First run DROP TABLE SPENT;'],
  [
    'CREATE OR REPLACE TABLE spent AS SELECT customer, MAX(total) total FROM orders GROUP BY customer;',
    'invalid-replace',
    'its aggregates would change',
  ],
  [
    'CREATE OR REPLACE TABLE spent AS SELECT address->city customer, SUM(total) total FROM orders GROUP BY address->city;',
    'invalid-replace',
    'its grouping',
  ],
])('rejects %s', async (text, code, message) => {
  await expect(plan(text, shop)).rejects.toMatchObject({ code, message: expect.stringContaining(message) })
})

test('rejects named subqueries that would double the plan at each level', async () => {
  const levels = Array.from(
    { length: 40 },
    (_, n) => `q${n + 1} AS (SELECT * FROM q${n} UNION ALL SELECT * FROM q${n})`,
  )
  await expect(
    plan(`WITH q0 AS (SELECT * FROM visits), ${levels} SELECT * FROM q40 EMIT CHANGES;`, shop),
  ).rejects.toThrow('at most 64')
})

test.each([
  [
    'PARTITION BY may have at most 100',
    `SELECT * FROM orders PARTITION BY ${Array.from({ length: 101 }, (_, n) => `id + ${n}`)} EMIT CHANGES;`,
  ],
  ['at most 500000 parts', `SELECT STRUCT(${Array.from({ length: 1000 }, (_, n) => `f${n} := id`)})->* FROM orders;`],
])('rejects a query that is too large: %s', async (message, text) => {
  await expect(plan(text, shop)).rejects.toThrow(message)
})

test.each(['', 'STARTING AT OFFSET 900'])(
  'keeps the start position of a query that is replaced by one with "%s"',
  async (start) => {
    const { catalog } = await plan(
      `CREATE STREAM copy AS SELECT * FROM orders STARTING AT OFFSET 5; CREATE OR REPLACE STREAM copy AS SELECT * FROM orders ${start};`,
      shop,
    )
    expect(listSteps(catalog.creatorOf('COPY').plan.step).at(-1).start).toEqual({ offset: 5 })
  },
)

test('replaces a query under its id, with the same stores and internal topics', async () => {
  const { catalog } = await plan(
    'CREATE OR REPLACE TABLE spent AS SELECT customer, SUM(total) total, SUM(total) * 2 twice FROM orders GROUP BY customer;',
    shop,
  )
  const [before, after] = [shop.catalog, catalog].map((one) => {
    const query = one.creatorOf('SPENT')
    const { stores, internalTopics } = buildPersistentTopology(query, environment).topology
    return [query.id, ...stores.keys(), ...internalTopics.keys()]
  })
  expect(after).toEqual(before)
  expect(before).toEqual(['CTAS_SPENT_4', 'Aggregate-state', 'Aggregate-GroupBy-repartition'])
})

test('creates a sink topic like that of its source', async () => {
  const { last } = await plan(
    'CREATE TABLE t AS SELECT customer, COUNT(*) FROM visits WINDOW SESSION (1 HOUR, RETENTION 2 DAYS) GROUP BY customer;',
    shop,
  )
  const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': '172800000' }
  expect(last.effects).toEqual([{ kind: 'createTopic', topic: { name: 'T', partitions: 4, replicas: 1, configs } }])
})

test('repartitions only the side of a join that needs it, with only the columns that are used', async () => {
  const { last } = await plan(
    'SELECT total, country FROM orders o JOIN customers c ON o.customer = c.id EMIT CHANGES;',
    shop,
  )
  expect(
    explainPlan(last)
      .split('\n')
      .map((line) => line.trim()),
  ).toEqual([
    '> PROJECT 2 columns',
    '> INNER JOIN',
    '> REPARTITION (topic Join-left-repartition)',
    '> NEW KEY of 1 column',
    '> READ ROWTIME, CUSTOMER, TOTAL',
    '> SOURCE ORDERS (topic orders)',
    '> TABLE (store Table)',
    '> READ ID, COUNTRY',
    '> SOURCE CUSTOMERS (topic customers)',
  ])
})

test.each([
  [
    "hourly WHERE page IN ('a', 'b') AND (customer = 'x' OR 'y' = customer)",
    {
      keys: [
        ['x', 'a'],
        ['y', 'a'],
        ['x', 'b'],
        ['y', 'b'],
      ],
    },
  ],
  [
    "hourly WHERE customer = 'x' AND WINDOWSTART > '1970-01-01T01'",
    { keys: undefined, windowStart: { min: 3_600_001 } },
  ],
  ["hourly WHERE WINDOWEND <= '1970-01-01T24'", { windowEnd: { max: 86_400_000 } }],
  ["spent WHERE customer = 'x' OR total > 1", { keys: undefined }],
  [
    'orders WHERE ROWPARTITION = 2 AND ROWOFFSET BETWEEN 5 AND 9',
    { partition: { min: 2, max: 2 }, offset: { min: 5, max: 9 } },
  ],
  ['orders WHERE ROWOFFSET > 5 OR id = 1', { offset: { min: 0 } }],
])('narrows what is read from %s', async (rest, expected) => {
  expect(resolveReadBounds((await plan(`SELECT * FROM ${rest};`, shop)).last, environment)).toMatchObject(expected)
})

describe('any text', () => {
  const seeds = [
    "CREATE STREAM s WITH ( FORMAT = 'JSON' , TIMESTAMP = 'id' ) AS SELECT * , EXPLODE ( tags ) tag , address -> * FROM orders WHERE total BETWEEN 1 AND 2.5 PARTITION BY customer , id + 1",
    'CREATE TABLE t AS SELECT c . id , COUNT ( * ) n , WINDOWEND e FROM orders o LEFT JOIN customers c ON o . customer = c . id AND total > 1 WINDOW HOPPING ( SIZE 4 HOURS , ADVANCE BY 1 HOUR ) GROUP BY c . id HAVING SUM ( total ) > 0 EMIT FINAL',
    'SELECT * FROM orders o FULL JOIN visits v WITHIN 1 HOUR ON o . customer = v . customer JOIN customers c ON v . page = c . id EMIT CHANGES LIMIT 1',
    'CREATE TABLE t AS SELECT * FROM customers c JOIN countries ON country = code JOIN spent ON c . id = customer',
    'WITH a AS ( SELECT DISTINCT customer FROM visits STARTING AT OFFSET 1 UNION ALL SELECT page FROM visits PARTITION BY page ) SELECT COUNT ( * ) FROM a EMIT CHANGES',
    "CREATE TABLE t WITH ( FORMAT = 'JSON' ) AS SELECT country , ROW_NUMBER ( ) OVER ( PARTITION BY country ORDER BY id DESC ) r , id FROM customers QUALIFY r <= 2",
    "SELECT page , MAX ( n ) , CASE WHEN page LIKE 'a%' THEN ARRAY [ 1 ] ELSE NULL END FROM hourly WHERE customer IN ( 'a' , 'b' ) GROUP BY page ORDER BY 2 DESC LIMIT 3",
    "SELECT TRANSFORM ( tags , x => UCASE ( x ) ) , MAP ( 'a' := CAST ( id AS DECIMAL ( 4 , 1 ) ) ) FROM ( SELECT * FROM orders ) QUALIFY ROW_NUMBER ( ) OVER ( PARTITION BY id ) = 1 WITHIN 1 DAY EMIT CHANGES",
    "CREATE OR REPLACE TABLE customers ( id STRING PRIMARY KEY , country STRING , h BYTES HEADER ( 'h' ) ) WITH ( KAFKA_TOPIC = 'customers' , VALUE_FORMAT = 'JSON' )",
    "CREATE SOURCE TABLE w ( k INT PRIMARY KEY , v STRING ) WITH ( KAFKA_TOPIC = 'visits' , FORMAT = 'KAFKA' , WINDOW_TYPE = 'SESSION' ) ; SELECT * FROM w WHERE k = 1",
    'INSERT INTO visits SELECT customer , tags [ 1 ] page FROM orders PARTITION BY customer',
  ].map((text) => text.split(' '))
  const words = [
    ...new Set([
      ...seeds.flat(),
      'ROWTIME',
      'ROWOFFSET',
      'WINDOWSTART',
      'ROWKEY',
      'RIGHT',
      'NULL',
      '0',
      '`__proto__`',
      "'",
    ]),
  ]
  const kindOf = (word) => (/^[a-z]/.test(word) ? 'name' : /^[\d']/.test(word) ? 'literal' : 'keyword')
  const edit = fc.record({ at: fc.nat(), removed: fc.nat(3), pick: fc.nat(), keepsKind: fc.nat(3) })
  const mutate = (tokens, { at, removed, pick, keepsKind }) => {
    const index = at % tokens.length
    // Replacing a name with a name usually keeps the syntax valid, so that the planner is reached.
    const choices = keepsKind
      ? words.filter((word) => kindOf(word) === kindOf(tokens[index]) || /^(ROW|WINDOW)[A-Z]/.test(word))
      : words
    return tokens.toSpliced(index, keepsKind ? 1 : removed, choices[pick % choices.length])
  }

  test.each(seeds.map((tokens) => tokens.join(' ')))('plans %s', async (text) =>
    expect((await plan(text, shop)).last).toBeDefined(),
  )

  test('gives a plan or a SqlError', { tags: 'slow' }, async () => {
    const texts = fc
      .tuple(fc.constantFrom(...seeds), fc.array(edit, { minLength: 1, maxLength: 2 }))
      .map(([tokens, edits]) => edits.reduce(mutate, tokens).join(' '))
    const property = fc.property(
      fc.oneof({ arbitrary: texts, weight: 20 }, { arbitrary: fc.string({ unit: 'binary' }), weight: 1 }),
      async (text) => {
        await plan(text, shop).catch((error) => expect(error, error.stack).toBeInstanceOf(SqlError))
      },
    )
    await fc.assert(property, { seed: 5, numRuns: Number(process.env.OTTLA_FUZZ_RUNS ?? 3000), endOnFailure: true })
  })
})

import { describe, expect, it } from 'vitest'
import { Catalog } from '../../catalog/catalog.ts'
import type { ViewRequest } from '../../catalog/live-view.ts'
import { listSteps } from '../../catalog/query-plan.ts'
import { FunctionCatalog } from '../../functions/catalog.ts'
import { planLiveView } from './live-view.ts'

// The results are compared with PostgreSQL's in apps/cli/src/apply/run-apply.oracle.test.ts.

function tableOf(name: string, columns: string, key = ['id']) {
  const described = columns
    .split(', ')
    .map((column) => ({ name: column.split(' ')[0]!, type: column.replace(/^\S+ /, '') }))
  return { schema: 'public', name, topic: `sync.shop.public.${name}`, key, columns: described }
}

const TABLES = [
  tableOf('users', 'id integer, name text, Mood enum, doc jsonb, tags bytea, score double precision'),
  tableOf('orders', 'id bigint, user_id integer, total numeric(9,2), units numeric, placed timestamp with time zone'),
  tableOf('visits', 'user_id integer', []),
  { ...tableOf('old', 'id integer'), problem: 'it is unlogged' },
]
const VIEWS = [{ schema: 'public', name: 'recent', definition: 'SELECT id FROM orders WHERE placed > now();' }]
const DATABASE = {
  version: 170_000,
  timeZone: 'UTC',
  sortsBytes: false,
  cases: 'simple',
  searchPath: ['public'],
  enums: [],
} as const

function plan(query: string, more: Partial<ViewRequest> = {}) {
  const request = {
    name: 'v',
    sync: 'shop',
    placeholder: '?',
    database: DATABASE,
    tables: TABLES,
    views: VIEWS,
    query,
    ...more,
  }
  return planLiveView(request, { catalog: Catalog.EMPTY, functions: new FunctionCatalog(), settings: {} })
}

describe('the plan of a live view', () => {
  it.each([
    [
      'SELECT id FROM orders WHERE placed > now()',
      'Line 1 of the query, at "now()": The function now is not supported',
    ],
    ["SELECT id FROM orders WHERE placed > 'today'", 'without any change of a row'],
    ['SELECT id, extract(hour FROM now()) FROM orders', 'If whole days will do, use CURRENT_DATE'],
    ['SELECT DISTINCT ON (id) name FROM users ORDER BY id, name', 'COLLATE "C"'],
    ["SELECT id, string_agg(name, ',' ORDER BY name) FROM users GROUP BY id", 'COLLATE "C"'],
    ['SELECT id, max(name) FROM users GROUP BY id', 'COLLATE "C"'],
    ['SELECT mood FROM users', 'Did you mean "Mood"?'],
    ["SELECT id FROM users WHERE name ~ 'a'", 'The operator ~'],
    ['SELECT * FROM users', 'The type bytea of users.tags'],
    ['SELECT DISTINCT doc FROM users', 'Comparing or grouping jsonb'],
    ['SELECT placed::timestamp(0) FROM orders', 'The type timestamp without time zone(0)'],
    ["SELECT placed AT TIME ZONE 'UTC+2' FROM orders", 'The time zone UTC+2'],
    ["SELECT to_char(placed, 'TMMonth') FROM orders", "the pattern 'TMMonth'"],
    ["SELECT placed + interval '1.5 days' AS x FROM orders", 'not a list of integers with units'],
    ['SELECT u.id FROM users u, visits v RIGHT JOIN orders o ON o.user_id = v.user_id', 'after a comma'],
    ['SELECT id FROM users FULL JOIN orders USING (id)', 'Write ON.'],
    ['SELECT total, count(*) FROM orders GROUP BY user_id', 'at "total, count(*)'],
    ['SELECT id FROM users, orders', 'The column id is ambiguous'],
    ['SELECT u.id, o.id FROM users u JOIN orders o ON o.user_id = u.id', 'two columns named id'],
    ['SELECT id + 1 FROM users', 'Column 1 of the view has no name'],
    ['SELECT (SELECT count(name) FROM orders) FROM users', 'An aggregate of only the outer row'],
    ['SELECT (SELECT count(name) FROM orders GROUP BY id) FROM users', 'An aggregate of only the outer row'],
    [
      'SELECT u.id FROM users u JOIN orders o ON EXISTS (SELECT 1 FROM visits WHERE user_id = o.id)',
      'A subquery in ON',
    ],
    ['SELECT name, (SELECT count(*) FROM orders WHERE user_id = u.id) FROM users u GROUP BY name', 'GROUP BY nor'],
    ['SELECT id, count(*) FROM users', 'neither in GROUP BY'],
    ['SELECT count(*), (SELECT count(*) FROM orders WHERE user_id = u.id) AS n FROM users u', 'neither in GROUP BY'],
    ['SELECT array_agg(id) FROM (SELECT id FROM orders ORDER BY placed) o', 'Repeat that ORDER BY'],
    ['SELECT * FROM (SELECT id FROM orders ORDER BY placed) o LIMIT 3', 'Repeat that ORDER BY'],
    ['SELECT sum(id) OVER (ORDER BY id RANGE 2 PRECEDING) FROM users', 'Write the whole window with ROWS'],
    ['SELECT rank() FROM users', 'needs OVER'],
    [
      'SELECT (SELECT count(*) FROM (SELECT 1 FROM orders WHERE user_id = u.id) o) FROM users u',
      'A column of the outer row',
    ],
    ['SELECT id FROM users WHERE (id, id) IN (SELECT id, user_id FROM orders)', 'A row of several values'],
    ['SELECT json_agg(v) FROM users LEFT JOIN visits v ON user_id = id', 'Name its columns'],
    ['SELECT n FROM generate_series(1, 3) n', 'A function in FROM'],
    ['SELECT id FROM users, unnest(ARRAY[1]) n', 'A function in FROM'],
    ['WITH RECURSIVE r AS (SELECT 1) SELECT * FROM r', 'WITH RECURSIVE is not'],
    ['SELECT 1 AS one', 'must read a table'],
    ['CREATE VIEW v AS SELECT id FROM users; CREATE INDEX ON v (id)', 'Remove the other statements'],
    ['SELECT id FROM recent', 'at "recent": In the view recent: The function now'],
    ["SELECT id FROM users WHERE name = current_setting('app.user')", 'the same rows for all readers'],
    ['SELECT label_of(id) FROM users', 'write its body in its place'],
    ['SELECT id FROM (SELECT id, unnest(ARRAY[1, 2]) FROM users) u', 'The function unnest'],
    ['SELECT id FROM users ORDER BY generate_series(1, 2)', 'The function generate_series'],
    ['SELECT 1 AS one FROM users ORDER BY corr(id, score)', 'The function corr'],
    ['SELECT id FROM users ORDER BY count(*)', 'neither in GROUP BY'],
    ['SELECT 1 AS one FROM users u ORDER BY (SELECT count(u.id))', 'An aggregate of only the outer row'],
    ['SELECT one FROM (SELECT 1 AS one, (SELECT count(id)) FROM users) u', 'An aggregate of only the outer row'],
    ['SELECT j.* FROM (orders CROSS JOIN visits) j', 'A join in parentheses'],
    ['SELECT name FROM users u, visits JOIN orders o ON o.id = u.id', 'CROSS JOIN instead of the comma'],
    ['SELECT id FROM old', 'because it is unlogged'],
    ['SELECT id FROM user', 'Did you mean users?'],
  ])('rejects %s', (query, message) => expect(() => plan(query)).toThrow(message))

  it.each([
    ['SELECT id FROM orders ORDER BY total LIMIT 3', 'If rows tie'],
    ['SELECT id FROM orders ORDER BY total, id LIMIT 3', undefined],
    ['SELECT DISTINCT ON (name) id FROM users ORDER BY name', 'Add an ORDER BY'],
    ['SELECT name FROM users LIMIT 1', 'Add an ORDER BY'],
    ['SELECT id, row_number() OVER (ORDER BY total) FROM orders', 'If rows tie'],
    ['SELECT id, rank() OVER (ORDER BY total), sum(total) OVER (ORDER BY placed) FROM orders', undefined],
    ["SELECT string_agg(name, ',') FROM users", 'Add an ORDER BY'],
    ["SELECT string_agg(DISTINCT name, ',') FROM users", 'in another order'],
    ["SELECT string_agg(name, ',' ORDER BY id), array_agg(DISTINCT id) FROM users", undefined],
    ['SELECT name, sum(score) FROM users GROUP BY name', 'rounds the exact sum once'],
    ['SELECT user_id, avg(units) FROM orders GROUP BY 1', 'x::numeric(30, 10)'],
    ['SELECT total / 3 / 7 AS x FROM orders', 'x::numeric(30, 10)'],
    ['SELECT units::text FROM orders', 'without zeros at its end'],
    ['SELECT sum(total) / count(*) AS x FROM orders', 'If this divisor is zero'],
    ['SELECT (SELECT total FROM orders WHERE user_id = u.id) FROM users u', 'has several rows'],
    ['SELECT (SELECT total FROM orders WHERE id = u.id) FROM users u', undefined],
  ])('warns only if PostgreSQL may have another result: %s', (query, message) =>
    expect(plan(query).warnings).toEqual(message ? [expect.stringContaining(message)] : []),
  )

  it('takes the query and the names of the columns from CREATE VIEW', () => {
    const query = 'WITH o AS NOT MATERIALIZED (SELECT * FROM orders) SELECT user_id, count(*) FROM o GROUP BY 1'
    const { view } = plan(
      `CREATE MATERIALIZED VIEW IF NOT EXISTS s.other (who) WITH (fillfactor = 70) AS ${query} WITH NO DATA;`,
    )
    expect([view.name, view.key, view.columns.map(({ name }) => name)]).toEqual(['v', ['who'], ['who', 'count']])
  })

  const LARGEST = '(SELECT max(total) AS most FROM orders) g'
  const COUNTS = '(SELECT user_id AS who, count(*) AS n FROM orders GROUP BY 1) g'
  const JOINED = 'FROM orders o JOIN users u ON u.id = o.user_id'
  it.each([
    [`SELECT o.id, name ${JOINED}`, true],
    [`SELECT u.id, total ${JOINED}`, false],
    [`SELECT u.id, name, count(*) ${JOINED} GROUP BY u.id, name`, true],
    [`SELECT u.id, total ${JOINED} GROUP BY u.id, total`, false],
    [
      'SELECT u.id, n FROM users u LEFT JOIN (SELECT user_id, count(*) n FROM orders GROUP BY 1) o ON o.user_id = u.id',
      true,
    ],
    ['SELECT u.id FROM orders o LEFT JOIN users u ON u.id = o.id', false],
    ['SELECT o.id FROM orders o FULL JOIN users u ON u.id = o.id', false],
    ['SELECT u.id FROM users u JOIN visits v ON v.user_id = u.id', false],
    ['SELECT id, (SELECT count(*) FROM orders WHERE user_id = u.id) FROM users u', true],
    ['SELECT DISTINCT ON (1) user_id AS id, total FROM orders ORDER BY id, placed DESC', true],
    ['SELECT DISTINCT ON (1, 2) user_id AS id, total FROM orders ORDER BY 1, 2, placed', false],
    ['SELECT id, rank() OVER (ORDER BY total) FROM orders', true],
    ['SELECT u.id FROM users u, LATERAL (SELECT 1 FROM orders WHERE user_id = u.id LIMIT 1) o', true],
    ['SELECT o.id FROM users u, LATERAL (SELECT id FROM orders WHERE user_id > u.id LIMIT 1) o', false],
    [`SELECT user_id AS id FROM orders o LEFT JOIN ${LARGEST} ON most = total GROUP BY 1, most`, false],
    [`SELECT user_id AS id FROM ${LARGEST} RIGHT JOIN orders o ON most = total GROUP BY 1, most`, false],
    [`SELECT u.id FROM users u LEFT JOIN ${LARGEST} ON most = score GROUP BY 1, most`, true],
    [`SELECT who AS id FROM users u LEFT JOIN ${COUNTS} ON n = u.id GROUP BY who, n`, false],
    [`SELECT who AS id FROM users u LEFT JOIN ${COUNTS} ON who = u.id GROUP BY who, n`, true],
    ['SELECT abs(score) AS id FROM users GROUP BY 1', true],
    ['SELECT DISTINCT ON (score) score AS id, name FROM users', true],
    ['SELECT u.id FROM users u JOIN (SELECT DISTINCT score FROM users) s USING (score)', true],
    ['SELECT id FROM users UNION SELECT id FROM orders', true],
    ['SELECT id FROM users UNION ALL SELECT id FROM orders', false],
  ])('knows whether id is a key of %s', (query, isKey) => {
    if (isKey) expect(plan(query, { key: ['id'] }).view.key).toEqual(['id'])
    else expect(() => plan(query, { key: ['id'] })).toThrow('Several rows can have the same id')
  })

  it('takes the key from the groups, and warns only of a divisor without a guard', () => {
    const { view, warnings } =
      plan(`SELECT count(*) AS n, user_id AS who, sum(total) / count(*) AS a, sum(total) / count(units) AS b,
      1 / NULLIF(sum(id), 0) AS c FROM orders GROUP BY who`)
    expect([view.key, warnings]).toEqual([
      ['who'],
      [expect.stringContaining('at "/ count(units) AS b,": If this divisor is zero')],
    ])
  })

  it.each([
    ['WITH u AS (SELECT * FROM users) SELECT name FROM (SELECT * FROM u) x WHERE id > 1', 'id name'],
    ['SELECT name FROM (SELECT name, tags, now() - score AS x FROM users) u', 'name'],
    ['SELECT x.name FROM visits, LATERAL (SELECT users.* FROM users WHERE id = user_id LIMIT 1) x', 'id name'],
    ['SELECT count(*) FROM (SELECT * FROM users) u', ''],
    [
      'SELECT name FROM users ORDER BY tags, random(), (SELECT sum(total) FROM orders WHERE user_id = users.id)',
      'name',
    ],
    ['SELECT name FROM (SELECT DISTINCT name, score FROM users) u', 'name score'],
    ['SELECT name FROM (SELECT name, score AS s FROM users ORDER BY s LIMIT 1) u', 'name score'],
    ['SELECT one FROM (SELECT 1 AS one, max(score) FROM users) u', 'score'],
    ['SELECT to_json(u) FROM (SELECT name, score FROM users) u', 'name score'],
    ['SELECT b FROM (SELECT name, score FROM users) u (a, b)', 'name score'],
  ])('reads only the columns that can change the result of %s', (query, names) => {
    const sources = listSteps(plan(query).query.plan.step).flatMap((step) =>
      step.kind === 'source' ? step.source : [],
    )
    const { columns } = sources.find(({ name }) => name === 'public.users')!.synced!
    expect(
      columns
        .map(({ name }) => name)
        .sort()
        .join(' '),
    ).toBe(names)
  })

  it('stops at a row or a result that fails, also on a server that lets other queries skip them', () =>
    expect(plan('SELECT id FROM users').query.settings).toMatchObject({
      'ksql.fail.on.processing.error': 'true',
      'ksql.fail.on.production.error': 'true',
    }))

  it('has the same fingerprint until the rows or their target would change', () => {
    const fingerprintOf = (...given: Parameters<typeof plan>) => plan(...given).view.fingerprint
    const query = 'SELECT name FROM users WHERE id > 1'
    const moved = [tableOf('users', 'extra date, name text, id integer')]
    expect(fingerprintOf('select u.name -- the name\nfrom public.users u where (u.id > 1);', { tables: moved })).toBe(
      fingerprintOf(query),
    )
    const others = [
      fingerprintOf(query.replace('1', '2')),
      fingerprintOf(query, { target: 'db' }),
      fingerprintOf(query, { tables: [tableOf('users', 'name uuid, id integer')] }),
    ]
    expect(others).not.toContain(fingerprintOf(query))
  })
})

import { describe, expect, it } from 'vitest'
import { Catalog } from '../../catalog/catalog.ts'
import type { ViewRequest } from '../../catalog/live-view.ts'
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
  tableOf('users', 'id integer, name text, Mood enum, doc jsonb, tags text[], score double precision'),
  tableOf('orders', 'id bigint, user_id integer, total numeric(9,2), units numeric, placed timestamp with time zone'),
  tableOf('visits', 'user_id integer', []),
  { ...tableOf('old', 'id integer'), problem: 'it is unlogged' },
]
const DATABASE = {
  version: 170_000,
  timeZone: 'UTC',
  sortsBytes: false,
  cases: 'simple',
  searchPath: ['public'],
  enums: [],
} as const

function plan(query: string, more: Partial<ViewRequest> = {}) {
  const request = { name: 'v', sync: 'shop', placeholder: '?', database: DATABASE, tables: TABLES, query, ...more }
  return planLiveView(request, { catalog: Catalog.EMPTY, functions: new FunctionCatalog(), settings: {} })
}

describe('the plan of a live view', () => {
  it.each([
    [
      'SELECT id FROM orders WHERE placed > now()',
      'Line 1 of the query, at "now()": The function now is not supported',
    ],
    ["SELECT id FROM orders WHERE placed > 'today'", 'without any change of a row'],
    ['SELECT id, current_date FROM orders', 'CURRENT_DATE is not supported'],
    ['SELECT id, rank() OVER (ORDER BY id) FROM users', 'rank(...) OVER'],
    ['SELECT id FROM users ORDER BY id LIMIT 3', 'LIMIT is not supported'],
    ['SELECT id FROM users OFFSET 3', 'found OFFSET'],
    ['SELECT DISTINCT ON (name) id FROM users ORDER BY name', 'PostgreSQL then keeps any row'],
    ['SELECT DISTINCT ON (id) name FROM users ORDER BY id, name', 'COLLATE "C"'],
    ["SELECT id, string_agg(name, ',' ORDER BY name) FROM users GROUP BY id", 'The aggregate string_agg'],
    ['SELECT name, sum(score) FROM users GROUP BY name', 'depends on the order of the rows'],
    ['SELECT user_id, avg(units) FROM orders GROUP BY 1', 'x::numeric(30, 10)'],
    ['SELECT total / 3 / 7 AS x FROM orders', 'Dividing a quotient'],
    ['SELECT id, max(name) FROM users GROUP BY id', 'COLLATE "C"'],
    ['SELECT id FROM users WHERE "Mood" < \'ok\'', 'the order of an enum'],
    ['SELECT mood FROM users', 'Did you mean "Mood"?'],
    ["SELECT id FROM users WHERE name ~ 'a'", 'The operator ~'],
    ['SELECT * FROM users', 'The type text[] of users.tags'],
    ['SELECT DISTINCT doc FROM users', 'Comparing or grouping jsonb'],
    ['SELECT units::text FROM orders', 'Casting this numeric to text'],
    ['SELECT placed::timestamp(0) FROM orders', 'The type timestamp without time zone(0)'],
    ["SELECT placed AT TIME ZONE 'UTC+2' FROM orders", 'The time zone UTC+2'],
    ["SELECT to_char(placed, 'Month') FROM orders", "the pattern 'Month'"],
    ["SELECT placed + interval '1.5 days' AS x FROM orders", 'not a list of integers with units'],
    ['SELECT u.id FROM users u, visits v RIGHT JOIN orders o ON o.user_id = v.user_id', 'after a comma'],
    ['SELECT id FROM users FULL JOIN orders USING (id)', 'Write ON.'],
    ['SELECT total, count(*) FROM orders GROUP BY user_id', 'at "total, count(*)'],
    ['SELECT id FROM users, orders', 'The column id is ambiguous'],
    ['SELECT u.id, o.id FROM users u JOIN orders o ON o.user_id = u.id', 'two columns named id'],
    ['SELECT id + 1 FROM users', 'Column 1 of the view has no name'],
    ['SELECT id FROM users WHERE id NOT IN (SELECT user_id FROM orders)', 'If neither side can be null'],
    ['SELECT id FROM users WHERE NOT (id IN (SELECT user_id FROM orders))', 'If neither side can be null'],
    ['SELECT id FROM users WHERE id IN ((SELECT id FROM orders WHERE id = users.id))', 'Name it in WITH'],
    ['SELECT (SELECT total FROM orders WHERE user_id = u.id) FROM users u', 'may have several rows'],
    ['SELECT (SELECT count(*) FROM orders WHERE user_id < u.id) FROM users u', 'other than in an equality'],
    ['SELECT (SELECT count(name) FROM orders) FROM users', 'other than in an equality'],
    ['SELECT id FROM users WHERE EXISTS (SELECT count(*) FROM orders)', 'without GROUP BY'],
    ['SELECT u.id FROM users u JOIN orders o ON EXISTS (SELECT 1 FROM visits)', 'A subquery in ON'],
    ['SELECT name, (SELECT count(*) FROM orders WHERE user_id = u.id) FROM users u GROUP BY name', 'GROUP BY nor'],
    ['SELECT id FROM old', 'because it is unlogged'],
    ['SELECT id FROM user', 'Did you mean users?'],
  ])('rejects %s', (query, message) => expect(() => plan(query)).toThrow(message))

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

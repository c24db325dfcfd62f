// @ts-nocheck
import { describe, expect, test } from 'vitest'
import { formatExpression } from './format-expression.ts'
import { substituteVariables } from './lexer.ts'
import { parseStatement } from './parse-statement.ts'
import { isComplete, splitStatements } from './split.ts'

const parse = (text, variables = {}) =>
  parseStatement(splitStatements(text)[0], { variables: new Map(Object.entries(variables)) })
const parseExpression = (text, variables) =>
  formatExpression(parse(`SELECT ${text} FROM s;`, variables).query.selects[0].items[0].expression)
const variable = (name) => `\${${name}}`

describe('splitting', () => {
  test('ignores semicolons in strings, names and comments', () => {
    const text = "\uFEFF-- first; \r\nSELECT ';', `a;b` /* ; */ FROM s;;\r\n  SHOW STREAMS -- last"
    expect(splitStatements(text)).toEqual([
      { text: "SELECT ';', `a;b` /* ; */ FROM s;", position: { line: 2, column: 1 } },
      { text: 'SHOW STREAMS -- last', position: { line: 3, column: 3 } },
    ])
  })

  test.each([
    ['SHOW STREAMS; -- done', true],
    ['SHOW STREAMS', false],
    ["SELECT 'a;", false],
    ['SELECT 1 /* ;', false],
  ])('knows whether %j is complete', (text, expected) => expect(isComplete(text)).toBe(expected))
})

test.each([
  ['a + b * -c || d', 'CONCAT(A + (B * (-(C))), D)'],
  ['NOT a = 1 OR b AND c', '(NOT (A = 1)) OR (B AND C)'],
  ['a NOT BETWEEN 1 AND 2', 'NOT (A BETWEEN 1 AND 2)'],
  ['s.`a b`->c[1]->end', 'S.`a b`->C[1]->END'],
  ['-9223372036854775808', '-9223372036854775808'],
  ['s.1st + .5', 'S.`1ST` + .5'],
  ["CASE a WHEN 1 THEN 'it''s' END", "CASE WHEN A = 1 THEN 'it''s' END"],
  ['DATEADD(DAY, day, d)', 'DATEADD(DAYS, DAY, D)'],
  ['REDUCE(a, 0, (s, x) => s + x)', 'REDUCE(A, 0, (S, X) => S + X)'],
  ['CAST(a AS MAP<VARCHAR, ARRAY<STRUCT<>>>)', 'CAST(A AS MAP<STRING, ARRAY<STRUCT<>>>)'],
])('parses the expression %s', (text, expected) => expect(parseExpression(text)).toBe(expected))

test.each([
  [
    'PRINT orders.eu-1 FROM BEGINNING SAMPLE 5 LIMIT 2;',
    { kind: 'print', topic: 'orders.eu-1', isFromBeginning: true, interval: 5, limit: 2 },
  ],
  ['DESCRIBE EXTENDED orders;', { kind: 'describeSource', name: 'ORDERS', isExtended: true }],
  ['DESCRIBE function EXTENDED;', { kind: 'describeSource', name: 'FUNCTION', isExtended: true }],
  ['terminate csas_a_1;', { kind: 'controlQuery', action: 'TERMINATE', queryId: 'CSAS_A_1' }],
  ['EXPLAIN SELECT a FROM s;', { kind: 'explainStatement', text: 'SELECT a FROM s;' }],
  [
    "ASSERT NOT EXISTS SCHEMA SUBJECT 'a-value' TIMEOUT 2 SECONDS;",
    { exists: false, subject: 'a-value', timeoutMs: 2000 },
  ],
  [
    'CREATE SINK CONNECTOR c WITH (\'tasks.max\'=2, "a.b"=true);',
    {
      properties: [
        { name: 'tasks.max', value: '2' },
        { name: 'a.b', value: 'true' },
      ],
    },
  ],
  [
    'CREATE STREAM a AS WITH b AS (SELECT * FROM c) SELECT * FROM b;',
    { properties: [], query: { with: [{ name: 'B' }] } },
  ],
  [
    'SELECT order, union, qualify starting FROM emit EMIT CHANGES;',
    { query: { emit: 'CHANGES', selects: [{ from: { name: 'EMIT' } }] } },
  ],
])('parses %s', (text, expected) => expect(parse(text)).toMatchObject(expected))

describe('variables', () => {
  test('become names, numbers and parts of strings', () => {
    const text = `${variable('Env')}_total + ${variable('n')} || '${variable('s')} $${variable('s')}'`
    expect(parseExpression(text, { env: 'eu', n: '-1.5', s: "it's" })).toBe(
      `CONCAT(EU_TOTAL + -1.5, 'it''s ${variable('s')}')`,
    )
  })

  test('are replaced in the text of a statement without changing its meaning', () => {
    const [env, n, s] = ['env', 'n', 's'].map(variable)
    const values = new Map(Object.entries({ env: 'eu', n: '-1.5', s: "it's" }))
    expect(
      substituteVariables(`SELECT ${env}_a -${n}, '${s} ${variable('x')}' /* ${s} */ FROM \`${env}\`;`, values),
    ).toBe(`SELECT eu_a - -1.5, 'it''s ${variable('x')}' /* ${s} */ FROM \`eu\`;`)
  })

  test('cannot add clauses to a statement', () => {
    expect(() => parseExpression(variable('a'), { a: '1 FROM secrets --' })).toThrow('is not a single name or literal')
  })
})

test.each(
  [
    [
      'SELCT * FROM s;',
      'Line 1, column 1: Expected a statement such as SELECT, CREATE or SHOW, but found SELCT. Did you mean SELECT?',
    ],
    ['CREATE STRAEM s (a INT);', 'Did you mean STREAM?'],
    ['SELECT a,\n  from FROM s;', 'Line 2, column 3: Expected an expression, but found from. FROM is a reserved word.'],
    ["SELECT 'a FROM s;", "The string that starts here has no closing '."],
    ['SELECT a.b.c FROM s;', 'Use -> to read a field of a struct.'],
    ['SELECT COUNT(DISTINCT a) FROM s;', 'Use COUNT_DISTINCT(x).'],
    ['SELECT a FROM s WHERE a = ‘x’;', 'Use straight quotes.'],
    ['SELECT ROW_NUMBER() OVER (ORDER BY a) FROM s;', 'needs a QUALIFY clause'],
    [`SELECT ${'('.repeat(5000)}1${')'.repeat(5000)} FROM s;`, 'nested more than 200 levels'],
    [`SELECT 1${' + 1'.repeat(5000)} FROM s;`, 'more than 500 operators deep'],
    [`SELECT '${'x'.repeat(1 << 20)}' FROM s;`, 'longer than 1048576 characters'],
  ].map(([text, message]) => ({ text, message })),
)('explains a mistake: $message', ({ text, message }) => expect(() => parse(text)).toThrow(message))

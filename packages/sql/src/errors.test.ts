import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { suggestName } from './errors.ts'
import { SqlTestDriver } from './testing/index.ts'

const SOURCES = {
  s: 'STREAM s (k INT KEY, n INT, name STRING, a ARRAY<INT>, m MAP<STRING, INT>, st STRUCT<city STRING>) WITH (',
  r: 'STREAM r (k INT KEY, n INT) WITH (',
  ro: 'SOURCE STREAM ro (k INT KEY, n INT) WITH (',
  w: "STREAM w (k INT KEY, n INT) WITH (WINDOW_TYPE='SESSION',",
  t: 'TABLE t (k INT PRIMARY KEY, n INT) WITH (',
  u: 'TABLE u (k INT PRIMARY KEY, n INT) WITH (',
}

const mistakes = readFileSync(new URL('../testdata/mistakes.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => /^\w/.test(line))
  .map((line) => line.split(' ==> '))

test.each(mistakes)('reports %s for %s', async (code, text, part) => {
  const sql = new SqlTestDriver()
  for (const [topic, source] of Object.entries(SOURCES))
    await sql.execute(`CREATE ${source} KAFKA_TOPIC='${topic}', FORMAT='JSON');`)
  const earlier = text.replaceAll('ON_X', "WITH (KAFKA_TOPIC='x', FORMAT='JSON'").split('; ')
  const marked = earlier.pop()!
  await sql.execute(earlier.join(';'))
  const statement = marked.replace('^', '')
  await expect(/^(SELECT|WITH)/.test(statement) ? sql.query(statement) : sql.execute(statement)).rejects.toMatchObject({
    code,
    message: expect.stringContaining(part),
    ...(marked.includes('^') && { position: { line: 1, column: marked.indexOf('^') + 1 } }),
  })
})

test.each([
  ['ORDR', 'ORDER'],
  ['ordersx', 'ORDERS'],
  ['ORDERX', 'ORDERS'],
  ['CUSTOMER_XXX', 'CUSTOMER_IDS'],
  ['CUSTOMERXXXX', undefined],
  ['ORXXX', undefined],
  ['X', undefined],
  ['K', undefined],
])('suggests for %s the name %s', (written, meant) => {
  expect(suggestName(written, ['ORDERS', 'ORDER', 'CUSTOMER_IDS', 'K'])).toBe(meant && `Did you mean ${meant}?`)
})

test.each([
  [20, /C19\.$/],
  [21, /C19 and more\.$/],
])('lists at most 20 of %i columns', async (length, ending) => {
  const sql = new SqlTestDriver()
  await sql.execute(
    `CREATE STREAM s (${Array.from({ length }, (_, n) => `c${n} INT`)}) WITH (KAFKA_TOPIC='s', FORMAT='JSON');`,
  )
  await expect(sql.query('SELECT absent FROM s')).rejects.toThrow(ending)
})

test('reports limit-exceeded for a long chain of operators', async () => {
  await expect(new SqlTestDriver().execute(`INSERT INTO s VALUES (1${' - 1'.repeat(500)});`)).rejects.toMatchObject({
    code: 'limit-exceeded',
  })
})

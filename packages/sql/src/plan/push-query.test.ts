// @ts-nocheck
import { expect, it } from 'vitest'
import { planScript } from '../testing/statement-outcomes.ts'

async function describeResult(sql) {
  const { keyIndexes, keyWidth, isTable, isStateless } = (await planScript(`${sql} EMIT CHANGES`)).push
  return { keyIndexes, keyWidth, isTable, isStateless }
}

it.each([
  [
    'SELECT n, EXPLODE(a) FROM s WHERE k > 0 PARTITION BY n',
    { keyIndexes: [0, -1], keyWidth: 1, isTable: false, isStateless: true },
  ],
  ['SELECT * FROM (SELECT * FROM s2)', { keyIndexes: [0, -1], keyWidth: 1, isTable: false, isStateless: false }],
  ['SELECT n, j, k FROM pairs', { keyIndexes: [-1, 1, 0], keyWidth: 2, isTable: true, isStateless: false }],
  [
    'SELECT WINDOWEND, WINDOWSTART, k, COUNT(*) FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k',
    { keyIndexes: [2, 1, 0, -1], keyWidth: 1, isTable: true, isStateless: false },
  ],
])('locates the key and knows whether the query keeps state: %s', async (sql, expected) => {
  expect(await describeResult(sql)).toEqual(expected)
})

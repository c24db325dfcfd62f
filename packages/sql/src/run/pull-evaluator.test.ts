// @ts-nocheck
import { expect, it } from 'vitest'
import { planScript } from '../testing/statement-outcomes.ts'
import { estimateSize } from '../types/heap-size.ts'
import { PullEvaluator } from './pull-evaluator.ts'
import { MemoryBudget } from './row-pipeline.ts'

async function start(sql, maxBytes = 1_000_000) {
  const { pull, runner } = await planScript(`SET 'ksql.query.pull.max.memory.bytes'='${maxBytes}'; ${sql}`)
  return new PullEvaluator(pull, runner.createEnvironment())
}

const row = (k, n) => [0, 0, 0, null, null, k, n]
const run = (evaluator, values) => [...values.flatMap((n, k) => evaluator.add(row(k, n))), ...evaluator.finish()].flat()
const range = (length) => Array.from({ length }, (_, index) => index)

it.each([
  ['k FROM s2 ORDER BY n, k DESC', [2, 4, 0, 3, 1]],
  ['k FROM s2 ORDER BY n DESC NULLS FIRST, 1', [1, 3, 0, 4, 2]],
  ['k n FROM s2 ORDER BY n DESC LIMIT 2', [4, 3]],
  ['k n FROM s2 ORDER BY s2.n NULLS LAST LIMIT 2', [2, 0]],
  ['k FROM s2 ORDER BY k < 3', [3, 4, 0, 1, 2]],
  ['DISTINCT n FROM s2 ORDER BY n', [5, 7, null]],
  ['n FROM s2 GROUP BY n HAVING COUNT(*) > 1', [7, null]],
  ['COUNT(*) FROM s2 WHERE k > 9', [0]],
  ['COUNT(*) FROM s2 WHERE k > 9 GROUP BY n', []],
  ['EXPLODE(ARRAY[k, n]) FROM s2 LIMIT 3', [0, 7, 1]],
  ['k FROM s2 LIMIT 0', []],
  ['k FROM kept WHERE k IN (0, 2) AND n = 5', [2]],
  ['k FROM kept WHERE (k = 0 AND n = 5) OR k = 2', [2]],
])('evaluates SELECT %s', async (sql, expected) => {
  expect(run(await start(`SELECT ${sql}`), [7, null, 5, null, 7])).toEqual(expected)
})

it('is done with the last row of its LIMIT', async () => {
  const evaluator = await start('SELECT n FROM s2 LIMIT 1')
  expect([evaluator.isDone, evaluator.add(row(1, 2)), evaluator.isDone]).toEqual([false, [[2]], true])
})

it.each(['n FROM s2 ORDER BY n', 'DISTINCT n FROM s2', 'n FROM s2 GROUP BY n', 'COLLECT_LIST(n) FROM s2'])(
  'limits the memory of SELECT %s',
  async (sql) => {
    const evaluator = await start(`SELECT ${sql}`, 4000)
    expect(() => run(evaluator, range(256))).toThrow(
      'The query needs more than 4000 bytes to group or sort its rows. Narrow it with WHERE, add a LIMIT to its ORDER BY, or raise ksql.query.pull.max.memory.bytes.',
    )
  },
)

it.each([
  ['n FROM s2 ORDER BY n DESC LIMIT 2', 200_000, [4999, 4998]],
  ['COUNT(*) FROM s2', 400, [5000]],
])('releases the memory that SELECT %s no longer needs', async (sql, maxBytes, expected) => {
  expect(run(await start(`SELECT ${sql}`, maxBytes), range(5000))).toEqual(expected)
})

it.each([0, 'much'])('rejects the memory limit %s', (limit) =>
  expect(start('SELECT n FROM s2', limit)).rejects.toMatchObject({
    code: 'invalid-property',
    message: 'The setting ksql.query.pull.max.memory.bytes must be a positive number.',
  }),
)

it('allows exactly the bytes of its budget', () => {
  const budget = new MemoryBudget(10)
  budget.add(10)
  expect(() => budget.add(1)).toThrow(expect.objectContaining({ code: 'limit-exceeded' }))
})

it('counts the contents of strings, bytes and arrays', () => {
  expect([null, 1, 'abc', new Uint8Array(5), [1, ['']]].map(estimateSize)).toEqual([16, 16, 30, 133, 168])
})

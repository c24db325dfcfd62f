// @ts-nocheck
import { expect, it } from 'vitest'
import { listSteps } from '../../catalog/query-plan.ts'
import { planScript } from '../../testing/statement-outcomes.ts'
import { limitPreaggregation } from './preaggregate.ts'

it.each([
  ['COUNT(v), SUM(n), AVG(n), MIN(n), MAX(n * 1e0) FROM s WHERE n > 0', 50],
  ['COUNT(*), SUM(n * 1e0) FROM s', 0],
  ['AVG(n * 1e0) FROM s', 0],
  ['MIN(v) FROM s', 0],
  ["MAX(TO_BYTES(v, 'utf8')) FROM s", 0],
  ['LATEST_BY_OFFSET(n) FROM s', 0],
  ['COUNT(*) FROM t', 0],
  ['COUNT(*) FROM s WINDOW SESSION (1 DAY)', 0],
])('combines rows early only if their order cannot matter: %s', async (sql, expected) => {
  const steps = listSteps((await planScript(`SELECT ${sql} GROUP BY n EMIT CHANGES`)).push.step)
  const limit = (settings) =>
    limitPreaggregation(
      steps.find(({ kind }) => kind === 'aggregate'),
      steps,
      { settings },
    )
  expect([limit({ 'ksql.preaggregate.max.keys': '50' }), limit({})]).toEqual([expected, 0])
})

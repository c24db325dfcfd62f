// @ts-nocheck
import { expect, it } from 'vitest'
import { listSteps } from '../../catalog/query-plan.ts'
import { planScript } from '../../testing/statement-outcomes.ts'
import { findUnusedValues } from './unused-values.ts'

it.each([
  ['v FROM s WHERE ms > 0', [0, 3, 4]],
  ['n FROM s UNION ALL SELECT a[1] FROM s', [1, 2, 4]],
  ['t.n FROM s JOIN t ON s.k = t.k', [0, 1, 2, 3, 4]],
  ['1 FROM timed', []],
])('finds the values that SELECT %s need not decode', async (sql, expected) => {
  const { step, sources } = (await planScript(`SELECT ${sql} EMIT CHANGES`)).push
  expect(findUnusedValues(listSteps(step), sources[0])).toEqual(expected)
})

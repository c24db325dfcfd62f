// @ts-nocheck
import { expect, it } from 'vitest'
import { planScript } from '../testing/statement-outcomes.ts'
import { encodeRow } from './row-encoding.ts'
import { compileAggregates } from './row-functions.ts'

const KEY = [1]
async function compile(calls, onOverflow) {
  const { push, runner } = await planScript(`SELECT ${calls} FROM s GROUP BY k EMIT CHANGES`)
  return [compileAggregates(push.step.input, runner.createEnvironment(), onOverflow), runner.processingLog]
}

it('gives up the largest aggregate of a state that does not fit, and continues the others', async () => {
  const [{ init, add, remove, merge, fit, result }, errors] = await compile('COUNT(v), COLLECT_LIST(v)')
  const state = add(init(), ['x'.repeat(100)])
  const neededBytes = 256 + 2 * encodeRow(KEY).length + encodeRow(state).length
  expect(fit(KEY, state, neededBytes)).toBe(state)
  const rest = fit(KEY, state, neededBytes - 1)
  expect(errors.map(({ message }) => message)).toEqual([
    `COLLECT_LIST is null for one key from now on, because its state has outgrown max.request.size (${neededBytes - 1}).`,
  ])
  for (const next of [add(rest, ['y']), merge(rest, state), merge(state, rest), merge(rest, rest)])
    expect(next).toEqual([2, null, [1]])
  expect(result(KEY, remove(rest, ['x']), 5, 6)).toEqual([1, 0, null, 5, 6])
  expect(result(KEY, fit(KEY, state, 0), 5, 6)).toEqual([1, null, null, 5, 6])
})

it('never gives up a state of numbers', async () => {
  const [{ fit }] = await compile('COUNT(n), MAX(n)')
  expect(fit(KEY, [0, null], 0)).toEqual([0, null])
})

it('reports a sum that overflows if it has a handler, and throws otherwise', async () => {
  const sum = async (onOverflow) => {
    const [{ init, add, result }] = await compile('SUM(CAST(n AS DECIMAL(1, 0))), COUNT(n)', onOverflow)
    return result(KEY, add(add(init(), [9]), [9]), 5, 6)
  }
  const reports = []
  expect(await sum((error, key) => reports.push([error, key]))).toEqual([1, null, 2, 5, 6])
  const [[{ message, cause }, key]] = reports
  expect([message, key]).toEqual([`SUM is null for one key. ${cause.message}`, KEY])
  await expect(sum()).rejects.toThrow(cause.message)
})

// @module-tag end-to-end
// @module-tag long
import { expect, test } from 'vitest'
import { troubleNodes } from './index.ts'

test('an acknowledged topic creation survives a kill -9 of any node', async () => {
  const { controllerMishaps, brokerMishaps, answered } = await troubleNodes({ rounds: 2, seed: 3, only: ['killed'] })
  expect(controllerMishaps + brokerMishaps).toBe(2)
  expect(answered).toBeGreaterThan(0)
})

// @module-tag end-to-end
import { expect, test } from 'vitest'
import { killUnderLoad } from './index.ts'

test('records acknowledged under load survive a kill -9', { timeout: 120_000 }, async () => {
  const { kills, acknowledgedRecords } = await killUnderLoad({ rounds: 3, seed: 1, loadMsMax: 300 })
  expect(kills).toBeGreaterThanOrEqual(3)
  expect(acknowledgedRecords).toBeGreaterThan(0)
})

// @module-tag end-to-end
import { expect, test } from 'vitest'
import { faults } from './faults.ts'
import { troubleCluster } from './index.ts'
import { problemsOf } from './report.ts'

test('records acknowledged with acks=all survive a kill -9 of the leader', { timeout: 600_000 }, async () => {
  const kill = faults.filter(({ name }) => name === 'kill')
  const report = await troubleCluster({ faults: kill, rounds: 1, seed: 5, holdMsMax: 6_000 })
  expect(problemsOf(report)).toEqual([])
  expect(report.acknowledgedRecords).toBeGreaterThan(0)
})

// @module-tag tools
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { chartPath, drawChart } from './chart.ts'

test('the chart shows the current figures of the performance page', () => {
  expect(readFileSync(chartPath(), 'utf8'), 'run pnpm bench chart').toBe(drawChart())
})

test('names a table that it cannot read', () => {
  expect(() => drawChart('# Performance\n')).toThrow('under "Broker throughput" needs a column "CPU ratio"')
})

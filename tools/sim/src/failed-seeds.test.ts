// @module-tag sim
import { expect, it } from 'vitest'
import { failedSeeds, parseFailedSeeds } from './failed-seeds.ts'
import { workloads } from './workloads.ts'

it('parses a workload, a seed, a situation and a remark from each non-comment line', () => {
  expect(parseFailedSeeds('# why\n\nproduce 12 disk-full: lost a batch\n')).toEqual([
    { workload: 'produce', seed: 12, situation: 'disk-full', remark: 'lost a batch' },
  ])
  expect(() => parseFailedSeeds('# why\nproduce twelve')).toThrow('line 2')
})

it('seeds.txt lists only existing workloads', () => {
  const names = workloads.map(({ name }) => name)
  for (const { workload } of failedSeeds()) expect(names).toContain(workload)
})

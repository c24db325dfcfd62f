// @module-tag tools
import { expect, it } from 'vitest'
import { compared } from './client.ts'

it('compares our client with the best peer for each measure, and with a plain socket', () => {
  const rounds = compared(
    new Map([
      ['ottla', { recordsPerSecond: 600, cpuPerMillion: 1 }],
      ['quick', { recordsPerSecond: 200, cpuPerMillion: 5 }],
      ['cheap', { recordsPerSecond: 100, cpuPerMillion: 4 }],
      ['socket', { recordsPerSecond: 1_000, cpuPerMillion: 0.5 }],
    ]),
  )
  expect(rounds[0]).toEqual([
    'ottla',
    { recordsPerSecond: 600, cpuPerMillion: 1, ofBestOther: 3, cpuOfBestOther: 4, ofSocket: 0.6 },
  ])
  expect(rounds[1]).toEqual(['quick', { recordsPerSecond: 200, cpuPerMillion: 5 }])
})

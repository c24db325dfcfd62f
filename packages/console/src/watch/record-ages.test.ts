import type { Client } from '@ottla/client'
import { expect, it } from 'vitest'
import { RecordAges } from './record-ages.ts'

const at = (offset: number) => ({ topic: 't', partition: 0, offset })

it('dates a record between the two samples around its arrival, also after a long quiet time', () => {
  const ages = new RecordAges({} as Client)
  for (let sample = 0; sample <= 1_000; sample++) ages.noteEnds(sample * 1_000, [at(sample === 0 ? 0 : 100)])
  ages.noteEnds(1_001_000, [at(110)])
  expect([ages.arrivalMs(at(49)), ages.arrivalMs(at(104))]).toEqual([500, 1_000_500])
})

it('discards its samples of a partition that was recreated', () => {
  const ages = new RecordAges({} as Client)
  for (const [atMs, end] of [
    [0, 0],
    [1_000, 100],
    [9_000, 10],
  ] as const)
    ages.noteEnds(atMs, [at(end)])
  expect(ages.arrivalMs(at(5))).toBe(9_000)
})

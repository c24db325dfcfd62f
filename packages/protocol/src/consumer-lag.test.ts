import { expect, it } from 'vitest'
import { consumerLag } from './consumer-lag.ts'

it('counts the offsets up to the end, and is 0 beyond the end', () => {
  expect([40, 100, 130].map((offset) => consumerLag(offset, 100))).toEqual([60, 0, 0])
})

it('leaves out deleted records if it knows the log start offset', () => {
  expect([40, 95].map((offset) => consumerLag(offset, 100, 90))).toEqual([10, 5])
})

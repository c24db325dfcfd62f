// @module-tag end-to-end
import { expect, test } from 'vitest'
import { findTrends, type Sample } from './trends.ts'

const STEADY = { residentMb: 200, heapMb: 30, codeMb: 10, buffersMb: 70, descriptors: 90, timers: 40 }

function findGrowing(change: (minute: number) => Partial<Sample>): string[] {
  const trends = findTrends(Array.from({ length: 120 }, (_, minute) => ({ ...STEADY, ...change(minute) })))
  return trends.filter(({ isFlat }) => !isFlat).map(({ resource }) => resource)
}

test.each(Object.entries(STEADY))('reports that %s grows by one every two minutes', (resource, value) => {
  expect(findGrowing((minute) => ({ [resource]: value + minute / 2 }))).toEqual([resource])
})

test('accepts a cache that fills, a sawtooth and a spike', () => {
  const change = (minute: number) => ({
    buffersMb: Math.min(minute * 4, 100),
    residentMb: 200 + (minute % 7) * 10,
    descriptors: minute === 119 ? 900 : 90,
  })
  expect(findGrowing(change)).toEqual([])
})

test('accepts a cache that is full only in the third quarter', () => {
  expect(findGrowing((minute) => ({ buffersMb: Math.min(minute, 70) }))).toEqual([])
})

test('does not judge a run with too few samples', () => {
  expect(() => findTrends([STEADY])).toThrow('needs 12 samples')
})

import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { DueHeap } from './due-heap.ts'

it('returns runs intact and in due order while it grows and shrinks', () => {
  const { random } = new World('heap')
  const heap = new DueHeap()
  const entries = Array.from({ length: 14_000 }, (_, index) => {
    const first = 2 ** 45 + index * 2 ** 31
    const run = { first, last: first + random.integer(2 ** 31), value: random.integer(17) }
    return { dueMs: random.integer(1_000_000) * 14_000 + index, run }
  })
  for (const { dueMs, run } of entries) heap.push(dueMs, run)
  const popped = entries.map(() => ({ dueMs: heap.nextDueMs, run: heap.pop() }))
  expect(popped).toEqual(entries.toSorted((one, other) => one.dueMs - other.dueMs))
  expect([heap.size, heap.offsetCount, heap.nextDueMs]).toEqual([0, 0, Number.POSITIVE_INFINITY])
})

it('finds the offsets of short runs that are due in a time range', () => {
  const heap = new DueHeap()
  for (let first = 0; first < 100; first += 10) {
    heap.push(100 - first, { first, last: first + (first === 50 ? 2 : 1), value: 0 })
  }
  expect([...heap.offsetsDue(30, 60, { runMax: 2, countMax: 100 })]).toEqual([40, 41, 60, 61])
  expect(heap.offsetsDue(0, 100, { runMax: 2, countMax: 4 })).toHaveLength(4)
})

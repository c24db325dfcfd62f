import { expect, it } from 'vitest'
import { sinkRecord, testContext } from '../testing/sink-fixtures.ts'
import { MissingRows } from './missing-rows.ts'

const offsets = [
  ['t', 0],
  ['t', 1],
  ['u', 0],
].map(([topic, partition]) => ({ topic: String(topic), partition: Number(partition), offset: 9 }))

it('holds back the offset of the first update of each missing row until the row is settled', () => {
  const rows = new MissingRows(100, testContext())
  const limited = () => rows.limitOffsets(offsets).map(({ offset }) => offset)
  for (const [offset, id] of ['a1', 'a1', 'a2', 'b1'].entries()) rows.add(id[0]!, id[1]!, sinkRecord({ offset }))
  rows.add('b', '2', sinkRecord({ partition: 1, offset: 5 }))
  expect(limited()).toEqual([0, 5, 9])
  rows.settle('a', '1')
  expect(limited()).toEqual([2, 5, 9])
  rows.settle('a')
  expect(limited()).toEqual([3, 5, 9])
  rows.release(offsets.slice(1))
  expect([limited(), rows.isEmpty]).toEqual([[3, 9, 9], false])
  rows.release(offsets)
  expect(rows.isEmpty).toBe(true)
})

it.each([
  [100, 99, undefined],
  [100, 100, /t-0, offset 0/],
  [0, 0, /missing/],
  [-1, 500, undefined],
])('applies the timeout %i after %i ms', (timeoutMs, passedMs, expected) => {
  const context = testContext()
  const rows = new MissingRows(timeoutMs, context)
  rows.add('a', '1', sinkRecord())
  context.time.ms += passedMs
  if (expected === undefined) expect(() => rows.throwIfOverdue()).not.toThrow()
  else expect(() => rows.throwIfOverdue()).toThrow(expected)
})

it('lets an awaited commit pass with a possible gap, and still fails if the row stays missing', () => {
  let isAwaited = true
  const context = { ...testContext(), isAwaited: () => isAwaited }
  const rows = new MissingRows(100, context)
  rows.add('a', '1', sinkRecord({ offset: 1 }))
  expect(rows.limitOffsets(offsets)).toEqual(offsets)
  isAwaited = false
  rows.add('a', '2', sinkRecord({ partition: 1, offset: 5 }))
  expect(rows.limitOffsets(offsets).map(({ offset }) => offset)).toEqual([9, 5, 9])
  expect(context.gaps).toEqual([expect.stringMatching(/^CHANGE_MAYBE_NOT_APPLIED .*missing in a/)])
  context.time.ms += 100
  expect(() => rows.throwIfOverdue()).toThrow('t-0, offset 1')
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { LeaderEpochs } from './leader-epochs.ts'

const threeEpochs = () =>
  new LeaderEpochs([
    { epoch: 0, startOffset: 0 },
    { epoch: 2, startOffset: 10 },
    { epoch: 5, startOffset: 30 },
  ])

/** Applies a change, and returns the entries and whether the checkpoint is dirty. */
function after(change: (epochs: LeaderEpochs) => void): unknown[] {
  const epochs = threeEpochs()
  expect(epochs.isDirty).toBe(false)
  change(epochs)
  return [...epochs.entries.map(({ epoch, startOffset }) => [epoch, startOffset]), epochs.isDirty]
}

test('drops inconsistent entries from a file and marks it dirty', () => {
  const epochs = new LeaderEpochs([
    { epoch: 0, startOffset: 0 },
    { epoch: 2, startOffset: 10 },
    { epoch: 1, startOffset: 20 },
  ])
  expect(epochs.entries.map(({ epoch }) => epoch)).toEqual([0, 1])
  expect(epochs.isDirty).toBe(true)
})

test.each([
  ['again where it began', 5, 30, [[0, 0], [2, 10], [5, 30], false]],
  ['further on', 5, 31, [[0, 0], [2, 10], [5, 30], false]],
  ['before that', 5, 25, [[0, 0], [2, 10], [5, 25], true]],
  ['in place of one that had no record', 6, 30, [[0, 0], [2, 10], [6, 30], true]],
])('assigns an epoch %s', (_where, epoch, offset, expected) => {
  expect(after((epochs) => epochs.assign(epoch, offset))).toEqual(expected)
})

test.each([
  [-1, -1],
  [0, 0],
  [9, 0],
  [10, 2],
  [30, 5],
  [1_000, 5],
])('returns the epoch at offset %i', (offset, epoch) => {
  expect(threeEpochs().epochAt(offset)).toBe(epoch)
})

test('returns no epoch for an empty cache', () => {
  const epochs = new LeaderEpochs()
  expect([epochs.latestEpoch, epochs.epochAt(7), epochs.isDirty]).toEqual([-1, -1, false])
  for (const epoch of [-2, -1, 0]) expect(epochs.endOffsetFor(epoch, 44)).toBeUndefined()
})

test.each([
  ['end', 31, [[0, 0], [2, 10], [5, 30], false]],
  ['end', 30, [[0, 0], [2, 10], true]],
  ['start', 0, [[0, 0], [2, 10], [5, 30], false]],
  ['start', -1, [[0, 0], [2, 10], [5, 30], false]],
  ['start', 1, [[0, 1], [2, 10], [5, 30], true]],
  ['start', 10, [[2, 10], [5, 30], true]],
])('truncates from the %s at %i', (side, offset, expected) => {
  expect(
    after((epochs) => (side === 'end' ? epochs.truncateFromEnd(offset) : epochs.truncateFromStart(offset))),
  ).toEqual(expected)
})

test('adds an entry only for the first batch of an epoch', () => {
  const epochs = new LeaderEpochs()
  expect(epochs.assign(3, 7)).toBe(true)
  expect(epochs.assign(3, 8)).toBe(false)
  expect(epochs.assign(-1, 9)).toBe(false)
  expect(epochs.entries).toEqual([{ epoch: 3, startOffset: 7 }])
  expect(epochs.isDirty).toBe(true)
})

test.each([
  [0, { epoch: 0, endOffset: 10 }],
  [1, { epoch: 0, endOffset: 10 }],
  [2, { epoch: 2, endOffset: 30 }],
  [4, { epoch: 2, endOffset: 30 }],
  [5, { epoch: 5, endOffset: 44 }],
  [6, undefined],
  [-1, undefined],
])('returns the end offset of epoch %i', (epoch, expected) => {
  expect(threeEpochs().endOffsetFor(epoch, 44)).toEqual(expected)
})

test('ends an epoch older than all known ones at the start of the first', () => {
  expect(new LeaderEpochs([{ epoch: 4, startOffset: 20 }]).endOffsetFor(2, 44)).toEqual({ epoch: 2, endOffset: 20 })
})

test('treats negative epochs other than -1 as older than all known ones', () => {
  const epochs = new LeaderEpochs([{ epoch: 0, startOffset: 0 }])
  expect(epochs.endOffsetFor(-2, 44)).toEqual({ epoch: -2, endOffset: 0 })
  expect(epochs.endOffsetFor(-1, 44)).toBeUndefined()
})

test('removes entries that conflict with a new epoch', () => {
  const epochs = threeEpochs()
  epochs.assign(3, 20)
  expect(epochs.entries.at(-1)).toEqual({ epoch: 3, startOffset: 20 })
  expect(epochs.entries.length).toBe(3)
})

test('copies another cache, and becomes dirty only if the entries differ', () => {
  const other = threeEpochs()
  const epochs = new LeaderEpochs(other.entries.slice(0, 2))
  epochs.isDirty = false
  epochs.takeOver(other)
  expect([epochs.entries, epochs.isDirty]).toEqual([other.entries, true])
  epochs.isDirty = false
  epochs.takeOver(other)
  expect(epochs.isDirty).toBe(false)
  other.assign(9, 1000)
  expect(epochs.latestEpoch).toBeLessThan(9)
  for (const last of [
    { epoch: 6, startOffset: 30 },
    { epoch: 6, startOffset: 31 },
  ]) {
    const changed = new LeaderEpochs([...threeEpochs().entries.slice(0, 2), last])
    epochs.takeOver(changed)
    expect(epochs.entries).toEqual(changed.entries)
  }
})

test('keeps epochs and offsets increasing after any assignments and truncations', async () => {
  const operation = fc.oneof(
    fc.tuple(fc.constant('assign' as const), fc.nat(20), fc.nat(100)),
    fc.tuple(fc.constant('end' as const), fc.nat(100), fc.constant(0)),
    fc.tuple(fc.constant('start' as const), fc.nat(100), fc.constant(0)),
  )
  await fc.assert(
    fc.property(fc.array(operation), (operations) => {
      const epochs = new LeaderEpochs()
      for (const [kind, first, second] of operations) {
        if (kind === 'assign') epochs.assign(first, second)
        else if (kind === 'end') epochs.truncateFromEnd(first)
        else epochs.truncateFromStart(first)
        for (let index = 1; index < epochs.entries.length; index += 1) {
          expect(epochs.entries[index]!.epoch).toBeGreaterThan(epochs.entries[index - 1]!.epoch)
          expect(epochs.entries[index]!.startOffset).toBeGreaterThan(epochs.entries[index - 1]!.startOffset)
        }
      }
    }),
  )
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { OffsetTranslator } from './offset-translator.ts'

const partition = { topic: 't', partition: 0 }

test('a group skips no record, regardless of gaps and duplicates in the two logs', async () => {
  const step = fc.record({ upstream: fc.integer({ min: -20, max: 30 }), gap: fc.nat(2), isSynced: fc.boolean() })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 600, size: 'max' }), (steps) => {
      const translator = new OffsetTranslator()
      const source: number[] = []
      const copies: { upstreamOffset: number; downstreamOffset: number }[] = []
      let index = -1
      for (const { upstream, gap, isSynced } of steps) {
        // A step whose `upstream` is below -17 simulates a task restart, which copies some records again.
        index = upstream < -17 ? Math.max(0, index + upstream) : index + 1
        source[index] ??= (source.at(-1) ?? 0) + 1 + Math.max(0, upstream)
        const copy = {
          upstreamOffset: source[index]!,
          downstreamOffset: (copies.at(-1)?.downstreamOffset ?? -1) + 1 + gap,
        }
        copies.push(copy)
        if (isSynced) translator.add({ ...partition, ...copy })
      }
      for (const committed of source.filter((_, at) => at % 7 === 0).flatMap((offset) => [offset, offset + 1])) {
        const translated = translator.translate(partition, committed) ?? 0
        const ahead = new Set(
          copies.filter((copy) => copy.downstreamOffset >= translated).map((copy) => copy.upstreamOffset),
        )
        expect(source.slice(0, index + 1).filter((offset) => offset >= committed && !ahead.has(offset))).toEqual([])
      }
    }),
    { seed: 1, numRuns: 30 },
  )
})

test('keeps few syncs for a long partition, and a group repeats at most an eighth of its lag', { tags: 'slow' }, () => {
  const translator = new OffsetTranslator()
  const end = 10_000_000
  for (let offset = 0; offset <= end; offset += 100)
    translator.add({ ...partition, upstreamOffset: offset, downstreamOffset: offset })
  expect(translator.size).toBeLessThan(300)
  for (let lag = 1; lag < end; lag = Math.ceil(lag * 1.1))
    expect(end - lag - translator.translate(partition, end - lag)!).toBeLessThanOrEqual(Math.max(100, lag / 8))
})

test('discards earlier syncs when the remote topic is recreated', () => {
  const translator = new OffsetTranslator()
  translator.add({ ...partition, upstreamOffset: 10, downstreamOffset: 10 })
  translator.add({ ...partition, upstreamOffset: 50, downstreamOffset: 0 })
  expect([20, 50, 51].map((offset) => translator.translate(partition, offset))).toEqual([undefined, 0, 1])
})

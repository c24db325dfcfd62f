import { expect, it } from 'vitest'
import { DirectWrites } from './direct-writes.ts'

const SMALL = 300
const LARGE = 1_000_000

/** Offers writes with a gap between them for ten minutes, and returns the share of the time that direct writes took. */
function blockedShare(sizeBytes: number, durationMs: (index: number) => number, { coreCount = 2, gapMs = 1 } = {}) {
  const writes = new DirectWrites(coreCount)
  let blockedMs = 0
  let rejections = 0
  for (let nowMs = 0, index = 0; nowMs < 600_000; nowMs += gapMs, index += 1) {
    if (!writes.isAllowed(nowMs, sizeBytes)) {
      rejections += 1
      continue
    }
    const ms = durationMs(index)
    writes.record(nowMs, nowMs + ms, sizeBytes)
    blockedMs += ms
    nowMs += ms
  }
  return { share: blockedMs / 600_000, rejections }
}

it.each([
  [SMALL, 1],
  [SMALL, 8],
  [SMALL, 200],
  [LARGE, 8],
  [LARGE, 200],
])('blocks the thread for about a hundredth of the time if each write of %d bytes takes %d ms', (sizeBytes, ms) => {
  expect(blockedShare(sizeBytes, () => ms).share).toBeLessThan(0.015)
})

it('stays allowed if a busy machine suspends the thread now and then', () => {
  expect(blockedShare(SMALL, (index) => (index % 100 === 0 ? 8 : 0.02)).rejections).toBe(0)
})

it('does not count the copying time of a large write as a stall', () => {
  expect(blockedShare(LARGE, () => 0.6).rejections).toBe(0)
})

it.each([
  [2, 0.6],
  [8, 0.1],
])('with %d cores, gives large writes a share of %d of the time', (coreCount, share) => {
  expect(blockedShare(LARGE, () => 1, { coreCount, gapMs: 0.2 }).share).toBeCloseTo(share)
})

it('does not save up the share of an idle time', () => {
  const writes = new DirectWrites(2)
  let count = 0
  for (let nowMs = 60_000; writes.isAllowed(nowMs, LARGE); nowMs += 0.8, count += 1)
    writes.record(nowMs, nowMs + 0.8, LARGE)
  expect(count).toBe(4)
})

it.each([
  [LARGE, [true, false]],
  [SMALL, [false, false]],
])('after a stalled write of %d bytes, allows small and large writes: %j', (stalledBytes, expected) => {
  const writes = new DirectWrites(2)
  writes.record(0, 50, stalledBytes)
  expect([SMALL, LARGE].map((sizeBytes) => writes.isAllowed(1_000, sizeBytes))).toEqual(expected)
})

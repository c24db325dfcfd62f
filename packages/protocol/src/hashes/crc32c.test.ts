import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { crc32c, crc32cPortable } from './crc32c.ts'
import { FOLDED_BYTES_MIN, loadFoldingCrc } from './crc32c-fold.ts'

// The check value of CRC-32C, and the vectors of RFC 3720 appendix B.4.
test.each([
  [new TextEncoder().encode('123456789'), 0xe3069283],
  [new Uint8Array(32), 0x8a9136aa],
  [new Uint8Array(32).fill(0xff), 0x62a8ab43],
  [Uint8Array.from({ length: 32 }, (_, index) => index), 0x46dd794e],
  [new Uint8Array(0), 0],
])('known vectors', (bytes, expected) => {
  expect(crc32c(bytes)).toBe(expected)
  expect(crc32cPortable(bytes)).toBe(expected)
})

test('the portable form agrees with the native one, in one piece and in two', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 500 }), fc.nat(500), (bytes, cut) => {
      const whole = crc32c(bytes)
      expect(crc32cPortable(bytes)).toBe(whole)
      expect(crc32c(bytes.subarray(cut), crc32c(bytes.subarray(0, cut)))).toBe(whole)
      expect(crc32cPortable(bytes.subarray(cut), crc32cPortable(bytes.subarray(0, cut)))).toBe(whole)
    }),
    { seed: 1, numRuns: 200 },
  )
})

test('folds long input to the checksum that short pieces give, for any length, alignment and initial value', async () => {
  const source = Uint8Array.from({ length: 120_000 }, (_, index) => Math.imul(index ^ (index << 7), 0x9e3779b1) >>> 13)
  // Folding keeps 3,344 bytes and works in chunks of 16 KiB, so these lengths are around the end of a chunk.
  const nearChunkEnd = fc.integer({ min: -70, max: 70 }).map((extra) => 3_344 + 2 * 16_384 + extra)
  const length = fc.oneof(fc.integer({ min: FOLDED_BYTES_MIN, max: 100_000 }), nearChunkEnd)
  const folding = loadFoldingCrc(crc32c)!
  await fc.assert(
    fc.property(fc.nat(100), length, fc.nat(0xffffffff), (start, size, initial) => {
      const bytes = source.subarray(start, start + size)
      let expected = initial
      for (let at = 0; at < size; at += 10_000) expected = crc32c(bytes.subarray(at, at + 10_000), expected)
      expect([folding(bytes, initial), crc32c(bytes, initial)]).toEqual([expected, expected])
    }),
    { seed: 2, numRuns: 200 },
  )
  expect(crc32c(source)).toBe(crc32cPortable(source))
})

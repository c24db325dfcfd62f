import { createRequire } from 'node:module'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { DecompressionError } from './decompression-error.ts'
import { decompressBlock } from './lz4-block.ts'
import { quickBlockReader } from './block-decoders.ts'

const { compressSync } = createRequire(import.meta.url)('lz4-napi')

function readInTypeScript(block: Uint8Array, limitBytes: number): Uint8Array | undefined {
  const target = new Uint8Array(limitBytes)
  const view = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  try {
    const input = { source: block, sourceView: view(block), target, targetView: view(target) }
    return target.subarray(0, decompressBlock(input, 0, block.length, 0, limitBytes, 0))
  } catch (error) {
    if (error instanceof DecompressionError) return undefined
    throw error
  }
}

const hexOf = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString('hex')

test('accepts and rejects the same blocks as the TypeScript decoder, for all short pattern lengths', () => {
  const run = fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 70, size: 'max' }), fc.nat(400))
  const content = fc
    .array(run, { minLength: 1, maxLength: 12 })
    .map((runs) => Buffer.concat(runs.map(([pattern, extra]) => Buffer.alloc(pattern.length + extra, pattern))))
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 })
  const counts = { taken: 0, refused: 0 }
  fc.assert(
    fc.property(content, damage, fc.nat(9), fc.nat(9), (bytes, changes, cut, shortage) => {
      const whole = new Uint8Array(compressSync(bytes).subarray(4))
      const block = whole.subarray(0, whole.length - Math.max(0, cut - 7))
      for (const [at, value] of changes) block[at % block.length] = value
      const limitBytes = Math.max(0, bytes.length + 8 - shortage)
      const expected = readInTypeScript(block, limitBytes)
      counts[expected === undefined ? 'refused' : 'taken'] += 1
      expect(hexOf(quickBlockReader()!(block, limitBytes))).toBe(hexOf(expected))
    }),
    { seed: 11, numRuns: 2_000 },
  )
  expect(Math.min(counts.taken, counts.refused)).toBeGreaterThan(300)
})

test('reads the largest block that a frame can have', () => {
  const bytes = Buffer.alloc(4 * 1024 * 1024, 'ebb and flow, ')
  expect(bytes.equals(quickBlockReader()!(compressSync(bytes).subarray(4), bytes.length)!)).toBe(true)
  // A block that consists only of length continuation bytes.
  expect(quickBlockReader()!(Buffer.alloc(bytes.length, 0xff), bytes.length)).toBeUndefined()
})

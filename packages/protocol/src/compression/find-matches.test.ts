import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { requireLibrary } from '../native-library.ts'
import { compressLz4Block } from './lz4-compressor.ts'
import { snappyByWasm } from './snappy.ts'
import { compressSnappyBlock, decompressSnappyBlock } from './snappy-block.ts'

const snappy = snappyByWasm()
const lz4 = requireLibrary<{ decompress(bytes: Uint8Array): Uint8Array }>('lz4-wasm-nodejs')
const flags = { copyOutputData: true, asBuffer: true } as const
const runs = { seed: 1, numRuns: 150 }

/** Runs of repeated pieces between noise, so that literals and copies of all lengths occur. */
const contents = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 400, size: 'max' }), fc.integer({ min: 1, max: 40 })), { maxLength: 12 })
  .map((pieces) => Buffer.concat(pieces.flatMap(([piece, count]) => Array<Uint8Array>(count).fill(piece))))

it('writes snappy that the library reads, and reads what the library writes', async () => {
  await fc.assert(
    fc.property(contents, (content) => {
      expect(content.equals(snappy.uncompressSync(compressSnappyBlock(content), flags))).toBe(true)
      expect(content.equals(decompressSnappyBlock(snappy.compressSync(content, flags)))).toBe(true)
    }),
    runs,
  )
})

it('writes lz4 that the library reads', async () => {
  await fc.assert(
    fc.property(contents, (content) => content.equals(lz4.decompress(compressLz4Block(content)))),
    runs,
  )
})

it('compresses records that resemble each other', () => {
  const orders = Array.from({ length: 500 }, (_, id) => JSON.stringify({ id, customer: `c-${id % 17}`, state: 'paid' }))
  const content = Buffer.from(orders.join(''))
  expect(compressSnappyBlock(content).length).toBeLessThan(content.length / 3)
  expect(compressLz4Block(content).length).toBeLessThan(content.length / 3)
})

it.each([
  ['a copy from before the start', [4, 0b1110, 9, 0]],
  ['a literal that passes the end', [4, 3 << 2, 97]],
  ['less content than it declares', [4, 0, 97]],
  ['more content than it declares', [1, 0, 97, 0b1110, 1, 0]],
  ['an element that is cut off', [5, 0, 97, 0b1110, 1]],
])('rejects a snappy block with %s', (_name, bytes) => {
  expect(() => decompressSnappyBlock(Uint8Array.from(bytes))).toThrow(RangeError)
})

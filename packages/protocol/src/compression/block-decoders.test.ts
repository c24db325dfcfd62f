import { createRequire } from 'node:module'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { blockDecoders } from './block-decoders.ts'
import * as codecs from './codecs.ts'
import { DecompressionError } from './decompression-error.ts'
import { decompressBlock } from './lz4-block.ts'

const { compressSync } = createRequire(import.meta.url)('lz4-napi')

const snappyLibrary = createRequire(import.meta.url)('snappy')

function readInWasm(codec: 'lz4' | 'snappy', block: Uint8Array, limitBytes: number): Uint8Array | undefined {
  const decoders = blockDecoders()!
  const end = decoders[codec](block, 0, limitBytes)
  return end < 0 ? undefined : decoders.content.subarray(0, end)
}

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

const run = fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 70, size: 'max' }), fc.nat(400))
const content = fc
  .array(run, { minLength: 1, maxLength: 12 })
  .map((runs) => Buffer.concat(runs.map(([pattern, extra]) => Buffer.alloc(pattern.length + extra, pattern))))
const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 })

test('accepts and rejects the same lz4 blocks as the TypeScript decoder, for all short pattern lengths', async () => {
  const counts = { taken: 0, rejected: 0 }
  await fc.assert(
    fc.property(content, damage, fc.nat(9), fc.nat(9), (bytes, changes, cut, shortage) => {
      const whole = new Uint8Array(compressSync(bytes).subarray(4))
      const block = whole.subarray(0, whole.length - Math.max(0, cut - 7))
      for (const [at, value] of changes) block[at % block.length] = value
      const limitBytes = Math.max(0, bytes.length + 8 - shortage)
      const expected = readInTypeScript(block, limitBytes)
      counts[expected === undefined ? 'rejected' : 'taken'] += 1
      expect(hexOf(readInWasm('lz4', block, limitBytes))).toBe(hexOf(expected))
    }),
    { seed: 11, numRuns: 2_000 },
  )
  expect(Math.min(counts.taken, counts.rejected)).toBeGreaterThan(300)
})

test('reads the largest block that a frame can have', () => {
  const bytes = Buffer.alloc(4 * 1024 * 1024, 'ebb and flow, ')
  expect(bytes.equals(readInWasm('lz4', compressSync(bytes).subarray(4), bytes.length)!)).toBe(true)
  // A block that consists only of length continuation bytes.
  expect(readInWasm('lz4', Buffer.alloc(bytes.length, 0xff), bytes.length)).toBeUndefined()
})

test('accepts and rejects the same snappy blocks as the native library', async () => {
  // Compressors rarely write these: copies with an offset of four bytes, and literals with a count of two to four bytes.
  const rare = fc.constantFrom('', '0f01000000', 'ff11000000', 'f4000041', 'f800000041', 'fc0000000041', 'fcffffffff')
  const counts = { taken: 0, rejected: 0 }
  await fc.assert(
    fc.property(content, damage, fc.nat(9), rare, (bytes, changes, cut, element) => {
      const whole: Buffer = snappyLibrary.compressSync(bytes)
      const elements = Buffer.concat([
        whole.subarray(whole.findIndex((byte) => byte < 0x80) + 1, whole.length - Math.max(0, cut - 7)),
        Buffer.from(element, 'hex'),
      ])
      for (const [at, value] of changes) elements[at % elements.length] = value
      const size = bytes.length + ({ '': 0, '0f': 4, ff: 64 }[element.slice(0, 2)] ?? 1)
      let expected: Uint8Array | undefined
      try {
        expected = snappyLibrary.uncompressSync(Buffer.concat([Uint8Array.of(size | 0x80, size >>> 7), elements]))
      } catch {
        counts.rejected += 1
      }
      if (expected !== undefined) counts.taken += 1
      expect(hexOf(readInWasm('snappy', elements, size))).toBe(hexOf(expected))
    }),
    { seed: 12, numRuns: 2_000 },
  )
  expect(Math.min(counts.taken, counts.rejected)).toBeGreaterThan(300)
})

test.each(['lz4', 'gzip'] as const)(
  'decompresses damaged %s in one step as its general path does',
  { tags: 'slow' },
  async (type) => {
    const limitBytes = 100_000
    const room = (sizeBytes: number) => new Uint8Array(sizeBytes + 9).fill(0xee)
    // These paths use neither the reused zlib context nor the shortcut for ordinary lz4 frames.
    const general = async (bytes: Uint8Array) => {
      if (type === 'gzip') return codecs.decompressSync(type, bytes, { limitBytes })
      const parts: Buffer[] = []
      for await (const part of codecs.decompressParts(type, bytes, { limitBytes })) parts.push(Buffer.from(part))
      return Buffer.concat(parts)
    }
    const outcomeOf = (work: () => Promise<Uint8Array>) => work().then(hexOf, (error: DecompressionError) => error.kind)
    const outcomes: unknown[] = []
    await fc.assert(
      fc.property(content, damage, fc.integer({ min: -3, max: 9 }), async (bytes, changes, extra) => {
        const whole = codecs.compressSync(type, bytes)
        const input = Buffer.concat([whole], whole.length + (extra > 3 ? 0 : extra))
        for (const [at, value] of changes) input[at % input.length] = value
        outcomes.push(await outcomeOf(async () => codecs.decompressSync(type, input, { limitBytes, room })))
        expect(outcomes.at(-1)).toBe(await outcomeOf(() => general(input)))
      }),
      { seed: 13, numRuns: 500 },
    )
    const corruptCount = outcomes.filter((outcome) => outcome === 'corrupt').length
    expect(Math.min(corruptCount, outcomes.length - corruptCount)).toBeGreaterThan(50)
  },
)

test("decompresses gzip into the caller's buffer", () => {
  const target = new Uint8Array(100)
  const member = codecs.compressSync('gzip', Uint8Array.of(1, 2, 3))
  const content = codecs.decompressSync('gzip', member, { limitBytes: 3, room: () => target })
  expect([content.buffer === target.buffer, ...content]).toEqual([true, 1, 2, 3])
})

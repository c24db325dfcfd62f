import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import type { MaybePromise } from './codec.ts'
import { compress, compressSync, decompress, decompressParts, decompressSync } from './codecs.ts'
import { type CompressionType, compressionById, compressionIds } from './compression-type.ts'
import { DecompressionError } from './decompression-error.ts'

const LIMIT = 64 * 1024 * 1024
const packing = compressionById.filter((type) => type !== 'none')

/**
 * Returns text with repetitions at short and long distances, so that every codec emits both literals and
 * back-references.
 */
function wordy(sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes)
  let state = 12345
  for (let position = 0; position < sizeBytes;) {
    state = (Math.imul(state, 1103515245) + 12345) & 0x7fffffff
    const word = new TextEncoder().encode(`{"id":${position},"name":"user-${(state >>> 8) % 300}"}`)
    bytes.set(word.subarray(0, sizeBytes - position), position)
    position += word.length
  }
  return bytes
}

function compressSyncOnce(type: CompressionType, bytes: Uint8Array): () => Uint8Array {
  let compressed: Uint8Array | undefined
  return () => {
    compressed ??= compressSync(type, bytes)
    return compressed
  }
}

/** Returns the output of a decompression, or the `kind` of its error if it fails. */
async function outcomeOf(work: () => MaybePromise<Uint8Array>): Promise<DecompressionError['kind'] | Uint8Array> {
  try {
    return await work()
  } catch (error) {
    if (error instanceof DecompressionError) return error.kind
    throw error
  }
}

test('ids and names are each other’s inverse', () => {
  expect(compressionById.map((type) => compressionIds[type])).toEqual([0, 1, 2, 3, 4])
})

describe.each(compressionById)('%s', (type) => {
  test.each([0, 1, 100, 5_000, 16_385, 32_768, 65_536, 65_537, 700_000])('round-trips %i bytes', async (sizeBytes) => {
    const bytes = wordy(sizeBytes)
    const compressed = await compress(type, bytes)
    const compressedSync = compressSync(type, bytes)
    for (const input of [compressed, compressedSync]) {
      expect(Buffer.compare(await decompress(type, input, { limitBytes: LIMIT }), bytes)).toBe(0)
      expect(Buffer.compare(decompressSync(type, input, { limitBytes: LIMIT }), bytes)).toBe(0)
    }
  })

  test('respects the offset and length of a view', async () => {
    const around = wordy(10_000)
    const compressed = await compress(type, around.subarray(100, 5_100))
    const shifted = new Uint8Array(compressed.length + 77)
    shifted.set(compressed, 33)
    const input = shifted.subarray(33, 33 + compressed.length)
    expect(Buffer.compare(decompressSync(type, input, { limitBytes: 5_000 }), around.subarray(100, 5_100))).toBe(0)
  })

  test('round-trips any bytes, and rejects any limit below their length', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(400), fc.nat(299), async (piece, repetitions, missing) => {
        const bytes = new Uint8Array(Buffer.concat(Array.from({ length: repetitions + 1 }, () => piece)))
        const compressed = compressSync(type, bytes)
        expect(Buffer.compare(await decompress(type, compressed, { limitBytes: bytes.length }), bytes)).toBe(0)
        const limitBytes = Math.max(0, bytes.length - 1 - missing)
        if (limitBytes < 1 || limitBytes >= bytes.length) return
        expect(await outcomeOf(() => decompress(type, compressed, { limitBytes }))).toBe('too-large')
        expect(await outcomeOf(() => decompressSync(type, compressed, { limitBytes }))).toBe('too-large')
      }),
      { seed: 2, numRuns: 60 },
    )
  })
})

describe.each(compressionById)('%s in parts', (type) => {
  const content = wordy(3_000_000)
  const compressed = compressSyncOnce(type, content)

  async function joinedParts(bytes: Uint8Array, limitBytes: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = []
    // Copy each part, because the next one may reuse its buffer.
    for await (const part of decompressParts(type, bytes, { limitBytes })) parts.push(part.slice())
    return new Uint8Array(Buffer.concat(parts))
  }

  test('yields the same bytes as a single call, and enforces the limit', async () => {
    expect(Buffer.compare(await joinedParts(compressed(), content.length), content)).toBe(0)
    if (type !== 'none') expect(await joinedParts(compressSync(type, new Uint8Array(0)), 0)).toHaveLength(0)
    expect(await outcomeOf(() => joinedParts(compressed(), content.length - 1))).toBe('too-large')
    // A failed decompression must not block the next one.
    expect(await joinedParts(compressed(), content.length)).toHaveLength(content.length)
  })

  test('detects corruption', async () => {
    if (type === 'none') return
    expect(await outcomeOf(() => joinedParts(compressed().subarray(0, 50_000), content.length))).toBe('corrupt')
  })
})

test("returns promises of the caller's realm, which differs under Jest", async () => {
  const own = runInNewContext('Promise') as PromiseConstructor
  vi.stubGlobal('Promise', own)
  try {
    const compressed = compress('snappy', wordy(700_000))
    expect(compressed).toBeInstanceOf(own)
    await compressed
  } finally {
    vi.unstubAllGlobals()
  }
})

test('linked lz4 blocks can reference data across part boundaries', async () => {
  const sizeBytes = 60_000
  const first = new Uint8Array(sizeBytes).map((_, index) => Math.imul(index, 0x9e3779b1) >>> 24)
  const block = (bytes: Uint8Array, isStored: boolean) => {
    const length = Buffer.alloc(4)
    length.writeUInt32LE(isStored ? bytes.length + 2 ** 31 : bytes.length)
    return Buffer.concat([length, bytes])
  }
  // The block is one copy from 60,000 bytes earlier, followed by the five literal bytes that end it.
  const copied = sizeBytes - 5 - 19
  const copy = Uint8Array.of(
    0x0f,
    0x60,
    0xea,
    ...Array(Math.floor(copied / 255)).fill(255),
    copied % 255,
    0x50,
    1,
    2,
    3,
    4,
    5,
  )
  const blocks = [block(first, true), ...Array.from({ length: 40 }, () => block(copy, false)), Buffer.alloc(4)]
  const frame = new Uint8Array(Buffer.concat([Uint8Array.of(0x04, 0x22, 0x4d, 0x18, 0x40, 0x40, 0xc0), ...blocks]))
  const whole = decompressSync('lz4', frame, { limitBytes: LIMIT })
  expect(whole).toHaveLength(sizeBytes * 41)
  const parts: Uint8Array[] = []
  for await (const part of decompressParts('lz4', frame, { limitBytes: LIMIT })) parts.push(part.slice())
  expect(parts.length).toBeGreaterThan(2)
  expect(Buffer.compare(Buffer.concat(parts), whole)).toBe(0)
})

describe.each(packing)('%s against hostile bytes', (type) => {
  const limitBytes = 1024 * 1024

  test('rejects input that is truncated at any point', { tags: 'slow' }, async () => {
    const compressed = compressSync(type, wordy(3_000))
    for (let length = 0; length < compressed.length; length += length < 40 ? 1 : 13) {
      const cut = compressed.subarray(0, length)
      // A xerial stream is valid if it ends after the header or any chunk, even with a partial chunk length.
      if (type === 'snappy' && length >= 16 && length < 20) continue
      // Empty zstd input is valid and decompresses to nothing.
      if (type === 'zstd' && length === 0) continue
      expect([length, await outcomeOf(() => decompress(type, cut, { limitBytes }))]).toEqual([length, 'corrupt'])
      expect([length, await outcomeOf(() => decompressSync(type, cut, { limitBytes }))]).toEqual([length, 'corrupt'])
    }
  })

  // The large input is decompressed on another thread, for which zstd uses a different library.
  test.each([
    [2_000, 300],
    [400_000, 40],
  ])(
    'returns bounded output or a DecompressionError for %i corrupted bytes',
    { tags: 'slow' },
    async (sizeBytes, numRuns) => {
      const compressed = compressSync(type, wordy(sizeBytes))
      await fc.assert(
        fc.property(
          fc.array(fc.tuple(fc.nat(compressed.length - 1), fc.nat(255)), { minLength: 1, maxLength: 4 }),
          async (damage) => {
            const damaged = Uint8Array.from(compressed)
            for (const [position, value] of damage) damaged[position] = value
            for (const work of [decompress, decompressSync]) {
              const outcome = await outcomeOf(() => work(type, damaged, { limitBytes }))
              if (outcome instanceof Uint8Array) expect(outcome.length).toBeLessThanOrEqual(limitBytes)
            }
          },
        ),
        { seed: 3, numRuns },
      )
    },
  )

  test('returns bounded output or a DecompressionError for random input, with and without a valid header', async () => {
    const beginning = compressSync(type, new Uint8Array(0))
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(beginning.length), async (noise, kept) => {
        const bytes = new Uint8Array([...beginning.subarray(0, kept), ...noise])
        for (const work of [decompress, decompressSync]) {
          const outcome = await outcomeOf(() => work(type, bytes, { limitBytes }))
          if (outcome instanceof Uint8Array) expect(outcome.length).toBeLessThanOrEqual(limitBytes)
        }
      }),
      { seed: 4, numRuns: 300 },
    )
  })

  test('rejects a small input that expands to 16 MB', async () => {
    const bomb = compressSync(type, new Uint8Array(16 * 1024 * 1024))
    expect(await outcomeOf(() => decompress(type, bomb, { limitBytes }))).toBe('too-large')
    expect(await outcomeOf(() => decompressSync(type, bomb, { limitBytes }))).toBe('too-large')
  })
})

describe('levels', () => {
  const levels: Partial<Record<CompressionType, readonly [number, number]>> = { gzip: [1, 9], zstd: [1, 19] }

  test.each(Object.entries(levels) as [CompressionType, [number, number]][])(
    'a higher level of %s compresses better',
    { tags: 'slow' },
    async (type, [low, high]) => {
      const bytes = wordy(200_000)
      const [fast, small] = [await compress(type, bytes, { level: low }), await compress(type, bytes, { level: high })]
      expect(small.length).toBeLessThan(fast.length)
      expect(compressSync(type, bytes, { level: high }).length).toBeLessThan(
        compressSync(type, bytes, { level: low }).length,
      )
    },
  )

  test.each(['snappy', 'lz4'] as const)('%s ignores the level', (type) => {
    expect(compressSync(type, wordy(1_000), { level: 9 })).toEqual(compressSync(type, wordy(1_000)))
  })
})

import { describe, expect, test } from 'vitest'
import { DecompressionError } from './decompression-error.ts'
import { zstd } from './zstd.ts'
import { boundZstd } from './zstd-frame.ts'

const hex = (...parts: string[]) => new Uint8Array(Buffer.from(parts.join(''), 'hex'))
const streamed = '28b52ffd0058'

/** Builds a frame of `count` run-length blocks, each of which expands from four bytes to 128 KiB. */
function bombOf(count: number): Uint8Array {
  const blocks: string[] = []
  for (let index = 0; index < count; index += 1) blocks.push(index === count - 1 ? '03001061' : '02001061')
  return hex(streamed, ...blocks)
}

async function kindOf(work: () => Uint8Array | Promise<Uint8Array>): Promise<string> {
  try {
    return `${(await work()).length} bytes`
  } catch (error) {
    if (error instanceof DecompressionError) return error.kind
    throw error
  }
}

test('empty input decompresses to nothing', async () => {
  const options = { limitBytes: 0 }
  expect([zstd.decompressSync(hex(), options), await zstd.decompress(hex(), options)]).toEqual([hex(), hex()])
})

describe('16 KB that expand to 512 MB', () => {
  test('are rejected without allocating the output', async () => {
    const bomb = bombOf(4_096)
    expect(bomb.length).toBe(16_390)
    const limitBytes = 100 * 1024 * 1024
    const before = process.memoryUsage()
    expect(await kindOf(() => zstd.decompress(bomb, { limitBytes }))).toBe('too-large')
    expect(await kindOf(() => zstd.decompressSync(bomb, { limitBytes }))).toBe('too-large')
    const after = process.memoryUsage()
    expect(after.rss - before.rss).toBeLessThan(limitBytes / 2)
  })

  test('decompress if the limit allows', async () => {
    const small = bombOf(16)
    expect(await kindOf(() => zstd.decompress(small, { limitBytes: 16 * 131_072 }))).toBe('2097152 bytes')
    expect(await kindOf(() => zstd.decompressSync(small, { limitBytes: 16 * 131_072 }))).toBe('2097152 bytes')
  })
})

describe('if the headers do not determine the size', () => {
  // These frames declare no content size, and their compressed blocks are not full. The upper bound from the headers
  // therefore exceeds the limit, but the real content does not.
  const content = new TextEncoder().encode('to and fro and to and fro and '.repeat(20))
  const one = streamedFrameOf(content)
  const frames = new Uint8Array(Buffer.concat(Array.from({ length: 12 }, () => one)))
  const sizeBytes = content.length * 12

  test('the limit is still exact', async () => {
    expect(boundZstd(frames).most).toBeGreaterThan(sizeBytes)
    for (const work of [zstd.decompress, zstd.decompressSync]) {
      expect(await kindOf(() => work(frames, { limitBytes: sizeBytes }))).toBe(`${sizeBytes} bytes`)
      expect(await kindOf(() => work(frames, { limitBytes: sizeBytes - 1 }))).toBe('too-large')
      expect(await kindOf(() => work(frames, { limitBytes: content.length * 3 }))).toBe('too-large')
    }
  })

  test('concatenated frames decompress to concatenated content', async () => {
    const expected = Buffer.concat(Array.from({ length: 12 }, () => content))
    const limitBytes = 10_000_000
    expect(Buffer.compare(await zstd.decompress(frames, { limitBytes }), expected)).toBe(0)
    expect(Buffer.compare(zstd.decompressSync(frames, { limitBytes }), expected)).toBe(0)
  })
})

test('round-trips content with a ratio of 300 and no content size', async () => {
  const content = new TextEncoder().encode('to and fro and '.repeat(400_000))
  const frame = streamedFrameOf(content)
  expect(Buffer.compare(await zstd.decompress(frame, { limitBytes: content.length }), content)).toBe(0)
  expect(Buffer.compare(zstd.decompressSync(frame, { limitBytes: content.length }), content)).toBe(0)
  expect(await kindOf(() => zstd.decompressSync(frame, { limitBytes: content.length - 1 }))).toBe('too-large')
})

test('handles small input synchronously and large input asynchronously', () => {
  const [small, large] = [new Uint8Array(1_000), new Uint8Array(1_000_000)]
  const compressed = zstd.compress(small, {})
  expect(compressed).toBeInstanceOf(Uint8Array)
  expect(zstd.decompress(compressed as Uint8Array, { limitBytes: 1_000 })).toBeInstanceOf(Uint8Array)
  const later = zstd.compress(large, {})
  expect(later).toBeInstanceOf(Promise)
  expect(zstd.decompress(zstd.compressSync(large, {}), { limitBytes: 1_000_000 })).toBeInstanceOf(Promise)
  return later
})

/**
 * Compresses `content` into one zstd frame whose header has a window size instead of the content size, as a streaming
 * compressor writes it.
 */
function streamedFrameOf(content: Uint8Array): Uint8Array {
  const frame = zstd.compressSync(content, {})
  const descriptor = frame[4]!
  const contentSizeBytes = [(descriptor & 0x20) === 0 ? 0 : 1, 2, 4, 8][descriptor >>> 6]!
  const blocksStart = 5 + ((descriptor & 0x20) === 0 ? 1 : 0) + contentSizeBytes
  // The new frame header keeps the checksum flag and declares an 8 MiB window, which is enough for every compression
  // level in these tests.
  return new Uint8Array([...frame.subarray(0, 4), descriptor & 0x04, 0x68, ...frame.subarray(blocksStart)])
}

test('decompresses large content in several frames on another thread', async () => {
  const parts = ['tide ', 'time '].map((word) => new TextEncoder().encode(word.repeat(100_000)))
  const skippable = hex('502a4d18', '02000000', '0000')
  const frames = Buffer.concat([zstd.compressSync(parts[0]!, {}), skippable, streamedFrameOf(parts[1]!)])
  const content = zstd.decompress(frames, { limitBytes: 2_000_000 })
  expect(content).toBeInstanceOf(Promise)
  expect(Buffer.compare(await content, Buffer.concat(parts))).toBe(0)
  frames.fill(0xff, frames.length - 3)
  expect(await kindOf(() => zstd.decompress(frames, { limitBytes: 2_000_000 }))).toBe('corrupt')
})

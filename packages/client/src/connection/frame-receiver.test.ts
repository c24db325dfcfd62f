import { MemoryPool } from '@ottla/platform'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { FrameLengthError } from './frame-assembler.ts'
import { FrameReceiver } from './frame-receiver.ts'

function framed(...frames: Uint8Array[]): Uint8Array {
  const parts: Uint8Array[] = []
  for (const frame of frames) {
    const prefix = Buffer.alloc(4)
    prefix.writeInt32BE(frame.length)
    parts.push(prefix, frame)
  }
  return Buffer.concat(parts)
}

function makeAssembler(frameBytesMax: number, scratchBytes = 64 * 1024) {
  const scratch = new Uint8Array(scratchBytes)
  const pool = new MemoryPool(10_000_000)
  return { assembler: new FrameReceiver({ frameBytesMax, scratch, pool }), scratch, pool }
}

/** Writes bytes into the receiver's memory as a socket would, and returns the frames that they complete. */
function framesOf(assembler: FrameReceiver, bytes: Uint8Array): Uint8Array[] {
  const frames: Uint8Array[] = []
  let position = 0
  while (position < bytes.length) {
    const { memory } = assembler
    const part = bytes.subarray(position, position + memory.length)
    memory.set(part)
    position += part.length
    assembler.push(memory.subarray(0, part.length))
    for (let frame = assembler.next(); frame !== undefined; frame = assembler.next()) frames.push(frame)
  }
  return frames
}

function textsOf(frames: readonly Uint8Array[]): string[] {
  return frames.map((frame) => Buffer.from(frame).toString())
}

describe('FrameReceiver', () => {
  it('copies small frames out of the scratch buffer, into a small slab', () => {
    const { assembler, scratch } = makeAssembler(100)
    const frames = framesOf(assembler, framed(Buffer.from('one'), Buffer.alloc(0), Buffer.from('three')))
    scratch.fill(0)
    expect(textsOf(frames)).toEqual(['one', '', 'three'])
    expect(frames[0]!.buffer.byteLength).toBeLessThanOrEqual(8_192)
    expect(assembler.isInsideFrame).toBe(false)
    expect(assembler.heldBytes).toBe(0)
  })

  it('receives a large frame directly into its final buffer', () => {
    const { assembler, scratch, pool } = makeAssembler(1_000_000)
    const frame = Buffer.alloc(900_000, 'x')
    const bytes = framed(frame)
    expect(framesOf(assembler, bytes.subarray(0, scratch.length))).toEqual([])
    const { memory } = assembler
    expect(memory.buffer).not.toBe(scratch.buffer)
    expect(memory).toHaveLength(bytes.length - scratch.length)
    const [got] = framesOf(assembler, bytes.subarray(scratch.length))
    expect(got!.buffer).toBe(memory.buffer)
    expect(frame.equals(got!)).toBe(true)
    expect(assembler.memory).toBe(scratch)
    expect(pool.freeBytes).toBe(0)
  })

  it('reassembles frames however the chunks are split', async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 60_000 }), { minLength: 1, maxLength: 5 })
    const cuts = fc.array(fc.oneof(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 70_000 })), {
      minLength: 1,
      maxLength: 40,
    })
    const scratchBytes = fc.constantFrom(1, 3, 100, 5_000, 64 * 1024)
    await fc.assert(
      fc.property(sizes, cuts, scratchBytes, (frameSizes, cutSizes, scratchSize) => {
        const frames = frameSizes.map((size, index) => Buffer.alloc(size, index + 1))
        const bytes = framed(...frames)
        const { assembler, scratch } = makeAssembler(100_000, scratchSize)
        const got: Uint8Array[] = []
        let position = 0
        for (let index = 0; position < bytes.length; index += 1) {
          const size = cutSizes[index % cutSizes.length]!
          got.push(...framesOf(assembler, bytes.subarray(position, position + size)))
          position += size
        }
        scratch.fill(0)
        expect(got.length).toBe(frames.length)
        for (const [index, frame] of frames.entries()) expect(frame.equals(got[index]!)).toBe(true)
        expect(assembler.heldBytes).toBe(0)
      }),
      { numRuns: 60 },
    )
  })

  it('allocates in proportion to the bytes received, not to the announced length', () => {
    const { assembler } = makeAssembler(2 ** 31 - 1)
    const prefix = Buffer.alloc(4)
    prefix.writeInt32BE(2 ** 31 - 1)
    expect(framesOf(assembler, prefix)).toEqual([])
    expect(assembler.heldBytes).toBe(4)
    expect(assembler.announcedBytes).toBe(2 ** 31 - 1)
    for (let heldBytes = 100; heldBytes < 10_000_000; heldBytes *= 10) {
      expect(framesOf(assembler, Buffer.alloc(heldBytes + 4 - assembler.heldBytes))).toEqual([])
      expect(assembler.heldBytes).toBe(heldBytes + 4)
      expect(assembler.memory.buffer.byteLength).toBeLessThan(heldBytes * 20 + 4096)
    }
  })

  it('allocates up to trustedBytes at once', () => {
    const { scratch, pool } = makeAssembler(1)
    const assembler = new FrameReceiver({ frameBytesMax: 2 ** 31 - 1, scratch, pool, trustedBytes: 2_000_000 })
    const [frame] = framesOf(assembler, framed(Buffer.alloc(1_900_000, 'x')))
    expect(frame).toHaveLength(1_900_000)
    expect(pool.freeBytes).toBe(0)
    const endless = Buffer.alloc(8)
    endless.writeInt32BE(2 ** 31 - 1)
    framesOf(assembler, endless)
    expect(assembler.memory.buffer.byteLength).toBeLessThan(2_300_000)
  })

  it('returns the buffer of a partial frame to the pool once on close', () => {
    const { assembler, pool } = makeAssembler(1_000_000)
    framesOf(assembler, framed(Buffer.alloc(900_000)).subarray(0, 100_000))
    expect(pool.freeBytes).toBe(0)
    assembler.close()
    expect(pool.freeBytes).toBeGreaterThanOrEqual(900_000)
    expect(assembler.heldBytes).toBe(0)
    assembler.close()
  })

  it('rejects negative lengths and lengths above the limit', () => {
    for (const length of [-1, 101, 0x7fffffff, -0x80000000]) {
      const { assembler } = makeAssembler(100)
      const prefix = Buffer.alloc(4)
      prefix.writeInt32BE(length)
      assembler.push(prefix)
      expect(() => assembler.next()).toThrow(FrameLengthError)
    }
  })
})

it('copies a complete frame into pooled memory if the pool handles that size', () => {
  const pool = new MemoryPool(1_000_000, 12_000)
  const receiver = new FrameReceiver({ frameBytesMax: 100_000, scratch: new Uint8Array(65_536), pool })
  const [first] = framesOf(receiver, framed(Buffer.alloc(16_000, 'a')))
  pool.give(first!)
  const frames = framesOf(receiver, framed(Buffer.alloc(15_900, 'b'), Buffer.alloc(15_900, 'c')))
  expect(frames.map(({ buffer }) => buffer === first!.buffer)).toEqual([true, false])
  expect(textsOf(frames)).toEqual(['b'.repeat(15_900), 'c'.repeat(15_900)])
})

it.each([1_100_000, 5_000_000, 17_000_000])('copies less than a tenth of a frame of %d bytes', (sizeBytes) => {
  const { assembler, pool } = makeAssembler(sizeBytes)
  const give = vi.spyOn(pool, 'give')
  expect(framesOf(assembler, framed(new Uint8Array(sizeBytes))).map(({ length }) => length)).toEqual([sizeBytes])
  const copiedBytes = give.mock.calls.reduce((sum, [outgrown]) => sum + outgrown.length, 0)
  expect(copiedBytes).toBeLessThan(sizeBytes / 10)
})

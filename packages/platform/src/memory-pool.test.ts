import { describe, expect, it } from 'vitest'
import { AssertionError } from './assert.ts'
import { HeldBytes, MemoryPool, SharedMemory } from './memory-pool.ts'

const KB = 1024

describe('MemoryPool', () => {
  it('reuses a returned buffer for a request of similar size', () => {
    const pool = new MemoryPool(1_000_000)
    const first = pool.take(99 * KB)
    expect(first.length).toBeGreaterThanOrEqual(99 * KB)
    expect(first.length).toBeLessThan(99 * KB * 1.125)
    pool.give(first.subarray(10, 20))
    expect(pool.freeBytes).toBe(first.length)
    const second = pool.take(98 * KB)
    expect(second.buffer).toBe(first.buffer)
    expect(second.length).toBe(first.length)
    expect(second.byteOffset).toBe(0)
    expect(pool.freeBytes).toBe(0)
    expect(pool.take(98 * KB).buffer).not.toBe(first.buffer)
  })

  it('reuses a very large buffer for a request of at least half its size', () => {
    const pool = new MemoryPool(32_000 * KB)
    const large = pool.take(16_000 * KB)
    pool.give(large)
    expect(pool.take(7_000 * KB).buffer === large.buffer).toBe(false)
    expect(pool.take(9_000 * KB).buffer === large.buffer).toBe(true)
    expect(pool.freeBytes).toBe(0)
  })

  it('leaves small buffers and foreign buffers to the garbage collector', () => {
    const pool = new MemoryPool(1_000_000)
    expect(pool.take(100)).toHaveLength(100)
    pool.give(pool.take(100))
    pool.give(new Uint8Array(100_001))
    pool.give(pool.take(2_000_000))
    expect(pool.freeBytes).toBe(0)
  })

  it('keeps the most recently returned buffers when it is full', () => {
    const pool = new MemoryPool(300 * KB)
    const pieces = [0, 1, 2, 3].map(() => pool.take(100 * KB))
    for (const piece of pieces) pool.give(piece)
    expect(pool.freeBytes).toBeLessThanOrEqual(300 * KB)
    expect(pool.take(100 * KB).buffer).toBe(pieces[3]!.buffer)
    expect(pool.take(100 * KB).buffer).toBe(pieces[2]!.buffer)
    expect(pieces.map(({ buffer }) => buffer)).not.toContain(pool.take(100 * KB).buffer)
  })

  it('frees buffers that were unused between two trims', () => {
    const pool = new MemoryPool(1_000_000)
    const pieces = [0, 1, 2].map(() => pool.take(100 * KB))
    for (const piece of pieces) pool.give(piece)
    const sizeBytes = pieces[0]!.length
    pool.trim()
    expect(pool.freeBytes).toBe(3 * sizeBytes)
    pool.give(pool.take(100 * KB))
    pool.trim()
    expect(pool.freeBytes).toBe(sizeBytes)
    pool.trim()
    expect(pool.freeBytes).toBe(0)
  })

  it('frees evicted buffers immediately, without waiting for the garbage collector', () => {
    const pool = new MemoryPool(300 * KB)
    const tooLarge = pool.take(400 * KB)
    pool.give(tooLarge)
    expect(tooLarge.length).toBe(0)
    const pieces = [0, 1, 2, 3].map(() => pool.take(100 * KB))
    for (const piece of pieces) pool.give(piece)
    expect(pieces.map(({ length }) => length > 0)).toEqual([false, false, true, true])
    pool.trim()
    pool.trim()
    expect(pieces.map(({ length }) => length)).toEqual([0, 0, 0, 0])
  })

  it('cuts small slices from slabs, which never overlap and never enter the pool', () => {
    const pool = new MemoryPool(1_000_000, KB)
    const slices = Array.from({ length: 200 }, (_, index) => pool.takeSlice((index * 41) % 2_049).fill(index))
    for (const [index, slice] of slices.entries()) {
      expect(slice).toEqual(new Uint8Array((index * 41) % 2_049).fill(index))
      pool.give(slice)
    }
    expect(new Set(slices.map(({ buffer }) => buffer)).size).toBeLessThan(40)
    expect(pool.freeBytes).toBe(0)
  })

  it('throws if a buffer is returned twice', () => {
    const pool = new MemoryPool(1_000_000)
    const piece = pool.take(100 * KB)
    pool.give(piece)
    expect(() => pool.give(piece)).toThrow(AssertionError)
  })
})

describe('SharedMemory', () => {
  it('returns to the pool when the last reference is released', () => {
    const pool = new MemoryPool(1_000_000)
    const memory = pool.take(100 * KB)
    const shared = new SharedMemory(pool, memory.subarray(5), 2)
    expect(shared.holds(memory.subarray(7))).toBe(true)
    expect(shared.holds(new Uint8Array(7))).toBe(false)
    shared.release()
    expect(shared.share()).toBe(shared)
    shared.release()
    expect(pool.freeBytes).toBe(0)
    shared.release()
    expect(pool.freeBytes).toBe(memory.length)
    expect(() => shared.release()).toThrow(AssertionError)
  })
})

describe('HeldBytes', () => {
  it('keeps its size after release, but no longer exposes its bytes', () => {
    const pool = new MemoryPool(0)
    const memory = pool.take(100 * KB)
    const held = new HeldBytes(memory.subarray(5, 15), new SharedMemory(pool, memory, 1))
    expect(held.bytes.byteOffset).toBe(5)
    const reader = held.share()!
    held.letGo()
    expect(memory.length).toBeGreaterThan(0)
    reader.release()
    expect(memory.length).toBe(0)
    expect([held.sizeBytes, held.memoryBytes >= 100 * KB]).toEqual([10, true])
    expect(() => held.bytes).toThrow(AssertionError)
    expect(() => held.share()).toThrow(AssertionError)
    expect(() => held.letGo()).toThrow(AssertionError)
  })
})

import { HeldBytes, MemoryPool, SharedMemory } from '@ottla/platform'
import { BatchView } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import { joined, testBatch } from '../testing/test-logs.ts'
import { batchesWithin, RecentBatches, RecentBytes } from './recent-batches.ts'

/** Batches with values of this size are too large for the cache to copy them. */
const valueBytes = 1_100

/** A chunk of `count` batches of two records each, from `baseOffset` on. */
function chunk(baseOffset: number, count = 1): [HeldBytes, number, number] {
  const batches = Array.from({ length: count }, (_, index) =>
    testBatch(2, { baseOffset: baseOffset + index * 2, valueBytes }),
  )
  return [new HeldBytes(joined(batches), undefined), baseOffset, baseOffset + count * 2 - 1]
}

const batchBytes = testBatch(2, { valueBytes }).length
const costOf = (count: number) => count * batchBytes + 300

function offsets(chunks: readonly Uint8Array[] | undefined): number[] {
  const found: number[] = []
  for (const bytes of chunks ?? []) {
    for (let at = 0; at < bytes.length; at += batchBytes) found.push(new BatchView(bytes, at).baseOffset)
  }
  return found
}

describe('reading', () => {
  const recent = new RecentBatches(new RecentBytes(1e6, 1e6))
  for (const from of [10, 16, 22]) recent.add(...chunk(from, 3))

  test.each([
    ['all of it', 10, 28, 1e6, true, [10, 12, 14, 16, 18, 20, 22, 24, 26]],
    ['from inside a batch', 13, 28, 1e6, true, [12, 14, 16, 18, 20, 22, 24, 26]],
    ['up to an end inside a chunk', 10, 20, 1e6, true, [10, 12, 14, 16, 18]],
    ['as many bytes as wanted', 10, 28, batchBytes * 4, true, [10, 12, 14, 16]],
    ['one batch in any case', 15, 28, 0, true, [14]],
    ['or none', 15, 28, batchBytes - 1, false, []],
    ['nothing at the end', 28, 28, 1e6, true, []],
  ] as const)('%s', (_, offset, endOffset, maxBytes, minOneBatch, expected) => {
    const found = recent.read(offset, endOffset, maxBytes, minOneBatch)!
    expect(offsets(found.chunks)).toEqual(expected)
    expect(found.sizeBytes).toBe(expected.length * batchBytes)
  })

  test('returns undefined for offsets that are not cached', () => {
    expect(recent.read(9, 28, 1e6, true)).toBeUndefined()
    expect(new RecentBatches(new RecentBytes(1e6, 1e6)).read(0, 1, 1, true)).toBeUndefined()
  })

  test('returns whole chunks without copying', () => {
    const [records, first, last] = chunk(28)
    recent.add(records, first, last)
    expect(recent.read(28, 30, 1e6, true)!.chunks[0]).toBe(records.bytes)
  })
})

test('a log stops caching when an unread batch is evicted, and starts again after a read', () => {
  const budget = new RecentBytes(1e6, 2 * costOf(1))
  const recent = new RecentBatches(budget)
  for (const from of [0, 2, 4, 6, 8]) recent.add(...chunk(from))
  expect([recent.isCaching, budget.heldBytes]).toEqual([false, 0])
  expect(recent.read(8, 10, 1e6, true)).toBeUndefined()
  for (const from of [10, 12, 14, 16]) {
    recent.noteReader()
    recent.add(...chunk(from))
    expect(offsets(recent.read(from, from + 2, 1e6, true)?.chunks)).toEqual([from])
  }
})

describe('the memory budget', () => {
  test("evicts a log's oldest chunk at the per-log limit", () => {
    const budget = new RecentBytes(1e6, costOf(1) * 3)
    const recent = new RecentBatches(budget)
    for (let offset = 0; offset < 20; offset += 2) {
      recent.noteReader()
      recent.add(...chunk(offset))
    }
    expect(recent.startOffset).toBe(14)
    expect(budget.heldBytes).toBe(costOf(1) * 3)
  })

  test('evicts the oldest chunk of any log at the global limit', () => {
    const budget = new RecentBytes(costOf(1) * 4, 1e6)
    const [left, right] = [new RecentBatches(budget), new RecentBatches(budget)]
    left.add(...chunk(0))
    right.add(...chunk(0))
    left.add(...chunk(2))
    right.add(...chunk(2))
    right.add(...chunk(4))
    expect([left.startOffset, right.startOffset]).toEqual([2, 0])
    right.add(...chunk(6))
    expect([left.startOffset, right.startOffset]).toEqual([2, 2])
    left.clear()
    right.clear()
    expect(budget.heldBytes).toBe(0)
  })

  test('clears the cache if a chunk is too large, so that there is no gap', () => {
    const recent = new RecentBatches(new RecentBytes(1e6, costOf(2)))
    recent.add(...chunk(0))
    recent.add(...chunk(2, 3))
    recent.add(...chunk(8))
    expect(recent.startOffset).toBe(8)
  })

  test('caches nothing if it is zero', () => {
    const recent = new RecentBatches(new RecentBytes(0, 0))
    recent.add(...chunk(0))
    expect(recent.startOffset).toBe(Number.POSITIVE_INFINITY)
  })

  test('keeps the cache consistent through many evictions', () => {
    const recent = new RecentBatches(new RecentBytes(costOf(1) * 100, 1e6))
    for (let offset = 0; offset < 2_000; offset += 2) {
      recent.add(...chunk(offset))
      recent.noteReader()
      const oldest = Math.max(0, offset - 198)
      expect(recent.startOffset).toBe(oldest)
      expect(offsets(recent.read(oldest + 1, offset + 2, 1e6, true)!.chunks).length).toBe((offset - oldest) / 2 + 1)
    }
  })
})

describe('small writes', () => {
  const small = (offset: number) => testBatch(1, { baseOffset: offset, valueBytes: 50 + (offset % 7) * 90 })
  const add = (recent: RecentBatches, offset: number) => {
    const bytes = small(offset)
    recent.add(new HeldBytes(bytes, undefined), offset, offset)
    bytes.fill(0)
  }

  test('are copied into a few entries, and can be read from any offset', () => {
    const budget = new RecentBytes(1e6, 1e6)
    const recent = new RecentBatches(budget)
    for (let offset = 0; offset < 200; offset += 1) add(recent, offset)
    const expected = Array.from({ length: 200 }, (_, offset) => small(offset))
    for (const from of [0, 1, 57, 199]) {
      const found = recent.read(from, 200, 1e6, true)!
      expect(Buffer.concat(found.chunks).equals(Buffer.concat(expected.slice(from)))).toBe(true)
      expect(found.chunks.length).toBeLessThan(20)
    }
    expect(budget.heldBytes).toBeLessThan(1.25 * Buffer.concat(expected).length)
  })

  test('do not change what a reader already has', () => {
    const recent = new RecentBatches(new RecentBytes(1e6, 1e6))
    const reads = Array.from({ length: 50 }, (_, offset) => {
      add(recent, offset)
      return recent.read(offset, offset + 1, 1e6, true)!
    })
    for (const [offset, { chunks }] of reads.entries()) expect(joined([...chunks])).toEqual(small(offset))
  })

  test('take no spare room in a log that was written once', () => {
    const budget = new RecentBytes(1e6, 1e6)
    add(new RecentBatches(budget), 0)
    expect(budget.heldBytes).toBe(small(0).length + 300)
  })
})

test('ignores a trailing partial batch', () => {
  const [{ bytes }] = chunk(0, 3)
  const within = { offset: 2, endOffset: 100, maxBytes: 1e6, minOneBatch: true }
  const found = batchesWithin(bytes.subarray(0, bytes.length - 1), within)
  expect(found).toMatchObject({ position: batchBytes, sizeBytes: batchBytes, nextOffset: 4 })
  expect(batchesWithin(bytes, { ...within, offset: 50 }).sizeBytes).toBe(0)
})

describe('pooled memory', () => {
  const memoryOf = (pool: MemoryPool) => {
    const memory = pool.take(70_000)
    const [{ bytes }, first, last] = chunk(0)
    memory.set(bytes)
    const shared = new SharedMemory(pool, memory, 1)
    return { records: new HeldBytes(memory.subarray(0, bytes.length), shared), first, last, shared }
  }

  test('is released when a chunk is evicted', () => {
    const pool = new MemoryPool(1e6)
    const recent = new RecentBatches(new RecentBytes(1e6, 1e6))
    const { records, first, last } = memoryOf(pool)
    recent.add(records, first, last)
    expect(pool.freeBytes).toBe(0)
    recent.clear()
    expect(pool.freeBytes).toBeGreaterThan(0)
  })

  test('is released immediately if a chunk is too large to cache', () => {
    const pool = new MemoryPool(1e6)
    const { records, first, last } = memoryOf(pool)
    new RecentBatches(new RecentBytes(1e6, 1000)).add(records, first, last)
    expect(pool.freeBytes).toBeGreaterThan(0)
  })

  test('is not reused until the last reader releases it', () => {
    const pool = new MemoryPool(1e6)
    const recent = new RecentBatches(new RecentBytes(1e6, 1e6))
    const { records, first, last, shared } = memoryOf(pool)
    recent.add(records, first, last)
    const whole = recent.read(0, 2, 1e6, true)!
    const none = recent.read(2, 2, 1e6, true)!
    expect(whole.memory).toEqual([shared])
    expect(none.memory).toEqual([])
    recent.clear()
    expect(pool.freeBytes).toBe(0)
    for (const memory of whole.memory) memory.release()
    expect(pool.freeBytes).toBeGreaterThan(0)
  })
})

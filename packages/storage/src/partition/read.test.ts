import { AssertionError, MemoryPool, SharedMemory } from '@ottla/platform'
import { expect, test } from 'vitest'
import { ReadResult } from './read.ts'

const offsets = { highWatermark: 5, lastStableOffset: 5, logStartOffset: 0, logEndOffset: 6 }

test('chunks are accessible until they are released, and the size remains accessible', () => {
  const pool = new MemoryPool(1e6)
  const memory = pool.take(100_000)
  const chunks = [memory.subarray(0, 10)]
  const read = new ReadResult(offsets, { chunks, sizeBytes: 10, memory: [new SharedMemory(pool, memory, 1)] })
  expect(read.chunks).toBe(chunks)
  expect(pool.freeBytes).toBe(0)
  read.release()
  expect(pool.freeBytes).toBeGreaterThan(0)
  expect(read.sizeBytes).toBe(10)
  expect(() => read.chunks).toThrow(AssertionError)
  expect(() => read.release()).toThrow(AssertionError)
})

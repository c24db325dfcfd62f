import { expect, it, vi } from 'vitest'
import { ResponseMemory } from './response-memory.ts'

const holderOf = (peer: string) => ({ peer, evict: vi.fn() })

it('grants less as memory runs out but never zero, and the full amount to a follower', () => {
  const memory = new ResponseMemory(1_000_000)
  expect([1, 2, 3, 4, 5].map(() => memory.grant(400_000))).toEqual([400_000, 300_000, 150_000, 75_000, 65_536])
  expect(memory.grant(400_000, true)).toBe(400_000)
  memory.releaseWhole(memory.usedBytes)
  expect(memory.grant(400_000)).toBe(400_000)
})

it('withholds records only from the peer that has exhausted the memory, and closes no consumer', () => {
  const memory = new ResponseMemory(1_000_000)
  const slow = [1, 2, 3].map(() => holderOf('slow'))
  for (const holder of slow) memory.take(holder, 900_100, 900_000)
  expect([holderOf('slow'), holderOf('other')].map((holder) => memory.recordBytesFor(holder))).toEqual([0, 65_536])
  expect(slow.flatMap(({ evict }) => evict.mock.calls)).toEqual([])
  for (const holder of slow) memory.leave(holder)
  expect([memory.usedBytes, memory.recordBytesFor(holderOf('slow'))]).toEqual([0, 500_000])
})

it('closes the largest holder when responses without records exhaust it', () => {
  const memory = new ResponseMemory(1_000)
  const [consumer, large, small] = [holderOf('a'), holderOf('b'), holderOf('c')]
  memory.take(consumer, 5_000, 4_990)
  memory.take(large, 1_500, 0)
  memory.take(small, 600, 0)
  expect([consumer, large, small].map(({ evict }) => evict.mock.calls.length)).toEqual([0, 1, 0])
  memory.release(large, 1_500, 0)
  expect(memory.usedBytes).toBe(5_600)
})

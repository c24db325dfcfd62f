// @ts-nocheck

import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { LoadingCache } from './loading-cache.ts'

function setUp(capacity = 10) {
  const world = new World(1)
  const dropped = []
  const cache = new LoadingCache(
    world.node('broker').platform.clock,
    { capacity, retentionMs: 60_000, timeoutMs: 100 },
    (value) => dropped.push(value),
  )
  return {
    world,
    cache,
    dropped,
    put: (key, weight) => cache.get(key, weight, async () => key),
    keys: () => [...'abcd'].filter((key) => cache.has(key)).join(''),
  }
}

it('evicts the least recently used entries, but keeps a single one that is too large', async () => {
  const { world, cache, put, keys, dropped } = setUp()
  for (const key of 'aba') await put(key, 5)
  await put('c', () => 5)
  expect([keys(), cache.weight]).toEqual(['ac', 10])
  await put('d', 11)
  await world.advance(1)
  expect([keys(), dropped]).toEqual(['d', ['b', 'a', 'c']])
})

it('drops unused entries without any further call', async () => {
  const { world, put, keys } = setUp()
  await put('a', 1)
  await world.advance(30_000)
  await put('b', 1)
  await world.advance(31_000)
  expect(keys()).toBe('b')
  await world.advance(60_000)
  expect(keys()).toBe('')
})

it('makes room only from entries that were read, or that nobody has come for', async () => {
  const { world, cache, put, keys } = setUp()
  for (const key of 'abc') await put(key, 3)
  await world.advance(9_000)
  expect([cache.makeRoom(1), cache.makeRoom(2)]).toEqual([true, false])
  for (const key of 'bcd') cache.release(key)
  expect([cache.makeRoom(4), keys()]).toEqual([true, 'ac'])
  await world.advance(2_000)
  expect([cache.makeRoom(10), keys()]).toEqual([true, ''])
})

it('aborts a slow load, and does not let a deleted load affect its successor', async () => {
  const { world, cache, put, keys } = setUp()
  const signals = []
  const load = (delayMs) => (signal) => {
    signals.push(signal)
    return world.sleep(delayMs)
  }
  const loads = Promise.allSettled([
    cache.get('a', 1, load(200)),
    cache.get('ab', () => 4, load(50)),
    cache.get('c', 1, load(200)),
    put('d', 1),
  ])
  cache.deletePrefix('a')
  await put('a', 2)
  await world.advance(300)
  expect((await loads)[0].reason.kind).toBe('unavailable')
  expect([keys(), cache.weight, signals.map(({ aborted }) => aborted)]).toEqual(['ad', 3, [true, false, true]])
})

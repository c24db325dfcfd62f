import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { timeAt, timeBytes, windowRowKey } from '../time-key.ts'
import { ExpiringRows } from './expiring-rows.ts'
import { MemoryRows, TOMBSTONE } from './memory-rows.ts'
import { RowCache } from './row-cache.ts'
import { fromRowKey, isInRange, toRowKey } from './rows.ts'

test.each(['abc', 'abcdefgh'])("a window of %s has the bytes of Kafka's key", (key) => {
  const bytes = Buffer.concat([Buffer.from(key), Buffer.from('001a9bacbdcedfe1718293a4', 'hex')])
  expect(fromRowKey(windowRowKey(toRowKey(Buffer.from(key)), 0x1a9bacbdcedfe1, 0x718293a4))).toEqual(bytes)
})

test.each([100, 5000, 70_000])('overwritten and deleted values of %i bytes give their memory back', (size) => {
  const rows = new MemoryRows()
  rows.set('kept', Buffer.alloc(size, 7))
  expect(rows.memoryBytes).toBeGreaterThan(size)
  expect(rows.memoryBytes).toBeLessThan(size + 1000)
  rows.set('hidden', TOMBSTONE)
  for (let n = 0; n < 1e6 / size; n++) {
    for (const key of ['same', `${n}`]) rows.set(key, Buffer.alloc(size, n))
    rows.delete(`${n}`)
  }
  expect(rows.memoryBytes).toBeLessThan(400_000 + 4 * size)
  expect(Buffer.alloc(size, 7).equals(rows.get('kept')!)).toBe(true)
  expect(rows.get('hidden')).toBe(TOMBSTONE)
  rows.drop()
  expect([rows.size, rows.memoryBytes, ...rows.range({})]).toEqual([0, 0])
})

test('a cache keeps old and new values through many updates, and counts bytes as Kafka does', () => {
  const rows = new MemoryRows()
  const cache = new RowCache(rows, { cacheHit: 0 }, () => new Uint8Array())
  const record = {
    timestamp: 1,
    headers: [],
    metadata: { topic: 'in', partition: 2, offset: 3 },
    sourceBytes: { key: fromRowKey('k'), value: fromRowKey('value') },
  }
  for (const key of ['a', 'b']) rows.set(key, fromRowKey(`old ${key}`))
  cache.put('big', Buffer.alloc(9), record)
  expect(cache.put('a', fromRowKey('new'), record)).toBe(45 + 'a new in k value'.replaceAll(' ', '').length)
  cache.put('b', null, record)
  for (let n = 0; n < 30; n++) cache.put('big', Buffer.alloc(100_000), record)
  cache.stage()
  const values = ['a', 'b'].flatMap((key) => [cache.getFlushed(key), cache.get(key), rows.get(key)])
  expect(values.map((value) => value && toRowKey(value))).toEqual([
    'old a',
    'new',
    'new',
    'old b',
    undefined,
    undefined,
  ])
  expect(cache.changes().map((change) => [change.key, change.record])).toEqual(
    ['a', 'b', 'big'].map((key) => [key, record]),
  )
})

test.each([false, true])('entries expire by time, also after reopening (with a watermark: %s)', (isLimited) => {
  const { random } = new World(1)
  const retentionMs = 120_000
  const tables = new Map<string, MemoryRows>()
  const expiry = isLimited ? { limit: -1, addStore: () => {} } : undefined
  const timeOf = (key: string) => timeAt(key, 0)
  const reopen = () =>
    new ExpiringRows({
      retentionMs,
      expiry,
      timeOf,
      open: (name) => tables.get(name) ?? tables.set(name, new MemoryRows()).get(name)!,
    })
  const model = new Set<string>()
  let [rows, seen] = [reopen(), -1]
  for (let round = 0; round < 150; round++) {
    const anyTime = () => Math.max(0, 30_000 * ((round >> 2) + random.integer(14) - 5) - random.integer(2))
    const [added, deleted] = [anyTime(), anyTime()]
    if (expiry !== undefined) expiry.limit = 30_000 * (round >> 2)
    rows.set(timeBytes(added), Uint8Array.of(1))
    rows.delete(timeBytes(deleted))
    model.add(timeBytes(added)).delete(timeBytes(deleted))
    seen = Math.max(seen, added)
    if (round % 3 === 0) rows = reopen()

    const cutoff = Math.min(seen, (expiry?.limit ?? Infinity) - 1) - retentionMs
    const live = [...model].filter((key) => timeOf(key) > cutoff).sort()
    expect([...model].sort().filter((key) => rows.get(key))).toEqual(live)
    const range = { from: timeBytes(deleted), to: timeBytes(deleted + 150_000), isReverse: true }
    expect(Array.from(rows.range(range), ([key]) => key).reverse()).toEqual(live.filter((key) => isInRange(key, range)))
    const stored = [...model].filter((key) => Math.floor(timeOf(key) / 60_000) >= Math.floor(cutoff / 60_000))
    expect([...tables.values()].reduce((sum, { size }) => sum + size, 0)).toBe(rows.size)
    expect(rows.size).toBeGreaterThanOrEqual(stored.length)
    // With a watermark, one expired segment may remain. A segment has up to four entries here.
    expect(rows.size).toBeLessThanOrEqual(stored.length + (isLimited ? 4 : 0))
    expect([...tables.values()].filter(({ size }) => size > 0).length).toBeLessThanOrEqual(5)
  }
})

test('rows in memory agree with a Map while they grow, are overwritten and shrink', { tags: 'slow' }, () => {
  const { random } = new World(2)
  const [rows, model] = [new MemoryRows(), new Map<string, string>()]
  const anyKey = () => Array.from({ length: random.integer(12) }, () => random.pick(['\0', 'a', '\xff'])).join('')
  const expectRange = (range: Parameters<typeof isInRange>[1]) => {
    const keys = [...model.keys()].filter((key) => isInRange(key, range)).sort()
    const found = Array.from(rows.range(range), ([key, value]) => key + toRowKey(value))
    expect(range.isReverse ? found.reverse() : found).toEqual(keys.map((key) => key + model.get(key)))
  }
  for (let round = 0; round < 12; round++) {
    for (let step = 0; step < 4000; step++) {
      const key = anyKey()
      const found = rows.get(key)
      expect(found && toRowKey(found)).toBe(model.get(key))
      model.set(key, `${step}`.repeat(random.integer(key.length < 4 ? 400 : 3)))
      rows.set(key, fromRowKey(model.get(key)!))
    }
    for (const key of model.keys()) {
      if (random.integer(10) > (round % 4 === 3 ? 8 : 0)) continue
      model.delete(key)
      rows.delete(key)
    }
    expect(rows.size).toBe(model.size)
    for (const isReverse of [false, true]) {
      expectRange({ isReverse })
      expectRange({ from: anyKey(), to: anyKey(), isReverse })
    }
  }
})

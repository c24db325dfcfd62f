// @ts-nocheck
import { string } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { timestampedKeyValueStore } from './key-value-stores.ts'
import { MemoryRows } from './rows/memory-rows.ts'

/** Opens a cached store, and records all that leaves it. Values above 900 cannot be retained. */
function open(retains) {
  const seen = []
  const calls = { serialize: 0 }
  const text = { serialize: (value) => String(value), deserialize: (bytes) => Buffer.from(bytes).toString() }
  const value = {
    serialize(number) {
      calls.serialize++
      return String(number).padStart(3, '0')
    },
    deserialize: (bytes) => Number(text.deserialize(bytes)),
    ...(retains && { canRetain: (number) => number <= 900 }),
  }
  const host = { cacheMaxBytes: 1, persistentRows: () => new MemoryRows() }
  const store = timestampedKeyValueStore('totals', { key: text, value, isCached: true }).build(host)
  const context = {
    record: { timestamp: 0, headers: [], metadata: undefined },
    cacheRoom: { maxBytes: 200, usedBytes: 0 },
    changelogTopic: () => 'totals-changelog',
    log: (_, { key, value, timestamp }) => seen.push([String(key), value && text.deserialize(value), timestamp]),
    runFor: (_, act) => act(),
  }
  store.init(context)
  store.onChange((change, record) => void seen.push([change, record.timestamp]))
  return { store, context, seen, calls }
}

test('a store that retains values reads, logs and forwards the same as one that serializes them', {
  tags: 'slow',
}, async () => {
  const kind = fc.constantFrom('put', 'put', 'put', 'put', 'get', 'get', 'getFlushed', 'delete', 'scan', 'flush')
  const steps = fc.array(fc.tuple(kind, fc.constantFrom('a', 'a', 'b', 'c', 'd'), fc.nat(999)), { size: 'large' })
  const run = (retains, all) => {
    const { store, context, seen } = open(retains)
    for (const [timestamp, [kind, key, value]] of all.entries()) {
      context.record = { ...context.record, timestamp }
      if (kind === 'put') store.put(key, { value, timestamp })
      else seen.push(kind === 'scan' ? [...store.all()] : store[kind](key), context.cacheRoom.usedBytes)
    }
    store.flush()
    return seen
  }
  await fc.assert(
    fc.property(steps, (all) => void expect(run(true, all)).toEqual(run(false, all))),
    { seed: 1, numRuns: 200 },
  )
})

test('serializes only the first and the last update of a key between two flushes', () => {
  const { store, seen, calls } = open(true)
  for (let count = 0; count < 100; count++)
    store.put('a', { value: (store.get('a')?.value ?? 0) + 1, timestamp: count })
  store.flush()
  expect([seen[0], calls.serialize]).toEqual([['a', '100', 99], 2])
})

test.each([
  [true, { value: 1, timestamp: 0 }],
  [false, null],
])('reports an old entry only to a listener that needs it (%s), and a deletion to both', (needsOld, oldEntry) => {
  const { store } = open(true)
  store.put('a', { value: 1, timestamp: 0 })
  store.flush()
  const changes = []
  store.onChange((change) => void changes.push(change), needsOld)
  store.put('a', null)
  store.put('never stored', null)
  store.flush()
  expect(changes).toEqual([{ key: 'a', newEntry: null, oldEntry }])
})

test('stores whose keys have the same numbers keep their own bytes', () => {
  const stores = ['a', 'b'].map((name) => {
    const key = {
      serialize: (id) => `${name}${id}`,
      deserialize: (bytes) => Buffer.from(bytes).toString(),
      numberOf: (id) => id,
    }
    const host = { cacheMaxBytes: 0, persistentRows: () => new MemoryRows() }
    const store = timestampedKeyValueStore(name, { key, value: key }).build(host)
    store.init(open(false).context)
    return store
  })
  // These share a slot of the cache.
  const ids = [1, 1.5, 2 ** 32 + 1]
  for (const id of [...ids, ...ids]) for (const store of stores) store.put(id, { value: id, timestamp: 0 })
  for (const store of stores)
    expect(Array.from(store.all(), ([key]) => key)).toEqual(ids.map((id) => `${store.name}${id}`))
})

test('hopping windows that retain values write the same as others, also if the cache flushes between them', async () => {
  const run = async (retains, records, cacheMaxBytes) => {
    const value = {
      // Every fifth sum fills the cache, while the record's later windows are in it.
      serialize: (number) => String(number).padStart(number % 5 > 0 ? 3 : 2000, '0'),
      deserialize: (bytes) => Number(Buffer.from(bytes).toString()),
      ...(retains && { canRetain: (number) => number % 5 > 0 }),
    }
    const add = (_key, action, sum) => ({ add: sum + 1, wait: Promise.resolve(sum + 1), delete: null })[action]
    const builder = new StreamsBuilder()
    builder
      .stream('in', { key: string(), value: string() })
      .groupByKey()
      .windowedBy(TimeWindows.ofSizeAndGrace(10, 5).advanceBy(3))
      .aggregate(() => 0, add, { value })
      .toStream()
      .to('out')
    const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes })
    for (const [key, action, timestamp] of records) {
      const record = { topic: 'in', key: Buffer.from(key), value: Buffer.from(action), timestamp, headers: [] }
      await driver.pipe(record, { commit: false })
    }
    await driver.commit()
    return driver.written.map(({ topic, key, value, timestamp }) => `${topic} ${[...key]} ${value} ${timestamp}`)
  }
  const action = fc.constantFrom('add', 'add', 'add', 'add', 'wait', 'delete')
  const record = fc.tuple(fc.constantFrom('a', 'b'), action, fc.nat(20))
  await fc.assert(
    fc.property(fc.array(record, { minLength: 30 }), fc.integer({ min: 100, max: 1500 }), async (...input) => {
      expect(await run(true, ...input)).toEqual(await run(false, ...input))
    }),
    { seed: 1, numRuns: 20 },
  )
})

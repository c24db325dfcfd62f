import { string } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  keyValueStore,
  type StateStore,
  type StoreBuilder,
  sessionStore,
  versionedKeyValueStore,
  Windowed,
  windowStore,
} from '../index.ts'
import { StreamRecord } from '../record.ts'
import { JoinBuffer } from './buffers/join-buffer.ts'
import { SuppressionBuffer } from './buffers/suppression-buffer.ts'
import { MemoryRows } from './rows/memory-rows.ts'
import type { ChangelogRecord } from './state-store.ts'

const text = { key: string(), value: string(), isInMemory: true }
const keys = ['ann', 'bob']
const writes = fc.array(fc.tuple(fc.constantFrom(...keys), fc.constantFrom('x', 'y', 'z', null), fc.nat(20)))

async function expectSameAfterCompaction<Store extends StateStore>(
  builder: StoreBuilder<Store>,
  put: (store: Store, key: string, value: string | null, timestamp: number) => unknown,
  get: (store: Store, key: string) => unknown,
  drain?: (store: Store) => unknown,
): Promise<void> {
  function open(changelog: ChangelogRecord[]): Store {
    const store = builder.build({ cacheMaxBytes: 0, persistentRows: () => new MemoryRows() } as never)
    const log = (_name: string, record: ChangelogRecord) => changelog.push(record)
    store.init({ record: { timestamp: 0, headers: [] }, log, changelogTopic: () => 'changelog' } as never)
    for (const record of changelog) store.restore(record)
    return store
  }
  const observe = (store: Store) => {
    const before = keys.map((key) => get(store, key))
    return [before, put(store, 'ann', 'next', 20), keys.map((key) => get(store, key)), drain?.(store)]
  }
  await fc.assert(
    fc.property(writes, (all) => {
      const changelog: ChangelogRecord[] = []
      const store = open(changelog)
      for (const write of all) put(store, ...write)
      const last = new Map(changelog.map((record) => [record.key.join(), record]))
      const compacted = changelog.filter((record) => record.value !== null && last.get(record.key.join()) === record)
      const restored = [open([...changelog]), open(compacted)].map(observe)
      expect(restored).toEqual(Array(2).fill(observe(store)))
    }),
    { seed: 1, numRuns: 100 },
  )
}

test('a key-value store is the same after compaction', () =>
  expectSameAfterCompaction(
    keyValueStore('s', text),
    (store, key, value) => store.put(key, value),
    (store, key) => store.get(key),
  ))

test('a window store is the same after compaction', () =>
  expectSameAfterCompaction(
    windowStore('s', { ...text, size: 1, retention: 100 }),
    (store, key, value, at) => store.put(key, value, at % 3),
    (store, key) => [...store.fetch(key, 0, 20)],
  ))

test('a session store is the same after compaction', () =>
  expectSameAfterCompaction(
    sessionStore('s', { ...text, retention: 100 }),
    (store, key, value, at) => store.put(new Windowed(key, 0, at % 3), value),
    (store, key) => [...store.fetch(key)],
  ))

test('a versioned store keeps its latest versions through compaction, also after late writes', () =>
  expectSameAfterCompaction(
    versionedKeyValueStore('s', { ...text, history: 10 }),
    (store, ...write) => store.put(...write),
    (store, key) => store.get(key),
  ))

test('a suppression buffer emits the same updates after compaction', () =>
  expectSameAfterCompaction(
    SuppressionBuffer.builder('s', { ...text, isLogged: true }),
    (buffer, key, value, at) => {
      if (value === 'z') buffer.take()
      else buffer.put(at, key, { newValue: value, oldValue: at % 2 ? null : `old ${at}`, isLatest: true })
      return buffer.flush()
    },
    (buffer, key) => [buffer.valueBefore(key), buffer.count, buffer.bytes, buffer.earliestTime],
    (buffer) => Array.from({ length: buffer.count }, () => buffer.take()).map((one) => [one!.key, one!.change]),
  ))

test('a join buffer emits the same records in the same order after compaction', () => {
  const take = (buffer: JoinBuffer<string, string>) => {
    const first = buffer.first(Number.POSITIVE_INFINITY)
    if (first !== undefined) buffer.delete(first.rowKey)
    return first?.record
  }
  return expectSameAfterCompaction(
    JoinBuffer.builder('s', text),
    (buffer, key, value, at) => (value === null ? take(buffer) : buffer.add(new StreamRecord(key, value, at % 3))),
    (buffer) => buffer.earliestTime,
    (buffer) => Array.from({ length: 12 }, () => take(buffer)),
  )
})

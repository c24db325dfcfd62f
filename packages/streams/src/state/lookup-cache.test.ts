// @ts-nocheck
import { json, string } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { KeyValueTableStore } from './key-value-table-store.ts'
import { MemoryRows } from './rows/memory-rows.ts'

// The keys 1 and '1' have the same bytes, but only the first has a number.
const key = { ...string(), serialize: String, numberOf: (id) => (typeof id === 'number' ? id : undefined) }

function open(cacheRoom, { log = () => {}, isImmutable = true } = {}) {
  const value = { ...json(), isImmutable, sizeOf: ({ size }) => size }
  const host = { cacheMaxBytes: 1, persistentRows: () => new MemoryRows() }
  const store = KeyValueTableStore.builder('table', { key, value }).build(host)
  const record = { timestamp: 0, headers: [] }
  store.init({ record, cacheRoom, log, changelogTopic: () => 'table-changelog', runFor: (_record, act) => act() })
  return store
}

test('a lookup finds the same entry as a read, also while a write flushes the record cache', async () => {
  const kind = fc.constantFrom('put', 'put', 'delete', 'flush', 'look')
  const steps = fc.array(fc.tuple(kind, fc.constantFrom(1, '1', 2, 'a', 'b'), fc.nat(500)), {
    size: 'large',
    maxLength: 80,
  })
  await fc.assert(
    fc.property(steps, fc.nat(1500), (all, usedBytes) => {
      const room = { maxBytes: 1500, usedBytes }
      const standby = open(room)
      const active = open(room, { log: (_name, record) => standby.restore(record) })
      const check = (id) => {
        for (const store of [active, standby]) expect(store.lookUp(id)).toEqual(store.read(id))
        expect(room.lookupBytes).toBeLessThanOrEqual(room.maxBytes)
      }
      active.whenSentOn((change) => check(change.key))
      for (const [time, [kind, id, size]] of all.entries()) {
        if (kind === 'flush') active.flush()
        else if (kind !== 'look') active.write(id, kind === 'put' ? { size } : null, time)
        check(id)
      }
      for (const store of [active, standby]) store.close()
      expect(room.lookupBytes ?? 0).toBe(0)
    }),
    { seed: 1, numRuns: 100 },
  )
})

test.each([
  [true, 500, true],
  [true, 1000, false],
  [false, 500, false],
])('lookups share a value only if it is immutable (%s) and fits (%i bytes)', (isImmutable, size, isShared) => {
  const store = open({ maxBytes: 1000, usedBytes: 0 }, { isImmutable })
  store.write(1, { size }, 0)
  const first = store.lookUp(1)
  expect(first.value === store.lookUp(1).value).toBe(isShared)
})

test('a full cache makes room for the keys that are looked up now', () => {
  const store = open({ maxBytes: 1000, usedBytes: 0 })
  for (const id of [1, 2]) store.write(id, { size: 500 }, 0)
  store.lookUp(1)
  const found = Array.from({ length: 30 }, () => store.lookUp(2))
  expect([found[0] === found[1], found[28] === found[29]]).toEqual([false, true])
})

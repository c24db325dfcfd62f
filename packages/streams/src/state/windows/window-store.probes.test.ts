// @ts-nocheck
import { json, string } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { MemoryRows } from '../rows/memory-rows.ts'
import { joinWindowStore } from './window-stores.ts'

function open(isImmutable, log = () => {}) {
  const options = { key: string(), value: { ...json(), isImmutable }, size: 10, retention: 25 }
  const store = joinWindowStore('side', options).build({ cacheMaxBytes: 0, persistentRows: () => new MemoryRows() })
  store.init({ record: { timestamp: 0, headers: [] }, changelogTopic: () => 'side-changelog', log })
  return store
}

test.each([true, false])('a probe finds the same entries as a scan (immutable: %s)', async (isImmutable) => {
  const kind = fc.constantFrom('put', 'probe', 'probe', 'probe')
  const steps = fc.array(fc.tuple(kind, fc.constantFrom('a', 'ab'), fc.nat(40), fc.nat(15)), {
    size: 'large',
    maxLength: 60,
  })
  await fc.assert(
    fc.property(steps, (all) => {
      const standby = open(isImmutable)
      const active = open(isImmutable, (_name, record) => standby.restore(record))
      for (const [id, [kind, key, time, length]] of all.entries()) {
        if (kind === 'put') active.put(key, { id }, time)
        for (const store of [active, standby])
          expect(store.probe(key, time, time + length)).toEqual([...store.fetch(key, time, time + length)])
      }
    }),
    { seed: 1, numRuns: 60 },
  )
})

test.each([true, false])('two matches share an object only if it is immutable (%s)', (isImmutable) => {
  const store = open(isImmutable)
  store.put('a', { id: 1 }, 5)
  expect(store.probe('a', 0, 10)[0][1] === store.probe('a', 1, 11)[0][1]).toBe(isImmutable)
})

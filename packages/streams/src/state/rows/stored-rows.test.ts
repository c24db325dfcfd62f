import { expect, test } from 'vitest'
import type { StoreContext } from '../state-store.ts'
import { MemoryRows } from './memory-rows.ts'
import { StoredRows } from './stored-rows.ts'

test('times the first call of each operation, and then one in 64', () => {
  const toLogged = () => ({ value: null, timestamp: undefined, headers: [] })
  const rows = new StoredRows({ name: 's', rows: new MemoryRows(), isLogged: false, isCached: false, toLogged })
  let nowMs = 0
  rows.init({ monotonicMs: () => (nowMs += 3) } as StoreContext)
  for (let index = 0; index < 65; index++) rows.put('k', new Uint8Array(1))
  rows.get('k')
  expect(rows.timings).toEqual({
    put: { count: 2, sumMs: 6 },
    get: { count: 1, sumMs: 3 },
    delete: { count: 0, sumMs: 0 },
  })
})

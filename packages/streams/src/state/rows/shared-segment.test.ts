import { expect, test, vi } from 'vitest'
import { windowRowKey, windowStartOf } from '../time-key.ts'
import { ExpiringRows } from './expiring-rows.ts'
import { MemoryRows } from './memory-rows.ts'

const HOUR_MS = 3_600_000

test('deletes the entries of a backlog one segment late, and drops the rest with their table', () => {
  const tables: Record<string, MemoryRows> = {}
  const expiry = { limit: -1, addStore() {} }
  const open = (name: string) => (tables[name] ??= new MemoryRows())
  const start = () => new ExpiringRows({ retentionMs: 1000, expiry, timeOf: windowStartOf, open })
  let rows = start()
  const write = (hour: number) => rows.set(windowRowKey('key', hour * HOUR_MS), Uint8Array.of(hour))
  for (const hour of [1, 2, 3]) write(hour)
  const shared = tables['1000/ahead']!
  const deletes = vi.spyOn(shared, 'delete')
  const describe = () => [rows.byTime(0, Infinity).map(([, value]) => value[0]), shared.size, deletes.mock.calls.length]
  const passTo = (hour: number) => {
    expiry.limit = hour * HOUR_MS
    rows.advanceTo(expiry.limit)
    return describe()
  }
  expect(passTo(2)).toEqual([[2, 3], 3, 0])
  rows = start()
  expect(describe()).toEqual([[2, 3], 3, 0])
  expect(passTo(3)).toEqual([[3], 2, 1])
  expect(passTo(4)).toEqual([[], 0, 1])
  write(9)
  rows = start()
  expect(describe()).toEqual([[9], 1, 1])
})

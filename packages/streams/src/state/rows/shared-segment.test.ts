import { World } from '@ottla/platform/simulated'
import { expect, test, vi } from 'vitest'
import { StateDirectory } from '../../disk/state-directory.ts'
import { windowRowKey, windowStartOf } from '../time-key.ts'
import { ExpiringRows } from './expiring-rows.ts'
import { MemoryRows } from './memory-rows.ts'

const HOUR_MS = 3_600_000

test('deletes the entries of a backlog as they expire, and drops the rest with their table', () => {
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
  expect(passTo(2)).toEqual([[2, 3], 2, 1])
  rows = start()
  expect(describe()).toEqual([[2, 3], 2, 1])
  expect(passTo(3)).toEqual([[3], 1, 2])
  expect(passTo(4)).toEqual([[], 0, 2])
  write(9)
  rows = start()
  expect(describe()).toEqual([[9], 1, 2])
})

/** Runs a test with a store on disk, whose watermark moves only with `passTo`. */
function onDisk(act: (store: Awaited<ReturnType<typeof openOnDisk>>) => Promise<void>) {
  const world = new World(1)
  return world.run(async () => {
    const { disk, clock, random } = world.node('a').platform
    const directory = await StateDirectory.open({ applicationId: 'app', disk, clock, random })
    await act(await openOnDisk(world, directory))
    await directory.close()
  })
}

async function openOnDisk(world: World, directory: StateDirectory) {
  const expiry = { limit: -1, addStore() {} }
  let state = await directory.openTask('0_0')
  const open = (name: string) => state.persistentRows(name)
  const start = () => new ExpiringRows({ retentionMs: 1000, expiry, timeOf: windowStartOf, open })
  let rows = start()
  const hoursOf = (entries: Iterable<readonly [string, Uint8Array]>) => [...entries].map(([, value]) => value[0])
  return {
    /** Writes one file, with a block for each hour. */
    async save(...hours: number[]) {
      for (const hour of hours) rows.set(windowRowKey('key', hour * HOUR_MS), Buffer.alloc(3000, hour))
      await state.checkpoint(new Map())
      await world.sleep(1000)
    },
    passTo(hour: number) {
      expiry.limit = hour * HOUR_MS
      rows.expire()
    },
    async crash() {
      await state.close()
      state = await directory.openTask('0_0')
      rows = start()
    },
    describe: () => ({ visible: hoursOf(rows.byTime(0, Infinity)), stored: hoursOf(open('1000/ahead').range({})) }),
  }
}

test('frees an expired backlog on disk by deleting and merging files', () =>
  onDisk(async ({ save, passTo, crash, describe }) => {
    await save(1)
    await save(2, 3)
    passTo(3)
    await save()
    expect(describe()).toEqual({ visible: [3], stored: [2, 3] })
    await crash()
    expect(describe()).toEqual({ visible: [3], stored: [2, 3] })
    for (const hour of [4, 5, 6]) await save(hour)
    expect(describe()).toEqual({ visible: [3, 4, 5, 6], stored: [3, 4, 5, 6] })
  }))

test('a checkpoint keeps the entries that expire while it is written', () =>
  onDisk(async ({ save, passTo, crash, describe }) => {
    await save(1)
    const saved = save(2)
    passTo(2)
    await saved
    expect(describe()).toEqual({ visible: [2], stored: [2] })
    await crash()
    expect(describe().visible).toEqual([1, 2])
  }))

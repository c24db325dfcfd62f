import type { Platform } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { fromRowKey, isInRange, type RowRange, type Rows, toRowKey } from '../state/rows/rows.ts'
import { StateDirectory } from './state-directory.ts'
import type { TaskState } from './task-state.ts'

type Model = Map<string, string>

async function openTask({ disk, clock, random, logger }: Platform): Promise<TaskState> {
  const limits = { writeBufferBytes: 8192, blockCacheBytes: 8192 }
  const directory = await StateDirectory.open({ applicationId: 'app', disk, clock, random, logger, ...limits })
  return directory.openTask('0_0')
}

function randomKey({ random }: World): string {
  return Array.from({ length: random.integer(6) }, () => '\0a\x80\xff'[random.integer(4)]).join('')
}

function mutate(world: World, rows: Rows, model: Model): void {
  for (let left = 40; left > 0; left--) {
    const key = randomKey(world)
    if (world.random.integer(4) === 0) {
      rows.delete(key)
      model.delete(key)
      continue
    }
    const value = String(world.random.integer(1000)).repeat(world.random.integer(left === 1 ? 4000 : 50))
    rows.set(key, fromRowKey(value))
    model.set(key, value)
  }
}

function expectRange(rows: Rows, model: Model, range: RowRange): void {
  const keys = [...model.keys()].filter((key) => isInRange(key, range)).sort()
  if (range.isReverse) keys.reverse()
  const found = [...rows.range(range)].map(([key, value]) => `${key}=${toRowKey(value)}`)
  expect(found).toEqual(keys.map((key) => `${key}=${model.get(key)}`))
}

test.each([1, 2, 3])(
  'rows equal a sorted map through flushes and compactions (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    const world = new World(seed)
    await world.run(async () => {
      const state = await openTask(world.node('a').platform)
      const rows = state.persistentRows('store')
      const model: Model = new Map()
      for (let round = 0; round < 100; round++) {
        const spilling = state.spill()
        mutate(world, rows, model)
        const [from, to] = [randomKey(world) || undefined, randomKey(world) || undefined]
        expectRange(rows, model, { from, to, isReverse: round % 2 === 0 })
        const key = randomKey(world)
        const value = rows.get(key)
        expect(value && toRowKey(value)).toBe(model.get(key))
        if (round > 80) expect(rows.size).toBe(model.size)
        await spilling
      }
    })
  },
)

test.each([1, 2, 3, 4])(
  'after a power failure the rows are exactly those of the checkpointed offset (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const snapshots: Model[] = [new Map()]
    let durable = 0
    const work = async (state: TaskState, model: Model) => {
      for (;;) {
        const offset = snapshots.push(new Map(model)) - 1
        const saving = state.checkpoint(new Map([['store', { offset }]]))
        if (world.random.integer(10) === 0) {
          state.persistentRows('store').drop()
          model.clear()
        }
        mutate(world, state.persistentRows('store'), model)
        await Promise.all([saving, state.spill()])
        durable = offset
      }
    }
    for (let life = 0; life < 15; life++) {
      const state = await world.run(() => openTask(node.platform))
      const rows = state.persistentRows('store')
      const offset = state.offsetOf('store')?.offset ?? 0
      expect(offset).toBeGreaterThanOrEqual(durable)
      expectRange(rows, snapshots[offset]!, {})
      void work(state, new Map(snapshots[offset]))
      const crashAt = world.eventCount + world.random.integer(200)
      await world.until(() => world.eventCount >= crashAt)
      node.crash()
      node.restart()
    }
    expect(durable).toBeGreaterThan(20)
  },
)

test.each([false, true])(
  'deleting each row while iterating visits all rows and frees the disk (reverse: %s)',
  async (isReverse) => {
    const world = new World(1)
    const { platform } = world.node('a')
    await world.run(async () => {
      const state = await openTask(platform)
      const rows = state.persistentRows('store')
      const keys = Array.from({ length: 1500 }, (_, index) => String(index)).sort()
      for (const key of keys) rows.set(key, new Uint8Array(1000))
      await state.checkpoint(new Map())
      const seen: string[] = []
      for (const [key] of rows.range({ isReverse })) {
        seen.push(key)
        rows.delete(key)
        await state.spill()
      }
      expect(seen).toEqual(isReverse ? keys.reverse() : keys)
      await state.checkpoint(new Map())
      await world.sleep(10_000)
      await state.checkpoint(new Map())
      const { totalBytes, usableBytes } = await platform.disk.space('/')
      expect(totalBytes - usableBytes).toBeLessThan(50_000)
    })
  },
)

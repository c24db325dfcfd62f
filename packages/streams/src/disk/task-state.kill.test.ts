import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { fromRowKey, toRowKey } from '../state/rows/rows.ts'
import { StateDirectory } from './state-directory.ts'
import type { TaskState } from './task-state.ts'

// A killed process leaves changes that the next one can read, and that a later power loss can still undo.

const FOLDER = '/ottla-streams/app/instance-0/0_0'
/** Each seed makes a power loss keep other unsynced changes. */
const SEEDS = Array.from({ length: 60 }, (_, index) => index + 1)

function createMachine(seed: number) {
  const world = new World(seed)
  const node = world.node('a')
  const open = async () => {
    const { disk, clock, random } = node.platform
    return (await StateDirectory.open({ applicationId: 'app', disk, clock, random })).openTask('0_0')
  }
  /** Ends the process just before `work` syncs the task's directory, and opens the task in a new process. */
  const interrupt = async (ending: 'kill' | 'crash', work: () => Promise<void>) => {
    const resume = node.disk.faults.hang({ operations: ['sync directory'] })
    void work()
    await world.sleep(1000)
    node[ending]()
    resume()
    node.restart()
    return open()
  }
  return { world, node, open, interrupt }
}

/** Checkpoints a store whose only value equals its changelog offset. */
function save(state: TaskState, offset: number, store = 'store'): Promise<void> {
  state.persistentRows(store).set('key', fromRowKey(String(offset)))
  return state.checkpoint(new Map([[store, { offset }]]))
}

function readValue(state: TaskState): number | undefined {
  const value = state.persistentRows('store').get('key')
  return value && Number(toRowKey(value))
}

test('a deleted checkpoint does not return with newer rows after a kill and a power loss', async () => {
  for (const seed of SEEDS) {
    const { world, open, interrupt } = createMachine(seed)
    await world.run(async () => {
      const first = await open()
      await save(first, 1)
      const second = await interrupt('kill', () => first.wipe())
      expect(readValue(second)).toBeUndefined()
      const third = await interrupt('crash', () => save(second, 2))
      expect(readValue(third)).toBe(third.offsetOf('store')?.offset)
    })
  }
})

test('a checkpoint that was loaded after a kill survives a power loss', async () => {
  for (const seed of SEEDS) {
    const { world, node, open, interrupt } = createMachine(seed)
    await world.run(async () => {
      const first = await open()
      await save(first, 1, 'dropped')
      await save(first, 1)
      first.persistentRows('dropped').drop()
      const second = await interrupt('kill', () => first.checkpoint(new Map([['store', { offset: 1 }]])))
      expect(node.disk.volume.find(`${FOLDER}/0.rows`)).toBeUndefined()
      const third = await interrupt('crash', () => second.close())
      expect(readValue(third)).toBe(1)
    })
  }
})

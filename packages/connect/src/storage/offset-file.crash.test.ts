import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { openOffsetFile } from './offset-file.ts'

const partition = { table: 't' }
const offsetsAt = (id: number) => [{ partition, offset: { id } }]

/** Runs `body` on several machines. Each seed makes a power loss keep other unsynced changes. */
async function withMachine(path: string, body: (machine: ReturnType<typeof createMachine>) => Promise<void>) {
  for (let seed = 1; seed <= 8; seed += 1) {
    const machine = createMachine(path, seed)
    await machine.world.run(() => body(machine))
  }
}

function createMachine(path: string, seed: number) {
  const world = new World(seed)
  const node = world.node('a')
  const open = () => openOffsetFile(path, node.platform)
  /** Kills the process just before `work` syncs a directory. */
  const killDuring = async (work: () => Promise<unknown>) => {
    const resume = node.disk.faults.hang({ operations: ['sync directory'] })
    void work()
    await world.sleep(1000)
    node.kill()
    resume()
    node.restart()
  }
  const readAfterPowerLoss = async () => {
    node.crash()
    node.restart()
    return (await open()).get('db', partition)
  }
  return { world, node, open, killDuring, readAfterPowerLoss }
}

test('an offset that was read after a kill survives a power loss', () =>
  withMachine('/offsets', async ({ open, killDuring, readAfterPowerLoss }) => {
    const first = await open()
    await first.put('db', offsetsAt(1))
    await killDuring(() => first.put('db', offsetsAt(2)))
    expect(await (await open()).get('db', partition)).toEqual({ id: 2 })
    expect(await readAfterPowerLoss()).toEqual({ id: 2 })
  }))

test.each([false, true])('offsets in a new directory survive a power loss (first start killed: %s)', (isKilled) =>
  withMachine('/data/connect/offsets', async ({ open, killDuring, readAfterPowerLoss }) => {
    if (isKilled) await killDuring(open)
    await (await open()).put('db', offsetsAt(1))
    expect(await readAfterPowerLoss()).toEqual({ id: 1 })
  }),
)

test('stores offsets below a directory that the worker may not read', () =>
  withMachine('/home/worker/offsets', async ({ node, open, readAfterPowerLoss }) => {
    await node.platform.disk.makeDirectory('/home/worker')
    node.disk.volume.settle()
    node.disk.faults.add({ operations: ['sync directory'], path: /^\/home$/, kind: 'denied' })
    await (await open()).put('db', offsetsAt(1))
    expect(await readAfterPowerLoss()).toEqual({ id: 1 })
  }))

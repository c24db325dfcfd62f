import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { StateDirectory } from './state-directory.ts'

test('a checkpoint survives a power loss in directories that the lock or a killed process has created', async () => {
  for (let seed = 1; seed <= 8; seed += 1) {
    const world = new World(seed)
    const node = world.node('a')
    const open = () => StateDirectory.open({ ...node.platform, applicationId: 'app', stateDir: '/state' })
    await world.run(async () => {
      await node.platform.disk.makeDirectory('/state/app/instance-0/0_0')
      const state = await (await open()).openTask('0_0')
      state.persistentRows('counts/plain').set('key', Buffer.from('value'))
      await state.checkpoint(new Map([['counts', { offset: 7 }]]))
      node.crash()
      node.restart()
      expect(await (await open()).tasks()).toEqual(new Map([['0_0', new Map([['counts', { offset: 7 }]])]]))
    })
  }
})

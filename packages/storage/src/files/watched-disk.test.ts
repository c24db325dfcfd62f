import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { Slots } from '../concurrency/slots.ts'
import { WatchedDisk } from './watched-disk.ts'

it('leaves a thread for a healthy directory while two others hang', async () => {
  const world = new World(1)
  const node = world.node('broker')
  const threads = new Slots(4)
  const { disk } = node.platform
  const stat = disk.stat.bind(disk)
  Object.assign(disk, { threadCount: 4, stat: (path: string) => threads.run(() => stat(path)) })
  const watched = new WatchedDisk(disk, ['/a', '/b', '/ab'], true)
  await world.run(async () => {
    const resume = node.disk.faults.hang({ path: /^\/.\// })
    const hung = [...'aaaaabbbbb'].map((name) => watched.stat(`/${name}/file`))
    await watched.stat('/ab/file')
    for (const directory of watched.directories) directory.tick(0)
    expect(watched.directories.filter(({ isStalled }) => isStalled).map(({ path }) => path)).toEqual(['/a', '/b'])
    resume()
    await Promise.all(hung)
  })
})

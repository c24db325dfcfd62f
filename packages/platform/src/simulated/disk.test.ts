import { describe, expect, it } from 'vitest'
import { describeDisk } from '../testing/index.ts'
import { World } from './world.ts'

let seed = 0
describeDisk({ describe, it, expect }, 'simulated disk', async () => {
  seed += 1
  const world = new World(seed)
  const { disk } = world.node('a').platform
  await world.run(() => disk.makeDirectory('/data/test'))
  return { disk, directory: '/data/test', run: (body) => world.run(body) }
})

it.each([
  ['linux', ['ORDERS', 'orders']],
  ['macos', ['orders']],
  ['windows', ['orders']],
] as const)('keeps or ignores the case of names as on %s', (fileSystem, names) => {
  const world = new World(1)
  const { disk } = world.node('a', { disk: { fileSystem } }).platform
  return world.run(async () => {
    for (const name of ['/orders', '/ORDERS']) await disk.makeDirectory(name)
    await disk.open('/ORDERS/Log', 'create')
    expect((await disk.list('/')).map(({ name }) => name)).toEqual(names)
    expect((await disk.stat('/orders/log')) !== undefined).toBe(await disk.ignoresCase?.('/orders'))
  })
})

it('renames an open file as Windows does, but neither its directory nor another file over it', () => {
  const world = new World(1)
  const { disk } = world.node('a', { disk: { fileSystem: 'windows' } }).platform
  return world.run(async () => {
    await disk.makeDirectory('/d')
    await (await disk.open('/d/closed', 'create')).close()
    const file = await disk.open('/d/a', 'create')
    await disk.rename('/d/a', '/d/open')
    await expect(disk.rename('/d/closed', '/d/open')).rejects.toMatchObject({ kind: 'denied' })
    await expect(disk.rename('/d', '/e')).rejects.toMatchObject({ kind: 'denied' })
    await file.close()
    await disk.rename('/d/closed', '/d/open')
    await disk.rename('/d', '/e')
  })
})

it('waits for a short read before it renames a directory, as the real disk does on Windows', () => {
  const world = new World(1)
  const { disk } = world.node('a', { disk: { fileSystem: 'windows' } }).platform
  return world.run(async () => {
    await disk.makeDirectory('/d')
    const file = await disk.open('/d/a', 'create')
    await Promise.all([disk.rename('/d', '/e'), world.sleep(300).then(() => file.close())])
    expect(await disk.list('/e')).toEqual([{ name: 'a', kind: 'file' }])
  })
})

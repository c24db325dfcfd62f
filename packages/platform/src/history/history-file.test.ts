import { expect, it, vi } from 'vitest'
import { DiskError } from '../disk/disk.ts'
import { World } from '../simulated/index.ts'
import { History } from './history.ts'
import { HistoryFile } from './history-file.ts'

it('leaves no partial file on a full disk, and warns', async () => {
  const world = new World(1)
  const { disk, clock, logger } = world.node('a').platform
  const warn = vi.spyOn(logger, 'warn')
  await world.run(async () => {
    await disk.makeDirectory('/data')
    vi.spyOn(disk, 'rename').mockRejectedValue(new DiskError('full', { operation: 'rename', path: '/data/history' }))
    const history = new History(clock)
    const figures = Array.from({ length: 10_000 }, (_, index) => [`line ${index}`, 1, 0] as const)
    await history.add('cluster', 1_700_000_000, figures)
    await new HistoryFile('/data/history', { disk, logger }).save(history)
    expect(await disk.stat('/data/history.tmp')).toBeUndefined()
  })
  expect(warn).toHaveBeenCalledWith(expect.anything(), 'a history file cannot be saved')
})

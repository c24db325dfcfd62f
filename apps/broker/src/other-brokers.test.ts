import { defineLogger, replaceContent } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { watchOthers } from './other-brokers.ts'

const [ALONE, OTHER, AWAY] = [[], ['2'], undefined]

it.each([
  ['is alone', ALONE, ALONE, '', ['started']],
  ['is empty and finds another', OTHER, OTHER, '', ['refused']],
  ['has records and finds another', OTHER, OTHER, 'batch', ['started', 'error']],
  ['finds the node of its previous process', OTHER, ALONE, '', ['started']],
  ['starts before ZooKeeper and the others', AWAY, OTHER, '', ['warn', 'started', 'refused']],
  ['is joined by another', ALONE, OTHER, '', ['started', 'error']],
  ['has no ZooKeeper', AWAY, AWAY, '', ['warn', 'started']],
])('a broker that %s', (_name, first, later, records, expected) => {
  const world = new World(1)
  const { platform } = world.node('broker')
  const events: string[] = []
  const note = (event: string) => void (events.includes('refused') || events.push(event))
  const logger = defineLogger({ isEnabled: () => true, write: note })
  return world.run(async () => {
    await platform.disk.makeDirectory('/data/orders-0')
    await replaceContent(platform.disk, '/data/orders-0/00000000000000000000.log', Buffer.from(records))
    const changeMs = world.nowMs + 8000
    const list = async () => (world.nowMs < changeMs ? first : later) ?? Promise.reject(new Error('no connection'))
    await watchOthers(list, { nodeId: 1, logDirs: ['/data'] }, { ...platform, logger }, () => note('refused'))
    note('started')
    await world.sleep(60_000)
    expect(events).toEqual(expected)
  })
})

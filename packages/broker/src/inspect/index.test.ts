import { World } from '@ottla/platform/simulated'
import { createTopicsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedBroker } from '../testing/simulated-broker.ts'
import { StoredMetadata, StoredMetadataError } from './index.ts'

const LOG = '/data/__cluster_metadata-0'
const SEGMENT = `${LOG}/00000000000000000000.log`

async function createTopic(simulated: SimulatedBroker, name: string) {
  const connection = await simulated.connect()
  await connection.send(createTopicsApi, {
    topics: [{ name, numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 1000,
  })
  connection.close()
}

it('follows the metadata of a running node, and reads a single segment or snapshot', async () => {
  const world = new World('stored metadata')
  const settings = { 'metadata.log.max.record.bytes.between.snapshots': '1' }
  const simulated = await SimulatedBroker.prepare(world, { settings })
  await world.run(async () => {
    await simulated.start()
    const { disk } = simulated.node.platform
    const live = new StoredMetadata(disk, '/data')
    await createTopic(simulated, 'first')
    // Let the snapshot of that change finish, because a new file makes the next call read again.
    await simulated.node.platform.clock.sleep(50)
    const before = await live.image()
    expect([...before.topicsByName.keys()]).toEqual(['first'])
    expect(await live.image()).toBe(before)
    await createTopic(simulated, 'second')
    const image = await live.image()
    expect([...image.topicsByName.keys()]).toEqual(['first', 'second'])
    expect(await new StoredMetadata(disk, SEGMENT).image()).toEqual(image)
    await simulated.stop()
    const left = simulated.node.restart().disk
    const snapshots = (await left.list(LOG)).filter(({ name }) => name.endsWith('.checkpoint'))
    const newest = await new StoredMetadata(left, `${LOG}/${snapshots.at(-1)!.name}`).image()
    expect([...newest.topicsByName.keys()]).toEqual(['first', 'second'])
  })
})

it('ignores a partially written last batch', async () => {
  const world = new World('torn metadata')
  const simulated = await SimulatedBroker.prepare(world)
  await world.run(async () => {
    await simulated.start()
    await createTopic(simulated, 'first')
    await simulated.stop()
    const { disk } = simulated.node.restart()
    const whole = await new StoredMetadata(disk, LOG).image()
    const file = await disk.open(SEGMENT, 'read-write')
    const half = (await disk.readFile(SEGMENT)).subarray(0, 70)
    await file.write([half], await file.sizeBytes())
    await file.close()
    expect(await new StoredMetadata(disk, LOG).image()).toEqual(whole)
  })
})

it('explains why a path has no metadata', async () => {
  const world = new World('no metadata')
  await world.run(async () => {
    const { disk } = world.node('a').platform
    await disk.makeDirectory('/empty')
    const file = await disk.open('/empty/notes.txt', 'create')
    await file.close()
    const tried = (path: string) => new StoredMetadata(disk, path).image()
    await expect(tried('/nothing')).rejects.toThrow(new StoredMetadataError('/nothing: no such file or directory'))
    await expect(tried('/empty')).rejects.toThrow('/empty has no metadata log')
    await expect(tried('/empty/notes.txt')).rejects.toThrow('is not a snapshot (.checkpoint) or a segment (.log)')
  })
})

import { expect, test } from 'vitest'
import { TopicScan, type TopicScanOptions } from '../index.ts'
import { Scene } from '../testing/scene.ts'

const open = ({ client }: Scene, options?: Partial<TopicScanOptions>) =>
  TopicScan.open(client, { topic: 'in', ...options })

async function read(scan: TopicScan): Promise<string> {
  const batches: string[] = []
  for await (const records of scan) batches.push(records.map(({ value }) => Buffer.from(value as Uint8Array)).join())
  return batches.join()
}

test('a scan sees an open transaction only with read_uncommitted', () =>
  Scene.run(async (scene) => {
    await scene.write('in', 'a')
    const producer = scene.client.producer({ transactionalId: 't' })
    await producer.begin()
    await producer.sendInBatches('in', [{ value: 'b' }])
    const startMs = scene.world.nowMs
    expect(await read(await open(scene))).toBe('a')
    expect(await read(await open(scene, { isolationLevel: 'read_uncommitted', fromTimestampMs: -1 }))).toBe('a,b')
    expect(scene.world.nowMs - startMs).toBeLessThan(1000)
  }))

test('a scan skips records that are deleted after it has opened', () =>
  Scene.run(async (scene) => {
    await scene.write('in', 'a', 'b')
    const scan = await open(scene)
    await scene.client.admin.topics.deleteRecords([{ topic: 'in', partition: 0, offset: 1 }])
    await scene.write('in', 'c')
    expect(await read(scan)).toBe('b')
  }))

test('a scan follows a range that does not exist yet', () =>
  Scene.run(async (scene) => {
    const reading = read(await open(scene, { follows: true, fromOffset: 1, toOffset: 2 }))
    for (const value of 'abcd') await scene.world.sleep(4000).then(() => scene.write('in', value))
    expect(await reading).toBe('b,c')
  }))

test('a scan ends if its topic is replaced with a shorter one', () =>
  Scene.run(async (scene) => {
    await scene.write('in', 'a', 'b')
    const scan = await open(scene)
    await scene.client.admin.topics.delete(['in'])
    await scene.client.admin.createTopic({ name: 'in', partitions: 1 })
    expect(await read(scan)).toBe('')
  }))

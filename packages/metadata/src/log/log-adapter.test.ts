import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'
import { World } from '@ottla/platform/simulated'
import { DEFAULT_LOG_CONFIG } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { expect, it } from 'vitest'
import { metadataRecord } from '../records/record.ts'
import { formatCluster } from './format-cluster.ts'
import { metadataLogConfig, metadataLogOn } from './log-adapter.ts'
import { logStoreOn } from './quorum-files.ts'
import { encodeLeaderChange, encodeRecords } from './record-batch.ts'
import { replayLog } from './replay.ts'
import { decodeCheckpoint, snapshotBatches } from './snapshot.ts'

type Platform = ReturnType<World['node']>['platform']

async function open(platform: Platform) {
  const { disk } = platform
  const logs = await openTestManager(platform, { directories: ['/data'] })
  const files = {
    log: await logs.openMetadataLog(metadataLogConfig(parseBrokerConfig(singleNodeSettings).config!)),
    disk,
  }
  return { logs, log: metadataLogOn(files), store: logStoreOn(files) }
}

const feature = (name: string) => metadataRecord('featureLevel', 0, { name, featureLevel: 1 })

it('stores several batches of one append, and reads them back after a clean shutdown', async () => {
  const world = new World(1)
  const node = world.node('a')
  await world.run(async () => {
    const { logs, log, store } = await open(node.platform)
    expect([log.startOffset, log.endOffset, store.epochs]).toEqual([0, 0, []])
    const place = { epoch: 3, timestampMs: 1_000_000, hasTransactions: true }
    const parts = [
      encodeLeaderChange(1, [1], { ...place, baseOffset: 0 }),
      encodeRecords([feature('a'), feature('b')], { ...place, baseOffset: 1 }).bytes,
      encodeRecords([feature('c')], { ...place, baseOffset: 3 }).bytes,
    ]
    await store.append(new Uint8Array(Buffer.concat(parts)))
    await store.flush()
    store.commit(4)
    expect([log.endOffset, store.epochs]).toEqual([4, [{ epoch: 3, startOffset: 0 }]])
    await logs.shutdown({ brokerEpoch: -1 })
  })
  await world.run(async () => {
    const { log } = await open(node.restart())
    const { image } = await replayLog(log)
    expect([image.offset, image.epoch, image.timestampMs]).toEqual([3, 3, 1_000_000])
    expect([...image.features.keys()]).toEqual(['a', 'b', 'c'])
  })
})

it('reads a log of many chunks', async () => {
  const world = new World(1)
  await world.run(async () => {
    const { log, store } = await open(world.node('a').platform)
    const text = 'x'.repeat(30_000)
    for (let index = 0; index < 100; index++) {
      const record = metadataRecord('config', 0, {
        resourceType: 2,
        resourceName: 'foo',
        name: `name.${index}`,
        value: text,
      })
      const place = { baseOffset: index, epoch: 1, timestampMs: 1, hasTransactions: true }
      await store.append(encodeRecords([record], place).bytes)
    }
    expect((await replayLog(log)).image.configs.get('2:foo')!.size).toBe(100)
  })
})

it('reads the bootstrap records that formatting wrote', async () => {
  const world = new World(1)
  const { platform } = world.node('a')
  const { disk, random } = platform
  await world.run(async () => {
    const options = { disk, random, nowMs: 1000, directories: ['/data'], nodeId: 1, clusterId: 'CLUSTER' }
    const features = new Map([
      ['metadata.version', 21],
      ['group.version', 0],
    ])
    await formatCluster({ ...options, formatted: 'refuse', features })
    const { log } = await open(platform)
    const records = decodeCheckpoint((await log.readBootstrap())!)
    expect(records.map(({ value }) => value)).toEqual([{ name: 'metadata.version', featureLevel: 21 }])
  })
})

/** Writes a log of three batches and shuts down cleanly. Returns the file and the byte position of each batch. */
async function stoppedLog(node: ReturnType<World['node']>): Promise<{ file: string; positions: number[] }> {
  const { logs, log, store } = await open(node.platform)
  const positions: number[] = []
  for (let baseOffset = 0; baseOffset < 3; baseOffset += 1) {
    positions.push(log.sizeBytes)
    const place = { epoch: 1, timestampMs: 1, hasTransactions: true, baseOffset }
    await store.append(encodeRecords([feature(`f${baseOffset}`)], place).bytes)
  }
  await store.flush()
  await logs.openLogs(() => DEFAULT_LOG_CONFIG)
  await logs.shutdown({ brokerEpoch: -1 })
  return { file: '/data/__cluster_metadata-0/00000000000000000000.log', positions }
}

it('reports the file and position of a corrupt batch, after a clean shutdown and after a kill', async () => {
  await new World(1).runOn('a', async (node) => {
    const { file, positions } = await stoppedLog(node)
    node.disk.volume.flipBit(file, positions[1]! + 70, 1)
    const said = `${file} is damaged at position ${positions[1]}, where offset 1 should be`
    await expect(open(node.platform)).rejects.toThrow(
      `${said} (wrong checksum at ${positions[1]}), and the last shutdown`,
    )
    await node.platform.disk.remove('/data/.kafka_cleanshutdown')
    await expect(open(node.restart())).rejects.toThrow(said)
  })
})

it.each([true, false])(
  'starts from a snapshot if the log is corrupt before it (clean shutdown: %s)',
  async (isClean) => {
    await new World(1).runOn('a', async (node, world) => {
      const { file, positions } = await stoppedLog(node)
      const { log: before, logs } = await open(node.platform)
      const { image } = await replayLog(before)
      // Snapshot the image as it was before the last batch.
      const features = new Map([...image.features].filter(([name]) => name !== 'f2'))
      await before.writeSnapshot({ offset: 2, epoch: 1 }, snapshotBatches({ ...image, features, offset: 1 }, 1))
      await logs.openLogs(() => DEFAULT_LOG_CONFIG)
      await logs.shutdown({ brokerEpoch: -1 })
      if (!isClean) await node.platform.disk.remove('/data/.kafka_cleanshutdown')
      node.disk.volume.flipBit(file, positions[0]! + 70, 1)
      const { log } = await open(node.restart())
      expect([log.startOffset, log.endOffset]).toEqual([2, 3])
      expect([...(await replayLog(log)).image.features.keys()]).toEqual(['f0', 'f1', 'f2'])
      const said = world.log.lines().find(({ message }) => message.startsWith('metadata log is damaged below'))
      expect(said).toMatchObject({ level: 'error', fields: { file, position: 0, offset: 0 } })
    })
  },
)

it('restarts the log at a snapshot that is beyond its end', async () => {
  await new World(1).runOn('a', async (node) => {
    await stoppedLog(node)
    const { log: before } = await open(node.platform)
    const { image } = await replayLog(before)
    await before.writeSnapshot({ offset: 9, epoch: 1 }, snapshotBatches({ ...image, offset: 8 }, 1))
    const { log } = await open(node.restart())
    expect([log.startOffset, log.endOffset]).toEqual([9, 9])
    const replayed = await replayLog(log)
    expect([replayed.image.offset, replayed.image.epoch]).toEqual([8, 1])
    expect([...replayed.image.features.keys()]).toEqual(['f0', 'f1', 'f2'])
  })
})

it('rejects an append while the disk is full, and continues once there is space', async () => {
  await new World(1).runOn('a', async (node) => {
    const { log, store } = await open(node.platform)
    const place = { baseOffset: 0, epoch: 1, timestampMs: 1, hasTransactions: true }
    node.disk.faults.add({ kind: 'full', operations: ['write'] })
    await expect(store.append(encodeRecords([feature('a')], place).bytes)).rejects.toThrow('full')
    node.disk.faults.clear()
    expect(log.endOffset).toBe(0)
    await store.append(encodeRecords([feature('b')], place).bytes)
    expect([...(await replayLog(log)).image.features.keys()]).toEqual(['b'])
  })
})

it('deletes the log before a snapshot right after startup, before anything new is committed', async () => {
  const world = new World(1)
  const node = world.node('a')
  const place = { epoch: 1, timestampMs: 1, hasTransactions: true }
  const ids = [2, 4].map((offset) => ({ offset, epoch: 1 }))
  await world.run(async () => {
    const { logs, log, store } = await open(node.platform)
    for (let baseOffset = 0; baseOffset < 5; baseOffset += 1) {
      await store.append(encodeRecords([feature(`f${baseOffset}`)], { ...place, baseOffset }).bytes)
    }
    await store.flush()
    for (const id of ids) await log.writeSnapshot(id, [new Uint8Array(1)])
    await logs.openLogs(() => DEFAULT_LOG_CONFIG)
    await logs.shutdown({ brokerEpoch: -1 })
  })
  await world.run(async () => {
    const { log } = await open(node.restart())
    await log.deleteBefore(ids[1]!)
    expect(log.startOffset).toBe(4)
    expect((await log.listSnapshots()).map(({ offset }) => offset)).toEqual([4])
  })
})

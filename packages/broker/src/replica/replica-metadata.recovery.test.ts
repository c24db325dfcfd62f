import { metadataRecord } from '@ottla/metadata'
import { encodeRecords, formatCluster, restartQuorum } from '@ottla/metadata/log'
import type { Platform } from '@ottla/platform'
import { initProducerIdApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG, DEFAULT_STORAGE_CONFIG, LogManager } from '@ottla/storage'
import { copyLogFolder, readMetaProperties } from '@ottla/storage/format'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

const METADATA = '/data/__cluster_metadata-0'

async function whileStopped(served: ServedBroker, work: (platform: Platform) => Promise<unknown>) {
  await served.world.run(async () => {
    await served.simulated.stop()
    await work(served.simulated.node.restart())
    await served.simulated.start()
  })
  await served.reconnect()
}

/** Returns the offset of a new producer's first record. */
async function produceFirst(served: ServedBroker): Promise<number> {
  const { producerId } = await served.send(initProducerIdApi, { transactionalId: null, transactionTimeoutMs: 1_000 })
  const batch = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence: 0 })
  batch.append(served.simulated.clientPlatform.clock.now(), null, Buffer.from('order'))
  return (await served.produce('orders', batch.buildSync())).baseOffset
}

async function startWithBackup(): Promise<ServedBroker> {
  const served = await ServedBroker.start('old metadata')
  await served.createTopic('orders')
  await whileStopped(served, ({ disk }) => copyLogFolder(disk, METADATA, '/backup'))
  await produceFirst(served)
  return served
}

async function restore({ disk }: Platform): Promise<void> {
  await disk.remove(METADATA)
  await copyLogFolder(disk, '/backup', METADATA)
}

it.each([false, true])(
  'reuses no producer id or leader epoch after a recovery (open transaction: %s)',
  async (isOpen) => {
    const served = await startWithBackup()
    const lostEpoch = await served.leaderEpochOf('orders')
    for (const offset of [1, 2]) {
      await served.world.advance(1_000)
      await whileStopped(served, async (platform) => {
        await restore(platform)
        const own = { directories: ['/data'], nodeId: 1, clusterId: undefined, config: DEFAULT_STORAGE_CONFIG }
        const logs = await LogManager.open({ ...platform, ...own, unformatted: 'refuse' })
        const log = await logs.openMetadataLog(DEFAULT_LOG_CONFIG)
        const nowMs = platform.clock.now()
        const place = {
          baseOffset: log.logEndOffset,
          epoch: log.leaderEpoch,
          timestampMs: nowMs,
          hasTransactions: true,
        }
        if (isOpen) await log.appendAsFollower(encodeRecords([metadataRecord('beginTransaction', 0, {})], place).bytes)
        await restartQuorum({ log, disk: platform.disk }, { epoch: 1_000, nowMs, soleVoter: undefined })
        await logs.shutdown({ brokerEpoch: -1 })
      })
      expect.soft(await produceFirst(served)).toBe(offset)
      expect(await served.leaderEpochOf('orders')).toBeGreaterThan(lostEpoch)
    }
  },
)

it('reuses no producer id after a backup is restored without a recovery', async () => {
  const served = await startWithBackup()
  for (const offset of [1, 2]) {
    await whileStopped(served, restore)
    expect(await produceFirst(served)).toBe(offset)
  }
})

it('reports metadata that was restored without a recovery', async () => {
  const served = await startWithBackup()
  expect(served.world.log.errors()).toEqual([])
  await whileStopped(served, restore)
  expect(JSON.stringify(served.world.log.errors())).toContain('a log is newer than the metadata')
})

it('reports a partition whose only replica was on a replaced disk', async () => {
  const served = await ServedBroker.start('lost disk', { 'log.dirs': '/data,/second' })
  await served.createTopic('orders', 2)
  await served.world.advance(5_000)
  await whileStopped(served, async ({ disk, random }) => {
    await disk.remove('/second')
    const { clusterId, nodeId } = (await readMetaProperties(disk, '/data'))!
    await formatCluster({
      disk,
      random,
      clusterId,
      nodeId,
      nowMs: 0,
      directories: ['/second'],
      formatted: 'refuse',
      features: new Map(),
    })
  })
  expect(served.world.log.errors().map((line) => JSON.stringify(line))).toEqual([
    expect.stringContaining('the only replica'),
  ])
})

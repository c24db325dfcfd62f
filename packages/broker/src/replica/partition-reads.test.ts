import { MemoryPool } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG, DEFAULT_STORAGE_CONFIG } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { describe, expect, it } from 'vitest'
import { partitionImage } from '../testing/partition-image.ts'
import { TestInSync } from '../testing/test-in-sync.ts'
import { LocalReplicas } from './local-replicas.ts'
import { Partition } from './partition.ts'
import type { FetchResult } from './replicas.ts'

const BROKER = 1
const topicId = '62CVufFbAod23_ZEY5Iqlg'
const PARTITIONS = 10

const image = partitionImage([BROKER])

type Fetch = (partitions: readonly Asked[], maxBytes: number) => Promise<FetchResult[]>

interface Asked {
  readonly partition: number
  readonly offset?: number
  readonly maxBytes: number
}

/** Runs a test with partitions that cache nothing in memory, so that every read goes to disk. */
async function withPartitions(fill: (partition: Partition) => Promise<void>, body: (fetch: Fetch) => Promise<void>) {
  const world = new World('read together')
  await world.run(async () => {
    const { platform } = world.node('broker')
    const { clock } = platform
    const logs = await openTestManager(platform, {
      directories: ['/data'],
      nodeId: BROKER,
      config: { ...DEFAULT_STORAGE_CONFIG, recentBytesMax: 0, recentBytesPerLogMax: 0 },
    })
    const memory = { grant: (wanted: number) => wanted, releaseWhole: () => {} }
    const replicas = new LocalReplicas({ clock, logs, memory, pool: new MemoryPool(0) })
    for (let partition = 0; partition < PARTITIONS; partition += 1) {
      const log = await logs.createLog({ topic: 't', topicId, partition, config: DEFAULT_LOG_CONFIG })
      const settings = { minInsyncReplicas: 1 }
      const added = new Partition({ log, brokerId: BROKER, clock, image, settings, inSync: new TestInSync() })
      await fill(added)
      replicas.add(added)
    }
    await body((partitions, maxBytes) =>
      replicas.fetch({
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes,
        ownerId: 1,
        reader: { kind: 'consumer', isolation: 'read-uncommitted' },
        partitions: partitions.map(({ partition, offset = 0, maxBytes: partitionBytes }) => ({
          topicId,
          partition,
          currentLeaderEpoch: -1,
          fetchOffset: offset,
          lastFetchedEpoch: -1,
          maxBytes: partitionBytes,
        })),
      }),
    )
  })
}

function batchOf(valueBytes: number, baseOffset = 0): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 0 })
  builder.append(1_000, null, new Uint8Array(valueBytes))
  return builder.buildSync()
}

async function write({ log }: Partition, batch: Uint8Array, highWatermark = Number.POSITIVE_INFINITY): Promise<void> {
  expect((await log.appendAsFollower(batch)).errorName).toBe('NONE')
  log.advanceHighWatermark(highWatermark)
}

const sizes = (results: readonly FetchResult[]) =>
  results.map(({ records }) => records.reduce((sum, chunk) => sum + chunk.length, 0))
const all = Array.from({ length: PARTITIONS }, (_, partition) => partition)

describe('partitions of one fetch that are read concurrently', () => {
  it('each get their own records, in request order', () =>
    withPartitions(
      (partition) => write(partition, batchOf(1_000 + partition.log.partition)),
      async (fetch) => {
        const asked = [...all].reverse().map((partition) => ({ partition, maxBytes: 10_000 }))
        const results = await fetch(asked, 1_000_000)
        expect(sizes(results)).toEqual(asked.map(({ partition }) => batchOf(1_000 + partition).length))
        for (const { records } of results) expect(new BatchView(records[0]!).isCrcValid()).toBe(true)
      },
    ))

  it("together stay within the fetch's maxBytes", () =>
    withPartitions(
      (partition) => write(partition, batchOf(1_000)),
      async (fetch) => {
        const size = batchOf(1_000).length
        const results = await fetch(
          all.map((partition) => ({ partition, maxBytes: 2_000 })),
          3 * size + 10,
        )
        expect(sizes(results)).toEqual(all.map((partition) => (partition < 3 ? size : 0)))
      },
    ))

  it('yield their space to an oversized first batch', () =>
    withPartitions(
      (partition) => write(partition, batchOf(partition.log.partition === 0 ? 50_000 : 100)),
      async (fetch) => {
        const results = await fetch(
          all.map((partition) => ({ partition, maxBytes: 1_000 })),
          20_000,
        )
        expect(sizes(results)).toEqual(all.map((partition) => (partition === 0 ? batchOf(50_000).length : 0)))
        for (const { errorName } of results) expect(errorName).toBe('NONE')
      },
    ))

  it('return an oversized batch if the earlier partitions have no records', () =>
    withPartitions(
      async (partition) => {
        await write(partition, batchOf(5_000))
        // The high watermark is inside an offset gap, such as compaction leaves.
        await write(partition, batchOf(5_000, 100), 60)
      },
      async (fetch) => {
        const offsets = all.map((partition) => (partition < 6 ? 50 : 0))
        const results = await fetch(
          all.map((partition) => ({ partition, offset: offsets[partition]!, maxBytes: 1_000 })),
          100_000,
        )
        expect(sizes(results)).toEqual(all.map((partition) => (partition === 6 ? batchOf(5_000).length : 0)))
      },
    ))
})

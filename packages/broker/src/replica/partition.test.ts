import type { PartitionImage } from '@ottla/metadata'
import { MemoryPool, SharedMemory } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG, type ReadLimit } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { describe, expect, it } from 'vitest'
import { partitionImage } from '../testing/partition-image.ts'
import { TestInSync } from '../testing/test-in-sync.ts'
import { Partition, type PartitionWatcher } from './partition.ts'

const BROKER = 1
const OTHER = 2

function image(fields: Partial<PartitionImage> = {}): PartitionImage {
  return partitionImage([BROKER, OTHER], { isr: [BROKER], leaderEpoch: 3, ...fields })
}

function batch(producer?: { producerId: number; isTransactional?: boolean }, value = 'v'): Uint8Array {
  const builder = new RecordBatchBuilder(producer && { ...producer, producerEpoch: 0, baseSequence: 0 })
  builder.append(1_000, null, Buffer.from(value))
  return builder.buildSync()
}

function marker(producerEpoch: number): Uint8Array {
  const at = { baseOffset: 0, partitionLeaderEpoch: 0, timestampMs: 1_000 }
  return endTransactionBatch({ ...at, result: 'COMMIT', producerId: 7, producerEpoch, coordinatorEpoch: 0 })
}

/** Runs `body` with a partition that has its own log. */
async function withPartition(
  first: PartitionImage,
  body: (partition: Partition, world: World, inSync: TestInSync) => Promise<void>,
  settings = { minInsyncReplicas: 1 },
): Promise<void> {
  const world = new World('partition')
  await world.run(async () => {
    const { platform } = world.node('broker')
    const { clock } = platform
    const logs = await openTestManager(platform, { directories: ['/data'], nodeId: BROKER })
    const topicId = '62CVufFbAod23_ZEY5Iqlg'
    const log = await logs.createLog({ topic: 't', topicId, partition: 0, config: DEFAULT_LOG_CONFIG })
    const inSync = new TestInSync()
    await body(new Partition({ log, brokerId: BROKER, clock, image: first, settings, inSync }), world, inSync)
  })
}

const all = { acks: -1, timeoutMs: 500 } as const
const once = { acks: 1, timeoutMs: 0 } as const

/** Collects a watcher's notifications: byte counts, and -1 for a change. */
function watching(partition: Partition, limit: ReadLimit): number[] {
  const told: number[] = []
  const watcher = {
    onNewBytes: (_partition: Partition, size: number) => told.push(size),
    onChanged: () => told.push(-1),
  }
  partition.watch(watcher, limit)
  return told
}

describe('Partition', () => {
  it('commits records immediately if it is the only in-sync replica', () =>
    withPartition(image(), async (partition) => {
      const result = await partition.append(batch(), { acks: 1, timeoutMs: 0 })
      expect(result).toMatchObject({ errorName: 'NONE', baseOffset: 0 })
      expect(partition.log.highWatermark).toBe(1)
    }))

  it('rejects acks=all and commits nothing while under the minimum ISR', () =>
    withPartition(
      image(),
      async (partition) => {
        expect((await partition.append(batch(), all)).errorName).toBe('NOT_ENOUGH_REPLICAS')
        expect(partition.log.logEndOffset).toBe(0)
        expect((await partition.append(batch(), { acks: 1, timeoutMs: 0 })).errorName).toBe('NONE')
        // The record is not committed, because the next leader may not have it.
        expect(partition.log.highWatermark).toBe(0)
        partition.update(image({ replicas: [BROKER] }))
        expect((await partition.append(batch(), all)).errorName).toBe('NONE')
        expect(partition.log.highWatermark).toBe(2)
      },
      { minInsyncReplicas: 2 },
    ))

  it('delays acks=all until the high watermark passes or the request times out', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition, world) => {
      const startedMs = world.nowMs
      expect((await partition.append(batch(), all)).errorName).toBe('REQUEST_TIMED_OUT')
      expect(world.nowMs - startedMs).toBeGreaterThanOrEqual(500)
      expect(partition.log.highWatermark).toBe(0)
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      await world.sleep(1_000)
      partition.setSettings({ minInsyncReplicas: 1 })
      partition.update(image({ isr: [BROKER], partitionEpoch: 1 }))
      expect(await waiting).toMatchObject({ errorName: 'NONE', baseOffset: 1 })
      expect(partition.log.highWatermark).toBe(2)
    }))

  it('keeps waiting if the ISR shrinks after the append, until it is large enough again', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition, world) => {
      partition.setSettings({ minInsyncReplicas: 2 })
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      const impatient = partition.append(batch(), { acks: -1, timeoutMs: 1_000 })
      partition.update(image({ isr: [BROKER], partitionEpoch: 1 }))
      expect((await impatient).errorName).toBe('REQUEST_TIMED_OUT')
      expect(partition.log.highWatermark).toBe(0)
      partition.update(image({ isr: [BROKER, OTHER], partitionEpoch: 2 }))
      await world.sleep(1_000)
      partition.noteFetch(OTHER, 1, -1)
      expect(await waiting).toMatchObject({ errorName: 'NONE', baseOffset: 0 })
    }))

  it.each([
    ['another broker leads', (partition: Partition) => partition.update(image({ leader: OTHER, leaderEpoch: 4 }))],
    ['the topic is deleted', (partition: Partition) => partition.leave()],
  ])('ends waits when %s', (_what, change) =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition, world) => {
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      await world.sleep(1_000)
      const told: string[] = []
      const watcher: PartitionWatcher = { onNewBytes: () => told.push('bytes'), onChanged: () => told.push('changed') }
      partition.watch(watcher, 'high-watermark')
      const beingWritten = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      change(partition)
      expect((await waiting).errorName).toBe('NOT_LEADER_OR_FOLLOWER')
      expect((await beingWritten).errorName).toBe('NOT_LEADER_OR_FOLLOWER')
      expect(told).toEqual(['changed'])
      const rejection = partition.requestError()
      expect(rejection).toBeDefined()
      expect((await partition.append(batch(), all)).errorName).toBe(rejection)
    }),
  )

  it("validates the client's leader epoch, if there is one", () =>
    withPartition(image(), async (partition) => {
      expect(partition.requestError()).toBeUndefined()
      expect(partition.requestError(3)).toBeUndefined()
      expect(partition.requestError(2)).toBe('FENCED_LEADER_EPOCH')
      expect(partition.requestError(4)).toBe('UNKNOWN_LEADER_EPOCH')
      partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
      expect(partition.requestError(4)).toBe('NOT_LEADER_OR_FOLLOWER')
      partition.leave()
      expect(partition.requestError()).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    }))

  it('commits records that followers fetch, and notifies consumers of commits and followers of appends', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition) => {
      const sizeBytes = batch().length
      const told: [string, number][] = []
      const watcher = (name: string): PartitionWatcher => ({
        onNewBytes: (_partition, size) => told.push([name, size]),
        onChanged: () => told.push([name, -1]),
      })
      partition.watch(watcher('consumer'), 'last-stable')
      partition.watch(watcher('follower'), 'log-end')
      expect(partition.watcherCount).toBe(2)
      await partition.append(batch(), once)
      await partition.append(batch(), once)
      expect(told.splice(0)).toEqual([
        ['follower', sizeBytes],
        ['follower', sizeBytes],
      ])
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      partition.noteFetch(OTHER, 1, -1)
      expect(partition.log.highWatermark).toBe(1)
      expect(told.splice(0)).toEqual([['consumer', sizeBytes]])
      // A follower that is ahead of the leader has diverged.
      partition.noteFetch(OTHER, 4, -1)
      expect(partition.log.highWatermark).toBe(1)
      await partition.append(batch(), once)
      partition.noteFetch(OTHER, 4, -1)
      expect(await waiting).toMatchObject({ errorName: 'NONE', baseOffset: 2 })
      expect(told.splice(0)).toEqual([
        ['follower', sizeBytes],
        ['follower', sizeBytes],
        ['consumer', 3 * sizeBytes],
      ])
      partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
      expect(told).toEqual([
        ['consumer', -1],
        ['follower', -1],
      ])
      expect(partition.hasFollower(OTHER, -1)).toBe(false)
    }))

  it('waits for followers again when it regains leadership, and notifies consumers of earlier records', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition) => {
      await partition.append(batch(), { acks: 1, timeoutMs: 0 })
      partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
      partition.noteFetch(OTHER, 1, -1)
      expect(partition.log.highWatermark).toBe(0)
      await partition.log.truncateTo(0)
      await partition.log.appendAsFollower(batch())
      const sizes: number[] = []
      partition.watch({ onNewBytes: (_partition, size) => sizes.push(size), onChanged: () => {} }, 'high-watermark')
      partition.update(image({ isr: [BROKER, OTHER], leaderEpoch: 5 }))
      expect([partition.log.highWatermark, partition.log.epochs.at(-1)]).toEqual([0, { epoch: 5, startOffset: 1 }])
      expect(partition.hasStaleHighWatermark).toBe(true)
      partition.noteFetch(OTHER, 1, -1)
      expect([partition.log.highWatermark, partition.hasStaleHighWatermark]).toEqual([1, false])
      expect(sizes).toHaveLength(1)
      expect(sizes[0]).toBeGreaterThan(0)
    }))

  it('does not notify consumers of bytes that were truncated before it regained leadership', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition) => {
      await partition.append(batch(), { acks: 1, timeoutMs: 0 })
      partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
      await partition.log.truncateTo(0)
      partition.update(image({ leaderEpoch: 5 }))
      const sizes: number[] = []
      partition.watch({ onNewBytes: (_partition, size) => sizes.push(size), onChanged: () => {} }, 'high-watermark')
      await partition.append(batch(), { acks: 1, timeoutMs: 0 })
      expect(sizes).toEqual([batch().length])
    }))

  it('notifies watchers of the readable bytes once they are committed', () =>
    withPartition(image(), async (partition) => {
      const sizes: number[] = []
      const watcher: PartitionWatcher = { onNewBytes: (_partition, size) => sizes.push(size), onChanged: () => {} }
      partition.watch(watcher, 'high-watermark')
      const sizeBytes = batch().length
      await Promise.all([1, 2, 3].map(() => partition.append(batch(), { acks: 1, timeoutMs: 0 })))
      expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(3 * sizeBytes)
      partition.watch(watcher, 'log-end')
      partition.unwatch(watcher)
      await partition.append(batch(), { acks: 1, timeoutMs: 0 })
      expect(partition.watcherCount).toBe(0)
      expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(3 * sizeBytes)
    }))

  it('keeps its waits and follower state when only the ISR changes', () =>
    withPartition(image({ replicas: [BROKER, OTHER, 3], isr: [BROKER, OTHER, 3] }), async (partition) => {
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      const told = [watching(partition, 'high-watermark'), watching(partition, 'log-end')]
      await partition.append(batch(), once)
      partition.noteFetch(OTHER, 1, -1)
      partition.update(image({ replicas: [BROKER, OTHER, 3], isr: [BROKER, OTHER], partitionEpoch: 1 }))
      expect(partition.log.highWatermark).toBe(1)
      expect(await waiting).toMatchObject({ errorName: 'NONE', baseOffset: 0 })
      expect(told.flat()).not.toContain(-1)
      // The same leader in a new epoch, as after a cancelled reassignment.
      partition.update(image({ isr: [BROKER, OTHER], leaderEpoch: 4 }))
      expect(told.map((each) => each.at(-1))).toEqual([-1, -1])
    }))

  it("reports counted bytes if it stays leader, and a nonzero amount for another leader's records", () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition) => {
      await partition.append(batch(), once)
      partition.update(image({ isr: [BROKER, OTHER], leaderEpoch: 4 }))
      const own = watching(partition, 'high-watermark')
      partition.noteFetch(OTHER, 1, -1)
      expect(own).toEqual([batch().length])
      partition.update(image({ leader: OTHER, leaderEpoch: 5 }))
      const next = batch()
      new DataView(next.buffer, next.byteOffset).setBigInt64(0, 1n)
      await partition.log.appendAsFollower(next)
      partition.update(image({ isr: [BROKER, OTHER], leaderEpoch: 6 }))
      const others = watching(partition, 'high-watermark')
      partition.noteFetch(OTHER, 2, -1)
      expect(others).toEqual([1])
    }))

  it('sends no notification for a duplicate or rejected batch', () =>
    withPartition(image(), async (partition) => {
      const told = [watching(partition, 'high-watermark'), watching(partition, 'log-end')]
      const first = batch({ producerId: 7 })
      const sizeBytes = first.length
      for (const records of [first, batch({ producerId: 7 })]) {
        expect(await partition.append(records, once)).toMatchObject({ errorName: 'NONE', baseOffset: 0 })
      }
      expect((await partition.append(new Uint8Array(80), once)).errorName).toBe('CORRUPT_MESSAGE')
      expect(told).toEqual([[sizeBytes], [sizeBytes]])
    }))

  it('passes the append origin and the transaction guard to the log', () =>
    withPartition(image(), async (partition) => {
      const transactional = () => batch({ producerId: 7, isTransactional: true })
      const guard = partition.log.beginVerification({ producerId: 7, producerEpoch: 0, baseSequence: 0 })
      const append = async (records: Uint8Array, options = {}) =>
        (await partition.append(records, { ...once, ...options })).errorName
      expect(await append(transactional(), { guard: guard + 1 })).toBe('TRANSACTION_ABORTABLE')
      expect(await append(transactional(), { guard })).toBe('NONE')
      expect(await append(marker(1))).toBe('INVALID_RECORD')
      const coordinator = { origin: 'coordinator' }
      expect(await append(marker(0), { ...coordinator, raisesEpoch: true })).toBe('INVALID_PRODUCER_EPOCH')
      expect(await append(marker(0), coordinator)).toBe('NONE')
    }))

  it('reports a disk failure, also to waiting requests', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition, world) => {
      const waiting = partition.append(batch(), { acks: -1, timeoutMs: 100_000 })
      await partition.append(batch(), once)
      world.node('broker').disk.faults.add({ operations: ['write'], kind: 'io' })
      expect((await partition.append(batch(), once)).errorName).toBe('KAFKA_STORAGE_ERROR')
      expect(partition.requestError()).toBe('KAFKA_STORAGE_ERROR')
      partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
      expect((await waiting).errorName).toBe('KAFKA_STORAGE_ERROR')
    }))

  it('proposes a caught-up follower, and waits for it before the controller has responded', () =>
    withPartition(image(), async (partition, _world, inSync) => {
      await partition.append(batch(), once)
      inSync.ineligible.add(OTHER)
      partition.noteFetch(OTHER, 1, 12)
      inSync.ineligible.clear()
      partition.noteFetch(OTHER, 0, 12)
      expect(inSync.proposals).toEqual([])
      partition.noteFetch(OTHER, 1, 12)
      const [proposal] = inSync.proposals
      expect(proposal).toMatchObject({
        leaderEpoch: 3,
        partitionEpoch: 0,
        isr: [
          { brokerId: BROKER, brokerEpoch: 11 },
          { brokerId: OTHER, brokerEpoch: 12 },
        ],
      })
      await partition.append(batch(), once)
      expect([partition.log.highWatermark, partition.isOpen(proposal!)]).toEqual([1, true])
      inSync.ineligible.add(OTHER)
      partition.onProposalRejected(proposal!)
      expect([partition.log.highWatermark, partition.isOpen(proposal!)]).toEqual([2, false])
    }))

  it('proposes to remove an unresponsive follower, and waits for it until the controller decides', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition, world, inSync) => {
      partition.noteFetch(OTHER, 0, 12)
      await partition.append(batch(), once)
      await world.sleep(29_000)
      partition.checkFollowers()
      expect(inSync.proposals).toEqual([])
      await world.sleep(2_000)
      partition.checkFollowers()
      expect(inSync.proposals).toMatchObject([{ isr: [{ brokerId: BROKER }] }])
      expect(partition.log.highWatermark).toBe(0)
      partition.update(image({ isr: [BROKER], partitionEpoch: 1 }))
      expect([partition.log.highWatermark, partition.isOpen(inSync.proposals[0]!)]).toEqual([1, false])
    }))

  it('rejects followers with an old broker epoch', () =>
    withPartition(image(), async (partition) => {
      expect([11, 12, 13, -1].map((epoch) => partition.hasFollower(OTHER, epoch))).toEqual([false, true, true, true])
    }))

  it('reports an integer byte count when the high watermark passes some of the records', () =>
    withPartition(image({ isr: [BROKER, OTHER] }), async (partition) => {
      const told = watching(partition, 'high-watermark')
      const sizes = [batch().length, batch(undefined, 'vv').length]
      await partition.append(batch(), once)
      await partition.append(batch(undefined, 'vv'), once)
      partition.noteFetch(OTHER, 1, -1)
      partition.noteFetch(OTHER, 2, -1)
      expect(told).toEqual([sizes[1], sizes[0]])
    }))

  it("passes ownership of the request's memory to the log", () =>
    withPartition(image(), async (partition) => {
      let isReleased = false
      const release = () => {
        isReleased = true
      }
      // The log immediately releases memory that does not contain the records it writes.
      const memory = Object.assign(new SharedMemory(new MemoryPool(0), new Uint8Array(1), 1), { release })
      await partition.append(batch(), { ...once, memory })
      expect(isReleased).toBe(true)
    }))

  describe('deletes records', () => {
    const followed = image({ isr: [BROKER, OTHER] })

    /** Appends two records and replicates them to the follower. */
    async function fill(partition: Partition): Promise<void> {
      for (let count = 0; count < 2; count += 1) await partition.append(batch(), once)
      partition.noteFetch(OTHER, 2, 12, 0)
    }

    it('and responds when the follower reports the same log start offset', () =>
      withPartition(followed, async (partition) => {
        await fill(partition)
        const told = watching(partition, 'log-end')
        const deleted = partition.deleteRecords(1, 500)
        expect([partition.log.logStartOffset, told]).toEqual([1, [-1]])
        partition.noteFetch(OTHER, 2, 12, 0)
        partition.noteFetch(OTHER, 2, 12, 1)
        expect(await deleted).toEqual({ errorName: 'NONE', lowWatermark: 1 })
        // No wait is needed if all replicas have already deleted the records.
        expect(partition.deleteRecords(1, 500)).toEqual({ errorName: 'NONE', lowWatermark: 1 })
      }))

    it('without waiting for a follower whose broker is or becomes fenced', () =>
      withPartition(followed, async (partition, _world, inSync) => {
        await fill(partition)
        const deleted = partition.deleteRecords(1, 500)
        inSync.ineligible.add(OTHER)
        partition.checkFollowers()
        expect(await deleted).toEqual({ errorName: 'NONE', lowWatermark: 1 })
        expect(partition.deleteRecords(2, 500)).toEqual({ errorName: 'NONE', lowWatermark: 2 })
      }))

    it('and reports the low watermark on a timeout, or an error on a leader change', () =>
      withPartition(followed, async (partition) => {
        await fill(partition)
        expect(await partition.deleteRecords(1, 500)).toEqual({ errorName: 'REQUEST_TIMED_OUT', lowWatermark: 0 })
        const deleted = partition.deleteRecords(2, 500)
        partition.update(image({ leader: OTHER, leaderEpoch: 4 }))
        const rejected = { errorName: 'NOT_LEADER_OR_FOLLOWER', lowWatermark: -1 }
        expect(await deleted).toEqual(rejected)
        expect(partition.deleteRecords(2, 500)).toEqual(rejected)
      }))
  })
})

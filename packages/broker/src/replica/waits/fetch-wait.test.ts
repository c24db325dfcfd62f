import { MemoryPool } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG, type ReadLimit } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { describe, expect, it } from 'vitest'
import { partitionImage } from '../../testing/partition-image.ts'
import { TestInSync } from '../../testing/test-in-sync.ts'
import { LocalReplicas } from '../local-replicas.ts'
import { Partition } from '../partition.ts'
import type { Reader } from '../reader.ts'
import type { FetchResult } from '../replicas.ts'
import { FetchWait } from './fetch-wait.ts'

const BROKER = 1
const topicId = '62CVufFbAod23_ZEY5Iqlg'
const MAX_WAIT_MS = 1_000

const image = partitionImage([BROKER])

/** A test fixture with a partition, a producer and a consumer. */
class Bench {
  readonly replicas: LocalReplicas
  readonly world: World
  readonly #sequences = new Map<number, number>()

  constructor(world: World, replicas: LocalReplicas) {
    this.world = world
    this.replicas = replicas
  }

  /** Creates a wait on one partition per entry of `maxBytes`, which is that partition's size limit. */
  wait(
    missingBytes: number,
    { limit = 'high-watermark' as ReadLimit, maxBytes = [100_000] } = {},
  ): { wait: FetchWait; ends: number; timers: number } {
    const { clock } = this.world.node('broker').platform
    const counts = { ends: 0, timers: 0 }
    const wait = new FetchWait({
      ownerId: 1,
      missingBytes,
      maxWaitMs: MAX_WAIT_MS,
      limit,
      partitions: maxBytes.map((bytes, index) => ({
        partition: this.replicas.get(topicId, index)!,
        maxBytes: bytes,
      })),
      clock: {
        ...clock,
        setTimer: (delayMs, ring) => {
          const timer = clock.setTimer(delayMs, ring)
          counts.timers += 1
          const cancel = () => {
            counts.timers -= 1
            timer.cancel()
          }
          return { ...timer, cancel }
        },
      },
      onEnd: () => {
        counts.ends += 1
      },
    })
    return Object.assign(counts, { wait })
  }

  async write(producerId: number, isTransactional: boolean, partition = 0): Promise<number> {
    const baseSequence = this.#sequences.get(producerId) ?? 0
    this.#sequences.set(producerId, baseSequence + 1)
    const builder = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence, isTransactional })
    builder.append(1_000, null, Buffer.alloc(100))
    return this.#produce(builder.buildSync(), 'client', partition)
  }

  async end(producerId: number, result: 'ABORT' | 'COMMIT'): Promise<number> {
    const at = { baseOffset: 0, partitionLeaderEpoch: 0, timestampMs: 1_000 }
    const marker = endTransactionBatch({ ...at, result, producerId, producerEpoch: 0, coordinatorEpoch: 0 })
    return this.#produce(marker, 'coordinator')
  }

  async #produce(records: Uint8Array, origin: 'client' | 'coordinator', partition = 0): Promise<number> {
    const partitions = [{ topicId, partition, records }]
    const [result] = await this.replicas.produce({ acks: -1, timeoutMs: 10_000, partitions, origin })
    expect(result!.errorName).toBe('NONE')
    return result!.baseOffset
  }

  /** Fetches as a consumer, and returns the result with the time that it took. */
  async fetch(
    fetchOffset: number,
    isolation: 'read-committed' | 'read-uncommitted',
    minBytes = 1,
  ): Promise<FetchResult & { tookMs: number }> {
    return this.fetchAs({ kind: 'consumer', isolation }, fetchOffset, { minBytes })
  }

  async fetchAs(
    reader: Reader,
    fetchOffset: number,
    { minBytes = 1, lastFetchedEpoch = -1 } = {},
  ): Promise<FetchResult & { tookMs: number }> {
    const { clock } = this.world.node('broker').platform
    const startedMs = clock.monotonicMs()
    const asked = {
      topicId,
      partition: 0,
      currentLeaderEpoch: -1,
      fetchOffset,
      lastFetchedEpoch,
      maxBytes: 100_000,
    }
    const limits = { maxWaitMs: MAX_WAIT_MS, minBytes, maxBytes: 100_000, ownerId: 1 }
    const [result] = await this.replicas.fetch({ ...limits, reader, partitions: [asked] })
    return { ...result!, records: result!.records, tookMs: clock.monotonicMs() - startedMs }
  }
}

async function withBench(body: (bench: Bench) => Promise<void>, replicaIds = [BROKER]): Promise<void> {
  const world = new World('fetch wait')
  await world.run(async () => {
    const { platform } = world.node('broker')
    const { clock } = platform
    const logs = await openTestManager(platform, { directories: ['/data'], nodeId: BROKER })
    const memory = { grant: (wanted: number) => wanted, releaseWhole: () => {} }
    const replicas = new LocalReplicas({ clock, logs, memory, pool: new MemoryPool(0) })
    const own = { ...image, replicas: replicaIds, isr: replicaIds }
    for (const partition of [0, 1]) {
      const log = await logs.createLog({ topic: 't', topicId, partition, config: DEFAULT_LOG_CONFIG })
      const settings = { minInsyncReplicas: 1 }
      replicas.add(new Partition({ log, brokerId: BROKER, clock, image: own, settings, inSync: new TestInSync() }))
    }
    await body(new Bench(world, replicas))
  })
}

const sizeOf = ({ records }: FetchResult) => records.reduce((sum, chunk) => sum + chunk.length, 0)

describe('a waiting fetch', () => {
  it('waits for the end of a transaction only with read_committed', () =>
    withBench(async (bench) => {
      await bench.write(1, true)
      const committed = bench.fetch(0, 'read-committed')
      expect((await bench.fetch(0, 'read-uncommitted')).tookMs).toBe(0)
      await bench.write(2, false)
      await bench.world.sleep(100)
      await bench.end(1, 'COMMIT')
      const answer = await committed
      expect(answer.tookMs).toBeGreaterThanOrEqual(100)
      expect(answer.tookMs).toBeLessThan(MAX_WAIT_MS)
      expect(answer).toMatchObject({ lastStableOffset: 3, highWatermark: 3, abortedTransactions: [] })
      expect(sizeOf(answer)).toBeGreaterThan(0)
    }))

  it('gets the aborted transactions only with read_committed', () =>
    withBench(async (bench) => {
      const committed = bench.fetch(0, 'read-committed')
      await bench.write(1, true)
      await bench.end(1, 'ABORT')
      expect((await committed).abortedTransactions).toMatchObject([{ producerId: 1, firstOffset: 0 }])
      expect((await bench.fetch(0, 'read-uncommitted')).abortedTransactions).toBeNull()
      expect((await bench.fetch(2, 'read-committed')).abortedTransactions).toEqual([])
    }))

  it("keeps waiting if one transaction's end does not provide enough bytes", () =>
    withBench(async (bench) => {
      await bench.write(1, true)
      await bench.write(2, true)
      const committed = bench.fetch(0, 'read-committed', 300)
      await bench.end(1, 'COMMIT')
      expect(bench.replicas.waitCount).toBe(1)
      await bench.world.sleep(50)
      await bench.end(2, 'COMMIT')
      const answer = await committed
      expect(answer.lastStableOffset).toBe(4)
      expect(answer.tookMs).toBeGreaterThanOrEqual(50)
      expect(answer.tookMs).toBeLessThan(MAX_WAIT_MS)
    }))

  it('expires at its original deadline, however often it reads again', () =>
    withBench(async (bench) => {
      await bench.write(1, true)
      await bench.write(2, true)
      const committed = bench.fetch(0, 'read-committed', 50_000)
      await bench.world.sleep(300)
      await bench.end(1, 'COMMIT')
      expect((await committed).tookMs).toBeCloseTo(MAX_WAIT_MS)
    }))

  it('sees records before a transaction that starts in the same write', () =>
    withBench(async (bench) => {
      const committed = bench.fetch(0, 'read-committed')
      await Promise.all([bench.write(1, false), bench.write(2, true)])
      const answer = await committed
      expect(answer).toMatchObject({ highWatermark: 2, lastStableOffset: 1 })
      expect(answer.tookMs).toBeLessThan(MAX_WAIT_MS)
      expect(sizeOf(answer)).toBeGreaterThan(0)
    }))

  it('counts bytes normally with read_committed if no transaction is open', () =>
    withBench(async (bench) => {
      const committed = bench.fetch(0, 'read-committed', 300)
      await bench.write(1, false)
      expect(bench.replicas.waitCount).toBe(1)
      await bench.write(1, false)
      expect(sizeOf(await committed)).toBeGreaterThanOrEqual(300)
    }))

  it('by a follower completes with new records, which its next fetch commits', () =>
    withBench(
      async (bench) => {
        const follower = { kind: 'follower', brokerId: 2, brokerEpoch: -1 } as const
        const [follows, consumes] = [bench.fetchAs(follower, 0), bench.fetch(0, 'read-uncommitted')]
        const writing = bench.write(1, true)
        const first = await follows
        expect(first).toMatchObject({ highWatermark: 0, abortedTransactions: null })
        expect(sizeOf(first)).toBeGreaterThan(0)
        const next = bench.fetchAs(follower, 1)
        expect(await writing).toBe(0)
        expect(sizeOf(await consumes)).toBe(sizeOf(first))
        // As in Kafka, a new high watermark alone does not complete a follower's fetch.
        expect(await next).toMatchObject({ highWatermark: 1, records: [] })
        for (const { tookMs } of [first, await consumes]) expect(tookMs).toBeLessThan(MAX_WAIT_MS)
        expect((await next).tookMs).toBeCloseTo(MAX_WAIT_MS)
      },
      [BROKER, 2],
    ))

  it('is rejected for a broker without a replica, and a diverged follower commits nothing', () =>
    withBench(
      async (bench) => {
        for (const brokerId of [BROKER, 3]) {
          const answer = await bench.fetchAs({ kind: 'follower', brokerId, brokerEpoch: -1 }, 0)
          expect([answer.errorName, answer.tookMs]).toEqual(['NOT_LEADER_OR_FOLLOWER', 0])
        }
        const follower = { kind: 'follower', brokerId: 2, brokerEpoch: -1 } as const
        const writing = bench.write(1, false)
        await bench.fetchAs(follower, 0)
        const other = await bench.fetchAs(follower, 1, { lastFetchedEpoch: 7 })
        expect(other).toMatchObject({ errorName: 'OFFSET_OUT_OF_RANGE' })
        expect((await bench.fetch(0, 'read-uncommitted')).highWatermark).toBe(0)
        await bench.fetchAs(follower, 1, { lastFetchedEpoch: 0 })
        expect(await writing).toBe(0)
      },
      [BROKER, 2],
    ))

  it('by a follower records its offset on arrival, and not again on completion', () =>
    withBench(
      async (bench) => {
        const [second, third] = [2, 3].map((brokerId) => ({ kind: 'follower', brokerId, brokerEpoch: -1 }) as const)
        const writing = bench.write(1, false)
        await bench.fetchAs(second!, 0)
        const old = bench.fetchAs(second!, 1)
        // The follower returns with fewer records while its old fetch is still waiting.
        await bench.fetchAs(second!, 0)
        await old
        expect((await bench.fetchAs(third!, 1)).highWatermark).toBe(0)
        await bench.fetchAs(second!, 1)
        expect(await writing).toBe(0)
      },
      [BROKER, 2, 3],
    ))

  it('lists the last stable offset for read_committed, and finds no timestamp beyond it', () =>
    withBench(async (bench) => {
      await bench.write(1, false)
      await bench.write(2, true)
      const ask = { topicId, partition: 0, currentLeaderEpoch: -1, isolation: 'read-committed' } as const
      const offsetOf = async (timestampMs: number, isolation: 'read-committed' | 'read-uncommitted') =>
        (await bench.replicas.listOffsets([{ ...ask, timestampMs, isolation }]))[0]!.offset
      expect(await offsetOf(-1, 'read-committed')).toBe(1)
      expect(await offsetOf(-1, 'read-uncommitted')).toBe(2)
      expect(await offsetOf(1_000, 'read-committed')).toBe(0)
    }))

  it('describes producers and their open transaction', () =>
    withBench(async (bench) => {
      await bench.write(1, false)
      await bench.write(2, true)
      await bench.write(3, true)
      await bench.end(3, 'ABORT')
      const [described] = await bench.replicas.describeProducers([{ topicId, partition: 0 }])
      const common = { producerEpoch: 0, lastSequence: 0, lastTimestamp: 1_000, coordinatorEpoch: -1 }
      expect(described!.producers).toEqual([
        { ...common, producerId: 1, currentTxnStartOffset: -1 },
        { ...common, producerId: 2, currentTxnStartOffset: 1 },
        { ...common, producerId: 3, coordinatorEpoch: 0, currentTxnStartOffset: -1 },
      ])
    }))
})

describe('FetchWait', () => {
  it('counts at most maxBytes per partition, and ends with the last missing byte', () =>
    withBench(async (bench) => {
      const sizeBytes = await sizeOfWrite(bench)
      const single = bench.wait(100, { maxBytes: [50] })
      const exact = bench.wait(50 + sizeBytes, { maxBytes: [25, 100_000] })
      const more = bench.wait(51 + sizeBytes, { maxBytes: [25, 100_000] })
      const endsAfter = async (partition: number) => {
        await bench.write(partition, false, partition)
        return [single, exact, more].map(({ ends }) => ends)
      }
      expect(await endsAfter(0)).toEqual([0, 0, 0])
      expect(await endsAfter(0)).toEqual([1, 0, 0])
      expect(await endsAfter(1)).toEqual([1, 1, 0])
      expect(await endsAfter(0)).toEqual([1, 1, 1])
    }))

  it('with read_committed reads again when the last stable offset advances, and not before', () =>
    withBench(async (bench) => {
      await bench.write(1, true)
      const open = bench.wait(10_000, { limit: 'last-stable' })
      await bench.write(2, false)
      expect(open).toMatchObject({ ends: 0, wait: { needsRecheck: false } })
      await bench.end(1, 'COMMIT')
      expect(open).toMatchObject({ ends: 1, wait: { needsRecheck: true } })
      const begun = bench.wait(10_000, { limit: 'last-stable' })
      await bench.write(1, true)
      expect(begun).toMatchObject({ ends: 0, wait: { needsRecheck: false } })
      await bench.end(1, 'COMMIT')
      expect(begun).toMatchObject({ ends: 1, wait: { needsRecheck: true } })
    }))

  it('with read_committed trusts its byte count if no transaction was open', () =>
    withBench(async (bench) => {
      const sizeBytes = await sizeOfWrite(bench)
      const plain = bench.wait(2 * sizeBytes, { limit: 'last-stable' })
      await bench.write(1, false)
      expect(plain.ends).toBe(0)
      await bench.write(1, false)
      expect(plain).toMatchObject({ ends: 1, wait: { needsRecheck: false } })
    }))

  it('ends only once, and removes its watchers and timer', () =>
    withBench(async (bench) => {
      const partition = bench.replicas.get(topicId, 0)!
      const waits = [bench.wait(1), bench.wait(10_000), bench.wait(10_000)]
      const ends = () => waits.map((each) => each.ends)
      expect(partition.watcherCount).toBe(3)
      await bench.write(1, false)
      waits[1]!.wait.end()
      expect([ends(), partition.watcherCount]).toEqual([[1, 1, 0], 1])
      partition.update({ ...image, leaderEpoch: 1 })
      expect([ends(), partition.watcherCount]).toEqual([[1, 1, 1], 0])
      for (const { wait } of waits) wait.end()
      expect([ends(), waits.map(({ timers }) => timers)]).toEqual([
        [1, 1, 1],
        [0, 0, 0],
      ])
    }))
})

async function sizeOfWrite(bench: Bench): Promise<number> {
  const offset = await bench.write(9, false)
  return sizeOf(await bench.fetch(offset, 'read-uncommitted'))
}

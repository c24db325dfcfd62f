import { Client, succeeded } from '@ottla/client'
import { overwriteContent } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { produceApi } from '@ottla/protocol/messages'
import { BatchView, MessageSetBuilder, RecordBatchBuilder, type RecordBatchOptions } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import { FaultyBucket } from '../../testing/faulty-bucket.ts'
import { SimulatedCluster } from '../../testing/simulated-cluster.ts'

const place = { topic: 'orders', partition: 0 }
const FOLDER = '/data/orders-0'
const COMPACT = { 'cleanup.policy': 'compact' }
const SETTINGS = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
}
const TIERED = {
  'remote.log.storage.url': 's3://bucket/cluster',
  'remote.log.manager.task.interval.ms': '100',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '0',
}

function batchAt(baseOffset: number, values: readonly string[], options: RecordBatchOptions = {}): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 0, ...options })
  for (const value of values) builder.append(Date.UTC(2026, 0, 1), Buffer.from(value.slice(0, 8)), Buffer.from(value))
  return builder.buildSync()
}

/** A source, and a target with two replicas. */
class Scene {
  readonly world: World
  readonly source: SimulatedCluster
  readonly target: SimulatedCluster
  readonly old: Client
  readonly client: Client

  constructor(world: World, source: SimulatedCluster, target: SimulatedCluster) {
    this.world = world
    this.source = source
    this.target = target
    const { platform } = world.node('clients')
    this.old = new Client({ bootstrapServers: 'source-1:9092', platform })
    this.client = new Client({ bootstrapServers: 'node-1:9092,node-2:9092', platform })
  }

  /** Replaces the source's log with one segment. With `emptyAt`, it also gets an empty one at that offset. */
  async setSourceLog(batches: readonly Uint8Array[], emptyAt?: number): Promise<void> {
    await this.source.stop()
    const { disk } = this.source.node(1).node.restart()
    for (const { name } of await disk.list(FOLDER))
      if (name !== 'partition.metadata') await disk.remove(`${FOLDER}/${name}`)
    const pathOf = (offset: number) => `${FOLDER}/${String(offset).padStart(20, '0')}.log`
    if (batches[0]) await overwriteContent(disk, pathOf(new BatchView(batches[0]).baseOffset), Buffer.concat(batches))
    if (emptyAt !== undefined) await overwriteContent(disk, pathOf(emptyAt), new Uint8Array(0))
    await this.source.start()
  }

  async link(throttleBytesPerSecond = 0): Promise<void> {
    await this.client.admin.links.create({
      name: 'old',
      source: 'source-1:9092',
      topics: ['orders'],
      throttleBytesPerSecond,
    })
  }

  async describe() {
    return (await this.client.admin.links.describe('old')).topics[0]
  }

  untilCopied(offset: number): Promise<void> {
    return this.target.until(`the copy ends at ${offset}`, async () => {
      await this.world.sleep(200)
      return (await this.describe())?.partitions[0]?.copiedOffset === offset
    })
  }

  async failure() {
    await this.target.until('the topic fails', async () => (await this.describe())?.state === 'failed')
    return (await this.describe())?.cause
  }

  async whileCutOff(act: () => Promise<unknown>): Promise<void> {
    this.world.network.partition([['source-1'], ['node-1', 'node-2']])
    this.world.network.resetConnections('source-1')
    await act()
    this.world.network.heal()
  }

  async read(): Promise<string[]> {
    const found: string[] = []
    for await (const { offset, value } of this.client.read({
      ...place,
      from: 'earliest',
      until: 'end',
      isolation: 'read-committed',
    })) {
      found.push(`${offset} ${Buffer.from(value!)}`)
    }
    return found
  }

  async leaderId(): Promise<number> {
    return (await this.client.cluster.refresh({ topics: ['orders'] })).partition('orders', 0)!.leader
  }

  async changeLeader(): Promise<void> {
    const id = await this.leaderId()
    await this.target.stop([id])
    await this.target.start([id])
  }

  async produce(records: Uint8Array) {
    const connection = await this.target.connect(await this.leaderId())
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    const { responses } = await connection.send(
      produceApi,
      { acks: -1, timeoutMs: 9_000, topicData },
      { versionMax: 9 },
    )
    const { errorCode, errorMessage, baseOffset } = responses[0]!.partitionResponses[0]!
    return { errorName: errorNameOf(errorCode), errorMessage, baseOffset }
  }
}

async function withScene(
  configs: Record<string, string>,
  body: (scene: Scene) => Promise<void>,
  sourceIds = [1],
): Promise<void> {
  const world = new World(1, { eventsPerTurn: 128 })
  const optionsOf = (settings: Record<string, string>) => {
    const bucket = 'remote.storage.enable' in configs ? new FaultyBucket(world) : undefined
    return { objects: bucket?.connect.bind(bucket), settings: { ...SETTINGS, ...(bucket && TIERED), ...settings } }
  }
  const identity = { prefix: 'source', clusterId: 'c2ltdWxhdGVkLXNvdXJjZQ' }
  const source = await SimulatedCluster.prepare(world, {
    ...identity,
    controllerIds: sourceIds.slice(-1),
    brokerIds: sourceIds,
    ...optionsOf({}),
  })
  const target = await SimulatedCluster.prepare(world, {
    controllerIds: [3],
    brokerIds: [1, 2],
    ...optionsOf({ 'default.replication.factor': '2' }),
  })
  await world.run(async () => {
    await Promise.all([source.start(), target.start()])
    const scene = new Scene(world, source, target)
    succeeded(
      await scene.old.admin.topics.create([
        { name: 'orders', partitions: 1, replicationFactor: sourceIds.length, configs },
      ]),
    )
    await body(scene)
  })
}

describe('copying', { tags: 'slow' }, () => {
  test.each([0, 500, 2 ** 40])('keeps offsets and gaps from offset %i, also on a follower', (start) =>
    withScene({}, async (scene) => {
      await scene.setSourceLog([batchAt(start, ['a', 'b'], { compression: 'lz4' }), batchAt(start + 9, ['c'])])
      await scene.link()
      await scene.untilCopied(start + 10)
      await scene.changeLeader()
      await scene.old.produce('orders', [{ value: Buffer.from('d') }])
      await scene.untilCopied(start + 11)
      expect(await scene.read()).toEqual([`${start} a`, `${start + 1} b`, `${start + 9} c`, `${start + 10} d`])
      await scene.target.until(
        'the start follows',
        async () => (await scene.client.admin.partitions.bounds(place)).earliest === start,
      )
    }),
  )

  test.each([
    ['an emptied log', {}, []],
    ['a log whose last records were compacted away', COMPACT, [batchAt(0, ['a'])]],
  ])('reaches the end offset of %s', (_, configs, batches) =>
    withScene(configs, async (scene) => {
      await scene.setSourceLog(batches, 70)
      await scene.link()
      await scene.untilCopied(70)
      await scene.changeLeader()
      await scene.client.admin.links.promote('old')
      expect(await scene.produce(batchAt(0, ['new']))).toMatchObject({ baseOffset: 71 })
    }),
  )

  test('starts a leader epoch at the same offset on all replicas if its first batch follows a gap', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog([batchAt(0, ['a'])])
      await scene.link()
      await scene.untilCopied(1)
      await scene.changeLeader()
      await scene.setSourceLog([batchAt(0, ['a']), batchAt(9, ['b'])])
      await scene.untilCopied(10)
      await scene.world.sleep(2_000)
      await scene.target.stop([1, 2])
      for (const id of [1, 2]) {
        const checkpoint = scene.target.node(id).node.disk.volume.content(`${FOLDER}/leader-epoch-checkpoint`)
        expect(Buffer.from(checkpoint).toString()).toMatch(/\n0 0\n\d+ 9\n/)
      }
    }))

  test.each([500, 2 ** 40].flatMap((start) => [[start, start] as const, [start, 0] as const]))(
    'tiers a copy with records from offset %i, and keeps its log start offset %i',
    (start, logStart) =>
      withScene({ 'remote.storage.enable': 'false', 'segment.ms': '100' }, async (scene) => {
        await scene.link()
        await scene.untilCopied(0)
        const changes = [
          { name: 'remote.storage.enable', operation: 'set', value: 'true' },
          { name: 'local.retention.ms', operation: 'set', value: '1' },
        ] as const
        succeeded(await scene.client.admin.configs.alter([{ resource: { type: 'topic', name: 'orders' }, changes }]))
        await scene.setSourceLog(
          [batchAt(start, ['a']), batchAt(start + 9, ['b'])],
          logStart < start ? logStart : undefined,
        )
        await scene.untilCopied(start + 10)
        for (let turn = 0; turn < 4; turn++) {
          const { volume } = scene.target.node(await scene.leaderId()).node.disk
          await scene.target.until('all records are remote', () =>
            volume
              .directory(FOLDER, 'list')
              .entries()
              .every(([name]) => !name.endsWith('.log') || Number.parseInt(name, 10) > start),
          )
          expect(await scene.read()).toEqual([`${start} a`, `${start + 9} b`])
          await scene.changeLeader()
          expect(await scene.read()).toEqual([`${start} a`, `${start + 9} b`])
          await scene.world.sleep(10_000)
          // A group inside the gap would otherwise be out of range, and reset to the end.
          expect((await scene.client.admin.partitions.bounds(place)).earliest).toBe(logStart)
        }
        expect(scene.world.log.errors()).toEqual([])
      }),
  )

  test('reports a gap at the end of a topic that is no longer compacted, until a record follows', () =>
    withScene({}, async (scene) => {
      const problems = async () => (await scene.client.admin.links.describe('old')).problems.join()
      await scene.setSourceLog([batchAt(0, ['a'])], 70)
      await scene.link()
      await scene.target.until('the gap is reported', async () =>
        (await problems()).includes('no records from offset 1'),
      )
      await scene.old.produce('orders', [{ value: Buffer.from('b') }])
      await scene.untilCopied(71)
      expect(await problems()).toBe('')
    }))

  test('follows DeleteRecords on an idle source, into a batch and up to the end', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog([batchAt(0, ['a', 'b', 'c'])])
      for (const offset of [1, 3]) {
        succeeded(await scene.old.admin.topics.deleteRecords([{ ...place, offset }]))
        if (offset === 1) await scene.link()
        await scene.untilCopied(3)
        await scene.target.until(
          'the start follows',
          async () => (await scene.client.admin.partitions.bounds(place)).earliest === offset,
        )
      }
      await scene.changeLeader()
      await scene.old.produce('orders', [{ value: Buffer.from('d') }])
      await scene.untilCopied(4)
      expect(await scene.read()).toEqual(['3 d'])
    }))

  test('reads from tiered storage, and writes to it', () => {
    const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.ms': '100' }
    return withScene(configs, async (scene) => {
      const untilRemote = (cluster: SimulatedCluster, id: number) =>
        cluster.until(
          'the first segment is remote',
          () => !cluster.node(id).node.disk.volume.find(`${FOLDER}/${'0'.repeat(20)}.log`),
        )
      for (const value of 'abc') await scene.old.produce('orders', [{ value: Buffer.from(value) }])
      succeeded(await scene.old.admin.topics.deleteRecords([{ ...place, offset: 1 }]))
      await untilRemote(scene.source, 1)
      await scene.link()
      await scene.untilCopied(3)
      const changes = Object.entries(configs)
        .slice(0, 2)
        .map(([name, value]) => ({ name, operation: 'set' as const, value }))
      succeeded(await scene.client.admin.configs.alter([{ resource: { type: 'topic', name: 'orders' }, changes }]))
      await untilRemote(scene.target, await scene.leaderId())
      await scene.changeLeader()
      await scene.client.admin.links.promote('old')
      await scene.produce(batchAt(0, ['new']))
      expect(await scene.read()).toEqual(['1 b', '2 c', '4 new'])
    })
  })

  test('obeys a throttle, reports the lag, and speeds up when the throttle is removed', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog(Array.from({ length: 500 }, (_, offset) => batchAt(offset, ['x'.repeat(920)])))
      await scene.link(2_000)
      await scene.untilCopied(2)
      await scene.world.sleep(10_000)
      const { node } = scene.target.node(await scene.leaderId())
      expect(node.metric('ottla_link_copied_bytes_total')! / 22_000).toBeCloseTo(1, 1)
      expect(node.metric('ottla_link_lag_records')).toBeGreaterThan(470)
      await scene.client.admin.links.alter('old', { throttleBytesPerSecond: 0 })
      await scene.untilCopied(500)
    }))

  test('pauses while a follower is far behind', () =>
    withScene({}, async (scene) => {
      await scene.link()
      await scene.untilCopied(0)
      scene.world.network.partition([['node-1'], ['node-2']])
      const value = 'x'.repeat(1_000_000)
      await scene.setSourceLog(Array.from({ length: 76 }, (_, offset) => batchAt(offset, [value])))
      const { node } = scene.target.node(await scene.leaderId())
      await scene.world.sleep(10_000)
      expect(node.metric('ottla_link_copied_bytes_total')! / 1e6).toBeCloseTo(68, 0)
      scene.world.network.heal()
      await scene.untilCopied(76)
    }))

  test('leaves a deposed leader of the source, and does not take its shorter log for a truncation', () =>
    withScene(
      {},
      async (scene) => {
        const { network } = scene.world
        const { admin } = scene.old
        succeeded(await admin.partitions.move([{ ...place, replicas: [1, 2] }]))
        await admin.partitions.electLeaders('preferred')
        await scene.link()
        await scene.untilCopied(0)
        network.partition([['source-1'], ['source-2']])
        await scene.world.sleep(15_000)
        const client = new Client({ bootstrapServers: 'source-2:9092', platform: scene.world.node('writer').platform })
        network.partition([['source-1'], ['writer']])
        await client.produce('orders', [{ value: Buffer.from('a') }])
        await scene.untilCopied(1)
        network.partition([['source-2'], ['node-1', 'node-2']])
        await scene.changeLeader()
        await scene.target.until('the doubt is reported', async () =>
          (await scene.client.admin.links.describe('old')).problems.join().includes('truncated'),
        )
        await scene.world.sleep(30_000)
        network.heal()
        await client.produce('orders', [{ value: Buffer.from('b') }])
        await scene.untilCopied(2)
      },
      [1, 2],
    ))

  test('retries a batch with a wrong checksum without storing it', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog([batchAt(0, ['abc'])], 1)
      const path = `${FOLDER}/${'0'.repeat(20)}.log`
      const { disk } = scene.source.node(1).node.platform
      await overwriteContent(disk, path, batchAt(0, ['abc']).fill(0x41, -3, -2))
      await scene.link()
      await scene.target.until('the problem is reported', async () =>
        /checksum/.test((await scene.client.admin.links.describe('old')).problems.join()),
      )
      await overwriteContent(disk, path, batchAt(0, ['abc']))
      await scene.untilCopied(1)
      expect(await scene.read()).toEqual(['0 abc'])
    }))
})

describe('a topic fails and keeps its records', { tags: 'slow' }, () => {
  const original = [batchAt(0, ['a']), batchAt(1, ['b']), batchAt(2, ['c'])]
  const legacy = new MessageSetBuilder({ magic: 1, compression: 'none', timestampType: 'create' })
  legacy.append(3, 0, null, Buffer.from('d'))
  const cases: [string, Uint8Array[], RegExp][] = [
    ['loses its last record', original.slice(0, 2), /truncated to offset 2/],
    ['loses several records', original.slice(0, 1), /truncated to offset 1/],
    [
      'has another record of the same size',
      [...original.slice(0, 2), batchAt(2, ['x']), batchAt(3, ['y'])],
      /other records at offset 2/,
    ],
    [
      'has a batch across the end of the copy',
      [original[0]!, batchAt(1, ['x', 'y', 'z'])],
      /other records at offset 1/,
    ],
    ['deletes records that were not copied', [batchAt(8, ['x'])], /deleted the offsets 3 to 7/],
    ['has an old message format', [...original, legacy.buildSync()], /message format v1/],
  ]

  describe.each(['the same leader', 'a new leader'])('under %s', (leader) => {
    test.each(cases)('if the source %s', (_, batches, cause) =>
      withScene({}, async (scene) => {
        await scene.setSourceLog(original)
        await scene.link()
        await scene.untilCopied(3)
        await scene.whileCutOff(() =>
          Promise.all([scene.setSourceLog(batches), leader === 'a new leader' && scene.changeLeader()]),
        )
        expect(await scene.failure()).toMatch(cause)
        expect(await scene.read()).toEqual(['0 a', '1 b', '2 c'])
      }),
    )
  })

  test('if the source was re-created with the same first records', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog(original)
      await scene.link()
      await scene.untilCopied(3)
      await scene.whileCutOff(async () => {
        succeeded(await scene.old.admin.topics.delete(['orders']))
        succeeded(await scene.old.admin.topics.create([{ name: 'orders', partitions: 1 }]))
        await scene.setSourceLog([...original, batchAt(3, ['x'])])
      })
      await scene.failure()
      expect(await scene.read()).toEqual(['0 a', '1 b', '2 c'])
    }))

  test('only if compaction has had the time to remove tombstones that were not copied', () =>
    withScene(COMPACT, async (scene) => {
      const skipTwoDays = () => [1, 2].map((id) => scene.target.node(id).node.time.jump(2 * 86_400_000))
      await scene.setSourceLog(original)
      await scene.link()
      await scene.untilCopied(3)
      skipTwoDays()
      await scene.setSourceLog([original[0]!, batchAt(5, ['d'])])
      await scene.untilCopied(6)
      await scene.whileCutOff(() => scene.setSourceLog([original[0]!, batchAt(9, ['e'])]).then(skipTwoDays))
      expect(await scene.failure()).toMatch(/delete\.retention\.ms.*after offset 5/)
    }))
})

test.for([
  ['a missed tombstone', '1000', [0, 1, 5], 'removed tombstones'],
  ['a truncation', '86400000', [0, 4, 5], 'no longer has offset 1'],
] as const)(
  'warns if it cannot rule out %s, until the topic is copied again',
  { tags: 'slow' },
  ([, retentionMs, left, cause]) =>
    withScene({ ...COMPACT, 'delete.retention.ms': retentionMs }, async (scene) => {
      const readNotes = async () => (await scene.client.admin.links.describe('old')).notes.join()
      const setOffsets = (offsets: readonly number[]) =>
        scene.setSourceLog(offsets.map((at) => batchAt(at, ['x'.repeat(at + 1)])))
      await setOffsets([0, 1])
      await scene.link()
      await scene.untilCopied(2)
      await scene.whileCutOff(() => Promise.all([setOffsets(left), scene.changeLeader(), scene.world.sleep(2_000)]))
      await scene.untilCopied(6)
      await scene.changeLeader()
      expect(await readNotes()).toContain(cause)
      succeeded(await scene.client.admin.topics.delete(['orders']))
      await scene.untilCopied(6)
      await scene.changeLeader()
      await scene.client.admin.links.promote('old')
      expect(await readNotes()).toBe('')
    }),
)

describe('writes', { tags: 'slow' }, () => {
  test('are rejected, and a transaction that tried one can still end', () =>
    withScene({}, async (scene) => {
      await scene.setSourceLog([batchAt(0, ['a'])])
      await scene.link()
      await scene.untilCopied(1)
      expect(await scene.produce(batchAt(0, ['x']))).toMatchObject({
        errorName: 'POLICY_VIOLATION',
        errorMessage: expect.stringContaining('cluster link old'),
      })
      expect(await scene.client.admin.topics.deleteRecords([{ ...place, offset: 1 }])).toMatchObject([
        { error: { errorName: 'POLICY_VIOLATION' } },
      ])
      succeeded(await scene.client.admin.topics.create([{ name: 'own', partitions: 1 }]))
      const write = (topic: string) =>
        scene.client.producer({ transactionalId: 'billing' }).transaction((one) => one.send(topic, { value: 'x' }))
      await expect(write('orders')).rejects.toThrow(/read-only/)
      await write('own')
      expect(await scene.client.admin.partitions.bounds(place)).toEqual({ earliest: 0, latest: 1 })
    }))

  test("are neither duplicates of the source's batches nor part of its transactions after a failover", () =>
    withScene({}, async (scene) => {
      const producer = (producerId: number) => ({ producerId, producerEpoch: 0, baseSequence: 0 })
      await scene.setSourceLog([
        batchAt(0, ['a'], producer(0)),
        batchAt(1, ['open'], { ...producer(1), isTransactional: true }),
      ])
      await scene.link()
      await scene.untilCopied(2)
      await scene.client.admin.links.failover('old')
      await scene.old.produce('orders', [{ value: Buffer.from('late') }])
      await scene.produce(batchAt(0, ['b'], producer(0)))
      await scene.changeLeader()
      await scene.produce(batchAt(0, ['c'], producer(1)))
      expect(await scene.read()).toEqual(['0 a', '4 b', '5 c'])
    }))
})

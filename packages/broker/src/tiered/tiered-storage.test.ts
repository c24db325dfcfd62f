import { errorNameOf } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  alterReplicaLogDirsApi,
  createPartitionsApi,
  deleteRecordsApi,
  describeLogDirsApi,
  fetchApi,
  findCoordinatorApi,
  incrementalAlterConfigsApi,
  listOffsetsApi,
  produceApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import type { BucketFault, BucketRequest } from '../testing/faulty-bucket.ts'
import { range, TieredStage, type TieredStageOptions, TOPIC } from '../testing/tiered-stage.ts'

function story(title: string, options: TieredStageOptions, play: (stage: TieredStage) => Promise<void>): void {
  it(title, () => TieredStage.play(options, play))
}

/** Returns a fault that hits one kind of request. */
function on(wanted: BucketRequest['operation'], fault: BucketFault, suffix = '') {
  return ({ operation, key }: BucketRequest) => (operation === wanted && key.endsWith(suffix) ? fault : undefined)
}

const FAIL = { outcome: 'fail' } as const
const healthy = () => undefined
/** The size of a batch with one default record. */
const BATCH_BYTES = 170
const SNAPSHOT = 'remote-log-metadata-0.snapshot'
const METADATA_TOPIC = '__remote_log_metadata'
const HOUR_MS = 3_600_000
const MAX_TIMESTAMP = -3
const EARLIEST_PENDING_UPLOAD = -6
/** Two replicas that roll their segments at different offsets: after four records, and after seven. */
const unevenReplicas: TieredStageOptions = {
  replicas: [2, 3],
  topic: { 'internal.segment.bytes': '100000' },
  settingsOf: (id) => (id === 1 ? {} : { 'log.roll.ms': id === 2 ? '3500' : '6500' }),
}

async function fill(stage: TieredStage, count = 23): Promise<void> {
  await stage.write(count)
  await stage.settle()
}

/** Lists the base offsets of a broker's local segments. */
function localSegments({ cluster }: TieredStage, id: number, directory = '/data'): number[] {
  const entries = cluster.node(id).node.disk.volume.directory(`${directory}/${TOPIC}-0`, 'list').entries()
  return entries.flatMap(([name]) => (name.endsWith('.log') ? Number.parseInt(name, 10) : [])).sort((a, b) => a - b)
}

async function countMetadataRecords(stage: TieredStage): Promise<number> {
  const topics = [{ name: METADATA_TOPIC, partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
  return (await stage.ask(1, listOffsetsApi, { replicaId: -1, topics })).topics[0]!.partitions[0]!.offset
}

function metric({ cluster }: TieredStage, name: string, id = 1): number | undefined {
  return cluster.node(id).node.metric(`kafka_server_${name}`)
}

describe("a segment's life", () => {
  story(
    'is copied, leaves the disk, and expires by size, time and DeleteRecords',
    { topic: { 'local.retention.bytes': '-2' } },
    async (stage) => {
      await fill(stage, 43)
      expect(await stage.offsets()).toEqual({ start: 0, localStart: 0, copied: 39 })
      expect(await stage.offsetAt(EARLIEST_PENDING_UPLOAD)).toBe(40)
      expect([metric(stage, 'remote_copy_bytes_total'), metric(stage, 'remote_log_size_bytes')]).toEqual([6800, 6800])

      await stage.alter({ 'local.retention.bytes': `${12 * BATCH_BYTES}` })
      await stage.settle()
      expect(await stage.offsets()).toEqual({ start: 0, localStart: 30, copied: 39 })
      expect(await stage.fetchOffsets(2)).toEqual([2, 3, 4])
      expect(await stage.readAll()).toEqual(range(0, 43))

      await stage.alter({ 'retention.bytes': `${36 * BATCH_BYTES}` })
      await stage.settle()
      expect(await stage.fetchOffsets(4)).toBe('OFFSET_OUT_OF_RANGE')
      expect(stage.stored).toEqual([5, 10, 15, 20, 25, 30, 35])

      await stage.alter({ 'retention.ms': `${stage.nowMs - stage.timeOf(15)}` })
      await stage.settle()
      await stage.alter({ 'retention.ms': '-1', 'retention.bytes': '-1' })
      await stage.deleteRecords(17)
      await stage.settle()
      expect([await stage.fetchOffsets(16), await stage.offsetAt(0), stage.stored[0]]).toEqual([
        'OFFSET_OUT_OF_RANGE',
        17,
        15,
      ])

      await stage.deleteRecords(43)
      await stage.settle()
      expect(await stage.offsets()).toEqual({ start: 43, localStart: 43, copied: 39 })
      expect([await stage.offsetAt(EARLIEST_PENDING_UPLOAD), stage.stored]).toEqual([-1, []])
      await fill(stage, 5)
      expect([stage.stored, await stage.readAll(), stage.errors]).toEqual([[40], range(43, 48), []])
    },
  )

  story(
    'is skipped without an error if DeleteRecords passes it while it is read for its copy',
    { topic: { 'remote.storage.enable': 'false' } },
    async (stage) => {
      await fill(stage, 7)
      const { disk } = stage.cluster.node(1).node
      disk.latency = { ...disk.latency, read: [1_000, 1_000] }
      await stage.alter({ 'remote.storage.enable': 'true' })
      // The copier reads the segment in the first second, and its producer snapshot in the next.
      await stage.world.sleep(1_500)
      await stage.deleteRecords(6)
      await stage.settle()
      expect([stage.stored, stage.errors]).toEqual([[], []])
    },
  )

  story('is not copied while a transaction in it is open', {}, async (stage) => {
    await stage.write(7)
    await stage.write(1, { producerId: 7 })
    await fill(stage, 15)
    expect(await stage.offsets()).toEqual({ start: 0, localStart: 5, copied: 4 })
    expect(metric(stage, 'remote_copy_lag_segments')).toBe(3)
    await stage.endTransaction(7, false)
    await stage.settle()
    expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([20, range(0, 23).toSpliced(7, 1)])
  })

  story('stays readable when copying is off, and is not lost by turning tiering off and on', {}, async (stage) => {
    await fill(stage, 11)
    await stage.alter({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' })
    await fill(stage, 10)
    expect([stage.stored, await stage.readAll()]).toEqual([[0, 5], range(0, 21)])
    await stage.alter({ 'remote.log.copy.disable': 'false' })
    await stage.settle()
    await stage.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
    await stage.settle()
    expect([await stage.offsets(), stage.bucket.objects.size]).toEqual([{ start: 10, localStart: 10, copied: -1 }, 0])
    await stage.alter({ 'remote.storage.enable': 'true', 'local.retention.bytes': '1' })
    await stage.settle()
    expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([20, range(10, 21)])
  })

  story('is deleted with its topic, even if the store fails until after a restart', {}, async (stage) => {
    await fill(stage)
    stage.bucket.fault = on('delete', FAIL)
    await stage.deleteTopic()
    await stage.settle()
    await stage.restart()
    stage.bucket.fault = healthy
    await stage.settle()
    expect([...stage.bucket.objects.keys()].filter((key) => !key.includes('check'))).toEqual([])
  })

  story('survives the loss of the leader epoch checkpoint, and more metadata partitions', {}, async (stage) => {
    await fill(stage, 7)
    await stage.restart()
    await fill(stage, 10)
    await stage.ask(1, createPartitionsApi, {
      topics: [{ name: '__remote_log_metadata', count: 7, assignments: null }],
      timeoutMs: 5_000,
    })
    await stage.cluster.stop()
    stage.cluster.node(1).node.disk.volume.remove(`/data/${TOPIC}-0/leader-epoch-checkpoint`)
    stage.bucket.fault = on('get', FAIL, '.indexes')
    await stage.cluster.start()
    await stage.settle()
    expect(await stage.fetchOffsets(0)).toBe('REPLICA_NOT_AVAILABLE')
    stage.bucket.fault = healthy
    for (const count of [22, 27]) {
      await stage.restart()
      await fill(stage, 5)
      expect([stage.stored, await stage.readAll()]).toEqual([
        range(0, (count - 2) / 5).map((at) => at * 5),
        range(0, count),
      ])
    }
  })

  story(
    'is kept while its metadata partition is offline, after more of those were added',
    { replicas: [2], spares: [3] },
    async (stage) => {
      const name = '__remote_log_metadata'
      await fill(stage)
      const moved = [{ name, partitions: [{ partitionIndex: 0, replicas: [3] }] }]
      await stage.ask(1, alterPartitionReassignmentsApi, { topics: moved, timeoutMs: 5_000 })
      await stage.settle()
      const assignments = range(1, 7).map(() => ({ brokerIds: [1] }))
      await stage.ask(1, createPartitionsApi, { topics: [{ name, count: 7, assignments }], timeoutMs: 5_000 })
      await stage.cluster.stop([3])
      await stage.restart(2)
      await stage.settle()
      expect(await stage.fetchOffsets(0)).toBe('REPLICA_NOT_AVAILABLE')
      await stage.cluster.start([3])
      await stage.settle()
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 5, 10, 15], range(0, 23)])
    },
  )

  story('is found by ListOffsets -3 if it has the newest record', {}, async (stage) => {
    await stage.write(1, { timestampMs: stage.timeOf(900) })
    await stage.write(1, { timestampMs: stage.timeOf(800) })
    await fill(stage, 10)
    expect(await stage.offsetAt(MAX_TIMESTAMP)).toBe(0)
    await stage.deleteRecords(1)
    expect(await stage.offsetAt(MAX_TIMESTAMP)).toBe(1)
  })

  story('is delivered to a share group, also from a slow store', {}, async (stage) => {
    await fill(stage, 12)
    const configs = [{ name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 }]
    await stage.ask(1, incrementalAlterConfigsApi, {
      resources: [{ resourceType: 32, resourceName: 'billing', configs }],
    })
    await stage.ask(1, findCoordinatorApi, { keyType: 0, coordinatorKeys: ['billing'] })
    await stage.settle()
    const member = { groupId: 'billing', memberId: 'Y2hlY2tvdXQtd29ya2VyLQ' }
    await stage.ask(1, shareGroupHeartbeatApi, { ...member, memberEpoch: 0, subscribedTopicNames: [TOPIC] })
    await stage.settle()
    stage.bucket.fault = on('get', { delayMs: 800 })
    const topics = [{ topicId: (await stage.describe()).topicId, partitions: [{ partitionIndex: 0 }] }]
    const connection = await stage.cluster.connect(1)
    const acquired: number[] = []
    for (let shareSessionEpoch = 0; acquired.length < 12 && shareSessionEpoch < 40; shareSessionEpoch += 1) {
      const limits = { maxWaitMs: 500, minBytes: 1, maxRecords: 100, batchSize: 100 }
      const { responses } = await connection.send(shareFetchApi, { ...member, ...limits, shareSessionEpoch, topics })
      const { errorCode = 0, acquiredRecords = [] } = responses[0]?.partitions[0] ?? {}
      expect(errorNameOf(errorCode)).toBe('NONE')
      acquired.push(...acquiredRecords.flatMap(({ firstOffset, lastOffset }) => range(firstOffset, lastOffset + 1)))
    }
    expect(acquired).toEqual(range(0, 12))
  })
})

describe('a store with faults', { tags: 'slow' }, () => {
  story(
    'keeps every segment on disk while copies fail, even beyond retention.bytes',
    { topic: { 'retention.bytes': '1000' } },
    async (stage) => {
      stage.bucket.fault = on('put', FAIL)
      await fill(stage)
      expect([await stage.offsets(), await stage.readAll()]).toEqual([
        { start: 0, localStart: 0, copied: -1 },
        range(0, 23),
      ])
      expect(metric(stage, 'remote_copy_errors_total')).toBeGreaterThan(0)
    },
  )

  story('adds no metadata records while it is down, and few while only uploads fail', {}, async (stage) => {
    stage.bucket.fault = () => FAIL
    await fill(stage, 6)
    const counts = [await countMetadataRecords(stage), metric(stage, 'remote_copy_errors_total')!]
    await stage.world.sleep(10_000)
    expect(await countMetadataRecords(stage)).toBe(counts[0])
    expect(metric(stage, 'remote_copy_errors_total')).toBeGreaterThan(counts[1]!)

    stage.bucket.fault = on('put', FAIL, '.log')
    await stage.world.sleep(30_000)
    // Without a backoff, each of these 60 rounds would add two records or more.
    expect((await countMetadataRecords(stage)) - counts[0]!).toBeLessThan(20)
    stage.bucket.fault = healthy
    await stage.world.sleep(11_000)
    expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([5, range(0, 6)])
  })

  story(
    "keeps a former leader's unfinished copy, which may still finish, until another copy has its records",
    { replicas: [2, 3] },
    async (stage) => {
      stage.bucket.fault = on('put', { delayMs: 3_000 }, '.rsm-manifest')
      await fill(stage, 6)
      stage.cluster.node(2).kill()
      stage.bucket.fault = on('put', FAIL, '.log')
      await stage.world.sleep(15_000)
      const [abandoned] = [...stage.bucket.objects.keys()].filter((key) => key.endsWith('.log'))
      expect([stage.stored, localSegments(stage, 3)]).toEqual([[0], [0, 5]])
      stage.bucket.fault = healthy
      await stage.cluster.until('the abandoned copy is deleted', () => !stage.bucket.objects.has(abandoned!))
      expect([stage.stored, await stage.readAll()]).toEqual([[0], range(0, 6)])
    },
  )

  story("loses a partition's description that it applies after the topic's deletion", {}, async (stage) => {
    stage.bucket.fault = on('put', { outcome: 'land late', delayMs: 10_000 }, '.json')
    await fill(stage, 6)
    await stage.deleteTopic()
    await stage.world.sleep(15_000)
    expect(stage.bucket.objects.size).toBe(1)
    await stage.cluster.until('the store is empty', () => stage.bucket.objects.size === 0)
  })

  story('loses a copy that is recorded long after tiering was turned off', {}, async (stage) => {
    await fill(stage, 6)
    const objects = [...stage.bucket.objects].filter(([key]) => !key.endsWith('.json'))
    const topics = [{ topic: METADATA_TOPIC, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 9_000 }] }]
    const { records } = (await stage.ask(1, fetchApi, { topics }, 12)).responses[0]!.partitions[0]!
    await stage.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
    await stage.world.sleep(65_000)
    // Repeat the copy, as a former leader that knows nothing of the change would.
    for (const [key, object] of objects) stage.bucket.objects.set(key, object)
    for (const { batchBytes } of batches(records!)) {
      const partitionData = [{ index: 0, records: new Uint8Array(batchBytes).fill(0, 0, 8) }]
      await stage.ask(
        1,
        produceApi,
        { acks: -1, timeoutMs: 5_000, topicData: [{ name: METADATA_TOPIC, partitionData }] },
        11,
      )
    }
    await stage.settle()
    expect(stage.bucket.objects.size).toBe(0)
  })

  story('reports failed, lost and corrupt objects as errors, and never as out of range', {}, async (stage) => {
    await fill(stage)
    stage.bucket.fault = on('get', FAIL)
    expect([await stage.fetchOffsets(0), await stage.offsetAt(0)]).toEqual([
      'UNKNOWN_SERVER_ERROR',
      'UNKNOWN_SERVER_ERROR',
    ])
    expect([await stage.fetchOffsets(21), await stage.offsetAt(stage.timeOf(22))]).toEqual([[21, 22], 22])
    stage.bucket.fault = healthy
    const [first, second] = [...stage.bucket.objects.keys()].filter((key) => key.endsWith('.log'))
    stage.bucket.objects.delete(first!)
    stage.bucket.objects.get(second!)!.bytes[100]! ^= 1
    expect([await stage.fetchOffsets(0), await stage.fetchOffsets(5)]).toEqual([
      'UNKNOWN_SERVER_ERROR',
      'UNKNOWN_SERVER_ERROR',
    ])
    expect(stage.errors).toContain('cannot read from remote storage')
  })

  story('returns nothing while it is too slow, but does not starve the consumer', {}, async (stage) => {
    await fill(stage)
    stage.bucket.fault = on('get', { delayMs: 4_000 })
    expect([await stage.fetchOffsets(0), await stage.offsetAt(stage.timeOf(7), 1_000)]).toEqual([
      [],
      'REQUEST_TIMED_OUT',
    ])
    expect(await stage.readAll()).toEqual(range(0, 23))
  })

  story(
    'is used within the quotas',
    { settings: { 'remote.log.manager.copy.max.bytes.per.second': '1' } },
    async (stage) => {
      await fill(stage)
      expect(stage.stored).toEqual([0])
      await stage.alter(
        {
          'remote.log.manager.copy.max.bytes.per.second': '1000000',
          'remote.log.manager.fetch.max.bytes.per.second': '1',
        },
        'brokers',
      )
      await stage.settle()
      expect([await stage.fetchOffsets(0), await stage.fetchOffsets(5), await stage.fetchOffsets(20)]).toEqual([
        range(0, 5),
        [],
        [20, 21, 22],
      ])
    },
  )

  story('does not keep a broker from starting', {}, async (stage) => {
    await fill(stage)
    stage.bucket.fault = () => FAIL
    await stage.restart()
    expect(stage.errors).toEqual(['remote storage failed its check; segments stay local until it works'])
    expect(await stage.fetchOffsets(20)).toEqual([20, 21, 22])
  })
})

describe('a follower', () => {
  for (const [isFromLastTiered, segments] of [
    [false, [10, 20]],
    [true, [20]],
  ] as const) {
    const settings = {
      'follower.fetch.last.tiered.offset.enable': `${isFromLastTiered}`,
      'replica.fetch.max.bytes': '1700',
    }
    const options = { replicas: [2], spares: [3], settings, topic: { 'local.retention.bytes': `${12 * BATCH_BYTES}` } }
    story(
      `starts at offset ${segments[0]} with the epochs and open transactions of a remote segment`,
      options,
      async (stage) => {
        await stage.write(3)
        await stage.restart(2)
        await stage.write(1, { producerId: 7 })
        await stage.write(17)
        await stage.endTransaction(7, false)
        await stage.settle()
        await stage.write(1)
        await stage.settle()
        await stage.assign(3)
        expect(localSegments(stage, 3)[0]).toBe(segments[0])
        await stage.restart(3)
        expect(await stage.readAll()).toEqual(range(0, 22).toSpliced(3, 1))
      },
    )
  }

  story(
    'is told where the local log starts, with the offsets of the whole log',
    { replicas: [2, 3] },
    async (stage) => {
      await fill(stage)
      const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 3, partitionMaxBytes: 1_000 }] }]
      const found = (await stage.ask(2, fetchApi, { replicaId: 3, topics }, 12)).responses[0]!.partitions[0]
      expect(found).toMatchObject({ errorCode: 109, highWatermark: 23, lastStableOffset: -1, logStartOffset: 0 })
      expect(localSegments(stage, 3)).toEqual([20])
    },
  )

  story(
    'wins an unclean election, and the losing segments are neither read nor left behind',
    { replicas: [2, 3], topic: { 'unclean.leader.election.enable': 'true' } },
    async (stage) => {
      await fill(stage, 7)
      await stage.cluster.stop([3])
      await fill(stage, 14)
      await stage.cluster.stop([2])
      await stage.cluster.start([3])
      await stage.cluster.until('broker 3 leads', async () => (await stage.describe()).partitions[0]!.leaderId === 3)
      await stage.settle()
      expect(await stage.offsets()).toEqual({ start: 0, localStart: 5, copied: 6 })
      await fill(stage, 10)
      const records = [...range(0, 7), ...range(21, 31)]
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 5, 5, 10, 10, 15], records])
      await stage.cluster.start([2])
      await stage.assign(2, 3)
      expect(await stage.readAll()).toEqual(records)
      await stage.deleteRecords(17)
      await stage.settle()
      expect([stage.stored, stage.errors]).toEqual([[], []])
    },
  )
})

describe('a leader that does not know the remote records', () => {
  story(
    'keeps them if it was elected with an empty log at the old log start offset',
    { replicas: [2, 3], topic: { 'unclean.leader.election.enable': 'true' } },
    async (stage) => {
      await stage.cluster.stop([3])
      await fill(stage)
      await stage.deleteRecords(7)
      await stage.settle()
      stage.bucket.fault = on('get', FAIL)
      await stage.cluster.start([3])
      await stage.settle()
      await stage.cluster.stop([2])
      await stage.cluster.until('broker 3 leads', async () => (await stage.describe()).partitions[0]!.leaderId === 3)
      stage.bucket.fault = healthy
      await fill(stage, 1)
      expect([await stage.offsetAt(-2), await stage.offsetAt(-1), stage.stored]).toEqual([7, 8, [5, 10, 15]])
    },
  )

  story(
    'reads the whole of a segment that was copied after a DeleteRecords that it missed',
    { replicas: [2, 3], topic: { 'unclean.leader.election.enable': 'true' } },
    async (stage) => {
      stage.bucket.fault = on('put', FAIL)
      await fill(stage, 11)
      await stage.cluster.stop([3])
      await stage.deleteRecords(7)
      stage.bucket.fault = healthy
      await stage.settle()
      await stage.cluster.stop([2])
      await stage.cluster.start([3])
      await stage.cluster.until('broker 3 leads', async () => (await stage.describe()).partitions[0]!.leaderId === 3)
      await stage.settle()
      expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([10, range(0, 11)])
    },
  )

  story('keeps the start if their metadata was deleted before it read it', { replicas: [2, 3] }, async (stage) => {
    await fill(stage)
    await stage.cluster.stop([3])
    const { volume } = stage.cluster.node(3).node.disk
    expect(
      volume
        .directory('/data', 'list')
        .entries()
        .map(([name]) => name),
    ).toContain(SNAPSHOT)
    volume.flipBit(`/data/${SNAPSHOT}`, 0, 0)
    const topics = [{ name: '__remote_log_metadata', partitions: [{ partitionIndex: 0, offset: 4 }] }]
    await stage.ask(1, deleteRecordsApi, { topics, timeoutMs: 5_000 })
    await stage.cluster.start([3])
    await stage.assign(3, 2)
    await stage.settle()
    await stage.restart(3)
    await stage.assign(3, 2)
    await stage.settle()
    await stage.assign(2, 3)
    await stage.settle()
    expect(await stage.readAll()).toEqual(range(0, 23))
    const messages = stage.world.log.lines().map(({ message }) => message)
    expect(messages).toContain('remote log metadata was deleted before this broker read it')
  })
})

describe('past faults of Kafka and Redpanda', { tags: 'slow' }, () => {
  story('KAFKA-15351: the start survives a restart, a kill and a power loss', {}, async (stage) => {
    await fill(stage)
    await stage.deleteRecords(3)
    const node = stage.cluster.node(1)
    for (const end of [() => node.stop(), () => node.kill(), () => node.crash()]) {
      await end()
      await node.start()
      await stage.settle()
      expect(await stage.readAll()).toEqual(range(3, 23))
    }
  })

  story(
    'KAFKA-16073: an offset is never out of range while its local segment is deleted',
    { topic: { 'local.retention.bytes': '-2' } },
    async (stage) => {
      await stage.write(23)
      await stage.restart()
      await stage.settle()
      await stage.alter({ 'local.retention.bytes': '1' })
      const read = async (offset: number) => {
        while (localSegments(stage, 1).length > 1)
          expect(await stage.fetchOffsets(offset)).toEqual(range(offset, offset + 5))
      }
      await Promise.all([0, 5, 15].map(read))
    },
  )

  story(
    'KAFKA-15352: the start moves before any object goes, also for the next leader',
    { replicas: [2, 3] },
    async (stage) => {
      await fill(stage)
      stage.world.network.cut('node-2', 'node-3')
      stage.bucket.fault = on('delete', { delayMs: 5_000 })
      await stage.alter({ 'retention.bytes': `${12 * BATCH_BYTES}` })
      await stage.world.sleep(700)
      expect([await stage.fetchOffsets(0), stage.stored]).toEqual(['OFFSET_OUT_OF_RANGE', [0, 5, 10, 15]])
      await stage.alter({ 'retention.bytes': '-1' })
      stage.cluster.node(2).kill()
      stage.bucket.fault = healthy
      await stage.cluster.until('broker 3 leads', async () => (await stage.describe()).partitions[0]!.leaderId === 3)
      await stage.settle()
      expect([await stage.readAll(), stage.stored]).toEqual([range(10, 23), [10, 15]])
    },
  )

  story(
    'KAFKA-16890, Redpanda 1784: copying goes on inside a segment, and the start passes the highest end deleted',
    unevenReplicas,
    async (stage) => {
      await fill(stage, 13)
      await stage.assign(3, 2)
      await fill(stage, 10)
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 4, 7, 8, 14], range(0, 23)])
      await stage.alter({ 'retention.ms': `${stage.nowMs - stage.timeOf(14)}` })
      await stage.settle()
      expect([stage.stored, await stage.readAll()]).toEqual([[14], range(14, 23)])
    },
  )

  story(
    'KAFKA-16511: a segment expires although its first epoch has left the checkpoint',
    unevenReplicas,
    async (stage) => {
      await fill(stage, 9)
      await stage.restart(2)
      await stage.assign(2, 3)
      await fill(stage, 4)
      await stage.assign(3, 2)
      await fill(stage, 3)
      await stage.deleteRecords(12)
      await stage.settle()
      expect(stage.stored).toEqual([7])
      await stage.alter({ 'retention.ms': `${stage.nowMs - stage.timeOf(14)}`, 'local.retention.ms': '1000' })
      await stage.world.sleep(700)
      expect(stage.stored).not.toContain(7)
    },
  )

  story(
    'KAFKA-17062, KAFKA-17428: a hundred half-failed copies do not count as size, and go later',
    {
      settings: { 'remote.log.manager.task.interval.ms': '50' },
      topic: { 'retention.bytes': `${20 * BATCH_BYTES}` },
    },
    async (stage) => {
      await fill(stage, 11)
      stage.bucket.fault = (request) => on('put', FAIL, '.indexes')(request) ?? on('delete', FAIL)(request)
      await stage.write(5)
      while (stage.stored.length <= 102) await stage.settle()
      expect(await stage.readAll()).toEqual(range(0, 16))
      stage.bucket.fault = healthy
      await stage.cluster.until('the backoff has ended', async () => (await stage.offsetAt(-5)) === 14)
      await stage.settle()
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 5, 10], range(0, 16)])
    },
  )

  story(
    "KAFKA-15388: a fetch in the gap at a segment's end gets the next segment's records",
    {
      settings: { 'log.cleaner.backoff.ms': '500' },
      topic: { 'remote.storage.enable': 'false', 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' },
    },
    async (stage) => {
      for (const key of 'abcdxefghxijklxxy') await stage.write(1, { key })
      await stage.write(4, { key: 'z' })
      await stage.settle()
      await stage.alter({ 'remote.storage.enable': 'true', 'cleanup.policy': 'delete' })
      await stage.settle()
      expect(await stage.offsetAt(-4)).toBe(20)
      expect([await stage.fetchOffsets(4), await stage.fetchOffsets(9)]).toEqual([range(5, 9), range(10, 14)])
    },
  )

  story(
    'KAFKA-15047, KAFKA-15272, Redpanda 8945: an idle segment is rolled, copied and expired, and copying goes on',
    { topic: { 'local.retention.ms': '1000' } },
    async (stage) => {
      await stage.write(2, { timestampMs: stage.nowMs })
      await stage.settle()
      expect([await stage.offsets(), await stage.readAll()]).toEqual([{ start: 0, localStart: 2, copied: 1 }, [0, 1]])
      await stage.alter({ 'retention.ms': '5000' })
      await stage.world.sleep(4_000)
      expect([await stage.offsetAt(-2), stage.stored]).toEqual([2, []])
      await stage.write(2, { timestampMs: stage.nowMs })
      await stage.settle()
      expect([stage.stored, await stage.readAll()]).toEqual([[2], [2, 3]])
    },
  )

  story(
    'KAFKA-20609: a segment with a timestamp years ahead still leaves the disk',
    {
      topic: {
        'local.retention.bytes': '-2',
        'local.retention.ms': '1000',
        'message.timestamp.after.max.ms': `${100_000 * HOUR_MS}`,
      },
    },
    async (stage) => {
      await stage.write(1, { timestampMs: stage.nowMs + 50_000 * HOUR_MS })
      await fill(stage, 6)
      await stage.settle()
      expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([7, range(0, 7)])
    },
  )

  story(
    'KAFKA-16711: copying and local deletion go on after a move to another log directory',
    { settings: { 'log.dirs': '/data,/other' } },
    async (stage) => {
      await stage.write(1, { producerId: 7 })
      await stage.write(10)
      await stage.endTransaction(7, false)
      await stage.settle()
      const { results } = await stage.ask(1, describeLogDirsApi, { topics: [{ topic: TOPIC, partitions: [0] }] })
      const path = results.find(({ topics }) => topics.length === 0)!.logDir
      await stage.ask(1, alterReplicaLogDirsApi, { dirs: [{ path, topics: [{ name: TOPIC, partitions: [0] }] }] })
      await stage.settle()
      await fill(stage, 10)
      expect([localSegments(stage, 1, path), await stage.readAll()]).toEqual([[21], range(1, 21)])
    },
  )

  story(
    'KAFKA-15401: damaged indexes and snapshots are rebuilt for the copy, and a damaged segment is not copied',
    { topic: { 'remote.storage.enable': 'false' } },
    async (stage) => {
      await stage.write(16)
      await stage.cluster.stop()
      const { volume } = stage.cluster.node(1).node.disk
      const pathOf = (offset: number, kind: string) => `/data/${TOPIC}-0/${`${offset}`.padStart(20, '0')}.${kind}`
      volume.flipBit(pathOf(0, 'index'), 7, 0)
      volume.flipBit(pathOf(5, 'snapshot'), 3, 0)
      volume.flipBit(pathOf(10, 'log'), 100, 0)
      await stage.cluster.start()
      await stage.alter({ 'remote.storage.enable': 'true' })
      await stage.settle()
      expect([stage.stored, await stage.offsetAt(-4), await stage.fetchOffsets(3)]).toEqual([[0, 5], 10, [3, 4]])
      expect(stage.errors).toEqual(['cannot copy a segment to remote storage; retrying', 'log is damaged'])
    },
  )

  story(
    'KAFKA-16780: a read_committed fetch downloads little, however many segments follow',
    { topic: { 'internal.segment.bytes': '200' } },
    async (stage) => {
      await fill(stage, 150)
      await stage.cluster.until('all are copied', async () => (await stage.offsetAt(-4)) === 149)
      const before = stage.bucket.requestCounts.get
      expect((await stage.fetch([0], { isolationLevel: 1 }))[0]!.batches).toHaveLength(1)
      expect(stage.bucket.requestCounts.get - before).toBeLessThan(5)
    },
  )

  story(
    'KAFKA-19462, KAFKA-19795: only one batch of a fetch exceeds maxBytes',
    { partitionCount: 5, topic: { 'internal.segment.bytes': '400000' } },
    async (stage) => {
      for (const partition of range(0, 5)) await stage.write(2, { partition, sizeBytes: 300_000 })
      await stage.settle()
      const counts = (await stage.fetch([0, 0, 0, 0, 0], { maxBytes: 250_000 })).map(({ batches }) => batches.length)
      expect([stage.stored.length, counts]).toEqual([5, [1, 0, 0, 0, 0]])
    },
  )

  story(
    'KAFKA-19763: fetches of remote partitions and an idle local one leave nothing behind',
    { partitionCount: 5 },
    async (stage) => {
      for (const partition of range(0, 4)) await stage.write(6, { partition })
      await stage.settle()
      for (let count = 0; count < 30; count += 1) {
        const found = await stage.fetch([0, 0, 0, 0, 0], { maxWaitMs: 60_000 })
        expect(found.map(({ batches }) => batches.length)).toEqual([5, 5, 5, 5, 0])
      }
      await stage.settle()
      const { broker, node } = stage.cluster.node(1)
      const held = [
        broker.waitingFetchCount,
        metric(stage, 'remote_waiting_requests'),
        node.metric('kafka_network_response_memory_used_bytes'),
      ]
      expect(held).toEqual([0, 0, 0])
    },
  )

  story(
    'KAFKA-17184: a segment that expires during a read is out of range, and no error',
    { settings: { 'remote.fetch.max.wait.ms': '20000' } },
    async (stage) => {
      await fill(stage)
      stage.bucket.fault = on('get', { delayMs: 3_000 })
      const [found, offset] = await Promise.all([
        stage.fetchOffsets(2),
        stage.offsetAt(0),
        stage.world.sleep(100).then(() => stage.deleteRecords(10)),
      ])
      expect([found, offset, stage.errors]).toEqual(['OFFSET_OUT_OF_RANGE', 10, []])
    },
  )

  story(
    'KAFKA-19425, KAFKA-19599: without its metadata a broker delays errors, says so, and begins late',
    { replicas: [2], spares: [3] },
    async (stage) => {
      await fill(stage, 11)
      const topics = [{ name: '__remote_log_metadata', partitions: [{ partitionIndex: 0, replicas: [3] }] }]
      await stage.ask(1, alterPartitionReassignmentsApi, { topics, timeoutMs: 5_000 })
      await stage.settle()
      await stage.cluster.stop([3])
      await stage.restart(2)
      const startedMs = stage.world.nowMs
      expect(await stage.fetchOffsets(0)).toBe('REPLICA_NOT_AVAILABLE')
      expect(stage.world.nowMs - startedMs).toBeGreaterThanOrEqual(100)
      await stage.write(10)
      await stage.world.sleep(125_000)
      expect([await stage.offsetAt(-5), stage.stored]).toEqual([-1, [0, 5]])
      expect(stage.errors).toContain('tiered storage has stopped, because __remote_log_metadata is unavailable')
      await stage.cluster.start([3])
      await stage.settle()
      expect([stage.stored, await stage.readAll()]).toEqual([[0, 5, 10, 15], range(0, 21)])
    },
  )

  story('Redpanda 7819: no aborted record shows, wherever its marker is', {}, async (stage) => {
    await stage.write(2, { producerId: 7 })
    await stage.write(2, { producerId: 8 })
    await stage.write(2, { producerId: 9 })
    await stage.write(6)
    await stage.endTransaction(7, false)
    await stage.write(3)
    await stage.endTransaction(8, true)
    await stage.write(5)
    await stage.endTransaction(9, false)
    await stage.settle()
    expect([await stage.offsetAt(-4), await stage.readAll()]).toEqual([22, [2, 3, ...range(6, 20)]])
  })

  story(
    'Redpanda 9815, Redpanda 28642: a search by time is as without tiering, also with an empty local log',
    {},
    async (stage) => {
      await fill(stage, 13)
      for (const localStart of [10, 13]) {
        expect(await stage.offsetAt(-4)).toBe(localStart)
        for (const number of range(0, 14)) {
          const offsets = [await stage.offsetAt(stage.timeOf(number) - 1), await stage.offsetAt(stage.timeOf(number))]
          expect(offsets).toEqual(number < 13 ? [number, number] : [-1, -1])
        }
        await stage.alter({ 'local.retention.ms': '1' })
        await stage.settle()
      }
      expect(await stage.offsetAt(MAX_TIMESTAMP)).toBe(12)
    },
  )

  story(
    'Redpanda 27952: the start does not move back for a restart, a new leader or a new replica',
    { replicas: [2, 3] },
    async (stage) => {
      await fill(stage)
      await stage.deleteRecords(7)
      for (const change of [() => stage.restart(2), () => stage.assign(2, 3), () => stage.assign(1)]) {
        await change()
        await stage.settle()
        expect(await stage.readAll()).toEqual(range(7, 23))
      }
    },
  )

  story(
    'Redpanda 4624, Redpanda 8560: an upload whose replica moves away leaves nothing after the topic is deleted',
    { replicas: [2], spares: [3] },
    async (stage) => {
      stage.bucket.fault = on('put', { delayMs: 10_000 }, '.log')
      await fill(stage, 11)
      stage.bucket.fault = healthy
      await stage.assign(3)
      await stage.settle()
      expect(await stage.readAll()).toEqual(range(0, 11))
      await stage.deleteTopic()
      await stage.world.sleep(65_000)
      expect([[...stage.bucket.objects.keys()], stage.errors]).toEqual([[], []])
    },
  )
})

describe('a topic whose copying is turned off', { tags: 'slow' }, () => {
  story('keeps young remote records when older local ones follow them', {}, async (stage) => {
    await stage.write(10, { timestampMs: stage.nowMs })
    await stage.write(1)
    await stage.settle()
    const noLocalLimit = { 'local.retention.bytes': '-2', 'remote.log.copy.disable': 'true' }
    await stage.alter({ ...noLocalLimit, 'retention.ms': '3600000' })
    await stage.write(6)
    await stage.settle()
    expect(await stage.readAll()).toEqual(range(0, 17))
    await stage.alter({ 'retention.ms': '1000' })
    await stage.settle()
    expect([await stage.readAll(), stage.stored]).toEqual([[], []])
  })
})

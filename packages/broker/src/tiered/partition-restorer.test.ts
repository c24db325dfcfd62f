// @module-tag slow
import { errorNameOf } from '@ottla/protocol'
import { createTopicsApi, describeProducersApi } from '@ottla/protocol/messages'
import { beforeAll, expect, it } from 'vitest'
import type { FaultyBucket } from '../testing/faulty-bucket.ts'
import { range, TieredStage, TOPIC } from '../testing/tiered-stage.ts'

const [COMMITTED, ABORTED, LOST_MARKER] = [1, 2, 3]
const TAKEOVER = { 'remote.log.restore.takeover': 'true' }
let objects: FaultyBucket['objects']
let source: string
let endOffset: number
/** The records that a `read_committed` consumer sees after the restore. */
let visible: number[]

beforeAll(() =>
  TieredStage.play({}, async (stage) => {
    await stage.write(8)
    await stage.restart()
    await stage.write(3, { producerId: COMMITTED })
    await stage.write(3, { producerId: ABORTED })
    await stage.endTransaction(COMMITTED, true)
    await stage.endTransaction(ABORTED, false)
    await stage.write(7)
    await stage.write(6, { producerId: LOST_MARKER })
    await stage.endTransaction(LOST_MARKER, false)
    await stage.deleteRecords(2)
    await stage.settle()
    const { topicId, partitions } = await stage.describe()
    source = `${topicId}:${partitions[0]!.leaderEpoch + 1}`
    endOffset = Number((await stage.offsets()).copied) + 1
    visible = await stage.readAll()
    objects = new Map(stage.bucket.objects)
    expect(visible).toEqual([...range(2, 11), ...range(14, 21)])
    // The last segment in the store has records of the last transaction, but not its marker.
    expect(endOffset).toBeGreaterThan(23)
    expect(endOffset).toBeLessThan(30)
  }),
)

async function create(stage: TieredStage, name: string, settings: Record<string, string> = {}): Promise<string> {
  const all = { 'remote.storage.enable': 'true', 'retention.ms': '-1', 'remote.log.restore.from': source, ...settings }
  const configs = Object.entries(all).map(([name, value]) => ({ name, value }))
  const topics = [
    {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [2, 3] }],
      configs,
    },
  ]
  return errorNameOf((await stage.ask(1, createTopicsApi, { topics, timeoutMs: 5_000 })).topics[0]!.errorCode)
}

function inNewCluster(story: (stage: TieredStage) => Promise<void>): Promise<void> {
  return TieredStage.play({ spares: [2, 3] }, async (stage) => {
    await stage.deleteTopic()
    await stage.settle()
    for (const [key, object] of objects) stage.bucket.objects.set(key, object)
    await story(stage)
  })
}

async function expectRestored(stage: TieredStage): Promise<void> {
  expect(await stage.offsets()).toEqual({ start: 2, localStart: endOffset, copied: endOffset - 1 })
  expect(await stage.readAll()).toEqual(visible)
  // The marker that aborts the open transaction is the only new record.
  expect(await stage.offsetAt(-1)).toBe(endOffset + 1)
  const { topics } = await stage.askLeader(describeProducersApi, { topics: [{ name: TOPIC, partitionIndexes: [0] }] })
  expect(topics[0]!.partitions[0]!.activeProducers).toMatchObject([
    { producerId: LOST_MARKER, lastSequence: -1, currentTxnStartOffset: -1 },
  ])
}

it('restores a partition on all replicas, and continues it', () =>
  inNewCluster(async (stage) => {
    expect(await create(stage, TOPIC)).toBe('NONE')
    await stage.settle()
    await expectRestored(stage)
    await stage.assign(3, 2)
    await stage.settle()
    await expectRestored(stage)
    await stage.restart(2)
    await stage.assign(2, 3)
    await stage.write(2, { producerId: COMMITTED })
    await stage.endTransaction(COMMITTED, true)
    expect(await stage.readAll()).toEqual([...visible, 0, 1])
    expect(stage.errors).toEqual([])
  }))

it('serves and deletes nothing while the store is down, and restores on the next leader', () =>
  inNewCluster(async (stage) => {
    stage.bucket.fault = () => ({ outcome: 'fail' })
    await create(stage, TOPIC, TAKEOVER)
    await stage.settle()
    expect(await stage.offsetAt(-1)).toBe('NOT_LEADER_OR_FOLLOWER')
    await stage.cluster.stop([2])
    stage.bucket.fault = () => undefined
    await stage.settle()
    await expectRestored(stage)
    expect([...stage.bucket.objects.keys()].sort()).toEqual([...objects.keys()].sort())
  }))

it('restores again on a follower that is elected while it has only the log start offset', () =>
  inNewCluster(async (stage) => {
    const isRestored = () =>
      stage.world.log.lines().some(({ message }) => message === 'restored a partition from remote storage')
    stage.bucket.fault = () => (isRestored() ? { outcome: 'fail' } : undefined)
    await create(stage, TOPIC, TAKEOVER)
    await stage.settle()
    await stage.cluster.stop([2])
    stage.bucket.fault = () => undefined
    await stage.settle()
    expect([...stage.bucket.objects.keys()].sort()).toEqual([...objects.keys()].sort())
    await expectRestored(stage)
  }))

it('changes nothing in the store until the topic is taken over', () =>
  inNewCluster(async (stage) => {
    const settings = { 'internal.segment.bytes': '1000', 'remote.log.delete.on.disable': 'true' }
    const changed: string[] = []
    stage.bucket.fault = ({ operation, key }) => {
      if (operation !== 'get' && !key.includes('ottla-check')) changed.push(key)
      return undefined
    }
    await create(stage, TOPIC, settings)
    await stage.settle()
    await stage.write(12)
    await stage.deleteRecords(12)
    await stage.alter({ 'retention.ms': '1' })
    await stage.settle()
    expect(stage.world.log.lines().map(({ message }) => message)).toContain(
      'a restored topic keeps its new segments on disk',
    )
    await stage.alter({ 'remote.storage.enable': 'false' })
    await stage.settle()
    await stage.deleteTopic()
    await stage.restart(1)
    await stage.settle()
    expect(changed).toEqual([])

    await create(stage, TOPIC, settings)
    await stage.settle()
    await expectRestored(stage)
    await stage.write(6)
    await stage.alter(TAKEOVER)
    await stage.settle()
    expect(stage.stored).toContain(endOffset)
    await stage.deleteTopic()
    await stage.settle()
    expect([...stage.bucket.objects.keys()]).toEqual([])
  }))

it('does not abort a new transaction whose first records were deleted', () =>
  inNewCluster(async (stage) => {
    await create(stage, TOPIC)
    await stage.settle()
    await stage.write(3, { producerId: COMMITTED })
    await stage.deleteRecords(endOffset + 2)
    await stage.settle()
    await stage.endTransaction(COMMITTED, true)
    expect(await stage.readAll()).toEqual([1, 2])
  }))

it('does not restore segments that the cluster has begun to delete', () =>
  TieredStage.play({ spares: [2, 3] }, async (stage) => {
    await stage.write(13)
    await stage.settle()
    const { topicId } = await stage.describe()
    stage.bucket.fault = ({ operation, key }) =>
      operation === 'delete' && /\d{20}-/.test(key) ? { outcome: 'fail' } : undefined
    await stage.deleteTopic()
    await stage.settle()
    expect(stage.stored).toEqual([0, 5])
    expect(await create(stage, TOPIC, { 'remote.log.restore.from': `${topicId}:1` })).toBe('NONE')
    await stage.settle()
    // The CLI compares this offset with the end of the stored segments, and reports the difference.
    expect(await stage.offsetAt(-1)).toBe(0)
  }))

it('rejects an invalid source, a topic that is not tiered and an id that is in use', () =>
  inNewCluster(async (stage) => {
    expect(await create(stage, TOPIC, { 'remote.log.restore.from': 'orders:1' })).toBe('INVALID_CONFIG')
    expect(await create(stage, TOPIC, { 'remote.storage.enable': 'false' })).toBe('INVALID_CONFIG')
    expect([await create(stage, TOPIC), await create(stage, 'copy')]).toEqual(['NONE', 'INVALID_CONFIG'])
  }))

// @ts-nocheck

import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'
import { errorCodes } from '@ottla/protocol'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { encodeRemoteMetadata, MemoryObjectStore, RemoteStorageError } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../testing/tiering-scene.ts'
import { TieredStorage } from './tiered-storage.ts'
import { tieringMetrics } from './tiering-metrics.ts'

const METADATA = '__remote_log_metadata'
const changed = (kind) => ({
  removedTopics: new Set(),
  changedConfigs: new Set(),
  changedPartitions: new Set(),
  [kind]: new Set([1]),
})
/** The metadata topic lists the scene's segments. No local segment is stable, so nothing is copied. */
function setUp({ node, context, image, remote, log }, settings = {}) {
  const { config } = parseBrokerConfig(
    new Map([
      ...singleNodeSettings,
      ...Object.entries({
        'remote.log.storage.url': '/store',
        'log.dirs': '/',
        'remote.log.manager.task.interval.ms': '20000',
        'remote.log.snapshot.interval.ms': '0',
        ...settings,
      }),
    ]),
  )
  image.topicsByName
    .set(METADATA, { name: METADATA, id: 'Zk3mQ0p1T9aXb2xqY3NlZw', partitions: [{ leader: config.nodeId }] })
    .set('orders', {})
  image.topicsById.set(ORDERS.topicId, { partitions: [{}] })
  log.lastStableOffset = 0
  const segments = [...(remote.segments?.segments() ?? [])]
  const builder = new RecordBatchBuilder()
  for (const segment of segments) builder.append(0, null, encodeRemoteMetadata({ type: 'segment', segment }))
  const replicas = {
    partitions: () => [remote.partition],
    listOffsets: vi.fn(async () => [{ errorName: 'NONE', offset: segments.length }]),
    fetch: async () => [{ errorName: 'NONE', records: [builder.buildSync()] }],
    release: vi.fn(),
  }
  const objects = Object.assign(new MemoryObjectStore(), { close: vi.fn() })
  const [createTopics, requireFeature] = [vi.fn(), vi.fn()]
  const logger = Object.assign(node.platform.logger, context.logger)
  const open = () =>
    TieredStorage.open({
      platform: { ...node.platform, logger },
      config: () => config,
      image: () => image,
      controller: { createTopics },
      replicas,
      logs: { requireFeature },
      codecs: { decode: (view) => view.recordCursor() },
      objects,
    })
  return { open, replicas, objects, createTopics, requireFeature }
}

it.each([
  ['denied', 4_000, 'rejected'],
  ['denied', 6_000, 'fulfilled'],
  ['unavailable', 0, 'fulfilled'],
])('if the check of the store fails as %s after %i ms, its start is %s', (kind, delayMs, status) =>
  playTiering(async (scene) => {
    const { logged, sleep } = scene
    const { open, objects } = setUp(scene, { 'rlmm.config.typo': '1' })
    objects.put = () => sleep(delayMs).then(() => Promise.reject(new RemoteStorageError(kind, 'no')))
    expect(await Promise.allSettled([open(), sleep(7_000)])).toMatchObject([{ status }, {}])
    expect(objects.close).toHaveBeenCalledTimes(Number(status === 'rejected'))
    expect(logged).toMatchObject([
      { settings: ['rlmm.config.typo'] },
      ...(status === 'rejected' ? [] : [{ level: 'error', location: 'memory' }]),
    ])
  }),
)

it.each([
  ['removedTopics', 2],
  ['changedConfigs', 2],
  ['changedPartitions', 2],
  ['changedAcls', 0],
])('runs a round per interval, and after two bursts of %s runs %i more', (kind, extraCount) =>
  playTiering(async (scene) => {
    const { log, image, logged, sleep } = scene
    const { open, replicas, requireFeature } = setUp(scene)
    log.config.tiering = undefined
    const tiered = await open()
    tiered.start()
    await sleep(19_990)
    expect(replicas.listOffsets).toHaveBeenCalledOnce()
    for (const delayMs of [20, 10, 500]) {
      await sleep(delayMs)
      tiered.apply(image, changed(kind))
    }
    await sleep(5_000)
    expect([
      replicas.listOffsets.mock.calls.length,
      requireFeature.mock.calls,
      logged.length,
      tiered.describeTopics(),
    ]).toEqual([2 + extraCount, [], 1, []])
  }),
)

it.each([
  [1_000, 1_000, true],
  [9_000, 5_000, false],
])('with a task of %i ms, stops after %i ms, and saves its metadata: %s', (taskMs, waitMs, isSaved) =>
  playTiering(async (scene) => {
    const { world, context, add, sleep } = scene
    add(0)
    const { open, objects } = setUp(scene)
    const tiered = await open()
    objects.put = vi.fn(() => sleep(taskMs + 100))
    tiered.start()
    await sleep(100)
    await tiered.stop()
    await tiered.close()
    expect([Math.round(world.nowMs / 100) - 1, (await context.disk.list('/')).length > 0]).toEqual([
      waitMs / 100,
      isSaved,
    ])
    expect([objects.put.mock.lastCall[2].reason.kind, objects.close.mock.calls.length]).toEqual(['unavailable', 1])
  }),
)

it('reports sizes and lags only for the partitions that it leads, and errors also as a follower', () =>
  playTiering(async (scene) => {
    const { node, context, remote, image, logged, add, sleep } = scene
    for (const offset of [10, 20, 30]) add(offset)
    const { open, requireFeature } = setUp(scene)
    const tiered = await open()
    const { partition } = remote
    expect(tiered.mayHaveRecordsBelow(partition, 0)).toBe(true)
    tiered.start()
    await sleep(100)
    expect([10, 11].map((offset) => tiered.mayHaveRecordsBelow(partition, offset))).toEqual([false, true])
    expect(tiered.describeTopics()).toEqual([
      {
        topic: 'orders',
        remoteBytes: 300,
        remoteSegments: 3,
        copyLagBytes: 100,
        copyLagSegments: 1,
        uncopiedAgeMs: 0,
        copyErrors: 0,
        fetchErrors: 0,
        deleteErrors: 0,
        lastError: null,
        lastErrorMs: -1,
      },
    ])
    const gauges = [
      'copy_lag_bytes',
      'copy_lag_segments',
      'delete_lag_bytes',
      'delete_lag_segments',
      'log_metadata_count',
      'log_size_computation_time_ms',
    ]
    expect(gauges.map((name) => node.metric(`kafka_server_remote_${name}`))).toEqual([100, 1, 0, 0, 3, 0])
    expect([node.metric(tieringMetrics.retentionSize.name), requireFeature.mock.calls, logged.length]).toEqual([
      0,
      [['tiered-storage']],
      2,
    ])
    partition.isLeader = false
    await expect(tiered.findFollowerBase(partition)).rejects.toMatchObject({ errorName: 'BROKER_NOT_AVAILABLE' })
    const latest = (name) => context.metrics.samplesOf(`kafka_server_build_remote_log_aux_state_${name}_total`).at(-1)
    expect(['requests', 'errors'].map(latest)).toMatchObject(Array(2).fill({ labels: { topic: 'orders' }, value: 1 }))
    expect([tiered.describeTopics(), node.metric('kafka_server_remote_copy_lag_bytes')]).toMatchObject([
      [{ remoteBytes: 0 }],
      undefined,
    ])
    image.topicsById.clear()
    expect(tiered.describeTopics()).toEqual([])
  }))

it('as a follower, expires nothing, and distrusts the copies for a while after tiering was off', () =>
  playTiering(async (scene) => {
    const { remote, log, image, add, sleep } = scene
    add(30)
    remote.partition.isLeader = false
    const tiered = await setUp(scene).open()
    tiered.start()
    await sleep(39_000)
    expect([log.copiedEndOffset(), log.servedStartOffset]).toEqual([40, 0])
    for (const tiering of [undefined, {}]) {
      log.config.tiering = tiering
      tiered.apply(image, changed('changedConfigs'))
    }
    for (const offset of [0, 40]) {
      await sleep(21_000)
      expect(log.copiedEndOffset()).toBe(offset)
    }
  }))

it('retries its metadata every second, expires nothing meanwhile, and reports a long outage as an error', () =>
  playTiering(async (scene) => {
    const { node, log, logged, add, sleep } = scene
    add(0)
    const { open, replicas } = setUp(scene)
    const tiered = await open()
    const moved = [{ errorName: 'NOT_LEADER_OR_FOLLOWER' }]
    replicas.listOffsets.mockResolvedValueOnce(moved)
    tiered.start()
    await sleep(2_000)
    expect(logged.splice(0)).toHaveLength(1)
    replicas.listOffsets.mockResolvedValue(moved)
    log.config.retentionMs = 1
    await sleep(135_000)
    expect([logged, log.servedStartOffset, node.metric(tieringMetrics.unloadedPartitions.name)]).toMatchObject([
      Array(2).fill({ level: 'warn', partitions: '0', error: moved[0] }),
      0,
      1,
    ])
    await sleep(5_000)
    expect(logged.at(-1).level).toBe('error')
  }))

it.each([
  ['NONE', []],
  ['TOPIC_ALREADY_EXISTS', []],
  ['INVALID_REPLICATION_FACTOR', [['why', true]]],
  ['POLICY_VIOLATION', [['why', false]]],
])('asks for its metadata topic every second, and explains %s', (name, entries) =>
  playTiering(async (scene) => {
    const { image, logged, sleep } = scene
    const { open, createTopics } = setUp(scene)
    image.topicsByName.clear()
    createTopics.mockResolvedValue({ topics: [{ errorCode: errorCodes[name], errorMessage: 'why' }] })
    const tiered = await open()
    tiered.start()
    await sleep(2_500)
    expect(createTopics.mock.calls).toMatchObject(
      Array(3).fill([{ timeoutMs: 30_000, topics: [{ name: METADATA }] }, {}]),
    )
    expect(logged.slice(1).map(({ error, remedy }) => [error.message, remedy !== undefined])).toEqual(entries)
  }),
)

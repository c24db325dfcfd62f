import { describe, expect, it } from 'vitest'
import { changeState } from '../metadata/events.ts'
import { RemoteMetadata } from '../metadata/remote-metadata.ts'
import { MemoryObjectStore } from '../objects/memory-store.ts'
import { LOCAL_CLASS } from '../settings/parse-settings.ts'
import { openTestStorage, orders, type TestSegment, testSegment } from '../testing/test-segments.ts'
import { planRestore } from './restore-plan.ts'
import { findStoredSegments, findStoredTopics } from './stored-topics.ts'
import { verifyRemoteStorage } from './verify.ts'

const unclean = [
  { epoch: 0, startOffset: 0 },
  { epoch: 2, startOffset: 30 },
]

describe.each([
  ["Aiven's layout", { 'key.prefix': 'a/' }],
  ["Kafka's layout", { 'remote.log.storage.manager.class.name': LOCAL_CLASS }],
])('with %s', (_name, settings) => {
  async function stored(...built: TestSegment[]) {
    const store = new MemoryObjectStore()
    const storage = await openTestStorage(settings, store)
    const metadata = new RemoteMetadata()
    for (const { segment, data } of built) {
      await storage.copySegment(segment, data)
      metadata.apply({ type: 'segment', segment }, 0)
    }
    const logKey = (index: number) => storage.layout.keysOf(built[index]!.segment).find((key) => key.endsWith('.log'))!
    const plan = async () => {
      const names = await findStoredSegments(storage, orders)
      const topics = await findStoredTopics(storage, orders.topic)
      expect(topics.map(({ partitions }) => partitions.get(orders.partition))).toEqual([names])
      const found = await planRestore(storage, orders, names)
      return { ...found, ranges: found.segments.map(({ startOffset, endOffset }) => `${startOffset}-${endOffset}`) }
    }
    const save = (logStartOffset: number, leaderEpochs = unclean) =>
      storage.savePartition({ partition: orders, partitionCount: 4, configs: {}, logStartOffset, leaderEpochs })
    return { store, storage, metadata, logKey, plan, save }
  }

  it('a restore follows the latest leader, and leaves out duplicate and incomplete copies', async () => {
    const incomplete = testSegment(50, 59, { epochs: unclean })
    const { store, storage, plan } = await stored(
      testSegment(0, 19),
      testSegment(0, 19),
      testSegment(20, 69),
      testSegment(20, 49, { epochs: unclean }),
      incomplete,
    )
    await store.delete(storage.layout.keysOf(incomplete.segment)[0]!)
    expect(await plan()).toMatchObject({
      startOffset: 0,
      endOffset: 50,
      epochs: unclean,
      highestEpoch: 2,
      gaps: [],
      info: undefined,
    })
  })

  it('a restore reports the segments of a history that a file backup has replaced', async () => {
    const reported = [expect.stringContaining('two histories')]
    const first = testSegment(0, 19)
    const repeated = { ...first, segment: { ...first.segment, id: orders.topicId } }
    expect((await (await stored(first, repeated, testSegment(20, 29))).plan()).damage).toEqual([])
    expect((await (await stored(first, testSegment(20, 69), testSegment(20, 29))).plan()).damage).toEqual(reported)

    const { plan, save } = await stored(testSegment(0, 39), testSegment(30, 49, { epochs: unclean }))
    await save(0)
    expect((await plan()).damage).toEqual([])
    // The last leader never had epoch 2.
    await save(0, unclean.slice(0, 1))
    expect((await plan()).damage).toEqual(reported)
  })

  it('a restore does not bring back deleted records', async () => {
    const { plan, save } = await stored(testSegment(0, 19), testSegment(20, 69))
    await save(25)
    expect(await plan()).toMatchObject({ startOffset: 25, endOffset: 70, ranges: ['20-69'], highestEpoch: 2 })
    await save(90)
    expect(await plan()).toMatchObject({ startOffset: 90, endOffset: 90, ranges: [] })
  })

  it('a restore reports a lost segment, and bridges its offsets', async () => {
    const { plan } = await stored(testSegment(0, 19), testSegment(40, 49, { epochs: unclean }))
    const found = await plan()
    expect(found).toMatchObject({ ranges: ['0-39', '40-49'], gaps: [{ first: 20, last: 39 }] })
    expect(found.segments[0]!.epochs).toEqual(unclean)
  })

  it('verification finds missing, corrupt and orphan objects and gaps, but not a concurrent expiry', async () => {
    const built = [0, 10, 20, 30, 40].map((first) => testSegment(first, first + 9))
    const { store, storage, metadata, logKey, save } = await stored(...built)
    await save(0)
    let localStartOffset = 50
    let onRead = () => {}
    const cluster = {
      readMetadata: async () => {
        onRead()
        return metadata
      },
      readRanges: async () => [{ ...orders, startOffset: 10, localStartOffset }],
    }
    const verify = async (isDeep: boolean) =>
      (await verifyRemoteStorage(storage, cluster, { isDeep })).findings.map(
        ({ problem, detail }) => `${problem} ${detail.split(':')[0]}`,
      )
    expect(await verify(true)).toEqual([])

    localStartOffset = 55
    await store.delete(logKey(0))
    let readCount = 0
    onRead = () =>
      void (
        ++readCount === 2 &&
        metadata.apply(changeState(built[0]!.segment, 'delete-started', { brokerId: 1, nowMs: 0 }), 0)
      )
    await store.delete(logKey(1))
    await store.put(logKey(2), built[2]!.log.subarray(1))
    await store.put(
      logKey(3),
      built[3]!.log.map((byte, at) => (at === 100 ? ~byte : byte)),
    )
    const orphan = logKey(4).replace('00040-', '00041-').replace(built[4]!.segment.id, orders.topicId)
    await store.put(orphan, Buffer.from('x'))
    const found = [
      'missing offsets 10 to 19',
      'corrupt offsets 20 to 29',
      'gap no segment has the offsets 50 to 54',
      `orphan ${orphan} (1 bytes)`,
    ]
    expect(await verify(false)).toEqual(found)
    const fresh = await openTestStorage(settings, store)
    const { findings } = await verifyRemoteStorage(fresh, cluster, { isDeep: true })
    expect(findings[2]).toMatchObject({
      problem: 'corrupt',
      detail: expect.stringContaining('does not match its checksum'),
    })
  })
})

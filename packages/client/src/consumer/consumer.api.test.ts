// @ts-nocheck
import { errorCodes, KafkaError } from '@ottla/protocol'
import { fetchApi, metadataApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { json, string } from '../serde/text.ts'
import { topic } from '../serde/topic.ts'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { StubCluster } from '../testing/stub-cluster.ts'

const failure = (kind, text) => expect.objectContaining({ kind, message: expect.stringContaining(text) })
const values = async (consumer, options) => (await consumer.poll(options)).map(({ value }) => value)
const byHand = { topics: undefined }

it.each([-1, 1.5, '1', 1n, 'end', null, {}, { timestamp: 5 }, { timestampMs: Number.NaN }])(
  'rejects a seek to %o, and keeps its position',
  (position) =>
    play(async ({ stub, consume }) => {
      stub.append('t', 0, ['a', 'b'])
      const consumer = consume()
      await consumer.poll()
      await expect(consumer.seek(t0, position)).rejects.toMatchObject({ kind: 'invalid-argument' })
      expect(await consumer.position(t0)).toBe(2)
    }),
)

it('lets the later of two seeks win, and wakes a waiting poll', () =>
  play(async ({ stub, sleep, consume, sent }) => {
    stub.append('t', 0, ['a', 'b', 'c'])
    const consumer = consume({ autoOffsetReset: 'latest', isolationLevel: 'read_committed' })
    const polling = values(consumer, { timeoutMs: 300 })
    await sleep(100)
    await Promise.all([consumer.seek(t0, 'earliest'), consumer.seek(t0, 2)])
    expect(await polling).toEqual(['c'])
    expect(sent('ListOffsets').map(({ isolationLevel }) => isolationLevel)).toEqual([1, 1])
    await consumer.seek(t0, 0)
    expect(await values(consumer, { recordsMax: 2 })).toEqual(['a', 'b'])
  }))

it('names the reason if a call does not fit its state', () =>
  play(async ({ consume }) => {
    const consumer = consume({ ...byHand, groupId: undefined })
    await expect(consumer.poll()).rejects.toEqual(failure('invalid-state', 'has no topics'))
    await expect(consumer.commit()).rejects.toEqual(failure('invalid-state', 'without group.id'))
    await expect(consumer.committed()).rejects.toEqual(failure('invalid-state', 'without group.id'))
    await expect(consumer.position(t0)).rejects.toEqual(failure('invalid-state', 't-0 is not assigned'))
    expect(() => consumer.groupMember).toThrow(failure('invalid-state', 'no group.id'))
    expect(() => consume().groupMember).toThrow(failure('invalid-state', 'not in its group'))
    await expect(consume().commit({ ...t0, offset: 1 })).rejects.toEqual(failure('invalid-state', 'not in group g'))
    expect(() => consumer.subscribe([])).toThrow(failure('invalid-argument', 'no topics'))
    await consumer.assign([t0])
    expect(() => consumer.subscribe('t')).toThrow(failure('invalid-state', 'assigned manually'))
    const polling = consumer.poll()
    await expect(consumer.poll()).rejects.toEqual(failure('invalid-state', 'another loop'))
    await polling
    await consumer[Symbol.asyncDispose]()
    await expect(consumer.poll()).rejects.toEqual(failure('closed', 'was closed'))
  }))

it.each([
  { partitionAssignmentStrategy: [] },
  { partitionAssignmentStrategy: 5 },
  { partitionAssignmentStrategy: 'fair' },
  { undecodable: 'drop' },
  { autoOffsetReset: 'first' },
  { sessionTimeoutMs: 0 },
  { heartbeatIntervalMs: 0 },
  { maxPollIntervalMs: 0 },
  { maxPollRecords: 0 },
  { fetchMinBytes: -1 },
  { fetchMaxBytes: -1 },
  { fetchMaxWaitMs: -1 },
  { maxPartitionFetchBytes: -1 },
  { autoCommitIntervalMs: -1 },
  { defaultApiTimeoutMs: -1 },
  { metadataMaxAgeMs: -1 },
])('rejects the setting %j', (options) =>
  play(async ({ consume }) => {
    expect(() => consume(options)).toThrow(failure('invalid-config', ''))
  }),
)

it('accepts the smallest value of each setting', () =>
  play(async ({ warnings, consume }) => {
    const ones = { sessionTimeoutMs: 1, heartbeatIntervalMs: 1, maxPollIntervalMs: 1, maxPollRecords: 1 }
    consume({
      ...ones,
      fetchMinBytes: 0,
      fetchMaxBytes: 0,
      fetchMaxWaitMs: 0,
      maxPartitionFetchBytes: 0,
      autoCommitIntervalMs: 0,
      defaultApiTimeoutMs: 0,
      metadataMaxAgeMs: 0,
    })
    expect(warnings).toMatchObject([{ groupId: 'g', heartbeatIntervalMs: 1, sessionTimeoutMs: 1 }])
  }))

it('commits automatically only with a group and the setting', () =>
  play(async ({ warnings, consume }) => {
    expect(
      [{}, { groupId: undefined }, { groupId: undefined, enableAutoCommit: false }, { enableAutoCommit: false }].map(
        (one) => consume(one).commitsAutomatically,
      ),
    ).toEqual([true, false, false, false])
    expect(warnings).toEqual([])
  }))

it('keeps the position of a partition that stays assigned, and reads a new one during a poll', () =>
  play(async ({ stub, sleep, consume, sent }) => {
    stub.append('t', 0, ['a'])
    stub.append('t', 1, ['b'])
    const onRevoked = vi.fn()
    const consumer = consume({ ...byHand, onRevoked })
    await consumer.assign([t0])
    await sleep(10)
    expect(stub.asked).toEqual([])
    expect(await values(consumer)).toEqual(['a'])
    const polling = values(consumer)
    await sleep(10)
    await consumer.assign([t0, t1])
    expect(await polling).toEqual(['b'])
    await consumer.assign([t1])
    expect(onRevoked.mock.calls).toEqual([[[t0]]])
    expect(sent('OffsetCommit')).toMatchObject([{ memberId: '', generationIdOrMemberEpoch: -1 }])
    stub.append('t', 0, ['c'])
    expect(await values(consumer)).toEqual([])
    await consumer.assign([t0])
    expect(await values(consumer)).toEqual(['c'])
  }))

it('commits and leaves its group when partitions are assigned by hand', () =>
  play(async ({ stub, consume, sent }) => {
    stub.append('t', 0, ['a'])
    const consumer = consume()
    await consumer.poll()
    await consumer.assign([t0])
    expect([stub.committed.get('0 t'), sent('LeaveGroup').length, consumer.assigned]).toEqual([1, 1, [t0]])
  }))

it.each(['g', undefined])('follows a new subscription and new partitions with group.id=%s', (groupId) =>
  play(async ({ stub, sleep, consume }) => {
    stub.createTopic('u')
    stub.append('u', 0, ['{"id":7}'])
    const [onAssigned, onRevoked] = [vi.fn(), vi.fn()]
    const consumer = consume({ groupId, onAssigned, onRevoked })
    await consumer.poll()
    consumer.subscribe(topic('u', { key: string(), value: json() }))
    expect(await values(consumer)).toEqual([{ id: 7 }])
    await stub.refresh()
    await sleep(10)
    expect(onAssigned.mock.calls).toEqual([[[t0, t1]], [[{ topic: 'u', partition: 0 }]]])
    expect(onRevoked.mock.calls).toEqual([[[t0, t1]]])
    stub.createTopic('u', 3)
    await consumer.poll()
    expect(consumer.assigned).toHaveLength(3)
  }),
)

it('retries its metadata without a group, unless the error is final', () =>
  play(async ({ stub, sleep, consume }) => {
    const consumer = consume({ groupId: undefined })
    const refresh = vi.spyOn(stub, 'refresh').mockRejectedValueOnce(new KafkaError('REQUEST_TIMED_OUT'))
    await consumer.poll()
    expect(consumer.assigned).toEqual([t0, t1])
    expect(refresh.mock.calls).toEqual([[{ topics: ['t'] }], [{ topics: ['t'] }]])
    refresh.mockRejectedValue(new Error('final'))
    await expect(consume({ groupId: undefined }).poll()).rejects.toThrow('final')
    await sleep(5_000)
    expect(refresh).toHaveBeenCalledTimes(3)
  }))

it.each([true, false])(
  'reports a topic that it may not read, with allow.auto.create.topics=%s',
  (allowAutoCreateTopics) =>
    play(async ({ consume, publish }) => {
      const consumer = consume({ groupId: undefined, allowAutoCreateTopics })
      await consumer.poll()
      publish([
        { name: 'other', errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED },
        { name: 't', errorCode: errorCodes.LEADER_NOT_AVAILABLE },
      ])
      await consumer.poll()
      publish([{ name: 't', errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }])
      await expect(consumer.poll()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
    }),
)

it('ignores that somebody else was not allowed to create its topic', () =>
  play(async ({ stub, sleep, consume }) => {
    const consumer = consume({ groupId: undefined, allowAutoCreateTopics: false })
    await consumer.poll()
    for (const refresh of [
      vi.fn(StubCluster.prototype.refresh),
      vi.fn(() => sleep(100).then(() => Promise.reject(new KafkaError('REQUEST_TIMED_OUT')))),
    ]) {
      stub.refresh = refresh
      stub.metadataHolder.replace(
        stub.metadata.with(
          metadataApi.response.create({ topics: [{ name: 't', errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }] }),
          { isWhole: true },
        ),
      )
      expect(await consumer.poll()).toEqual([])
      expect(refresh).toHaveBeenCalledWith({ topics: ['t'], allowAutoTopicCreation: false })
    }
  }))

it.each([{}, { groupId: undefined }, { topics: ['t', 'missing'] }])(
  'leaves no timer, listener or connection behind when it is closed with %j',
  (options) =>
    play(async ({ stub, warnings, timers, sleep, consume }) => {
      const stops = []
      const track = (stop) => stops[stops.push(vi.fn(stop)) - 1]
      stub.keepFresh = () => track()
      stub.onMetadata = (listener) => track(stub.metadataHolder.listen(listener))
      stub.metrics.addConsumer = () => track()
      stub.closeConnections = vi.fn()
      const consumer = consume({ ...options, enableAutoCommit: false }, { onClosed: track() })
      await consumer.poll({ timeoutMs: 9_100 })
      await consumer.close()
      const requestCount = stub.asked.length
      await sleep(500)
      expect(timers.size).toBe(0)
      expect(stub.asked).toHaveLength(requestCount)
      for (const stop of stops) expect(stop).toHaveBeenCalledOnce()
      expect(new Set(stub.closeConnections.mock.calls.map(([purpose]) => purpose.split(':')[0]))).toEqual(
        new Set('groupId' in options ? ['fetch'] : ['fetch', 'coordinator']),
      )
      expect(warnings).toEqual([])
    }),
)

it('sends nothing if its signal has already aborted', () =>
  play(async ({ stub, sleep, consume }) => {
    expect(await consume({ signal: AbortSignal.abort() }).poll()).toEqual([])
    await sleep(100)
    expect(stub.asked).toEqual([])
  }))

it('reports its lag before and after the first fetch, also in its metrics', () =>
  play(async ({ stub, consume }) => {
    const added = vi.spyOn(stub.metrics, 'addConsumer')
    stub.append('t', 0, ['a', 'b', 'c', 'd'])
    stub.append('t', 1, ['e'])
    const consumer = consume({ ...byHand, clientRack: 'x', groupInstanceId: 'i' })
    const [[measured]] = added.mock.calls
    await consumer.assign([t0, t1])
    consumer.pause()
    expect([await consumer.lag(), await consumer.lag(t1), measured.lagMax]).toEqual([5, 1, undefined])
    consumer.resume([t0, { topic: 'other', partition: 0 }])
    await consumer.poll({ recordsMax: 1 })
    expect(measured).toMatchObject({
      assignedCount: 2,
      lagMax: 3,
      recordCount: 4,
      labels: { group_id: 'g', group_instance_id: 'i', client_rack: 'x' },
    })
    expect(measured.byteCount).toBeGreaterThan(61)
    await consumer.poll()
    await consumer.poll({ timeoutMs: 700 })
    expect([measured.lagMax, Math.round(measured.idleMs)]).toEqual([0, 700])
  }))

it.each([
  ['read_committed', 4],
  ['read_uncommitted', 9],
])('measures its lag to the end that %s can reach', (isolationLevel, lag) =>
  play(async ({ consume, respond }) => {
    respond(fetchApi, { responses: [{ topic: 't', partitions: [{ highWatermark: 9, lastStableOffset: 4 }] }] })
    const consumer = consume({ isolationLevel })
    await consumer.poll({ timeoutMs: 100 })
    expect(await consumer.lag(t0)).toBe(lag)
  }),
)

it('loses its partitions after max.poll.interval.ms, and gets the record again', () =>
  play(async ({ stub, warnings, sleep, consume }) => {
    stub.append('t', 0, ['a'])
    const [onLost, onLeaving] = [vi.fn(), vi.fn()]
    const [member, alone] = ['g', undefined].map((groupId) =>
      consume({ groupId, maxPollIntervalMs: 2_000, onLost, onLeaving }),
    )
    await Promise.all([member.poll(), alone.poll()])
    await sleep(1_900)
    expect(member.groupMember).toEqual({ groupId: 'g', memberId: 'member', generationId: 1, groupInstanceId: null })
    await sleep(200)
    expect([onLeaving.mock.calls, onLost.mock.calls]).toEqual([[[[t0, t1]]], [[[t0, t1]]]])
    expect(warnings).toMatchObject([{ groupId: 'g', maxPollIntervalMs: 2_000, ...t0, offset: 0 }])
    expect(() => member.groupMember).toThrow(failure('invalid-state', 'has lost t-0'))
    expect([await values(member), await values(alone)]).toEqual([['a'], []])
  }))

it('does not let a finished iterator disturb the next one', () =>
  play(async ({ world, stub, consume }) => {
    stub.append('t', 0, ['a', 'b', 'c'])
    const consumer = consume()
    const first = consumer[Symbol.asyncIterator]()
    await first.next()
    await first.return()
    await consumer.commit()
    const second = consumer[Symbol.asyncIterator]()
    expect(await first.next()).toEqual({ done: true, value: undefined })
    await first.return()
    expect(await second.next()).toMatchObject({ done: false, value: { value: 'b' } })
    await second.return()
    const sinceMs = world.nowMs
    await consumer.close()
    expect([world.nowMs - sinceMs, stub.committed.get('0 t')]).toEqual([0, 1])
  }))

it('waits for a handler only as long as close allows, and does not commit its record', () =>
  play(async ({ world, stub, warnings, sleep, consume }) => {
    stub.append('t', 0, ['a'])
    const consumer = consume()
    void consumer.run({ eachRecord: () => sleep(60_000) })
    await sleep(100)
    await consumer.close({ timeoutMs: 5_000, waitMsMax: 2_000 })
    expect([Math.round(world.nowMs), stub.committed.get('0 t')]).toEqual([2_100, 0])
    expect(warnings).toMatchObject([{ groupId: 'g', timeoutMs: 2_000, ...t0, offset: 0 }])
    await expect(consumer.commit()).rejects.toEqual(failure('closed', 'cannot commit'))
  }))

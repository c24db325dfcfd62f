import { nextTurn } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { fetchApi, heartbeatApi, joinGroupApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { failureHeaders } from './records/dead-letters.ts'

const never = () => new Promise<void>(() => {})
const byHand = { topics: undefined }

it('lets a rebalance wait for the current record, but not for the one at which a loop has ended', () =>
  play(async ({ stub, consume, respond, sleep }) => {
    stub.append('t', 0, ['a', 'b', 'c'])
    const onRevoked = vi.fn()
    const consumer = consume({ onRevoked })
    for await (const _record of consumer) break
    await consumer.commit()
    for await (const { value } of consumer) {
      respond(heartbeatApi, 'REBALANCE_IN_PROGRESS')
      await sleep(4_000)
      expect([value, onRevoked.mock.calls]).toEqual(['b', []])
      break
    }
    await sleep(1)
    expect(onRevoked).toHaveBeenCalledWith([t0, t1])
    expect(stub.committed.get('0 t')).toBe(1)
  }))

it.each([
  [{}, 1],
  [{ groupInstanceId: 'static' }, 0],
])('counts max.poll.interval.ms from an empty poll, and reports a failure of onLost, with %j', (options, leaveCount) =>
  play(async ({ consume, sleep, sent }) => {
    const onLeaving = vi.fn()
    const consumer = consume({
      ...options,
      maxPollIntervalMs: 5_000,
      onLeaving,
      onLost: () => Promise.reject(new Error('no')),
    })
    await consumer.poll()
    await sleep(4_999)
    expect(onLeaving).not.toHaveBeenCalled()
    await sleep(2)
    expect(onLeaving).toHaveBeenCalledWith([t0, t1])
    expect(sent('LeaveGroup')).toHaveLength(leaveCount)
    await expect(consumer.poll()).rejects.toThrow('no')
  }),
)

it.each([{ groupId: undefined }, byHand])('has no poll interval with %o', (options) =>
  play(async ({ consume, sleep, warnings }) => {
    const consumer = consume({ ...options, maxPollIntervalMs: 2_000 })
    if (options === byHand) await consumer.assign([t0, t1])
    await consumer.poll()
    await sleep(5_000)
    expect([consumer.assigned, warnings]).toEqual([[t0, t1], []])
  }),
)

it('rejoins after a poll timeout only when its last handler has finished', () =>
  play(async ({ stub, consume, sleep, sent, warnings }) => {
    for (const partition of [0, 1]) stub.append('t', partition, ['a'])
    void consume({ maxPollIntervalMs: 1_000 }).run({
      concurrency: 3,
      eachRecord: ({ partition }) => sleep(2_000 + 1_000 * partition),
    })
    await sleep(2_900)
    expect(sent('JoinGroup')).toHaveLength(1)
    expect(warnings).toMatchObject([{ ...t0, offset: 0, groupId: 'g', maxPollIntervalMs: 1_000 }])
    await sleep(200)
    expect(sent('JoinGroup')).toHaveLength(2)
  }))

it('tells its group of a subscription that follows a failure', () =>
  play(async ({ stub, consume, respond, sleep }) => {
    stub.createTopic('u')
    respond(fetchApi, {
      responses: [{ topic: 't', partitions: [{ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }] }],
    })
    const consumer = consume()
    await expect(consumer.poll()).rejects.toThrow('t-0')
    consumer.subscribe('u')
    await sleep(100)
    expect(consumer.assigned).toEqual([{ topic: 'u', partition: 0 }])
  }))

it.each([
  [{}, 30_000],
  [{ timeoutMs: 50 }, 50],
  [{ waitMsMax: 70 }, 70],
  [{ timeoutMs: 0 }, 0],
])('closes once with %j, after %i simulated ms of a stuck handler', (options, expectedMs) =>
  play(async ({ stub, consume, sleep, warnings }) => {
    stub.append('t', 0, ['a'])
    const onClosed = vi.fn()
    const consumer = consume({}, { onClosed })
    void consumer.run({ eachRecord: never })
    await sleep(100)
    const startMs = stub.clock.monotonicMs()
    await Promise.all([consumer.close(options), consumer.close()])
    expect(stub.clock.monotonicMs() - startMs).toBeCloseTo(expectedMs, -1)
    expect(warnings).toHaveLength(Math.sign(expectedMs))
    expect(onClosed).toHaveBeenCalledOnce()
    await expect(consumer.commit()).rejects.toMatchObject({ kind: 'closed' })
  }),
)

it.each([
  [60_000, 10_000],
  [3_000, 3_000],
])('with default.api.timeout.ms=%i, gives its last commit %i ms', (defaultApiTimeoutMs, expectedMs) =>
  play(async ({ stub, consume, respond }) => {
    const consumer = consume({ defaultApiTimeoutMs })
    await consumer.poll()
    respond(offsetCommitApi, never)
    const startMs = stub.clock.monotonicMs()
    await consumer.close()
    expect(stub.clock.monotonicMs() - startMs).toBeCloseTo(expectedMs, -1)
  }),
)

it.each([true, false])('commits a manual assignment at its close if enable.auto.commit is %s', (enableAutoCommit) =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['a'])
    const consumer = consume({ ...byHand, enableAutoCommit })
    await consumer.assign([t0])
    await consumer.poll()
    await consumer.poll()
    await consumer.close()
    expect(stub.committed.get('0 t')).toBe(enableAutoCommit ? 1 : undefined)
  }),
)

it('returns a committed leader epoch of zero, and asks for nothing without partitions', () =>
  play(async ({ consume, respond }) => {
    const partitions = [0, 1].map((partitionIndex) => ({
      partitionIndex,
      committedOffset: 0,
      committedLeaderEpoch: 0 - partitionIndex,
      metadata: null,
    }))
    respond(offsetFetchApi, { groups: [{ topics: [{ name: 't', partitions }] }] })
    expect(await consume().committed()).toEqual([])
    expect(await consume().committed([t0, t1])).toEqual([
      { ...t0, offset: 0, leaderEpoch: 0, metadata: '' },
      { ...t1, offset: 0, metadata: '' },
    ])
  }))

it.each([
  [
    { groupId: undefined, groupInstanceId: 'i', enableAutoCommit: true },
    [{ settings: ['group.instance.id', 'enable.auto.commit'] }],
  ],
  [{ groupId: undefined, enableAutoCommit: false }, []],
  [
    { groupProtocol: 'consumer' as const, heartbeatIntervalMs: 50_000, groupRemoteAssignor: 'range' },
    [{ settings: ['heartbeat.interval.ms'] }],
  ],
  [{ groupRemoteAssignor: 'range', sessionTimeoutMs: 3_001 }, [{ settings: ['group.remote.assignor'] }]],
  [{ sessionTimeoutMs: 3_000 }, [{ heartbeatIntervalMs: 3_000 }]],
])('warns of the settings in %o that cannot work', (options, expected) =>
  play(async ({ consume, warnings }) => {
    consume(options)
    expect(warnings).toMatchObject(expected)
  }),
)

it("sends Kafka's defaults", () =>
  play(async ({ consume, sent }) => {
    await consume().poll()
    expect(sent('JoinGroup')).toMatchObject([
      {
        sessionTimeoutMs: 45_000,
        rebalanceTimeoutMs: 300_000,
        protocols: [{ name: 'range' }, { name: 'cooperative-sticky' }],
      },
    ])
    expect(sent('Fetch')[0]).toMatchObject({
      minBytes: 1,
      maxWaitMs: 500,
      isolationLevel: 0,
      topics: [{ partitions: [{ partitionMaxBytes: 2 ** 20, currentLeaderEpoch: 0 }, {}] }],
    })
    expect(sent('ListOffsets')[0]).toMatchObject({
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ partitions: [{ currentLeaderEpoch: 0 }, {}] }],
    })
  }))

it('takes turns between all of its partitions', () =>
  play(async ({ stub, consume }) => {
    stub.createTopic('u', 3)
    for (const partition of [0, 1, 2]) stub.append('u', partition, ['a', 'b', 'c'])
    const records = await consume({ topics: 'u', maxPollRecords: 2 }).poll({ recordsMax: 9 })
    expect(records.map(({ partition }) => partition).join('')).toBe('001122012')
  }))

it('measures the time in which the application waits for records', () =>
  play(async ({ stub, consume, sleep }) => {
    const added = vi.spyOn(stub.metrics, 'addConsumer')
    const consumer = consume({ clientRack: 'r' })
    const [measured] = added.mock.lastCall!
    await sleep(100)
    await consumer.poll({ timeoutMs: 300 })
    await sleep(100)
    void consumer.poll()
    await sleep(50)
    expect(measured.idleMs).toBeCloseTo(350, -1)
    expect(measured).toMatchObject({
      assignedCount: 2,
      labels: { group_id: 'g', group_member_id: 'member', client_rack: 'r' },
    })
  }))

it.each(['handler', 'deserializer'])('rejects a run with its first failure, although a %s fails later', (second) =>
  play(async ({ stub, consume, sleep }) => {
    stub.append('t', 0, ['a'])
    stub.append('t', 1, ['bb'])
    const fail = (delayMs: number) => sleep(delayMs).then(() => Promise.reject(new Error(`after ${delayMs}`)))
    const deserialize = ({ length }: Uint8Array) => (length === 2 && second === 'deserializer' ? fail(20) : length)
    await expect(
      consume({ value: { deserialize } }).run({ concurrency: 2, eachRecord: ({ value }) => fail(10 * Number(value)) }),
    ).rejects.toThrow('after 10')
  }),
)

it('does not handle a postponed record that becomes due while its partition is being revoked', () =>
  play(async ({ stub, consume, sleep, respond }) => {
    stub.createTopic('retry')
    stub.append('retry', 0, ['a'], { [failureHeaders.due]: String(stub.clock.now() + 4_000) })
    respond(heartbeatApi, 'REBALANCE_IN_PROGRESS')
    const eachRecord = vi.fn()
    void consume({ onRevoked: () => sleep(2_000) }).run({
      eachRecord,
      onFailure: { retryTopics: [{ topic: 'retry', delayMs: 4_000 }], deadLetterTopic: 'dead' },
    })
    await sleep(4_900)
    expect(eachRecord).not.toHaveBeenCalled()
    await sleep(1_000)
    expect(eachRecord).toHaveBeenCalledOnce()
  }))

it('starts no handler after a lost membership until the earlier handlers have finished', () =>
  play(async ({ stub, consume, sleep, respond }) => {
    stub.append('t', 0, ['a'])
    respond(heartbeatApi, 'UNKNOWN_MEMBER_ID')
    const eachRecord = vi.fn(() => sleep(5_000))
    void consume().run({ eachRecord, concurrency: 2 })
    await sleep(4_900)
    expect(eachRecord).toHaveBeenCalledOnce()
    await sleep(200)
    expect(eachRecord).toHaveBeenCalledTimes(2)
  }))

it.each(['loop', 'run'])('yields to the event loop during a %s over many buffered records', (way) =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, Array(50).fill('a'))
    const stop = new AbortController()
    const consumer = consume({ signal: stop.signal })
    const monotonicMs = stub.clock.monotonicMs.bind(stub.clock)
    let count = 0
    // Each record takes a millisecond of computation.
    stub.clock.monotonicMs = () => monotonicMs() + count
    const eachRecord = () => void (count++ === 15 && nextTurn(stub.clock).then(() => stop.abort()))
    if (way === 'run') await consumer.run({ eachRecord })
    else for await (const _record of consumer) eachRecord()
    expect(count).toBeGreaterThan(16)
    expect(count).toBeLessThan(40)
  }),
)

it.each([
  ['COORDINATOR_LOAD_IN_PROGRESS', 1, 0],
  ['NOT_COORDINATOR', 1, 1],
  ['REBALANCE_IN_PROGRESS', 2, 0],
  [new KafkaError('COORDINATOR_NOT_AVAILABLE'), 1, 1],
] as const)('after a join has failed with %s, has sent %i before the backoff ends', (error, count, lookupCount) =>
  play(async ({ stub, consume, respond, sent }) => {
    const forget = vi.spyOn(stub, 'forgetCoordinator')
    respond(joinGroupApi, error)
    const consumer = consume()
    await consumer.poll({ timeoutMs: 50 })
    expect([sent('JoinGroup').length, forget.mock.calls.length]).toEqual([count, lookupCount])
    await consumer.poll()
    expect(consumer.assigned).toEqual([t0, t1])
  }),
)

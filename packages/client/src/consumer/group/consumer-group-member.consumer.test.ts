// @ts-nocheck

import { errorCodes, KafkaError, uuidFromBytes } from '@ottla/protocol'
import { consumerGroupHeartbeatApi, metadataApi, offsetCommitApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../../connection/connection-error.ts'
import { play, t0, t1 } from '../../testing/consumer-scene.ts'
import { isUnsupportedGroupError } from './heartbeat-loop.ts'

const BEAT = 'ConsumerGroupHeartbeat'
function setUp({ stub, consume }, options = {}) {
  const accepted = { memberId: 'm', memberEpoch: 1, heartbeatIntervalMs: 2_000, assignment: null }
  const assigning = (partitions, topicId = stub.metadata.topic('t').id) => ({
    ...accepted,
    assignment: { topicPartitions: [{ topicId, partitions }] },
  })
  stub.answers.set(consumerGroupHeartbeatApi.key, ({ memberEpoch }) =>
    memberEpoch === 0 ? assigning([0, 1]) : accepted,
  )
  return { assigning, consumer: consume({ groupProtocol: 'consumer', enableAutoCommit: false, ...options }) }
}

it.each([
  [undefined, -1],
  ['i', -2],
])('with group.instance.id=%s, leaves with epoch %i and stops its timers', (groupInstanceId, memberEpoch) =>
  play(async (scene) => {
    const { timers, sleep, sent } = scene
    const { consumer } = setUp(scene, { groupInstanceId })
    await consumer.poll()
    const instanceId = groupInstanceId ?? null
    expect(sent(BEAT)[0]).toMatchObject({ instanceId, memberId: expect.stringMatching(/^[\w-]{22}$/) })
    expect(consumer.groupMember).toEqual({ groupId: 'g', memberId: 'm', generationId: 1, groupInstanceId: instanceId })
    await consumer.close()
    await sleep(500)
    expect([sent(BEAT).at(-1), timers.size]).toEqual([{ groupId: 'g', memberId: 'm', memberEpoch, instanceId }, 0])
    expect(() => consumer.groupMember).toThrow('not in its group')
  }),
)

it('lets a broker of version 0 choose the member id, and rejects a pattern there', () =>
  play(async (scene) => {
    const { stub, sent } = scene
    stub.versions.set(consumerGroupHeartbeatApi.key, 0)
    await setUp(scene).consumer.poll()
    expect(sent(BEAT).map(({ memberId }) => memberId)).toEqual(['', 'm'])
    await expect(setUp(scene, { topics: /t/ }).consumer.poll()).rejects.toMatchObject({ kind: 'invalid-config' })
  }))

it.each(['COORDINATOR_LOAD_IN_PROGRESS', 'UNRELEASED_INSTANCE_ID', new ConnectionError('unreachable', 'away')])(
  'sends a new subscription at once, and all fields again after %s',
  (error) =>
    play(async (scene) => {
      const { sleep, sent, respond } = scene
      const { consumer } = setUp(scene, { clientRack: 'x', groupRemoteAssignor: 'range' })
      await consumer.poll()
      respond(consumerGroupHeartbeatApi, error)
      consumer.subscribe(/t/)
      await sleep(150)
      expect(sent(BEAT).at(-1)).toMatchObject({
        memberEpoch: 1,
        rackId: 'x',
        serverAssignor: 'range',
        rebalanceTimeoutMs: 300_000,
        subscribedTopicNames: [],
        subscribedTopicRegex: '.*(?:t).*',
        topicPartitions: [{ partitions: [0, 1] }],
      })
    }),
)

it.each([
  ['STALE_MEMBER_EPOCH', [1], 0],
  ['UNKNOWN_MEMBER_ID', [0, 1], 1],
  ['FENCED_MEMBER_EPOCH', [0, 1], 1],
  ['OFFSET_METADATA_TOO_LARGE', [], 0],
])('after a commit has failed with %s, sends heartbeats with the epochs %j', (name, epochs, lossCount) =>
  play(async (scene) => {
    const { sleep, sent, respond } = scene
    const onLost = vi.fn()
    const { consumer } = setUp(scene, { onLost })
    await consumer.poll()
    respond(offsetCommitApi, { topics: [{ name: 't', partitions: [{ errorCode: errorCodes[name] }] }] })
    await Promise.allSettled([consumer.commit(), sleep(200)])
    expect(
      sent(BEAT)
        .slice(2)
        .map(({ memberEpoch }) => memberEpoch),
    ).toEqual(epochs)
    expect([onLost.mock.calls.length, consumer.assigned]).toEqual([lossCount, [t0, t1]])
  }),
)

it.each([
  ['UNKNOWN_MEMBER_ID', 'UNKNOWN_MEMBER_ID'],
  ['REQUEST_TIMED_OUT', () => new Promise(() => undefined)],
])('loses its partitions after %s, and reports a failure of onLost', (errorName, response) =>
  play(async (scene) => {
    const { warnings, respond } = scene
    const { consumer } = setUp(scene, { sessionTimeoutMs: 6_000, onLost: () => Promise.reject(new Error('no')) })
    await consumer.poll()
    respond(consumerGroupHeartbeatApi, response)
    await expect(consumer.poll({ timeoutMs: 5_100 })).rejects.toThrow('no')
    expect([consumer.assigned, warnings]).toMatchObject([[], [{ errorName }]])
  }),
)

it.each([
  ['t', 'topic t:'],
  [['t', 'u'], 'one of the topics t, u:'],
  [/t/, 'group g:'],
])('names the subscription %s if it is not authorized', (topics, subject) =>
  play(async (scene) => {
    const { respond } = scene
    const { consumer } = setUp(scene, { topics })
    respond(consumerGroupHeartbeatApi, 'TOPIC_AUTHORIZATION_FAILED')
    await expect(consumer.poll()).rejects.toMatchObject({
      errorName: 'TOPIC_AUTHORIZATION_FAILED',
      message: expect.stringMatching(`^${subject} [A-Z]`),
    })
  }),
)

it('waits with backoff for the metadata of an assigned topic', () =>
  play(async (scene) => {
    const { stub, respond } = scene
    const { consumer, assigning } = setUp(scene, { topics: /u/ })
    const topicId = uuidFromBytes(new Uint8Array(16).fill(8), 0)
    const lookUp = vi.fn(async () => ({})).mockRejectedValueOnce(new ConnectionError('unreachable', 'away'))
    stub.answers.set(metadataApi.key, lookUp)
    respond(consumerGroupHeartbeatApi, assigning([0], topicId))
    await consumer.poll({ timeoutMs: 500 })
    expect(lookUp.mock.calls).toMatchObject(Array(4).fill([{ topics: [{ name: null, topicId }] }]))
    stub.createTopic('u')
    await consumer.poll()
    expect(consumer.assigned).toEqual([{ topic: 'u', partition: 0 }])
  }))

it('drops an assignment with an unknown topic when the next one arrives', () =>
  play(async (scene) => {
    const { respond } = scene
    const onAssigned = vi.fn()
    const { consumer, assigning } = setUp(scene, { onAssigned })
    respond(consumerGroupHeartbeatApi, assigning([0], uuidFromBytes(new Uint8Array(16).fill(99), 0)), assigning([1]))
    await consumer.poll({ timeoutMs: 4_000 })
    expect(onAssigned.mock.calls).toEqual([[[t1]]])
  }))

it('skips an assignment that was replaced during a slow revocation', () =>
  play(async (scene) => {
    const { sleep, respond } = scene
    const onAssigned = vi.fn()
    const { consumer, assigning } = setUp(scene, { onAssigned, onRevoked: () => sleep(3_000) })
    respond(consumerGroupHeartbeatApi, assigning([0]), assigning([1]), assigning([0]))
    await consumer.poll({ timeoutMs: 8_000 })
    expect([onAssigned.mock.calls.flat(2), consumer.assigned]).toEqual([[t0, t0], [t0]])
  }))

it('recognizes a broker without the protocol', () => {
  const errors = [
    new ConnectionError('unsupported-version', ''),
    new KafkaError('UNSUPPORTED_VERSION'),
    new ConnectionError('unreachable', ''),
    new KafkaError('NOT_COORDINATOR'),
  ]
  expect(errors.map(isUnsupportedGroupError)).toEqual([true, true, false, false])
})

it('fails the poll after an automatic commit is fenced (KAFKA-16169)', () =>
  play(async (scene) => {
    const { stub } = scene
    const { consumer } = setUp(scene, { groupInstanceId: 'i', enableAutoCommit: true, autoCommitIntervalMs: 500 })
    stub.append('t', 0, ['a'])
    await consumer.poll()
    stub.answers.set(offsetCommitApi.key, () => ({
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: errorCodes.FENCED_INSTANCE_ID }] }],
    }))
    await expect(consumer.poll({ timeoutMs: 4_000 })).rejects.toMatchObject({ errorName: 'FENCED_INSTANCE_ID' })
  }))

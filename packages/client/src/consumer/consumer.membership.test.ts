// @ts-nocheck
import { TransientError } from '@ottla/platform'
import { errorCodes } from '@ottla/protocol'
import {
  consumerGroupHeartbeatApi,
  heartbeatApi,
  joinGroupApi,
  offsetCommitApi,
  offsetFetchApi,
} from '@ottla/protocol/messages'
import { describe, expect, it, vi } from 'vitest'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { encodeSubscription } from './group/consumer-protocol.ts'

const kinds = {
  eager: {},
  cooperative: { partitionAssignmentStrategy: 'cooperative-sticky' },
  consumer: { groupProtocol: 'consumer' },
  standalone: { groupId: undefined },
}
const values = async (consumer, options = {}) =>
  (await consumer.poll({ timeoutMs: 5_000, ...options })).map(({ value }) => value)

const rejectCommit =
  (errorName) =>
  ({ topics }) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errorCodes[errorName] })),
    })),
  })
const heartbeatWith = (...topicPartitions) => ({ memberEpoch: 1, assignment: { topicPartitions } })

function create({ stub, consume }, kind, options = {}) {
  const assignment = { topicPartitions: [{ topicId: stub.metadata.topic('t').id, partitions: [0, 1] }] }
  stub.answers.set(consumerGroupHeartbeatApi.key, ({ memberEpoch }) => ({
    memberId: 'm',
    memberEpoch: 1,
    heartbeatIntervalMs: 2_000,
    assignment: memberEpoch === 0 ? assignment : null,
  }))
  stub.append('t', 0, ['a', 'b'])
  return consume({ ...kinds[kind], ...options })
}

describe.each(Object.keys(kinds))('a member of the kind %s', (kind) => {
  it.each([Error, TransientError])(
    'reads its partitions after onAssigned has thrown %o once (KAFKA-16298)',
    (Failure) =>
      play(async (scene) => {
        const consumer = create(scene, kind, { onAssigned: vi.fn().mockRejectedValueOnce(new Failure('no database')) })
        expect(await values(consumer).catch(() => values(consumer))).toEqual(['a', 'b'])
      }),
  )

  it('subscribes again after it has read with a manual assignment (KAFKA-20428)', () =>
    play(async (scene) => {
      const consumer = create(scene, kind)
      await consumer.assign([])
      await values(consumer)
      consumer.subscribe('t')
      expect(await values(consumer)).toEqual(['a', 'b'])
    }))

  it.each(['u', /^u$/])('delivers no record of its old topic after it subscribes to %s (KAFKA-19356)', (topics) =>
    play(async (scene) => {
      scene.stub.createTopic('u')
      const consumer = create(scene, kind)
      expect(await values(consumer, { recordsMax: 1 })).toEqual(['a'])
      consumer.subscribe(topics)
      expect(await values(consumer)).toEqual([])
      consumer.subscribe('t')
      expect((await values(consumer)).at(-1)).toBe('b')
    }),
  )
})

describe.each(['eager', 'cooperative', 'consumer'])('a group member of the kind %s', (kind) => {
  it('continues at the offsets of its group after its heartbeats were rejected (KAFKA-20253)', () =>
    play(async (scene) => {
      const { stub, respond, sleep } = scene
      const consumer = create(scene, kind, { enableAutoCommit: false })
      await values(consumer)
      respond(kind === 'consumer' ? consumerGroupHeartbeatApi : heartbeatApi, 'GROUP_AUTHORIZATION_FAILED')
      await expect(values(consumer)).rejects.toMatchObject({ errorName: 'GROUP_AUTHORIZATION_FAILED' })
      stub.append('t', 0, ['read by another member', 'c'])
      stub.committed.set('0 t', 3)
      await sleep(60_000)
      expect([...(await values(consumer)), ...(await values(consumer))]).toEqual(['c'])
    }))

  it('finishes the commits that were not awaited before it closes (KAFKA-16103)', () =>
    play(async (scene) => {
      const consumer = create(scene, kind, { enableAutoCommit: false })
      await values(consumer)
      await Promise.all([
        consumer.commit({ ...t0, offset: 0 }),
        consumer.commit({ ...t0, offset: 1 }),
        consumer.commit(),
        consumer.close(),
      ])
      expect(scene.stub.committed.get('0 t')).toBe(2)
    }))

  it('resets no position before onAssigned has ended (KAFKA-16556)', () =>
    play(async (scene) => {
      scene.stub.committed.set('1 t', 0)
      const onAssigned = async () => {
        await consumer.position(t1)
        await consumer.seek(t0, 1)
      }
      const consumer = create(scene, kind, { autoOffsetReset: 'none', onAssigned })
      expect(await values(consumer)).toEqual(['b'])
    }))

  it('ends onLost before it joins again after a poll timeout (KAFKA-16165)', () =>
    play(async (scene) => {
      const events = []
      const consumer = create(scene, kind, {
        maxPollIntervalMs: 50_000,
        onAssigned: () => events.push('assigned'),
        onLost: () => scene.sleep(3_000).then(() => events.push('lost')),
      })
      await values(consumer)
      await scene.sleep(51_000)
      expect(await values(consumer)).toEqual(['a', 'b'])
      expect(events).toEqual(['assigned', 'lost', 'assigned'])
    }))

  it('calls onLost instead of onRevoked if it is fenced during its last commit (KAFKA-16375)', () =>
    play(async (scene) => {
      const handlers = { onLost: vi.fn(), onRevoked: vi.fn() }
      const consumer = create(scene, kind, handlers)
      await values(consumer)
      scene.respond(offsetCommitApi, rejectCommit('UNKNOWN_MEMBER_ID'))
      await consumer.assign([])
      expect(handlers.onRevoked).not.toHaveBeenCalled()
      expect(handlers.onLost).toHaveBeenCalledOnce()
    }))

  it('commits as a member before it changes to a manual assignment', () =>
    play(async (scene) => {
      const consumer = create(scene, kind)
      await values(consumer)
      await consumer.assign([t0])
      expect(scene.sent('OffsetCommit')).toMatchObject([{ generationIdOrMemberEpoch: 1 }])
    }))
})

it('looks for the coordinator again when it fetches committed offsets (KAFKA-17279)', () =>
  play(async ({ stub, consume }) => {
    stub.committed.set('0 t', 7)
    stub.answers.set(offsetFetchApi.key, () => ({ groups: [{ errorCode: errorCodes.NOT_COORDINATOR }] }))
    stub.forgetCoordinator = () => stub.answers.clear()
    expect(await consume().committed([t0])).toMatchObject([{ offset: 7 }])
  }))

it('starts its other partitions while one is offline (KAFKA-20312)', () =>
  play(async (scene) => {
    const consumer = create(scene, 'eager')
    const partitions = [1, -1].map((leaderId, partitionIndex) => ({ leaderId, partitionIndex }))
    scene.publish([{ name: 't', topicId: scene.stub.metadata.topic('t').id, partitions }])
    expect(await values(consumer)).toEqual(['a', 'b'])
  }))

it('watches the topics of other members for new partitions while it leads the group', () =>
  play(async ({ stub, respond, consume }) => {
    const keepFresh = vi.spyOn(stub, 'keepFresh')
    stub.createTopic('u')
    const members = ['t', 'u'].map((topic) => ({
      memberId: topic,
      metadata: encodeSubscription({
        topics: [topic],
        userData: null,
        ownedPartitions: [],
        generationId: -1,
        rackId: null,
      }),
    }))
    respond(joinGroupApi, { memberId: 't', leader: 't', generationId: 1, protocolName: 'range', members })
    await consume().poll()
    expect(keepFresh.mock.calls.flatMap(([topics]) => [...topics()])).toContain('u')
  }))

describe.each(['onAssigned', 'onRevoked'])('after %s has thrown', (name) => {
  const changes = {
    subscribe: async (consumer, topic) => consumer.subscribe(topic),
    assign: (consumer, topic) => consumer.assign([{ topic, partition: 0 }]),
  }

  it.each([
    ['standalone', 'subscribe', 't'],
    ['standalone', 'subscribe', 'u'],
    ['cooperative', 'subscribe', 't'],
    ['eager', 'assign', 't'],
    ['eager', 'assign', 'u'],
  ])('a member of the kind %s can %s and read %s', (kind, change, topic) =>
    play(async (scene) => {
      scene.stub.createTopic('u')
      const callback = vi.fn()
      const consumer = create(scene, kind, { [name]: callback })
      await values(consumer)
      callback.mockRejectedValueOnce(new Error('no database'))
      await expect(changes[change](consumer, 'u').then(() => values(consumer))).rejects.toThrow('no database')
      await changes[change](consumer, topic)
      scene.stub.append(topic, 0, ['c'])
      expect([...(await values(consumer)), ...(await values(consumer))].at(-1)).toBe('c')
      if (change === 'assign') expect(scene.sent('LeaveGroup')).toHaveLength(1)
    }),
  )
})

it.each(['eager', 'consumer'])('finishes onLost before onAssigned when a member of the kind %s restarts', (kind) =>
  play(async (scene) => {
    const calls = []
    const consumer = create(scene, kind, {
      onAssigned: () => void calls.push('assigned'),
      onLost: () => scene.sleep(1_000).then(() => void calls.push('lost')),
    })
    await values(consumer)
    scene.respond(kind === 'consumer' ? consumerGroupHeartbeatApi : heartbeatApi, 'GROUP_AUTHORIZATION_FAILED')
    await expect(values(consumer)).rejects.toThrow()
    await values(consumer)
    await scene.sleep(2_000)
    expect(calls).toEqual(['assigned', 'lost', 'assigned'])
  }),
)

describe('a commit', () => {
  it.each([0, 5])('of an offset that was committed before is sent again after a commit of %i', (offset) =>
    play(async (scene) => {
      const consumer = create(scene, 'eager', { enableAutoCommit: false })
      await values(consumer)
      await consumer.commit()
      await consumer.commit({ ...t0, offset })
      if (offset > 2) await consumer.seek(t0, 2)
      await consumer.commit()
      expect(scene.stub.committed.get('0 t')).toBe(2)
    }),
  )

  it('fails if its retry leaves out a partition (KAFKA-16033)', () =>
    play(async (scene) => {
      const consumer = create(scene, 'eager', { enableAutoCommit: false })
      await values(consumer)
      scene.respond(offsetCommitApi, rejectCommit('NOT_COORDINATOR'))
      const offsets = ['t', 'u'].map((topic) => ({ topic, partition: 0, offset: 1 }))
      await expect(consumer.commit(offsets)).rejects.toMatchObject({ errorName: 'NOT_COORDINATOR' })
      expect([...scene.stub.committed]).toEqual([['0 t', 1]])
    }))
})

it('keeps a manual assignment that was made during a slow onRevoked', () =>
  play(async (scene) => {
    const consumer = create(scene, 'eager', { onRevoked: vi.fn().mockImplementationOnce(() => scene.sleep(3_000)) })
    await values(consumer)
    await consumer.commit()
    consumer.subscribe('u')
    await scene.sleep(1_000)
    await consumer.assign([t0])
    await values(consumer)
    expect(consumer.assigned).toEqual([t0])
  }))

describe.each(['close', 'assign'])('%s during a rebalance', (call) => {
  const leave = (consumer) => (call === 'close' ? consumer.close() : consumer.assign([]))

  it.each(['eager', 'cooperative', 'consumer'])('waits for onRevoked, and does not repeat it (%s)', (kind) =>
    play(async (scene) => {
      const committed = []
      const onRevoked = vi.fn(async (partitions) => {
        await scene.sleep(4_000)
        await consumer.commit()
        committed.push(...partitions)
      })
      const consumer = create(scene, kind, { onRevoked, enableAutoCommit: false })
      await values(consumer)
      await values(consumer)
      const topicId = scene.stub.metadata.topic('t').id
      if (kind === 'consumer') scene.respond(consumerGroupHeartbeatApi, heartbeatWith({ topicId, partitions: [1] }))
      else consumer.subscribe('u')
      while (onRevoked.mock.calls.length === 0) await scene.sleep(100)
      await leave(consumer)
      expect([committed, scene.stub.committed.get('0 t')]).toEqual([[t0, t1], 2])
    }),
  )

  it('may be awaited by onRevoked', () =>
    play(async (scene) => {
      const onRevoked = vi.fn().mockImplementationOnce(() => leave(consumer))
      const consumer = create(scene, 'eager', { onRevoked })
      await values(consumer)
      await consumer.commit()
      consumer.subscribe('u')
      await scene.sleep(15_000)
      expect([onRevoked.mock.settledResults, scene.sent('LeaveGroup')]).toMatchObject([[{ type: 'fulfilled' }], [{}]])
    }))
})

describe('a member of the consumer protocol', () => {
  it('reads its other topics while one is missing from the metadata (KAFKA-20145)', () =>
    play(async (scene) => {
      const onAssigned = vi.fn()
      const consumer = create(scene, 'consumer', { onAssigned })
      const ids = [scene.stub.metadata.topic('t').id, 'Exng330odi4LoL5zu_qi9A']
      scene.respond(consumerGroupHeartbeatApi, heartbeatWith(...ids.map((topicId) => ({ topicId, partitions: [0] }))))
      expect(await values(consumer)).toEqual(['a', 'b'])
      await values(consumer)
      expect(onAssigned).toHaveBeenCalledOnce()
    }))

  it('reads a topic that its pattern matches only in RE2', () =>
    play(async (scene) => {
      expect(await values(create(scene, 'consumer', { topics: /[[:alpha:]]/ }))).toEqual(['a', 'b'])
    }))

  it('joins again if its group no longer exists', () =>
    play(async (scene) => {
      const consumer = create(scene, 'consumer', { enableAutoCommit: false })
      await values(consumer)
      scene.respond(consumerGroupHeartbeatApi, 'GROUP_ID_NOT_FOUND')
      expect(await values(consumer)).toEqual(['a', 'b'])
    }))

  it.each(['close', 'assign'])('takes no partition while %s waits for onRevoked (KAFKA-20428)', (call) =>
    play(async (scene) => {
      const assigned = []
      const consumer = create(scene, 'consumer', {
        onAssigned: (partitions) => assigned.push(...partitions),
        onRevoked: () => scene.sleep(5_000),
      })
      const topicId = scene.stub.metadata.topic('t').id
      scene.respond(consumerGroupHeartbeatApi, heartbeatWith({ topicId, partitions: [0] }))
      await values(consumer)
      scene.respond(consumerGroupHeartbeatApi, heartbeatWith({ topicId, partitions: [0, 1] }))
      await (call === 'close' ? consumer.close() : consumer.assign([]))
      expect(assigned).toEqual([t0])
    }),
  )
})

// @ts-nocheck
import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import { heartbeatApi, leaveGroupApi, offsetCommitApi } from '@ottla/protocol/messages'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { json, string } from '../serde/index.ts'
import { StubCluster } from '../testing/stub-cluster.ts'
import { Consumer } from './consumer.ts'
import { encodeAssignment } from './group/consumer-protocol.ts'

let world: World
let stub: StubCluster
const open = []
const settings = { groupId: 'g', topics: 't', autoOffsetReset: 'earliest', value: string() }

beforeEach(() => {
  world = new World(3)
  stub = new StubCluster(world.node('consumer').platform)
  stub.createTopic('t', 2)
})
afterEach(async () => {
  for (const consumer of open.splice(0)) await world.run(() => consumer.close())
})

const consume = (options = {}) => {
  const consumer = new Consumer(stub.cluster, { ...settings, ...options })
  open.push(consumer)
  return consumer
}
const fill = (...values) => stub.append('t', 0, values)
/** Reads `count` values in a new loop. */
const take = async (consumer, count) => {
  const values = []
  for await (const { value } of consumer) if (values.push(value) === count) break
  return values
}
const warnings = () => world.log.tail(50).filter((line) => line.includes('warn'))

describe('a consumer loop', () => {
  it('treats a record as processed when it requests the next one', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      const consumer = consume({ autoCommitIntervalMs: 100 })
      for await (const { value } of consumer) {
        await world.sleep(500)
        // The current record is never auto-committed, however long it takes.
        expect(stub.committed.get('0 t') ?? 0).toBe('abc'.indexOf(value))
        if (value === 'c') break
      }
      await world.sleep(500)
      expect(stub.committed.get('0 t')).toBe(2)
      await consumer.commit()
      expect(stub.committed.get('0 t')).toBe(3)
    }))

  it('leaves the record at which it threw for the next owner', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      const consumer = consume()
      const failing = async () => {
        for await (const { value } of consumer) if (value === 'b') throw new Error('no')
      }
      await expect(failing()).rejects.toThrow('no')
      await consumer.close()
      expect(stub.committed.get('0 t')).toBe(1)
      expect(await take(consume(), 2)).toEqual(['b', 'c'])
    }))

  it('continues where the previous loop stopped', () =>
    world.run(async () => {
      fill('a', 'b', 'c', 'd')
      const consumer = consume()
      expect(await take(consumer, 2)).toEqual(['a', 'b'])
      expect(await take(consumer, 2)).toEqual(['c', 'd'])
    }))

  it('ends after the current record when the consumer is closed or its signal aborts', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      const end = new AbortController()
      const aborted = consume({ signal: end.signal })
      for await (const { value } of aborted) if (value === 'b') end.abort()
      await aborted.close()
      expect(stub.committed.get('0 t')).toBe(2)
      const closed = consume()
      const seen = []
      for await (const { value } of closed) {
        seen.push(value)
        void closed.close()
        await world.sleep(300)
      }
      await closed.close()
      expect([seen, stub.committed.get('0 t')]).toEqual([['c'], 3])
    }))

  it('can be closed while the cluster is unreachable', () =>
    world.run(async () => {
      fill('a', 'b')
      const consumer = consume()
      await take(consumer, 2)
      stub.answers.set(offsetCommitApi.key, () => new Promise(() => undefined))
      stub.answers.set(leaveGroupApi.key, () => Promise.reject(new ConnectionError('unreachable', 'away')))
      const sinceMs = world.nowMs
      await consumer.close()
      expect(world.nowMs - sinceMs).toBeLessThan(12_000)
    }))

  it('rejects a second concurrent loop', () =>
    world.run(async () => {
      fill('a')
      const consumer = consume()
      for await (const _ of consumer) {
        expect(() => consumer[Symbol.asyncIterator]()).toThrow('another loop')
        break
      }
    }))

  it('switches to other partitions while one has a backlog', () =>
    world.run(async () => {
      fill(...Array.from({ length: 50 }, () => 'many'))
      stub.append('t', 1, ['one'])
      const values = await take(consume({ maxPollRecords: 10 }), 25)
      expect(values).toContain('one')
    }))
})

describe('a record that cannot be deserialized', () => {
  const bad = { value: json() }

  it('stops the consumer at its offset until a seek skips it', () =>
    world.run(async () => {
      fill('1', '{', '3')
      const consumer = consume(bad)
      expect(await take(consumer, 1)).toEqual([1])
      const error = await take(consumer, 1).catch((error) => error)
      expect(error).toMatchObject({ kind: 'deserialization', topic: 't', partition: 0, offset: 1 })
      expect(error.message).toContain('t-0 at offset 1')
      await expect(take(consumer, 1)).rejects.toThrow('t-0 at offset 1')
      await consumer.seek(error, error.offset + 1)
      expect(await take(consumer, 1)).toEqual([3])
    }))

  it('does not discard earlier records of the same poll', () =>
    world.run(async () => {
      fill('1', '2', '{', '4')
      const consumer = consume(bad)
      expect((await consumer.poll({ timeoutMs: 10_000 })).map(({ value }) => value)).toEqual([1, 2])
      await expect(consumer.poll()).rejects.toThrow('t-0 at offset 2')
    }))

  it('can be skipped or passed to a callback as bytes', () =>
    world.run(async () => {
      fill('1', '{', '3')
      expect(await take(consume({ ...bad, undecodable: 'skip' }), 2)).toEqual([1, 3])
      const raw = []
      const undecodable = async ({ offset, value }) => {
        await world.sleep(1)
        raw.push([offset, Buffer.from(value).toString()])
      }
      expect(await take(consume({ ...bad, groupId: 'h', undecodable }), 2)).toEqual([1, 3])
      expect(raw).toEqual([[1, '{']])
    }))
})

describe('batches', () => {
  it('contain the fetched records from the current position', () =>
    world.run(async () => {
      fill('a', 'b')
      fill('c', null)
      const consumer = consume()
      expect(await take(consumer, 1)).toEqual(['a'])
      for await (const batch of consumer.batches()) {
        expect(batch).toMatchObject({ topic: 't', partition: 0, firstOffset: 1, nextOffset: 4, recordCount: 3 })
        expect(batch.records.map(({ value }) => value)).toEqual(['b', 'c', null])
        expect([...batch]).toHaveLength(3)
        break
      }
      await consumer.commit()
      expect(stub.committed.get('0 t')).toBe(4)
    }))

  it('wait for asynchronous deserializers', () =>
    world.run(async () => {
      fill('a', 'b')
      const value = { deserialize: async (bytes) => Buffer.from(bytes).toString().toUpperCase() }
      for await (const batch of consume({ value }).batches()) {
        expect(batch.records.map((record) => record.value)).toEqual(['A', 'B'])
        break
      }
    }))
})

describe('positions', () => {
  it('can be set by offset or log end, and read back', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      const consumer = consume({ enableAutoCommit: false })
      const place = { topic: 't', partition: 0 }
      await take(consumer, 1)
      expect([await consumer.position(place), await consumer.lag(place), await consumer.lag()]).toEqual([1, 2, 2])
      await consumer.seek(place, 2)
      expect(await take(consumer, 1)).toEqual(['c'])
      await consumer.seek(place, 'earliest')
      expect(await take(consumer, 1)).toEqual(['a'])
      await consumer.seek(place, { timestampMs: Number.MAX_SAFE_INTEGER })
      expect(await consumer.position(place)).toBe(3)
      await expect(consumer.seek(place, -1)).rejects.toThrow('-1 is not an offset')
      await expect(consumer.seek({ topic: 'x', partition: 0 }, 1)).rejects.toThrow('x-0 is not assigned')
      await consumer.commit([{ ...place, offset: 2, metadata: 'mine' }])
      expect(await consumer.committed()).toEqual([expect.objectContaining({ ...place, offset: 2 })])
    }))

  it('work with manually assigned partitions', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      stub.append('t', 1, ['other'])
      const consumer = consume()
      await take(consumer, 1)
      await consumer.assign([{ topic: 't', partition: 0 }])
      expect(consumer.assigned).toEqual([{ topic: 't', partition: 0 }])
      await consumer.seek({ topic: 't', partition: 0 }, 2)
      expect(await take(consumer, 1)).toEqual(['c'])
      await consumer.commit()
      const commit = stub.asked.filter(({ api }) => api === 'OffsetCommit').at(-1)
      // A consumer with a manual assignment is not a group member.
      expect(commit.request).toMatchObject({ memberId: '', generationIdOrMemberEpoch: -1 })
    }))

  it('are looked up only if the application has not called seek before reading', () =>
    world.run(async () => {
      fill('a', 'b', 'c')
      const place = { topic: 't', partition: 0 }
      const consumer = consume({ topics: undefined, groupId: undefined, autoOffsetReset: 'none' })
      await consumer.assign([place])
      await world.sleep(100)
      await consumer.seek(place, 1)
      expect(await take(consumer, 1)).toEqual(['b'])
      expect(stub.asked.map(({ api }) => api)).not.toContain('ListOffsets')
      await consumer.assign([{ topic: 't', partition: 1 }])
      await expect(take(consumer, 1)).rejects.toThrow('no offset to begin at in t-1')
      stub.append('t', 1, ['other'])
      await consumer.seek({ topic: 't', partition: 1 }, 0)
      expect(await take(consumer, 1)).toEqual(['other'])
    }))

  it('are kept while a partition is paused', () =>
    world.run(async () => {
      fill('a', 'b')
      const consumer = consume()
      await take(consumer, 1)
      consumer.pause([{ topic: 't', partition: 0 }])
      expect(await consumer.poll({ timeoutMs: 1_000 })).toEqual([])
      consumer.resume()
      expect((await consumer.poll()).map(({ value }) => value)).toEqual(['b'])
    }))
})

describe('a group member', () => {
  it('revokes partitions after their records are processed, and commits before onRevoked', () =>
    world.run(async () => {
      fill('a', 'b')
      const events = []
      const told = (what) => (partitions) =>
        void events.push(`${what} ${partitions.length}, ${stub.committed.get('0 t')}`)
      const handlers = { onAssigned: told('assigned'), onLeaving: told('leaving'), onRevoked: told('revoked') }
      const consumer = consume({ ...handlers, heartbeatIntervalMs: 100 })
      let answers = 0
      for await (const { value } of consumer) {
        if (value === 'b') break
        stub.answers.set(heartbeatApi.key, () => {
          answers += 1
          return { errorCode: answers === 1 ? errorCodes.REBALANCE_IN_PROGRESS : 0 }
        })
        await world.sleep(1_000)
        // Heartbeats continue while the rebalance waits for the current record.
        expect(answers).toBeGreaterThan(5)
        events.push('handled')
      }
      expect(events).toEqual([
        ...['assigned 2, undefined', 'leaving 2, undefined', 'handled', 'revoked 2, 1', 'assigned 2, 1'],
      ])
    }))

  it('leaves the group after max.poll.interval.ms and rejoins later', () =>
    world.run(async () => {
      fill('a', 'b')
      const lost = []
      const consumer = consume({ maxPollIntervalMs: 5_000, onLost: (partitions) => void lost.push(partitions.length) })
      const seen = []
      for await (const { value } of consumer) {
        if (seen.push(value) === 3) break
        if (seen.length === 1) await world.sleep(6_000)
      }
      expect(lost).toEqual([2])
      expect(warnings().join()).toContain('handling took longer than max.poll.interval.ms')
      // The record in processing goes to the partition's next owner, which here is the same consumer.
      expect(seen).toEqual(['a', 'a', 'b'])
    }))

  it('cannot use records of a lost partition in a transaction, even after rejoining', () =>
    world.run(async () => {
      fill('a')
      const events = []
      const consumer = consume({
        onLost: () => void events.push('lost'),
        onAssigned: () => void events.push('assigned'),
      })
      for await (const _ of consumer) {
        expect(consumer.groupMember.groupId).toBe('g')
        stub.answers.set(heartbeatApi.key, () => {
          stub.answers.delete(heartbeatApi.key)
          return { errorCode: errorCodes.UNKNOWN_MEMBER_ID }
        })
        await world.sleep(20_000)
        expect(events).toEqual(['assigned', 'lost', 'assigned'])
        expect(() => consumer.groupMember).toThrow(/has lost t.0/)
        break
      }
    }))

  it('stays in the group while handlers report progress', () =>
    world.run(async () => {
      fill('a')
      const lost = []
      const consumer = consume({ maxPollIntervalMs: 5_000, onLost: (partitions) => void lost.push(partitions.length) })
      let busySince = 0
      const running = consumer.run({
        busySince: () => busySince,
        eachRecord: async () => {
          for (let second = 0; second < 60; second += 1) {
            busySince = stub.clock.monotonicMs()
            await world.sleep(1_000)
          }
          expect(lost).toEqual([])
          await world.sleep(6_000)
        },
      })
      await world.sleep(67_000)
      expect(lost).toEqual([2])
      await consumer.close()
      await running
    }))

  it('never rejoins after another member takes over its instance id', () =>
    world.run(async () => {
      const consumer = consume({ groupInstanceId: 'one', heartbeatIntervalMs: 100 })
      stub.answers.set(heartbeatApi.key, () => ({ errorCode: errorCodes.FENCED_INSTANCE_ID }))
      await expect(take(consumer, 1)).rejects.toThrow('FENCED_INSTANCE_ID')
      const count = stub.asked.filter(({ api }) => api === 'JoinGroup').length
      await expect(take(consumer, 1)).rejects.toThrow('FENCED_INSTANCE_ID')
      await world.sleep(1_000)
      expect(stub.asked.filter(({ api }) => api === 'JoinGroup')).toHaveLength(count)
    }))

  it('commits in order, and retains offsets that the group did not accept', () =>
    world.run(async () => {
      fill('a', 'b')
      const consumer = consume({ enableAutoCommit: false })
      await take(consumer, 1)
      let failures = 1
      stub.answers.set(offsetCommitApi.key, ({ topics }) => ({
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            errorCode: failures-- > 0 ? errorCodes.COORDINATOR_LOAD_IN_PROGRESS : 0,
          })),
        })),
      }))
      await consumer.commit()
      const commits = stub.asked.filter(({ api }) => api === 'OffsetCommit')
      expect(commits.map(({ request }) => request.topics[0].partitions[0].committedOffset)).toEqual([1, 1])
      stub.answers.set(offsetCommitApi.key, ({ topics: [{ name }] }) => ({
        topics: [{ name, partitions: [{ partitionIndex: 0, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }] }],
      }))
      await expect(consumer.commit({ topic: 't', partition: 0, offset: 1 })).rejects.toThrow(
        'TOPIC_AUTHORIZATION_FAILED',
      )
    }))
})

it('reports all invalid options at once', () => {
  const wrong = { groupID: 'g', maxPollRecords: 0, autoOffsetReset: 'newest', partitionAssignmentStrategy: ['best'] }
  expect(() => new Consumer(stub.cluster, wrong)).toThrow(
    /groupID is not a consumer setting; did you mean groupId\?\n.*maxPollRecords=0.*\n.*autoOffsetReset="newest": expected earliest/s,
  )
})

it('does not auto-commit behind an offset that the application committed for the current record', () =>
  world.run(async () => {
    fill('a', 'b', 'c')
    const consumer = consume({ autoCommitIntervalMs: 100 })
    for await (const { value } of consumer) {
      if (value === 'c') break
      await consumer.commit({ topic: 't', partition: 0, offset: value === 'a' ? 1 : 2 })
      await world.sleep(500)
      expect(stub.committed.get('0 t')).toBe(value === 'a' ? 1 : 2)
    }
  }))

it('works with Kafka 2.1', () =>
  world.run(async () => {
    // Kafka 2.1's highest versions of Fetch, ListOffsets, OffsetCommit, OffsetFetch and the group APIs.
    for (const [key, version] of [
      [1, 10],
      [2, 4],
      [8, 6],
      [9, 5],
      [11, 3],
      [12, 2],
      [13, 2],
      [14, 2],
    ]) {
      stub.versions.set(key, version)
    }
    fill('a', 'b')
    const consumer = consume()
    expect(await take(consumer, 1)).toEqual(['a'])
    fill('c')
    expect(await take(consumer, 2)).toEqual(['b', 'c'])
    await consumer.commit()
    await consumer.close()
    expect(stub.committed.get('0 t')).toBe(3)
    fill('d')
    expect(await take(consume(), 1)).toEqual(['d'])
  }))

it('applies a separate offset reset policy to each topic', () =>
  world.run(async () => {
    stub.createTopic('u', 1)
    stub.append('u', 0, ['early'])
    fill('early')
    const offsetResetOf = (topic) => (topic === 'u' ? 'earliest' : 'latest')
    const consumer = consume({ topics: ['t', 'u'], autoOffsetReset: 'none', offsetResetOf })
    expect(await take(consumer, 1)).toEqual(['early'])
    expect(await consumer.position({ topic: 't', partition: 0 })).toBe(1)
  }))

it("uses an assignor's custom encoding, and ignores assigned topics that it does not subscribe to", () =>
  world.run(async () => {
    fill('a')
    const told = []
    const protocol = {
      metadata: (topics) => Buffer.from(topics.join()),
      assign: async (members, topics) => {
        told.push(
          members.map(({ metadata }) => Buffer.from(metadata).toString()),
          topics,
        )
        const partitions = [...topics, 'unwanted'].map((topic) => ({ topic, partitions: [0] }))
        return new Map(members.map(({ memberId }) => [memberId, encodeAssignment({ partitions, userData: null })]))
      },
    }
    const assignor = { name: 'own', isCooperative: false, protocol, assign: () => new Map() }
    const consumer = consume({ partitionAssignmentStrategy: [assignor] })
    expect(await take(consumer, 1)).toEqual(['a'])
    expect(told).toEqual([['t'], ['t']])
    expect(consumer.assigned).toEqual([{ topic: 't', partition: 0 }])
  }))

it('stops when the client closes', () =>
  world.run(async () => {
    const consumer = consume()
    const waiting = take(consumer, 1)
    await world.sleep(1_000)
    stub.isClosed = true
    await expect(waiting).rejects.toThrow('the client was closed')
  }))

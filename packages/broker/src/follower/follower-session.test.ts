import { describe, expect, it } from 'vitest'
import type { Partition } from '../replica/partition.ts'
import { FollowedPartition } from './followed-partition.ts'
import { FollowerSession } from './follower-session.ts'

function followed(topicId: string, partition = 0, logEndOffset = 0): FollowedPartition {
  const log = { logEndOffset, leaderEpoch: 4, servedStartOffset: 0, storedStartOffset: 0 }
  return new FollowedPartition({ topicId, partition, leaderId: 2, leaderEpoch: 5, log } as Partition)
}

/** Summarizes the next request: session id and epoch, fetched partitions, forgotten partitions. */
function next(session: FollowerSession) {
  const { sessionId, sessionEpoch, topics, forgottenTopicsData } = session.next()
  const asked = topics!.flatMap(({ topicId, partitions }) =>
    partitions!.map(({ partition, fetchOffset }) => `${topicId}-${partition}@${fetchOffset}`),
  )
  const gone = forgottenTopicsData!.flatMap(({ topicId, partitions }) => partitions!.map((id) => `${topicId}-${id}`))
  return [sessionId, sessionEpoch, asked, gone]
}

describe("a follower's fetch session", () => {
  it('lists all partitions at first, and then only added, advanced and removed ones', () => {
    const session = new FollowerSession(1_000)
    const [a, b] = [followed('a'), followed('b', 1)]
    session.add(a)
    session.add(b)
    expect(next(session)).toEqual([0, 0, ['a-0@0', 'b-1@0'], []])
    session.answered(77)
    expect(next(session)).toEqual([77, 1, [], []])
    session.answered(77)
    Object.assign(a.partition.log, { logEndOffset: 3 })
    session.moved(a)
    session.remove(b)
    session.add(followed('c'))
    expect(next(session)).toEqual([77, 2, ['a-0@3', 'c-0@0'], ['b-1']])
    session.answered(77)
    expect(next(session)).toEqual([77, 3, [], []])
  })

  it('starts a new session after ignoring a response for a partition that it still follows', () => {
    const session = new FollowerSession(1_000)
    const [a, b] = [followed('a'), followed('b')]
    session.add(a)
    session.add(b)
    session.next()
    session.answered(77)
    session.remove(b)
    session.missed('b', 0)
    expect(next(session)).toEqual([77, 1, [], ['b-0']])
    session.remove(a)
    session.add(followed('a'))
    session.answered(77)
    session.missed('a', 0)
    expect(next(session)).toEqual([77, 0, ['a-0@0'], []])
    session.answered(78)
    expect(next(session)).toEqual([78, 1, [], []])
  })

  it("sends the follower's log offsets and current leader epoch", () => {
    const session = new FollowerSession(1_000)
    session.add(followed('a', 2, 9))
    expect(session.next().topics).toEqual([
      {
        topicId: 'a',
        partitions: [
          {
            partition: 2,
            currentLeaderEpoch: 5,
            fetchOffset: 9,
            lastFetchedEpoch: 4,
            logStartOffset: 0,
            partitionMaxBytes: 1_000,
          },
        ],
      },
    ])
  })

  it("closes the old session when the leader's state is unknown", () => {
    const session = new FollowerSession(1_000)
    session.add(followed('a'))
    session.next()
    session.answered(77)
    session.restart()
    expect(next(session)).toEqual([77, 0, ['a-0@0'], []])
    session.answered(0)
    expect(next(session)).toEqual([0, 0, ['a-0@0'], []])
  })

  it('does not match a response to a partition that was re-added after the request', () => {
    const session = new FollowerSession(1_000)
    const before = followed('a')
    session.add(before)
    session.next()
    session.answered(77)
    expect(session.asked('a', 0)).toBe(before)
    expect(session.asked('a', 1)).toBeUndefined()
    const after = followed('a')
    session.remove(before)
    session.add(after)
    expect(session.asked('a', 0)).toBeUndefined()
    expect(next(session)).toEqual([77, 1, ['a-0@0'], []])
    expect(session.asked('a', 0)).toBe(after)
    session.moved(before)
    session.remove(before)
    session.answered(77)
    expect(next(session)).toEqual([77, 2, [], []])
  })
})

import { describe, expect, test } from 'vitest'
import type { CopiedPartition } from './copied-partition.ts'
import { type SourcePartition, SourceSession } from './source-session.ts'

const topicId = '90IiYherR-Ssn3l5gWQwhw'

function sourceOf(partition: number): SourcePartition {
  return {
    topic: 'orders',
    topicId,
    partition,
    leaderEpoch: 3,
    copy: { fetchOffset: 0, sourceEpoch: 2 } as CopiedPartition,
  }
}

describe.each([
  [12, 'orders'],
  [17, topicId],
])('a session with Fetch version %i', (version, topicKey) => {
  function open(sessionId: number) {
    const session = new SourceSession()
    const [first, second] = [sourceOf(0), sourceOf(1)]
    const next = () => {
      const { sessionEpoch, topics, forgottenTopicsData } = session.next(version)
      session.answered(sessionId)
      const listed = topics.flatMap(({ partitions }) => partitions.map(({ partition }) => partition))
      return { sessionEpoch, listed, forgotten: forgottenTopicsData.flatMap(({ partitions }) => partitions) }
    }
    for (const source of [first, second]) session.add(source)
    next()
    return { session, first, second, next }
  }

  test('lists only the partitions that have changed', () => {
    const { session, first, second, next } = open(9)
    expect(next()).toEqual({ sessionEpoch: 1, listed: [], forgotten: [] })
    session.moved(first)
    session.remove(second.copy)
    expect(next()).toEqual({ sessionEpoch: 2, listed: [0], forgotten: [1] })
    expect(session.asked(topicKey, 0)).toBe(first)
  })

  test('ignores the response for a partition that was replaced meanwhile, and starts again', () => {
    const { session, first, next } = open(9)
    session.remove(first.copy)
    session.add(sourceOf(0))
    expect(session.asked(topicKey, 0)).toBeUndefined()
    expect(next()).toEqual({ sessionEpoch: 0, listed: [1, 0], forgotten: [] })
  })

  test('rotates the partitions if the broker grants no session', () => {
    const { session, first, next } = open(0)
    session.moved(first)
    expect(next()).toEqual({ sessionEpoch: 0, listed: [1, 0], forgotten: [] })
  })
})

// @ts-nocheck
import { expect, it } from 'vitest'
import { FetchSession } from './fetch-session.ts'

const want = (partition, fetchOffset, topicId = 'one') => ({
  topic: 't',
  topicId,
  partition,
  fetchOffset,
  currentLeaderEpoch: 0,
  lastFetchedEpoch: -1,
  partitionMaxBytes: 9,
})
const shown = ({ sessionId, sessionEpoch, topics, forgottenTopicsData }) => [
  `${sessionId}/${sessionEpoch}`,
  topics.flatMap((topic) => topic.partitions.map((one) => `${one.partition}@${one.fetchOffset}`)).join(' '),
  forgottenTopicsData.flatMap((topic) => topic.partitions.map((one) => `${topic.topicId} ${one}`)).join(),
]

it('sends all partitions first and then only changes', () => {
  const session = new FetchSession()
  expect(shown(session.next([want(0, 5), want(1, 7)]))).toEqual(['0/0', '0@5 1@7', ''])
  session.accept(42)
  expect(shown(session.next([want(0, 6), want(1, 7)]))).toEqual(['42/1', '0@6', ''])
  session.accept(42)
  expect(shown(session.next([want(1, 7)]))).toEqual(['42/2', '', 'one 0'])
  session.accept(42)
  // The topic was deleted and recreated.
  expect(shown(session.next([want(1, 0, 'two')]))).toEqual(['42/3', '1@0', 'one 1'])
})

it('sends a full fetch after a failure, and to a broker without sessions', () => {
  const session = new FetchSession()
  session.next([want(0, 5)])
  session.accept(42)
  session.reset()
  expect(shown(session.next([want(0, 5)]))).toEqual(['42/0', '0@5', ''])
  session.reset({ isGone: true })
  expect(shown(session.next([want(0, 5)]))).toEqual(['0/0', '0@5', ''])
  session.accept(0)
  expect(shown(session.next([want(0, 5)]))).toEqual(['0/0', '0@5', ''])
})

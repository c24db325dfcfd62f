import type { GroupMember, TopicMetadata } from '@ottla/client'
import { expect, it } from 'vitest'
import { groupActivity, topicActivity } from './activity.ts'
import { groupLines, Trends } from './activity-text.ts'
import type { ClusterSample } from './cluster-sample.ts'

const topic = {
  name: 't',
  isInternal: false,
  partitions: [{ partition: 0 }, { partition: 1 }],
} as unknown as TopicMetadata
const member = { clientId: 'app', host: '/h', assignment: [{ topic: 't', partition: 1 }] } as unknown as GroupMember

/** Returns a sample in which partition 1 is assigned to a member but has no leader and no committed offset. */
function sample(atMs: number, end: number, offset: number): ClusterSample {
  const groups = [
    { group: 'g\x1b[2J', state: 'Stable', members: [member], offsets: [{ topic: 't', partition: 0, offset }] },
  ]
  return {
    atMs,
    brokers: 1,
    unhealthy: 1,
    topics: [topic],
    starts: new Map([['t-0', 10]]),
    ends: new Map([['t-0', end]]),
    groups,
  }
}

it('derives rates, lag and the time to catch up from two samples', () => {
  const [before, now] = [sample(0, 1_000, 100), sample(10_000, 1_100, 500)]
  expect(topicActivity(now, before)).toEqual([{ topic: 't', partitions: 2, records: 1_090, writeRate: 10 }])
  const groups = groupActivity(now, before)
  expect(groups).toMatchObject([
    { lag: 600, readRate: 40, catchUpSeconds: 20, partitions: [{ client: null }, { lag: null, client: 'app' }] },
  ])
  expect(groupLines(groups, new Trends())[1]).toBe('g\\x1b[2J  Stable        1  600      40  20s to go')
})

it('reports no read rate before a group has had time to commit', () => {
  const groups = groupActivity(sample(2_000, 1_020, 100), sample(0, 1_000, 100))
  expect(groups).toMatchObject([{ writeRate: 10, readRate: null }])
  expect(groupLines(groups, new Trends())[1]).not.toContain('no commits')
})

it('reports no rate from a single sample, and no negative rate after a reset', () => {
  const now = sample(10_000, 1_000, 0)
  expect(groupActivity(now, now)).toMatchObject([{ readRate: null, catchUpSeconds: null }])
  expect(groupActivity(now, sample(0, 1_000, 900))).toMatchObject([{ readRate: 0, catchUpSeconds: null }])
})

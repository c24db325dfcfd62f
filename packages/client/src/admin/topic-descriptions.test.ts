import { describeTopicPartitionsResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import type { Connection } from '../connection/connection.ts'
import type { Router } from '../routing.ts'
import { describeTopics } from './topic-descriptions.ts'

it('merges topics that the broker returns in pages', async () => {
  const pages = [
    { from: undefined, topics: [['a', [0, 1]]], next: { topicName: 'a', partitionIndex: 2 } },
    {
      from: { topicName: 'a', partitionIndex: 2 },
      topics: [
        ['a', [2]],
        ['b', [0]],
      ],
      next: null,
    },
  ] as const
  const cursors: unknown[] = []
  const connection = {
    versionsOf: () => ({ min: 0, max: 0 }),
    async send(_api: unknown, { cursor }: { cursor: unknown }) {
      const { topics, next } = pages[cursors.push(cursor) - 1]!
      return describeTopicPartitionsResponse.create({
        topics: topics.map(([name, partitions]) => ({
          name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, leaderId: 1 })),
        })),
        nextCursor: next,
      })
    },
  } as unknown as Connection
  const router = {
    anyConnection: async () => connection,
    retrying: <T>(attempt: () => Promise<T>) => attempt(),
  } as unknown as Router
  const described = await describeTopics(router, ['b', 'a'], {})
  const partitionsOf = described.map((one) => (one.error ? [] : one.partitions.map(({ partition }) => partition)))
  expect([described.map(({ topic }) => topic), partitionsOf]).toEqual([
    ['b', 'a'],
    [[0], [0, 1, 2]],
  ])
  expect(cursors).toEqual([null, { topicName: 'a', partitionIndex: 2 }])
})

// @ts-nocheck
import { expect, test } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { listTopics } from './listings.ts'

test('SHOW TOPICS EXTENDED counts the consumers and groups that the user may see', async () => {
  const group = (...topics) => ({ members: topics.map((topic) => ({ assignment: [{ topic }, { topic }] })) })
  const groups = { list: async () => [], describeAll: async () => [group('a', 'a', 'b'), group('a'), { error: {} }] }
  const topics = { list: async () => ['a', 'b', 'c'].map((name) => ({ name, partitions: [] })) }
  const caller = createStubContext({}, { admin: { groups, topics } })
  const listed = await listTopics({ isExtended: true }, { caller, settings: caller.settings })
  expect(listed.topics.map((one) => [one.name, one.consumerCount, one.consumerGroupCount])).toEqual([
    ['a', 3, 2],
    ['b', 1, 1],
    ['c', 0, 0],
  ])
})

import { expect, it } from 'vitest'
import { withTopicArgument, withTopicArguments } from './topic-argument.ts'

it('accepts topics as arguments, with --topic, or both', async () => {
  const taken: unknown[] = []
  const one = withTopicArgument('topics create', async (topic) => void taken.push(topic))
  await one('orders', {})
  await one(undefined, { topic: ['orders'] })
  await withTopicArguments('topics delete', async (topics) => void taken.push(topics))(['a', 'b'], {
    topic: ['b', 'c'],
  })
  expect(taken).toEqual(['orders', 'orders', ['a', 'b', 'c']])
})

it('rejects a missing topic and too many topics', async () => {
  const one = withTopicArgument('topics create', async () => expect.unreachable())
  await expect(one(undefined, {})).rejects.toThrow('the name of a topic is missing: ottla topics create orders')
  await expect(one('a', { topic: ['b'] })).rejects.toThrow('topics create takes one topic, not 2')
})

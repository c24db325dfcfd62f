// @ts-nocheck
import { KafkaError } from '@ottla/protocol'
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { TopicDeletions } from './topic-deletions.ts'

const deletion = { topic: 't', exists: true, topicId: 'old', deletesSubjects: false, untilMs: 1_060_150 }

/** `id` is that of the present topic, or null if there is none. */
function setUp(id, change = {}, sources = []) {
  const topics = {
    describe: async () => [id === null ? { error: new KafkaError('UNKNOWN_TOPIC_OR_PARTITION') } : { id }],
    delete: vi.fn(async () => []),
  }
  const context = createStubContext({ 'ksql.server.command.response.timeout.ms': '150' }, { admin: { topics } })
  const state = { deletions: new Map([['t', { ...deletion, ...change }]]) }
  const catchUp = async () => Object.assign(state, { catalog: { sources } })
  return { topics, clock: context.clock, deletions: new TopicDeletions(context, { state, catchUp }, context) }
}

test('an announcement has the id of the topic and a deadline', async () => {
  const effects = [{ kind: 'createTopic' }, { kind: 'deleteTopic', topic: 't', deletesSubjects: false }]
  expect(await setUp('old').deletions.announce(effects)).toEqual(deletion)
  expect(await setUp(null).deletions.announce(effects)).toEqual({ ...deletion, exists: false, topicId: undefined })
})

test.each([
  ['old', {}, 'u', [{ id: 'old' }]],
  [undefined, { topicId: undefined }, 'u', ['t']],
  ['new', { exists: false }, 'u', []],
  ['new', {}, 't', []],
  [null, {}, 't', []],
  [undefined, { exists: false, topicId: undefined }, 't', []],
])('with the topic %s, the announcement %j and a stream on %s, deletes %j', async (id, change, topic, deleted) => {
  const { topics, deletions } = setUp(id, change, [{ name: 'A', topic }])
  await deletions.carryOut({ ...deletion, ...change })
  expect(topics.delete.mock.calls.flat(2)).toEqual(deleted)
})

test('reports that a new stream has adopted the topic', async () => {
  await expect(setUp('old', {}, [{ name: 'a', topic: 't' }]).deletions.carryOut(deletion)).rejects.toMatchObject({
    code: 'in-use',
    message: expect.stringContaining('kept, because `a` now uses it'),
  })
})

test.each([
  ['new', {}, 0],
  [null, {}, 0],
  [undefined, { exists: false, topicId: undefined }, 0],
  ['old', { untilMs: 1_000_200 }, 200],
])('with the topic %s and the announcement %j, a statement waits %i virtual ms', async (id, change, waitMs) => {
  const { clock, deletions } = setUp(id, change)
  await deletions.waitFor('t')
  expect(clock.now()).toBe(1_000_000 + waitMs)
})

test('a statement gives up after twice the command timeout, and says when the topic is free', async () => {
  const { clock, deletions } = setUp('old')
  await expect(deletions.waitFor('t')).rejects.toMatchObject({
    code: 'in-use',
    hint: expect.stringContaining('in 60 seconds'),
  })
  expect(clock.now()).toBe(1_000_300)
})

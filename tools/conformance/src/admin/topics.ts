import assert from 'node:assert/strict'
import { succeeded } from '@ottla/client'
import { type AdminCheck, errorsOf, freshName, soon } from './admin-check.ts'

export const topicChecks: readonly AdminCheck[] = [
  {
    name: 'creates topics, each with its own outcome, and deletes them by name and by id',
    async run({ topics }) {
      const [name, assigned] = [freshName('topic'), freshName('assigned')]
      const wanted = [{ name, partitions: 3 }, { name: assigned, assignment: [[1], [1]] }, { name: 'bad name' }]
      assert.deepEqual(errorsOf(await topics.create(wanted, { validateOnly: true })), [
        'ok',
        'ok',
        'INVALID_TOPIC_EXCEPTION',
      ])
      const [made, other, bad] = await topics.create(wanted)
      assert.equal(bad?.error?.errorName, 'INVALID_TOPIC_EXCEPTION')
      assert.ok(made?.error === undefined && made?.partitions === 3 && made.replicationFactor === 1)
      assert.ok(other?.error === undefined && other?.id !== undefined && other.partitions === 2)
      assert.deepEqual(errorsOf(await topics.create([{ name }])), ['TOPIC_ALREADY_EXISTS'])
      const deleted = await topics.delete([name, { id: other.id }, 'none'])
      assert.deepEqual(errorsOf(deleted), ['ok', 'ok', 'UNKNOWN_TOPIC_OR_PARTITION'])
    },
  },
  {
    name: 'describes topics with their replicas and what the caller may do',
    async run({ topics }) {
      const name = freshName('topic')
      succeeded(await topics.create([{ name, partitions: 2 }]))
      const look = async () => errorsOf(await topics.describe([name, 'none']))
      await soon(look, ['ok', 'UNKNOWN_TOPIC_OR_PARTITION'])
      const [found] = succeeded(await topics.describe([name], { includeAuthorizedOperations: true }))
      assert.ok(found?.authorizedOperations?.includes('read'))
      assert.deepEqual(
        found?.partitions.map(({ partition, leader, isr }) => [partition, leader, isr]),
        [
          [0, 1, [1]],
          [1, 1, [1]],
        ],
      )
      const more = await topics.createPartitions([
        { topic: name, count: 3 },
        { topic: 'none', count: 3 },
      ])
      assert.deepEqual(errorsOf(more), ['ok', 'UNKNOWN_TOPIC_OR_PARTITION'])
      await soon(async () => succeeded(await topics.describe([name]))[0]?.partitions.length, 3)
    },
  },
  {
    name: 'finds offsets, and deletes the records before one',
    async run({ topics, partitions }, client) {
      const topic = freshName('topic')
      succeeded(await topics.create([{ name: topic, partitions: 2 }]))
      await client.produce(
        topic,
        [10, 30, 20].map((timestampMs) => ({ partition: 0, value: 'x', timestampMs })),
      )
      const at = (place: Parameters<typeof partitions.offsets>[0][number]['at'], partition = 0) => ({
        topic,
        partition,
        at: place,
      })
      const wanted = [at('earliest'), at('latest'), at('max-timestamp'), at(15), at('latest', 1), at('latest', 9)]
      const found = await partitions.offsets(wanted)
      assert.deepEqual(
        found.map((one) => (one.error === undefined ? one.offset : one.error.errorName)),
        [0, 3, 1, 1, 0, 'UNKNOWN_TOPIC_OR_PARTITION'],
      )
      const deleted = await topics.deleteRecords([
        { topic, partition: 0, offset: 2 },
        { topic, partition: 1, offset: 5 },
      ])
      assert.deepEqual(errorsOf(deleted), ['ok', 'OFFSET_OUT_OF_RANGE'])
      assert.equal(succeeded(await partitions.offsets([at('earliest')]))[0]?.offset, 2)
    },
  },
  {
    name: 'moves replicas, elects leaders, and describes the log directories of replicas',
    async run({ topics, partitions, logDirs, cluster }) {
      const topic = freshName('topic')
      succeeded(await topics.create([{ name: topic, partitions: 2 }]))
      const [first, second] = [0, 1].map((partition) => ({ topic, partition }))
      const moves = [
        { ...first!, replicas: [1] },
        { ...second!, replicas: undefined },
      ]
      assert.deepEqual(errorsOf(await partitions.move(moves)), ['ok', 'NO_REASSIGNMENT_IN_PROGRESS'])
      assert.deepEqual(await partitions.moves([first!]), [])
      assert.deepEqual(errorsOf(await partitions.electLeaders('preferred', [first!])), ['ELECTION_NOT_NEEDED'])
      const look = async () =>
        succeeded(await logDirs.describe(undefined, [first!]))[0]?.directories[0]?.replicas.length ?? 0
      await soon(look, 1)
      assert.deepEqual(errorsOf(await logDirs.describe([1, 99])), ['ok', 'BROKER_NOT_AVAILABLE'])
      const [moved] = await logDirs.move([{ ...first!, brokerId: 1, directory: '/no/such/folder' }])
      assert.equal(moved?.error?.errorName, 'LOG_DIR_NOT_FOUND')
      assert.ok((await cluster.describe({ includeAuthorizedOperations: true })).authorizedOperations?.includes('alter'))
      await assert.rejects(cluster.unregisterBroker(99), { errorName: 'BROKER_ID_NOT_REGISTERED' })
    },
  },
  {
    name: 'changes settings of topics and brokers',
    async run({ topics, configs }) {
      const topic = { type: 'topic', name: freshName('topic') } as const
      const broker = { type: 'broker', name: '1' } as const
      succeeded(await topics.create([{ name: topic.name }]))
      const altered = await configs.alter([
        {
          resource: topic,
          changes: [set('retention.ms', '5'), { ...set('cleanup.policy', 'compact'), operation: 'append' }],
        },
        { resource: { type: 'topic', name: 'none' }, changes: [set('retention.ms', '5')] },
        { resource: broker, changes: [set('log.cleaner.threads', '2')] },
      ])
      assert.deepEqual(errorsOf(altered), ['ok', 'UNKNOWN_TOPIC_OR_PARTITION', 'ok'])
      const names = ['retention.ms', 'cleanup.policy', 'log.cleaner.threads']
      const look = async () =>
        succeeded(await configs.describe([topic, broker], { names })).flatMap(({ settings }) =>
          settings.map(({ name, value, source }) => `${source} ${name}=${value}`).sort(),
        )
      await soon(look, [
        ...['topic cleanup.policy=delete,compact', 'topic retention.ms=5'],
        'dynamic-broker log.cleaner.threads=2',
      ])
    },
  },
  {
    name: 'changes settings of groups and client metrics, and lists who has any',
    async run({ configs }) {
      await configs.resources()
      const group = { type: 'group', name: freshName('group') } as const
      const metrics = { type: 'client-metrics', name: freshName('metrics') } as const
      const altered = await configs.alter([
        { resource: group, changes: [set('consumer.session.timeout.ms', '50000')] },
        { resource: metrics, changes: [set('interval.ms', '1000')] },
      ])
      assert.deepEqual(errorsOf(altered), ['ok', 'ok'])
      const look = async () => {
        const listed = await configs.resources(['group', 'client-metrics'])
        return [group, metrics].map(({ type, name }) => listed.some((one) => one.type === type && one.name === name))
      }
      await soon(look, [true, true])
    },
  },
]

function set(name: string, value: string) {
  return { name, operation: 'set' as const, value }
}

// @ts-nocheck
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { ProcessingLogs } from './processing-logs.ts'
import { applicationIdOf, findStartOffsets, toStreamsOptions } from './query-application.ts'

function build(given, application = {}) {
  const context = { ...createStubContext(given), host: { host: 'h', port: 1 } }
  const log = new ProcessingLogs(context).open('Q')
  return { log, ...toStreamsOptions(context, { settings: context.settings, log, isPersistent: true, ...application }) }
}

test('the id of an application is a valid topic name', () => {
  expect(applicationIdOf(createStubContext().settings, 'a.b c')).toBe('_confluent-ksql-default_query_a.b_20_c')
})

test.each([
  ['commit.interval.ms', 7, 'commitIntervalMs', 7],
  ['statestore.cache.max.bytes', 7, 'statestoreCacheMaxBytes', 7],
  ['max.task.idle.ms', 7, 'maxTaskIdleMs', 7],
  ['max.timestamp.ahead.ms', 0, 'maxTimestampAheadMs', 0],
  ['watermark.idle.timeout.ms', 7, 'watermarkIdleTimeoutMs', 7],
  ['replication.factor', 3, 'replicationFactor', 3],
  ['__emit.interval.ms.kstreams.windowed.aggregation__', 7, 'emitIntervalMs', 7],
  ['topic.a', 'b', 'topicConfig.a', 'b'],
  ['client.tag.a', 'b', 'clientTags.a', 'b'],
  ['auto.offset.reset', 'earliest', 'consumer.autoOffsetReset', 'earliest'],
  ['consumer.isolation.level', 'read_committed', 'consumer.isolationLevel', 'read_committed'],
  ['producer.compression.type', 'gzip', 'producer.compressionType', 'gzip'],
  ['processing.guarantee', 'exactly_once_v2', 'processingGuarantee', 'at_least_once'],
  ['num.standby.replicas', 2, 'numStandbyReplicas', undefined],
  ['num.stream.threads', 2, 'numStreamThreads', undefined],
  ['errors.dead.letter.queue.topic.name', 't', 'deadLetterTopic', undefined],
  ['late.records.topic.name', 't', 'lateRecordTopic', undefined],
])('%s=%s sets %s, and a push query gets %s', (name, value, path, pushValue) => {
  const read = (isPersistent) =>
    path.split('.').reduce((part, key) => part[key], build({ [name]: `${value}` }, { isPersistent }))
  expect([read(true), read(false)]).toEqual([value, pushValue])
})

test("the operator's settings replace the defaults of queries", () => {
  expect(build({})).toMatchObject({
    'poll.ms': 500,
    'added.partitions.from.start': true,
    'group.instance.id.from.state': true,
    commitIntervalMs: 2000,
    consumer: { 'session.timeout.ms': 15_000, 'fetch.max.bytes': 8_388_608 },
  })
  expect(
    build({
      'poll.ms': '1',
      'session.timeout.ms': '2',
      'ksql.streams.consumer.fetch.max.bytes': '5',
      'linger.ms': '3',
      'processing.guarantee': 'exactly_once_v2',
      'max.timestamp.ahead.ms': '-1',
    }),
  ).toMatchObject({
    'poll.ms': '1',
    consumer: { 'session.timeout.ms': '2', 'fetch.max.bytes': '5' },
    producer: { 'linger.ms': '3' },
    commitIntervalMs: undefined,
    maxTimestampAheadMs: undefined,
  })
  expect(build({}, { isPersistent: false })['group.instance.id.from.state']).toBeUndefined()
})

test.each([
  ['aggregate', 'window', false],
  ['join', 'within', false],
  ['deduplicate', 'withinMs', true],
])('the tasks of a step "%s" are aligned if it has "%s" (without it: %s)', (kind, field, isAlways) => {
  const input = { kind: 'source', source: {} }
  const isAligned = (given, value) =>
    build(given, { step: { kind, input, left: input, right: input, [field]: value } }).taskTimeAlignment
  expect([
    isAligned({ 'max.task.idle.ms': '0' }, 1),
    isAligned({}),
    isAligned({ 'max.task.idle.ms': '-1' }, 1),
    isAligned({ 'task.time.alignment': 'false' }, 1),
  ]).toEqual([true, isAlways, false, false])
})

test('skipped records count as late or as failed', () => {
  const { log, productionExceptionHandler, untimelyRecordHandler } = build({ 'ksql.fail.on.production.error': 'false' })
  expect(productionExceptionHandler({}, new Error('x'))).toBe('continue')
  for (const reason of ['late', 'future']) expect(untimelyRecordHandler({ reason, value: null })).toBeUndefined()
  expect(log).toMatchObject({ failedRecordCount: 2, lateRecordCount: 1 })
})

test.each(['committed', 'uncommitted'])('a new query starts at the %s end of its streams', async (level) => {
  const offsetsAt = vi.fn(async () => [5, 6])
  const metadata = async (names) => names.map((name) => ({ name, partitions: [{ partition: 0 }] }))
  const context = createStubContext(
    { 'auto.offset.reset': 'latest', 'consumer.isolation.level': `read_${level}` },
    { admin: { topics: { metadata }, partitions: { offsetsAt } } },
  )
  const find = (nodes) =>
    findStartOffsets(context, { nodes, internalTopics: new Set(['inner']) }, { ...context, applicationId: 'g' })
  expect(
    await find([
      { kind: 'source', topics: ['table'], reset: 'earliest' },
      { kind: 'source', topics: ['inner'] },
      { kind: 'source', topics: /a/ },
    ]),
  ).toBeUndefined()
  expect(await find([{ kind: 'source', topics: ['a', 'b'] }])).toEqual({
    groupId: 'g',
    offsets: [
      { topic: 'a', partition: 0, offset: 5 },
      { topic: 'b', partition: 0, offset: 6 },
    ],
  })
  expect(offsetsAt).toHaveBeenCalledWith(expect.anything(), 'latest', `read-${level}`)
})

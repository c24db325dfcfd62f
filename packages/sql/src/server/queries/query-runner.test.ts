// @ts-nocheck
import { ClientError } from '@ottla/client'
import { AssertionError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { StreamsError } from '@ottla/streams'
import { expect, test } from 'vitest'
import { createStubContext, settle } from '../../testing/stub-context.ts'
import { ProcessingLogs } from './processing-logs.ts'
import { QueryRunner } from './query-runner.ts'

/** Starts a query that fails after each of the durations, and returns it while it waits for the next restart. */
async function fail(error, durationsMs = [0]) {
  const context = createStubContext(
    { 'ksql.query.retry.backoff.initial.ms': '100', 'ksql.query.retry.backoff.max.ms': '300' },
    { random: { float: () => 0.501 } },
  )
  const delays = []
  context.clock.sleep = (delayMs) => new Promise((resolve) => delays.push(delayMs) < durationsMs.length && resolve())
  const requireNoSecrets = () => {
    context.clock.advance(durationsMs[delays.length])
    throw error
  }
  const query = { id: 'Q', plan: { step: { kind: 'source', source: { topic: 't' } }, target: {}, writesTopic: false } }
  const runner = new QueryRunner(
    { ...context, logs: new ProcessingLogs(context), permissions: { requireNoSecrets } },
    query,
  )
  await settle()
  return { runner, delays }
}

const production = (message, cause) => new StreamsError('production', message, { cause })

test.each([
  [new Error('x'), 'UNKNOWN', /^x$/],
  [new AssertionError('x'), 'SYSTEM', /^x$/],
  [new KafkaError('POLICY_VIOLATION', 'x'), 'USER', /^x$/],
  [new Error('x', { cause: new KafkaError('NOT_ENOUGH_REPLICAS') }), 'SYSTEM', /^x$/],
  [new StreamsError('timeout', 'x'), 'SYSTEM', /^x$/],
  [new StreamsError('state', 'x', { cause: new KafkaError('MESSAGE_TOO_LARGE') }), 'SYSTEM', /^x$/],
  [new StreamsError('topology', 'x: reset the application now'), 'USER', /^x\. A source has gained.*SWAP WITH\.$/],
  [production('x', new KafkaError('POLICY_VIOLATION')), 'USER', /^x$/],
  [production('x', new ClientError('fenced', 'y')), 'USER', /^x$/],
  [production('x.', new KafkaError('MESSAGE_TOO_LARGE')), 'USER', /^x\. Raise.*to skip results/],
  [production('x', new KafkaError('RECORD_LIST_TOO_LARGE')), 'USER', /^x\. Raise/],
  [production('x-changelog', new ClientError('record-too-large', 'y')), 'USER', /State cannot be skipped/],
])('reports %s as %s with the message %s', async (error, type, message) => {
  expect((await fail(error)).runner.report()).toMatchObject({
    state: 'ERROR',
    failedRecordCount: error.kind === 'production' ? 1 : 0,
    errors: [{ type, errorMessage: expect.stringMatching(message) }],
  })
})

test('the delay grows to its limit, and starts over after five minutes without a failure', async () => {
  const { runner, delays } = await fail(new Error('x'), [0, 0, 300_000, 300_001])
  expect([delays, runner.restartCount]).toEqual([[100, 200, 300, 100], 3])
})

test('reports the offsets and store lags of active and standby tasks', async () => {
  const { runner } = await fail(new Error('x'))
  const task = (partition, role, inputs) => ({
    role,
    inputs,
    recordsPerSecond: 2,
    watermark: null,
    heldBy: null,
    stores: [{ store: 's', partition, offset: 1, endOffset: 4, lag: 3 }],
  })
  const tasks = [
    task(0, 'active', [
      { offset: 5, lag: 2, committedOffset: 4 },
      { offset: null, lag: 2 },
      { offset: 5, lag: null },
    ]),
    task(1, 'standby', []),
  ]
  runner.current = { app: { metadataForLocalThreads: () => [{ tasks }] } }
  const lag = { currentOffsetPosition: 1, endOffsetPosition: 4, offsetLag: 3 }
  const unknown = { endOffset: -1, committedOffset: -1 }
  expect(runner.report()).toMatchObject({
    recordsPerSecond: 4,
    storeLags: { '_confluent-ksql-default_query_Q#s': { size: 2, lagByPartition: { 0: lag, 1: lag } } },
    tasks: [
      { isActive: true, topicOffsets: [{ endOffset: 7, committedOffset: 4 }, unknown, unknown] },
      { isActive: false },
    ],
  })
})

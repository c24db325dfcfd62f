// @ts-nocheck

import { KafkaError } from '@ottla/protocol'
import { expect, it, vi } from 'vitest'
import { json, string } from '../../serde/text.ts'
import { topic } from '../../serde/topic.ts'
import { play, t0 } from '../../testing/consumer-scene.ts'
import { HandlerWatch } from '../../user-code/handler-watch.ts'
import { DeadLetters, failureHeaders } from './dead-letters.ts'
import { headerAsString } from './record-strings.ts'

const record = { ...t0, offset: 3, headers: [] }
const failure = { kind: 'unknown', error: new Error('x'.repeat(2_000)) }
const fail = () => Promise.reject(failure.error)
const withHeader = (topic, key, value) => ({ ...record, topic, headers: [{ key, value: Buffer.from(String(value)) }] })
function setUp({ stub }, policy = {}) {
  const send = vi.fn()
  const watch = new HandlerWatch({ metrics: stub.cluster.metrics, clock: stub.clock })
  return { send, failed: new DeadLetters('dead', policy, { logger: stub.logger, send, watch }) }
}

it('postpones a record of a retry topic, unless its time is past or implausible', () =>
  play(async (scene) => {
    const { stub } = scene
    const { failed } = setUp(scene, {
      retryTopics: [
        { topic: 'at-once', delayMs: 0 },
        { topic: 'r', delayMs: 5_000 },
      ],
    })
    const delayOf = (topic, aheadMs) =>
      failed.delayOf(withHeader(topic, failureHeaders.due, stub.clock.now() + aheadMs))
    expect([delayOf('t', 1), ...[-1, 1, 65_000, 65_001, Number.NaN].map((aheadMs) => delayOf('r', aheadMs))]).toEqual([
      0, 0, 1, 65_000, 0, 0,
    ])
  }))

it.each([
  ['dead', 2],
  [undefined, 4],
])(
  'with the dead letter topic %s, makes %i of 4 attempts that would exceed the poll interval',
  (deadLetterTopic, count) =>
    play(async ({ stub, warnings, sleep, consume }) => {
      stub.append('t', 0, ['a'])
      const eachRecord = vi.fn(() => sleep(200).then(fail))
      const consumer = consume(
        { maxPollIntervalMs: deadLetterTopic ? 1_000 : 2_000 },
        { send: vi.fn(async () => undefined) },
      )
      await Promise.race([
        Promise.allSettled([consumer.run({ eachRecord, onFailure: { deadLetterTopic, attempts: 4 } })]),
        sleep(5_000),
      ])
      expect(eachRecord).toHaveBeenCalledTimes(count)
      expect(warnings.filter(({ message }) => message.includes('early'))).toMatchObject(
        count === 4 ? [] : [{ ...t0, offset: 0, failureCount: 2, attempts: 4 }],
      )
    }),
)

it.each([
  [40_000, 100],
  [90_000, 180],
])('limits a backoff of %i ms to a minute or to itself, and the error to 1,000 characters', (backoffMs, seconds) =>
  play(async ({ world, stub, consume }) => {
    stub.append('t', 0, ['a'])
    const send = vi.fn(async () => void consumer.close())
    const consumer = consume({}, { send })
    await consumer.run({ eachRecord: fail, onFailure: { deadLetterTopic: 'dead', backoffMs, attempts: 3 } })
    expect([
      Math.round(world.nowMs / 1_000),
      headerAsString(send.mock.lastCall[1], failureHeaders.error).length,
    ]).toEqual([seconds, 1_000])
  }),
)

it.each([
  ['dead', 19, 1],
  ['dead', 20, 0],
  ['dead', 20.5, 1],
  ['t', 20, 1],
])('forwards a record of %s with %d failures %i times', (topic, failureCount, sendCount) =>
  play(async (scene) => {
    const { warnings } = scene
    const { failed, send } = setUp(scene, { retryTopics: [{ topic: 'r', delayMs: 1 }] })
    await failed.forward(
      { record: withHeader(topic, failureHeaders.failures, failureCount), bytes: {}, failure },
      () => false,
    )
    expect([send.mock.calls.length, warnings]).toMatchObject([
      sendCount,
      sendCount ? [] : [{ topic, partition: 0, offset: 3, failureCount, error: expect.any(Error) }],
    ])
  }),
)

it.each([
  ['lost', 5, 1, 0],
  ['lost', 50, 1, 0],
  ['lost', 125, 2, 1],
  ['lost', 500, 2, 1],
  ['ending', 125, 2, 1],
])(
  'if the consumer is %s from %i ms, gives a record up after %i calls and %i writes',
  (event, sinceMs, callCount, sendCount) =>
    play(async ({ stub, sleep, consume }) => {
      stub.append('t', 0, ['a'])
      const stop = new AbortController()
      const send = vi.fn(() => sleep(10).then(() => Promise.reject(new KafkaError('REQUEST_TIMED_OUT'))))
      const consumer = consume({ signal: stop.signal }, { send })
      // `close` gives up the partitions when its time is over.
      const interrupt = () => (event === 'lost' ? consumer.close({ timeoutMs: 0 }) : stop.abort())
      const eachRecord = vi.fn(() => {
        if (eachRecord.mock.calls.length === 1) void sleep(sinceMs).then(interrupt)
        return sleep(10).then(fail)
      })
      const [{ status }] = await Promise.allSettled([
        consumer.run({ eachRecord, onFailure: { deadLetterTopic: 'dead', attempts: 2 } }),
      ])
      expect([status, eachRecord.mock.calls.length, send.mock.calls.length]).toEqual([
        event === 'lost' ? 'fulfilled' : 'rejected',
        callCount,
        sendCount,
      ])
    }),
)

it('decodes a retried record as its original topic, and keeps the retry topic in a new subscription', () =>
  play(async ({ stub, sleep, consume }) => {
    stub.createTopic('r')
    for (const name of ['t', 'r']) stub.append('r', 0, ['1'], { [failureHeaders.topic]: name })
    const eachRecord = vi.fn()
    const consumer = consume({ topics: topic('t', { key: string(), value: json() }), autoOffsetReset: 'latest' })
    await consumer.poll()
    await Promise.race([
      consumer.run({ eachRecord, onFailure: { retryTopics: [{ topic: 'r', delayMs: 0 }], deadLetterTopic: 'dead' } }),
      sleep(1_000),
    ])
    consumer.subscribe('t')
    await sleep(100)
    expect([eachRecord.mock.calls.map(([{ value }]) => value), consumer.assigned.length]).toEqual([[1, '1'], 3])
  }))

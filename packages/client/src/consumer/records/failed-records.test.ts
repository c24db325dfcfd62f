// @ts-nocheck

import { KafkaError } from '@ottla/protocol'
import { expect, it, vi } from 'vitest'
import { json, string } from '../../serde/text.ts'
import { topic } from '../../serde/topic.ts'
import { play, t0 } from '../../testing/consumer-scene.ts'
import { FailedRecords, failureHeaders } from './failed-records.ts'
import { HandlerWatch } from './handler-watch.ts'
import { headerAsString } from './record-strings.ts'

const record = { ...t0, offset: 3, headers: [] }
const running = { isLost: () => false, hasRunFailed: () => false, isEnding: () => false }
const fail = () => Promise.reject(new Error('x'.repeat(2_000)))
const withHeader = (topic, key, value) => ({ ...record, topic, headers: [{ key, value: Buffer.from(String(value)) }] })
function setUp({ stub }, policy = {}, handlingMsMax = undefined) {
  const send = vi.fn()
  return {
    send,
    failed: new FailedRecords(
      { deadLetterTopic: 'dead', ...policy },
      {
        clock: stub.clock,
        logger: stub.logger,
        send,
        handlingMsMax,
        watch: new HandlerWatch({ metrics: stub.cluster.metrics }),
      },
    ),
  }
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
    play(async (scene) => {
      const { warnings, sleep } = scene
      await sleep(5_000)
      const call = vi.fn(() => sleep(200).then(fail))
      await Promise.allSettled([
        setUp(scene, { deadLetterTopic, attempts: 4 }, 1_000).failed.handle(record, () => ({}), call, running),
      ])
      expect(call).toHaveBeenCalledTimes(count)
      expect(warnings).toMatchObject(count === 4 ? [] : [{ ...t0, offset: 3, failureCount: 2, attempts: 4 }])
    }),
)

it.each([
  [40_000, 100],
  [90_000, 180],
])('limits a backoff of %i ms to a minute or to itself, and the error to 1,000 characters', (backoffMs, seconds) =>
  play(async (scene) => {
    const { world } = scene
    const { failed, send } = setUp(scene, { backoffMs, attempts: 3 })
    await failed.handle(record, () => ({}), fail, running)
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
    await failed.handle(withHeader(topic, failureHeaders.failures, failureCount), () => ({}), fail, running)
    expect([send.mock.calls.length, warnings]).toMatchObject([
      sendCount,
      sendCount ? [] : [{ topic, partition: 0, offset: 3, failureCount, error: expect.any(Error) }],
    ])
  }),
)

it.each([
  ['isLost', 0, 0, 1],
  ['isLost', 50, 100, 1],
  ['isLost', 105, 110, 2],
  ['isLost', 500, 1_110, 2],
  ['isEnding', 105, 110, 2],
  ['hasRunFailed', 105, 110, 2],
])('if %s from %i ms, gives a record up at %i ms', (flag, sinceMs, endMs, callCount) =>
  play(async (scene) => {
    const { world, sleep } = scene
    const { failed, send } = setUp(scene, { attempts: 2 })
    send.mockImplementation(() => sleep(10).then(() => Promise.reject(new KafkaError('REQUEST_TIMED_OUT'))))
    const call = vi.fn(fail)
    const [{ status }] = await Promise.allSettled([
      failed.handle(record, () => ({}), call, { ...running, [flag]: () => world.nowMs >= sinceMs }),
    ])
    expect([status, Math.round(world.nowMs), call.mock.calls.length]).toEqual([
      flag === 'isLost' ? 'fulfilled' : 'rejected',
      endMs,
      callCount,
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

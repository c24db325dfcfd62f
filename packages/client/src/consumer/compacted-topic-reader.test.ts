// @ts-nocheck

import { KafkaError } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { ClientError } from '../errors.ts'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { CompactedTopicReader } from './compacted-topic-reader.ts'

function open({ stub, consume }, options = {}) {
  const apply = vi.fn()
  const offsetsAt = vi.fn(async () => [1, 0])
  const consumer = vi.fn((given) => consume({ groupId: undefined, topics: undefined, ...given }))
  const reader = new CompactedTopicReader(
    { clock: stub.clock, consumer, admin: { partitions: { offsetsAt } } },
    { topic: 't', partitionCount: 2, isolationLevel: 'read_committed', apply, logger: stub.logger, ...options },
  )
  return { reader, apply, offsetsAt, consumer }
}

it('shares one lookup between callers, and follows an end that shrinks but not one that grows', () =>
  play(async (scene) => {
    const { world, stub, warnings, timers, sleep } = scene
    stub.append('t', 0, ['a'])
    const { reader, apply, offsetsAt, consumer } = open(scene)
    offsetsAt.mockResolvedValueOnce([2, 0]).mockResolvedValueOnce([1, 9])
    expect(await reader.waitForRecord(1, 0, 0)).toBe(false)
    await Promise.all([reader.readToEnd(), reader.readToEnd()])
    expect([Math.round(world.nowMs / 100), offsetsAt.mock.calls, apply.mock.calls.length]).toEqual([
      50,
      Array(2).fill([[t0, t1], 'latest']),
      1,
    ])
    expect(consumer.mock.calls).toMatchObject([
      [{ autoOffsetReset: 'earliest', allowAutoCreateTopics: false, isolationLevel: 'read_committed' }],
    ])
    expect([await reader.waitForRecord(0, 0, 0), await reader.waitForRecord(0, 1, 10)]).toEqual([true, false])
    const [waiting] = await Promise.allSettled([reader.waitForRecord(0, 1, 1_000), reader.close()])
    await expect(reader.waitForRecord(0, 1, 10)).rejects.toMatchObject({ kind: 'closed' })
    await sleep(500)
    expect([waiting.reason.kind, timers.size, warnings]).toEqual(['closed', 0, []])
  }))

it('backs off after errors, and fails its callers only for a lasting one', () =>
  play(async (scene) => {
    const { world } = scene
    const { reader, consumer } = open(scene)
    const away = new ConnectionError('unreachable', 'away')
    vi.spyOn(consumer.mock.results[0].value, 'poll')
      .mockRejectedValueOnce(away)
      .mockRejectedValueOnce(away)
      .mockResolvedValueOnce([])
      .mockRejectedValueOnce(away)
      .mockRejectedValueOnce(new KafkaError('TOPIC_AUTHORIZATION_FAILED'))
      .mockRejectedValue(new ClientError('closed', ''))
    await expect(reader.readToEnd()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
    expect(Math.round(world.nowMs)).toBe(4_000)
    await expect(reader.readToEnd()).rejects.toThrow('has stopped')
  }))

it('keeps reporting the invalid record at which it has stopped', () =>
  play(async (scene) => {
    const { stub } = scene
    stub.append('t', 0, ['{'])
    const { reader } = open(scene, { stopsAtInvalidRecord: true, apply: ({ value }) => JSON.parse(value) })
    for (const _ of [1, 2]) await expect(reader.readToEnd()).rejects.toThrow('offset 0 of t-0: SyntaxError')
  }))

it('continues when its login is accepted again', () =>
  play(async (scene) => {
    const { reader, apply } = open(scene)
    scene.respond(fetchApi, new KafkaError('SASL_AUTHENTICATION_FAILED'))
    scene.stub.append('t', 0, ['a'])
    await scene.sleep(10_000)
    await reader.readToEnd()
    expect([scene.warnings.length, apply.mock.calls.length]).toEqual([1, 1])
  }))

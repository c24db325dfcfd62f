// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import {
  apiVersionsApi,
  fetchApi,
  heartbeatApi,
  joinGroupApi,
  offsetCommitApi,
  offsetFetchApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { play, t0 } from '../testing/consumer-scene.ts'
import { listOffsets } from './offsets/list-offsets.ts'
import { failureHeaders } from './records/dead-letters.ts'

const rejection = (name) => ({ topics: [{ name: 't', partitions: [{ errorCode: errorCodes[name] }] }] })

it('gives each consumer its own connections, and counts nothing before the first fetch', () =>
  play(async ({ stub, consume }) => {
    const [opened, added] = [vi.spyOn(stub, 'openedConnection'), vi.spyOn(stub.metrics, 'addConsumer')]
    await Promise.all([consume().poll(), consume().poll()])
    expect(new Set(opened.mock.calls.map(([, purpose]) => purpose)).size).toBe(2)
    expect(added.mock.calls[0][0]).toMatchObject({
      byteCount: 0,
      recordCount: 0,
      lagMax: 0,
      labels: { client_rack: undefined, group_member_id: 'member' },
    })
  }))

it('probes the coordinator over the heartbeat connection, in a version that every broker has', () =>
  play(async ({ stub, consume, respond }) => {
    const send = vi.spyOn(await stub.connection(), 'send')
    const connection = vi.spyOn(stub, 'connection')
    respond(joinGroupApi, () => new Promise(() => undefined))
    respond(apiVersionsApi, {})
    await consume().poll({ timeoutMs: 6_000 })
    expect([connection.mock.calls, send.mock.lastCall[2]]).toEqual([[[1, 'coordinator']], { versionMax: 0 }])
  }))

it.each([offsetFetchApi, fetchApi, heartbeatApi])('stops retrying $name when its client is closed', (api) =>
  play(async ({ stub, sleep, consume, sent }) => {
    stub.answers.set(api.key, () => {
      stub.isClosed = true
      throw new ConnectionError('unreachable', 'away')
    })
    await expect(consume().poll({ timeoutMs: 4_000 })).rejects.toMatchObject({
      kind: api === offsetFetchApi ? 'unreachable' : 'closed',
    })
    await sleep(5_000)
    expect(sent(api.name)).toHaveLength(1)
  }),
)

it('does not retry the commit of a partition that it does not own', () =>
  play(async ({ stub, consume, respond }) => {
    stub.createTopic('u')
    const consumer = consume({ topics: 'u' })
    await consumer.poll()
    respond(offsetCommitApi, rejection('STALE_MEMBER_EPOCH'))
    await expect(consumer.commit({ ...t0, offset: 1 })).rejects.toMatchObject({ errorName: 'STALE_MEMBER_EPOCH' })
  }))

it.each([
  ['cooperative-sticky', 'ILLEGAL_GENERATION', 'fulfilled'],
  ['cooperative-sticky', 'REBALANCE_IN_PROGRESS', 'fulfilled'],
  ['cooperative-sticky', 'OFFSET_METADATA_TOO_LARGE', 'rejected'],
  ['range', 'ILLEGAL_GENERATION', 'rejected'],
])('with %s, a commit that overlaps a rebalance and gets %s is %s', (partitionAssignmentStrategy, name, status) =>
  play(async ({ warnings, sleep, consume, respond }) => {
    const consumer = consume({ partitionAssignmentStrategy, enableAutoCommit: false })
    await consumer.poll()
    respond(offsetCommitApi, () => {
      consumer.subscribe('t')
      return sleep(10).then(() => rejection(name))
    })
    expect(await Promise.allSettled([consumer.commit({ ...t0, offset: 1 })])).toMatchObject([{ status }])
    expect([consumer.groupMember.generationId, warnings]).toEqual([2, []])
  }),
)

it('does not take back an explicit commit ahead of its position', () =>
  play(async ({ stub, consume }) => {
    const consumer = consume({ defaultApiTimeoutMs: 0 })
    await consumer.poll()
    await consumer.commit({ ...t0, offset: 7 })
    await consumer.close()
    expect(Object.fromEntries(stub.committed)).toEqual({ '0 t': 7, '1 t': 0 })
  }))

it('asks broker 0 for offsets without refreshing the metadata, and refreshes it for an unknown topic', () =>
  play(async ({ stub, publish }) => {
    publish([{ name: 't', partitions: [{ leaderId: 0 }] }])
    const [refresh, connection] = [vi.spyOn(stub, 'refresh'), vi.spyOn(stub, 'connection')]
    const { signal } = new AbortController()
    await listOffsets(stub.cluster, [{ ...t0, timestamp: -1 }], { timeoutMs: 0, signal })
    expect([refresh.mock.calls, connection.mock.calls]).toEqual([[], [[0, 'control', { signal }]]])
    refresh.mockImplementation(() => stub.createTopic('u'))
    await listOffsets(stub.cluster, [{ topic: 'u', partition: 0, timestamp: -1 }], { timeoutMs: 0, signal })
    expect(refresh.mock.calls).toEqual([[{ topics: new Set(['u']), signal }]])
  }))

it.each([100, 6_000])('gives a postponed record back if a run fails after %i ms', (delayMs) =>
  play(async ({ stub, sleep, consume }) => {
    stub.createTopic('r')
    stub.append('r', 0, ['a'], { [failureHeaders.due]: String(stub.clock.now() + 5_000) })
    stub.append('t', 0, ['b'])
    const consumer = consume({ topics: ['r', 't'] })
    const onFailure = { retryTopics: [{ topic: 'r', delayMs: 5_000 }], deadLetterTopic: 'dead' }
    await expect(
      consumer.run({ onFailure, eachRecord: () => sleep(delayMs).then(() => Promise.reject(new Error('no'))) }),
    ).rejects.toMatchObject({ kind: 'invalid-state' })
    await sleep(600)
    expect((await consumer.poll()).map(({ value }) => value).sort()).toEqual(['a', 'b'])
  }),
)

it('stops the attempts of one partition when another has failed the run', () =>
  play(async ({ stub, sleep, consume }) => {
    for (const partition of [0, 1]) stub.append('t', partition, ['a'])
    const eachRecord = vi.fn(({ partition }) =>
      sleep(partition * 1_000).then(() => Promise.reject(new Error(`no ${partition}`))),
    )
    await expect(consume().run({ eachRecord, concurrency: 2, onFailure: { attempts: 2 } })).rejects.toThrow('no 0')
    expect(eachRecord).toHaveBeenCalledTimes(3)
  }))

it('takes a limited number of records while one key is slow, and handles none of them after a seek', () =>
  play(async ({ stub, warnings, sleep, consume, respond }) => {
    const builder = new RecordBatchBuilder({})
    for (let count = 0; count < 100; count += 1) builder.append(0, Uint8Array.of(1), null)
    stub.append('t', 0, Array(100).fill('a'))
    respond(fetchApi, { responses: [{ topic: 't', partitions: [{ records: builder.buildSync() }] }] })
    const eachRecord = vi.fn(() => sleep(100))
    const consumer = consume()
    const running = consumer.run({ by: 'key', concurrency: 2, eachRecord })
    await sleep(150)
    expect(await consumer.position(t0)).toBe(66)
    await consumer.seek(t0, 99)
    await sleep(1_000)
    await Promise.all([consumer.close(), running])
    expect([eachRecord.mock.calls.map(([{ offset }]) => offset), warnings]).toEqual([[0, 1, 99], []])
  }))

it.each(['run', 'loop'])('names the record and the code that block the event loop in a %s', (kind) =>
  play(async ({ stub, warnings, consume }) => {
    stub.append('t', 0, ['a'])
    const end = new AbortController()
    const consumer = consume({ signal: end.signal })
    const monotonicMs = stub.clock.monotonicMs.bind(stub.clock)
    const compute = () => {
      stub.clock.monotonicMs = () => monotonicMs() + 4_000
      end.abort()
    }
    if (kind === 'run') await consumer.run({ eachRecord: compute })
    else for await (const _ of consumer) compute()
    expect(warnings).toMatchObject([
      {
        ...t0,
        offset: 0,
        blockedMs: 4_000,
        code: expect.stringMatching(kind === 'run' ? /^compute$/ : /^at [^,]*consumer\.resources\.test/),
      },
    ])
  }),
)

it('warns of misspelled options', () =>
  play(async ({ warnings, consume }) => {
    const consumer = consume()
    await consumer.poll({ timeout: 1 })
    consumer.pause(undefined, { sticky: true })
    await consumer.close({ timeout: 1 })
    expect(warnings).toHaveLength(3)
  }))

// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import { fetchApi, listOffsetsApi, metadataApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { play, t0 } from '../testing/consumer-scene.ts'
import { PartitionReader } from './partition-reader.ts'

it('reports a forbidden topic once, and then follows a new subscription', () =>
  play(async ({ stub, consume, sent }) => {
    const consumer = consume({ topics: ['t', 'secret'] })
    await consumer.poll({ timeoutMs: 10 })
    const learn = (name) =>
      stub.metadataHolder.replace(
        stub.metadata.with(
          metadataApi.response.create({
            brokers: [{ nodeId: 1 }],
            topics: [{ name, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }],
          }),
          { isWhole: false },
        ),
      )
    learn('secret')
    await expect(consumer.poll()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
    learn('other')
    consumer.subscribe('t')
    expect([await consumer.poll(), sent('JoinGroup').length]).toEqual([[], 2])
  }))

it.each([
  ['position', offsetFetchApi, (one) => one.position(t0)],
  ['committed', offsetFetchApi, (one) => one.committed()],
  ['seek', listOffsetsApi, (one) => one.seek(t0, 'latest')],
  ['lag', listOffsetsApi, (one) => one.seek(t0, 0).then(() => one.lag())],
  ['commit', offsetCommitApi, (one) => one.seek(t0, 0).then(() => one.commit())],
])('limits %s by default.api.timeout.ms, unless that is 0', (name, api, call) =>
  play(async ({ stub, sleep, consume }) => {
    stub.answers.set(api.key, () => new Promise(() => undefined))
    const outcomes = [0, 1].map(async (defaultApiTimeoutMs) => {
      const consumer = consume({ topics: undefined, defaultApiTimeoutMs })
      await consumer.assign([t0])
      return Promise.race([call(consumer).catch(({ message }) => message), sleep(100)])
    })
    expect(await Promise.all(outcomes)).toEqual([
      undefined,
      `${name} did not complete within 1 ms (default.api.timeout.ms)`,
    ])
  }),
)

it('ends the search for a position with the error of the search, or when it is closed', () =>
  play(async ({ consume, respond }) => {
    const consumer = consume({ topics: undefined })
    await consumer.assign([t0])
    respond(offsetFetchApi, 'GROUP_AUTHORIZATION_FAILED', 'NOT_COORDINATOR')
    await expect(consumer.position(t0)).rejects.toMatchObject({ errorName: 'GROUP_AUTHORIZATION_FAILED' })
    await expect(Promise.all([consumer.position(t0), consumer.close()])).rejects.toMatchObject({ kind: 'closed' })
  }))

it('commits after a record, at a plain offset, and at the offset of a copy that was already advanced', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['a', 'b', 'c'])
    const consumer = consume()
    const [first] = await consumer.poll()
    const given = [
      first,
      { ...t0, offset: 0 },
      { ...first, offset: 1 },
      { ...first, value: 'x', offset: 1 },
      { ...first, value: 'x', offset: 3 },
    ]
    expect(consumer.resolveOffsets(given).map(({ offset }) => offset)).toEqual([1, 0, 1, 2, 3])
  }))

it('stops fetching when its buffer is exactly full', () =>
  play(async ({ stub, sleep, consume, sent }) => {
    const added = vi.spyOn(stub.metrics, 'addConsumer')
    stub.append('t', 0, ['a', 'b'])
    await consume({ fetchMaxBytes: 77 }).poll({ recordsMax: 1 })
    await sleep(1_000)
    expect([added.mock.calls[0][0].byteCount, sent('Fetch').length]).toEqual([77, 1])
  }))

it('adds origins and transaction markers to the records of read only if it is asked to', () =>
  play(async ({ stub }) => {
    const builder = new RecordBatchBuilder({ partitionLeaderEpoch: 3 })
    builder.append(7, null, null)
    const marker = endTransactionBatch({
      result: 'COMMIT',
      baseOffset: 1,
      producerId: 9,
      producerEpoch: 2,
      coordinatorEpoch: 0,
      partitionLeaderEpoch: 3,
      timestampMs: 0,
    })
    const marks = { logStartOffset: 0, lastStableOffset: 2, highWatermark: 5 }
    stub.answers.set(fetchApi.key, () => ({ responses: [{ partitions: [{ ...marks, records }] }] }))
    const records = Buffer.concat([builder.buildSync(), marker])
    const router = {
      metadata: stub.metadataHolder,
      leaderOf: () => stub.connection(),
      retrying: (attempt) => attempt(),
    }
    const read = async (options) =>
      (await new PartitionReader(router, { ...t0, from: 0, until: 2, ...options }).batches().next()).value
    expect([await read({}), await read({ from: 1 })]).toStrictEqual([
      [{ ...t0, offset: 0, timestampMs: 7, timestampType: 'create', key: null, value: null, headers: [] }],
      undefined,
    ])
    expect(await read({ from: 1, includeOrigin: true, includeControl: true })).toMatchObject([
      { isControl: true, origin: { ...marks, leaderEpoch: 3, producerId: 9, producerEpoch: 2, isTransactional: true } },
    ])
  }))

it('starts at the end by default, and looks up the topics of a new subscription', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['a'])
    const consumer = consume({ autoOffsetReset: undefined })
    expect([await consumer.poll(), await consumer.position(t0)]).toEqual([[], 1])
    const refresh = vi.spyOn(stub, 'refresh')
    consumer.subscribe('new')
    expect(refresh).toHaveBeenCalledWith({ topics: ['new'], allowAutoTopicCreation: true })
  }))

it('waits a second for the records of a poll when it is closed, and then for a slow commit', () =>
  play(async ({ world, stub, sleep, consume, respond }) => {
    stub.append('t', 0, ['a'])
    const consumer = consume()
    await consumer.poll()
    respond(offsetCommitApi, () => sleep(5_000).then(() => ({})))
    await consumer.close()
    expect(Math.round(world.nowMs)).toBe(6_000)
  }))

it('commits its position again after an explicit commit of an earlier offset', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['a', 'b'])
    const consumer = consume()
    for (const _ of [1, 2]) await consumer.poll()
    await consumer.commit({ ...t0, offset: 1 })
    await consumer.commit()
    expect(stub.committed.get('0 t')).toBe(2)
  }))

it('looks up the position of a partition that is revoked before its first fetch', () =>
  play(async ({ stub, consume }) => {
    stub.committed.set('0 t', 2)
    const positions = []
    const consumer = consume({
      topics: undefined,
      onRevoked: async () => positions.push(await consumer.position(t0)),
    })
    await consumer.assign([t0])
    await consumer.assign([])
    expect(positions).toEqual([2])
  }))

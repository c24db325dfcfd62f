// @ts-nocheck

import { fetchApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { PartitionReader } from './partition-reader.ts'

async function read({ stub }, options) {
  const router = { metadata: stub.metadataHolder, leaderOf: () => stub.connection(), retrying: (attempt) => attempt() }
  const offsets = []
  for await (const { offset } of new PartitionReader(router, { ...t0, until: 'end', ...options })) offsets.push(offset)
  return offsets
}

it.each([
  [{ from: 1, until: 2 }, [1]],
  [{ from: 'earliest' }, [0, 1, 2]],
  [{ from: 'latest' }, []],
  [{ from: { timestampMs: 2 ** 42 } }, []],
  [{ from: 0, signal: AbortSignal.abort() }, []],
])('reads %j', (options, offsets) =>
  play(async (scene) => {
    const { stub } = scene
    stub.append('t', 0, ['a', 'b', 'c'])
    expect(await read(scene, options)).toEqual(offsets)
  }),
)

it.each(['1', 1n, 'end', { timestamp: 5 }])('rejects the start %o', (from) =>
  play(async (scene) => {
    await expect(read(scene, { from })).rejects.toMatchObject({ kind: 'invalid-argument' })
  }),
)

it.each([
  [{}, 0, 500, 1_048_576],
  [{ isolation: 'read-committed', maxWaitMs: 7, maxBytes: 99 }, 1, 7, 99],
])('sends the options %j', (options, isolationLevel, maxWaitMs, maxBytes) =>
  play(async (scene) => {
    const { stub } = scene
    stub.append('t', 1, ['a'])
    await read(scene, { ...t1, from: 0, ...options })
    expect(stub.asked.map(({ request }) => request)).toMatchObject([
      { replicaId: -1, isolationLevel },
      {
        replicaId: -1,
        isolationLevel,
        maxWaitMs,
        maxBytes,
        minBytes: 1,
        topics: [{ topicId: stub.metadata.topic('t').id, partitions: [{ partition: 1, partitionMaxBytes: maxBytes }] }],
      },
    ])
  }),
)

it.each([
  ['OFFSET_OUT_OF_RANGE', 'OFFSET_OUT_OF_RANGE'],
  ['TOPIC_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'],
  ['UNKNOWN_SERVER_ERROR', {}],
])('fails with %s', (errorName, response) =>
  play(async (scene) => {
    const { respond } = scene
    respond(fetchApi, response)
    await expect(read(scene, { from: 0, until: 1 })).rejects.toMatchObject({ errorName })
  }),
)

it('does not start again if its offset is deleted after the first records', () =>
  play(async (scene) => {
    const { stub, sleep, respond } = scene
    stub.append('t', 0, ['a'])
    const reading = read(scene, { from: 'earliest', until: 2 })
    await sleep(10)
    respond(fetchApi, 'OFFSET_OUT_OF_RANGE')
    await expect(reading).rejects.toMatchObject({ errorName: 'OFFSET_OUT_OF_RANGE' })
  }))

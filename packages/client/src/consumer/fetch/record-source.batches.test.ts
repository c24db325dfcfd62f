// @ts-nocheck

import { gunzipSync } from 'node:zlib'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { bytes } from '../../serde/bytes.ts'
import { t0, t1 } from '../../testing/consumer-scene.ts'
import { RecordDecoder } from '../records/record-decoder.ts'
import { AbortedTransactions } from './aborted-transactions.ts'
import { AssignedPartition } from './assigned-partition.ts'
import { FetchSession } from './fetch-session.ts'
import { endOfBatches, FetchedChunk } from './fetched-chunk.ts'
import { RecordSource } from './record-source.ts'

function batchOf(baseOffset, options = {}, value = Buffer.from('a')) {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 3, ...options })
  builder.append(7, null, value)
  return builder.build()
}
const inTransaction = { isTransactional: true, producerId: 9, producerEpoch: 0, baseSequence: 0 }
const markerOf = (baseOffset, result) =>
  endTransactionBatch({
    result,
    baseOffset,
    producerId: 9,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    partitionLeaderEpoch: 3,
    timestampMs: 0,
  })
const later = { deserialize: async (value) => value }
function setUp(chunks, { value = bytes(), offset = 0, ...options } = {}) {
  const partition = new AssignedPartition('t', 0)
  partition.moveTo(offset)
  const [onRoom, release] = [vi.fn(), vi.fn()]
  for (const chunk of chunks)
    partition.buffer.add(new FetchedChunk(Buffer.concat(chunk), { ...t0, offset, memory: { release }, ...options }))
  const source = new RecordSource({
    decoderOf: () => new RecordDecoder('t', { key: bytes(), value, undecodable: 'stop' }),
    turnRecords: 9,
    onRoom,
  })
  source.add(partition)
  return { source, partition, onRoom, release }
}

it.each([
  ['takeRecord', bytes()],
  ['takeRecord', later],
  ['takeBatch', bytes()],
  ['takeBatch', later],
])(
  '%s skips consumed batches, aborted records and markers, and keeps the epoch of its position (%#)',
  async (take, value) => {
    const chunks = [
      [await batchOf(0)],
      [await batchOf(1, inTransaction), markerOf(2, 'ABORT')],
      [await batchOf(3, inTransaction)],
      [markerOf(4, 'COMMIT')],
    ]
    const { source, partition, onRoom } = setUp(chunks, {
      value,
      offset: 1,
      aborted: new AbortedTransactions([{ producerId: 9, firstOffset: 1 }]),
    })
    expect([await source[take](), partition]).toMatchObject([
      { offset: 3, bytes: undefined },
      { position: { offset: 4, leaderEpoch: 3 } },
    ])
    expect([
      await source[take](),
      partition.position.offset,
      partition.buffer.sizeBytes,
      source.recordCount,
      onRoom.mock.calls.length,
    ]).toEqual([undefined, 5, 0, 1, 4])
  },
)

it.each(['takeRecord', 'takeBatch'])(
  '%s delivers nothing else while it decodes, and nothing of a partition that begins to leave',
  async (take) => {
    const { source, partition } = setUp([[await batchOf(0), await batchOf(1)]], { value: later })
    const taking = source[take]()
    expect(source[take]()).toBeUndefined()
    partition.advance('leaving')
    expect([await taking, partition]).toMatchObject([
      undefined,
      { position: { offset: 0 }, buffer: { fetchOffset: 0, chunks: [], sizeBytes: 0, reading: undefined } },
    ])
  },
)

it.each(['paused', 'leaving', 'busy'])('delivers nothing while the partition is %s', async (reason) => {
  const { source, partition } = setUp([[await batchOf(0)]])
  if (reason === 'leaving') partition.advance(reason)
  else partition.setHold(reason, true)
  expect(source.takeRecord()).toBeUndefined()
})

it('returns memory once, and never if a single record still refers to it', async () => {
  const { source, release } = setUp([[await batchOf(0), await batchOf(1)], [await batchOf(2)]])
  source.takeRecord()
  source.takeBatch().item.release()
  expect(release).not.toHaveBeenCalled()
  const { item } = source.takeBatch()
  item.release()
  item.release()
  expect(release).toHaveBeenCalledOnce()
})

it('splits a response that inflates to more than 16 MB', async () => {
  const codecs = { decompress: async () => new Uint8Array(8 * 2 ** 20) }
  const { source, release } = setUp(
    [await Promise.all([0, 1, 2, 3].map((offset) => batchOf(offset, { compression: 'gzip' })))],
    { codecs },
  )
  const { item } = await source.takeBatch()
  item.release()
  expect([item.nextOffset, (await source.takeBatch()).item.nextOffset, release.mock.calls]).toEqual([3, 4, []])
})

it("gives compressed records the broker's append time", async () => {
  const batch = await batchOf(0, { compression: 'gzip' })
  batch[22] |= 8
  batch[42] = 99
  const { source } = setUp([[batch]], { codecs: { decompress: async (_, compressed) => gunzipSync(compressed) } })
  expect((await source.takeRecord()).item).toMatchObject({ timestampType: 'append', timestampMs: 99 })
})

it.each([
  [61, 70],
  [8, 12],
])('names the offset of a batch whose bytes %i to %i are damaged, and fetches it again', async (start, end) => {
  const damaged = (await batchOf(1, { compression: 'gzip' })).fill(0, start, end)
  const { source, partition, onRoom } = setUp([[await batchOf(0), damaged]])
  source.takeRecord()
  await expect(async () => source.takeRecord()).rejects.toMatchObject({
    errorName: 'CORRUPT_MESSAGE',
    message: expect.stringContaining('t-0 at offset 1'),
    cause: expect.any(Error),
  })
  expect([partition, onRoom.mock.calls, endOfBatches(damaged)]).toMatchObject([
    { buffer: { fetchOffset: 1, fetchedEpoch: 3, chunks: [] } },
    [[]],
    start === 8 ? { offset: -1, leaderEpoch: -1 } : { offset: 2 },
  ])
})

it.each(['fetchOffset', 'currentLeaderEpoch', 'lastFetchedEpoch', 'partitionMaxBytes'])(
  'sends a partition of a fetch session again if its %s changes',
  (field) => {
    const session = new FetchSession()
    session.next([t0, t1])
    session.accept(7)
    expect(session.next([{ ...t0, [field]: 1 }])).toMatchObject({
      topics: [{ partitions: [{ [field]: 1 }] }],
      forgottenTopicsData: [{ partitions: [1] }],
    })
    session.accept(8)
    expect(session.next([]).sessionEpoch).toBe(1)
    session.accept(0)
    expect(session.next([]).sessionEpoch).toBe(0)
  },
)

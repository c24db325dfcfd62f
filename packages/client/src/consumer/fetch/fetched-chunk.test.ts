// @ts-nocheck
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { AbortedTransactions } from './aborted-transactions.ts'
import { endOfBatches, FetchedChunk } from './fetched-chunk.ts'

const batch = (baseOffset, values, options = {}) => {
  const builder = new RecordBatchBuilder({ baseOffset, ...options })
  for (const value of values) builder.append(1, null, Buffer.from(value))
  return builder.buildSync()
}
const chunkOf = (batches, options = {}) =>
  new FetchedChunk(new Uint8Array(Buffer.concat(batches)), {
    topic: 't',
    partition: 3,
    offset: 0,
    aborted: undefined,
    isCrcChecked: true,
    ...options,
  })
const readAll = async (chunk) => {
  const read = []
  for (let open = await chunk.open(); open !== undefined; open = await chunk.open()) {
    for (const { offset, value } of open.read()) read.push(`${offset} ${Buffer.from(value)}`)
  }
  return read
}

it.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'])('reads batches of codec %s, more than once', async (compression) => {
  const chunk = chunkOf([batch(5, ['a', 'b'], { compression: 'none' }), await compressed(7, ['c', 'd'], compression)])
  const [first, second] = [await chunk.open(), await chunk.open()]
  for (let times = 0; times < 2; times += 1) {
    expect([...first.read(), ...second.read()].map(({ offset }) => offset)).toEqual([5, 6, 7, 8])
  }
  expect([await chunk.open(), chunk.nextOffset]).toEqual([undefined, 9])
})

const compressed = async (baseOffset, values, compression) => {
  const builder = new RecordBatchBuilder({ baseOffset, compression })
  for (const value of values) builder.append(1, null, Buffer.from(value))
  return builder.build()
}

it('skips aborted records and markers, and advances past them', async () => {
  const writer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const end = { ...writer, result: 'ABORT', coordinatorEpoch: 0, partitionLeaderEpoch: 0, timestampMs: 0 }
  const batches = [batch(0, ['a']), batch(1, ['b'], writer), endTransactionBatch({ ...end, baseOffset: 2 })]
  const committed = chunkOf(batches, { aborted: new AbortedTransactions([{ producerId: 7, firstOffset: 1 }]) })
  expect([await readAll(committed), committed.nextOffset]).toEqual([['0 a'], 3])
  expect(await readAll(chunkOf(batches))).toEqual(['0 a', '1 b'])
})

it('reports the partition and offset of a corrupt batch', async () => {
  const damaged = batch(5, ['b'])
  damaged[damaged.length - 2] ^= 1
  const chunk = chunkOf([batch(4, ['a']), damaged])
  await chunk.open()
  expect(() => chunk.open()).toThrow('t-3 at offset 5: the checksum is wrong')
  expect(await readAll(chunkOf([damaged], { isCrcChecked: false }))).toHaveLength(1)
})

it('ends before a partial or corrupt batch', () => {
  const whole = batch(4, ['a', 'b'])
  expect(endOfBatches(new Uint8Array(Buffer.concat([whole, whole.subarray(0, 30)])))).toMatchObject({ offset: 6 })
  expect(endOfBatches(new Uint8Array(Buffer.concat([whole, Buffer.alloc(30)])))).toMatchObject({ offset: 6 })
  expect(endOfBatches(new Uint8Array(30).fill(1))).toBeUndefined()
})

import { MemoryPool, SharedMemory, TransientError } from '@ottla/platform'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { bytes } from '../../serde/index.ts'
import type { ConsumedBatch } from '../records/consumed-batch.ts'
import { RecordDecoder } from '../records/record-decoder.ts'
import { AssignedPartition } from './assigned-partition.ts'
import { FetchedChunk } from './fetched-chunk.ts'
import { RecordSource, type Taken } from './record-source.ts'

const ANSWER_BYTES = 65_536

/** Sets up two partitions whose records share one pooled response buffer. */
function answered() {
  const pool = new MemoryPool(1_000_000)
  const answer = pool.take(ANSWER_BYTES)
  const memory = new SharedMemory(pool, answer, 0)
  const decoder = new RecordDecoder('t', { key: bytes(), value: bytes(), undecodable: 'stop' })
  const source = new RecordSource({ decoderOf: () => decoder, turnRecords: 500, onRoom: () => undefined })
  for (const partition of [0, 1]) {
    const builder = new RecordBatchBuilder()
    for (const text of ['a', 'b']) builder.append(1, null, Buffer.from(text))
    const records = builder.buildSync()
    answer.set(records, partition * 1_000)
    const assigned = new AssignedPartition('t', partition)
    assigned.moveTo(0)
    const place = answer.subarray(partition * 1_000, partition * 1_000 + records.length)
    const options = { topic: 't', partition, offset: 0, aborted: undefined, isCrcChecked: true }
    assigned.buffer.add(new FetchedChunk(place, { ...options, memory: memory.share() }))
    source.add(assigned)
  }
  const nextBatch = () => (source.takeBatch() as Taken<ConsumedBatch>).item
  return { pool, source, nextBatch }
}

it('returns a response buffer to the pool after all its batches are released', () => {
  const { pool, nextBatch } = answered()
  const [first, second] = [nextBatch(), nextBatch()]
  expect([first, second].map(({ recordCount }) => recordCount)).toEqual([2, 2])
  first.release()
  first.release()
  expect(pool.freeBytes).toBe(0)
  expect(() => first.records).toThrow('the batch of t-0 at offset 0 was released')
  expect(second.records.map(({ value }) => Buffer.from(value!).toString())).toEqual(['a', 'b'])
  second[Symbol.dispose]()
  expect(pool.freeBytes).toBe(ANSWER_BYTES)
})

it('throws if a batch is released during iteration', () => {
  const batch = answered().nextBatch()
  const readOn = () => {
    for (const _record of batch) batch.release()
  }
  expect(readOn).toThrow('the batch of t-0 at offset 0 was released')
})

it('does not reuse a buffer from which a single record was delivered', () => {
  const { pool, source, nextBatch } = answered()
  const { item } = source.takeRecord() as Taken<{ value: Uint8Array }>
  for (const batch of [nextBatch(), nextBatch()]) batch.release()
  expect(pool.freeBytes).toBe(0)
  expect(Buffer.from(item.value).toString()).toBe('a')
})

it('handles an undecodable record once if its batch is retried, and again after a seek', async () => {
  let isDown = true
  const deserialize = (data: Uint8Array) => {
    const value = Buffer.from(data).toString()
    if (value === 'bad') throw new Error('malformed')
    if (isDown) throw new TransientError('the registry is down')
    return value
  }
  const deadLetters: number[] = []
  const undecodable = ({ offset }: { offset: number }) => void deadLetters.push(offset)
  const decoder = new RecordDecoder('t', { key: bytes(), value: { deserialize }, undecodable })
  const ignore = () => undefined
  const source = new RecordSource({ decoderOf: () => decoder, turnRecords: 500, onRoom: ignore, onUnavailable: ignore })
  const assigned = new AssignedPartition('t', 0)
  assigned.moveTo(0)
  source.add(assigned)
  const fetchAndTake = async () => {
    const builder = new RecordBatchBuilder()
    for (const value of ['bad', 'good']) builder.append(1, null, Buffer.from(value))
    const options = { topic: 't', partition: 0, offset: 0, aborted: undefined, isCrcChecked: true }
    assigned.buffer.add(new FetchedChunk(builder.buildSync(), options))
    return (await source.takeBatch())?.item.records.map(({ value }) => value)
  }
  expect(await fetchAndTake()).toBeUndefined()
  isDown = false
  expect(await fetchAndTake()).toEqual(['good'])
  expect(deadLetters).toEqual([0])
  assigned.moveTo(0)
  await fetchAndTake()
  expect(deadLetters).toEqual([0, 0])
})

// @ts-nocheck

import { expect, it, vi } from 'vitest'
import { json, string } from '../../serde/text.ts'
import { topic } from '../../serde/topic.ts'
import { play, t0 } from '../../testing/consumer-scene.ts'
import { failureHeaders } from './dead-letters.ts'
import { RecordDecoder } from './record-decoder.ts'
import { headersAsStrings, keyAsString } from './record-strings.ts'

const text = (bytes) => Buffer.from(bytes).toString()
const slow = (sleep) => ({ deserialize: (bytes) => sleep(100).then(() => JSON.parse(text(bytes))) })
const readers = {
  records: (consumer) => consumer[Symbol.asyncIterator](),
  batches: (consumer) => consumer.batches()[Symbol.asyncIterator](),
}
const firstValue = ({ value }) => (value.records?.[0] ?? value).value

it.each(Object.keys(readers))('discards %s that a seek has overtaken while they were decoded', (kind) =>
  play(async ({ stub, sleep, consume }) => {
    stub.append('t', 0, ['1', '2', '3'])
    const consumer = consume({ value: slow(sleep) })
    const reading = readers[kind](consumer).next()
    await sleep(50)
    await consumer.seek(t0, 2)
    expect(firstValue(await reading)).toBe(3)
  }),
)

it.each(Object.keys(readers))('keeps %s that were paused while they were decoded', (kind) =>
  play(async ({ stub, sleep, consume }) => {
    stub.append('t', 0, ['1', '2'])
    const consumer = consume({ value: slow(sleep) })
    const reading = readers[kind](consumer).next()
    await sleep(50)
    consumer.pause([t0])
    expect(await Promise.race([reading, sleep(1_000)])).toBeUndefined()
    consumer.resume()
    expect(firstValue(await reading)).toBe(1)
  }),
)

it('keeps a header that the application adds to one record out of the others', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['1', '2'])
    const [failed, next] = await consume().poll({ timeoutMs: 1_000 })
    failed.headers.push({ key: 'error', value: Buffer.from('card declined') })
    expect(next.headers).toEqual([])
  }))

it('passes an undecodable record to the handler again after a seek back', () =>
  play(async ({ stub, sleep, consume }) => {
    stub.append('t', 0, ['{', '2'])
    const undecodable = vi.fn()
    const consumer = consume({ value: slow(sleep), undecodable })
    const reader = readers.batches(consumer)
    const reading = reader.next()
    await sleep(150)
    await consumer.seek(t0, 0)
    expect(firstValue(await reading)).toBe(2)
    expect(undecodable.mock.calls).toMatchObject(
      Array(2).fill([
        { ...t0, offset: 0 },
        { name: 'DeserializationError', kind: 'deserialization', ...t0, offset: 0, cause: expect.any(SyntaxError) },
      ]),
    )
  }))

it('reads a batch from the middle, skips undecodable records, and rejects its use after release', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['1', '{', '3'], { h: 'v' })
    stub.append('t', 0, ['4'])
    stub.committed.set('0 t', 1)
    const { value: batch } = await readers.batches(consume({ value: json(), undecodable: 'skip' })).next()
    expect(batch).toMatchObject({ ...t0, firstOffset: 1, nextOffset: 4, highWatermark: 4, recordCount: 3 })
    expect([...batch[Symbol.iterator]()].map(({ value }) => value)).toEqual([3, 4])
    expect([...batch.headers()].map((headers) => headersAsStrings({ headers }))).toEqual([{ h: 'v' }, { h: 'v' }, {}])
    batch[Symbol.dispose]()
    expect(() => batch.records).toThrow(expect.objectContaining({ kind: 'invalid-state' }))
  }))

it('awaits a key, tells each deserializer its part, and reports a failure that is no Error', async () => {
  const cursor = { offset: 3, timestamp: 5, headers: [], key: Buffer.from('k'), value: Buffer.from('v') }
  const key = { deserialize: async (_, context) => context }
  const decode = (deserialize) =>
    new RecordDecoder('t', { key, value: { deserialize }, undecodable: 'stop' }).decode(cursor, t0)
  expect(await decode((_, context) => context)).toMatchObject({
    key: { topic: 't', part: 'key' },
    value: { topic: 't', part: 'value' },
  })
  await expect(decode(() => Promise.reject('odd'))).rejects.toThrow('t-0 at offset 3 cannot be deserialized: odd')
  await expect(
    decode(() => {
      throw new Error('bad')
    }),
  ).rejects.toThrow('deserialized: bad')
  expect(new RecordDecoder('t', { key, value: string(), undecodable: 'stop' }).isImmediate).toBe(false)
})

it('trusts the header with the original topic only in a retry topic', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, ['1'], { [failureHeaders.topic]: 'u' })
    const consumer = consume({ topics: ['t', topic('u', { key: string(), value: json() })] })
    expect(await consumer.poll()).toMatchObject([{ value: '1' }])
  }))

it('converts keys to strings without losing a byte order mark', () => {
  expect([null, 'k', Buffer.from('\ufeffk')].map((key) => keyAsString({ key }))).toEqual([null, 'k', '\ufeffk'])
})

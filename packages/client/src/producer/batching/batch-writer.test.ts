import { BatchView } from '@ottla/protocol/record'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { BatchWriter, batchBytesFor, stampBatch } from './batch-writer.ts'

const field = fc.option(fc.oneof(fc.string({ unit: 'binary', maxLength: 60 }), fc.uint8Array({ maxLength: 60 })))
const header = fc.record({
  key: fc.string({ unit: 'binary', maxLength: 9 }),
  value: fc.option(fc.uint8Array({ maxLength: 9 })),
})
const record = fc.record({
  timestampMs: fc.integer({ min: 0, max: 2 ** 50 }),
  key: field,
  value: field,
  headers: fc.option(fc.array(header, { minLength: 1, maxLength: 3 })),
})
const bytesOf = (given: string | Uint8Array | null) => (given === null ? null : Buffer.from(given as string))

it('writes records that decode unchanged, with strings as UTF-8, into a buffer of the estimated size', async () => {
  await fc.assert(
    fc.property(fc.array(record, { minLength: 1, maxLength: 20 }), (records) => {
      const size = records.reduce((sum, { key, value, headers }) => sum + batchBytesFor(key, value, headers), 0)
      const writer = new BatchWriter(Buffer.alloc(size))
      for (const { timestampMs, key, value, headers } of records) {
        expect(writer.append(timestampMs, key, value, headers)).toBe(true)
      }
      const bytes = writer.finish()
      stampBatch(bytes, { producerId: 7, producerEpoch: 1, baseSequence: 9, isTransactional: true })
      const view = new BatchView(bytes)
      expect(view.isCrcValid()).toBe(true)
      expect(view).toMatchObject({ producerId: 7, producerEpoch: 1, baseSequence: 9, isTransactional: true })
      const read = [...view.records()]
      expect(read).toHaveLength(records.length)
      for (const [index, { timestampMs, key, value, headers }] of records.entries()) {
        expect(read[index]!.timestamp).toBe(timestampMs)
        expect(read[index]!.key && Buffer.from(read[index]!.key!)).toEqual(bytesOf(key))
        expect(read[index]!.value && Buffer.from(read[index]!.value!)).toEqual(bytesOf(value))
        expect(read[index]!.headers).toHaveLength(headers?.length ?? 0)
      }
    }),
    { seed: 5, numRuns: 200 },
  )
})

it('leaves a batch unchanged if a record does not fit', () => {
  const writer = new BatchWriter(Buffer.alloc(200))
  expect(writer.append(1, 'a', 'b', null)).toBe(true)
  const { position } = writer
  expect(writer.append(1, null, 'é'.repeat(60), null)).toBe(false)
  expect(writer).toMatchObject({ position, recordCount: 1 })
})

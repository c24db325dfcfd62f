import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { BatchView } from './batch.ts'
import { writeInt32 } from './fixed-int.ts'
import { PartedRecords } from './parted-records.ts'
import { RecordBatchBuilder } from './record-batch-builder.ts'

/** The record fields that must be equal whether a batch is read at once or in parts. */
interface Seen {
  readonly offset: number
  readonly high: number
  readonly low: number
  readonly hasKey: boolean
}

function seenInParts(batch: BatchView, cuts: readonly number[]): Seen[] {
  const records = new PartedRecords(batch.recordContext())
  const bytes = batch.recordsBytes
  const seen: Seen[] = []
  const ends = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b)
  let start = 0
  for (const end of [...ends, bytes.length]) {
    // Each part becomes invalid when the next one arrives.
    const part = bytes.slice(start, end)
    for (const cursor of records.add(part)) {
      while (cursor.moveNext()) {
        seen.push({
          offset: cursor.offset,
          high: cursor.timestampHigh,
          low: cursor.timestampLow,
          hasKey: cursor.keySize >= 0,
        })
      }
    }
    part.fill(0xff)
    start = end
  }
  records.end()
  expect(records.sizeBytes).toBe(bytes.length)
  return seen
}

const record = fc.record({
  timestamp: fc.oneof(fc.constant(1_700_000_000_000), fc.maxSafeInteger()),
  key: fc.option(fc.uint8Array({ maxLength: 200 })),
  value: fc.option(fc.uint8Array({ maxLength: 300 })),
  headers: fc.array(
    fc.record({ key: fc.string({ maxLength: 5 }), value: fc.option(fc.uint8Array({ maxLength: 90 })) }),
    {
      maxLength: 3,
    },
  ),
})

test('yields every record wherever the parts are split', async () => {
  await fc.assert(
    fc.property(fc.array(record, { minLength: 1, maxLength: 12 }), fc.array(fc.nat()), (records, cuts) => {
      const builder = new RecordBatchBuilder({ baseOffset: 7 })
      for (const { timestamp, key, value, headers } of records) builder.append(timestamp, key, value, headers)
      const batch = new BatchView(builder.buildSync())
      const whole = [...seenInParts(batch, [])]
      expect(whole.map(({ offset, hasKey }) => [offset, hasKey])).toEqual(
        records.map(({ key }, index) => [7 + index, key !== null]),
      )
      expect(seenInParts(batch, cuts)).toEqual(whole)
    }),
    { seed: 11, numRuns: 200 },
  )
})

describe('malformed records', () => {
  const batchOf = (change: (batch: BatchView) => void) => {
    const builder = new RecordBatchBuilder()
    for (let index = 0; index < 3; index += 1)
      builder.append(index, new Uint8Array(5), new Uint8Array(40), [{ key: 'h', value: null }])
    const batch = new BatchView(builder.buildSync())
    change(batch)
    return batch
  }
  const countOf = (count: number) => batchOf((batch) => writeInt32(batch.bytes, 57, count))

  test.each([
    ['more than counted', countOf(2), 'trailing-bytes'],
    ['fewer than counted', countOf(4), 'count-mismatch'],
    ['a key that is longer than its record', batchOf(({ bytes }) => bytes.set([0x7e], 65)), 'bad-record'],
    ['a length that never ends', batchOf(({ bytes }) => bytes.fill(0xff, 61, 70)), 'bad-varint'],
    ['a length of nothing', batchOf(({ bytes }) => bytes.set([0], 61)), 'trailing-bytes'],
    ['a negative length', batchOf(({ bytes }) => bytes.set([1], 61)), 'bad-record'],
  ])('%s', (_, batch, kind) => {
    const kindAt = (cuts: number[]) => {
      try {
        seenInParts(batch, cuts)
      } catch (error) {
        return (error as { kind?: string }).kind
      }
      return 'none'
    }
    const size = batch.recordsBytes.length
    expect(kindAt([])).toBe(kind)
    for (let cut = 1; cut < size; cut += 1) expect(kindAt([cut])).not.toBe('none')
    expect(kindAt(Array.from({ length: size }, (_, index) => index))).not.toBe('none')
  })

  test('input that ends inside a record', () => {
    const records = new PartedRecords(batchOf(() => {}).recordContext())
    records.add(batchOf(() => {}).recordsBytes.subarray(0, 70))
    expect(() => records.end()).toThrow('ends too early')
  })
})

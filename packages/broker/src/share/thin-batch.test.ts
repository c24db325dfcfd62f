import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { thinBatch } from './thin-batch.ts'

function batch(): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset: 1_000 })
  for (let index = 0; index < 100; index += 1) {
    builder.append(5_000 + index, null, Buffer.alloc(100, index), [{ key: 'h', value: Buffer.from([index]) }])
  }
  return builder.buildSync()
}

const runs = [
  { first: 1_000, last: 1_000 },
  { first: 1_041, last: 1_042 },
  { first: 1_099, last: 1_099 },
]

describe('thinBatch', () => {
  it('keeps the wanted records unchanged in a valid batch, without modifying the original', () => {
    const whole = batch()
    const thin = new BatchView(thinBatch(whole, runs))
    const all = [...new BatchView(whole).records()]
    expect([...thin.records()]).toEqual([0, 41, 42, 99].map((index) => all[index]))
    expect([thin.isCrcValid(), thin.sizeBytes, thin.lastOffset]).toEqual([true, thin.bytes.length, 1_099])
    expect(whole).toEqual(batch())
  })

  it('does not give a corrupt batch a new checksum', () => {
    const damaged = batch()
    damaged[100]! ^= 1
    expect(thinBatch(damaged, runs)).toBe(damaged)
  })
})

import { expect, it } from 'vitest'
import { findStringReader, string } from './text.ts'

const PIECES = [
  '61',
  '00',
  'c3a9',
  'e282ac',
  'f09f9880',
  'efbbbf',
  'efbfbd',
  'ff',
  'c3',
  'e282',
  'eda080',
  'c080',
  'f490',
]

it('reads a range of a batch as it reads a view, also with damaged UTF-8 and a byte order mark', () => {
  const serde = string()
  const read = findStringReader(serde)!
  let fastCount = 0
  for (const padding of ['', '78'.repeat(20)])
    for (const first of PIECES)
      for (const second of PIECES) {
        const batch = new Uint8Array(Buffer.from(`c3${first}${padding}${second}a9`, 'hex'))
        const fast = read(batch, 1, batch.length - 1)
        if (fast === undefined) continue
        expect(fast).toBe(serde.deserialize(batch.subarray(1, -1), { topic: 't', part: 'value' }, []))
        fastCount++
      }
  expect(fastCount).toBeGreaterThan(100)
})

it('leaves a copy with its own deserialize alone', () => {
  expect(findStringReader({ ...string(), deserialize: () => 'own' })).toBeUndefined()
})

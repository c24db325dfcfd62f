import { expect, it } from 'vitest'
import { legacyHash } from './legacy-hash.ts'

// The expected values come from the LegacyPartitioner of KafkaJS 2.2.4.
it.each([
  ['', 275646684],
  ['a', -809885833],
  ['key-1', 461895951],
  ['order-4711', -918796317],
  ['ünïcödé', 1346726283],
])('hashes %j as KafkaJS 1 did', (key, hash) => {
  expect(legacyHash(Buffer.from(key))).toBe(hash)
})

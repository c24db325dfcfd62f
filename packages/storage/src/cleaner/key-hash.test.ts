import { describe, expect, test } from 'vitest'
import { hashKey } from './key-hash.ts'

const encoder = new TextEncoder()

function hexOf(text: string): string {
  const out = new Int32Array(6)
  // Use a non-zero start position, because keys can be anywhere in a batch.
  const bytes = encoder.encode(`__${text}__`)
  hashKey(bytes, 2, bytes.length - 2, out, 2)
  expect([...out.subarray(0, 2)]).toEqual([0, 0])
  return [...out.subarray(2)].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
}

describe('the hash of a key', () => {
  // The expected values come from the reference MurmurHash3_x86_128 with seed 0.
  test.each([
    ['', '00000000000000000000000000000000'],
    ['The quick brown fox jumps over the lazy dog', '2f1583c3ecee2c675d7bf66ce5e91d2c'],
  ])('of %j matches MurmurHash3', (text, hash) => {
    expect(hexOf(text)).toBe(hash)
  })

  test('depends on every byte, for every key length', () => {
    const seen = new Set<string>()
    for (let length = 1; length < 40; length += 1) {
      for (let index = 0; index < length; index += 1) {
        seen.add(hexOf(`${'a'.repeat(index)}b${'a'.repeat(length - index - 1)}`))
      }
    }
    expect(seen.size).toBe((39 * 40) / 2)
  })
})

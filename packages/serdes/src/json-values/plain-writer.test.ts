import { expect, it } from 'vitest'
import { writePlainJson } from './plain-writer.ts'

it('writes the bytes of JSON.stringify, and returns their size if the buffer is too small', () => {
  const value = {
    'n"é': [0, -0, -17, 99.95, 1e21, 1e-7, 2 ** 53, true, false, null, [], {}, Object.create(null)],
    7: ['', 'Jürgen', '漢字', '😀', 'é'.repeat(100)],
    nested: JSON.parse('{"__proto__":{"a":1}}'),
  }
  const expected = Buffer.from(`   ${JSON.stringify(value)}`)
  for (let size = 0; size <= expected.length; size++) {
    const buffer = Buffer.alloc(size, ' ')
    expect(writePlainJson(buffer, 3, value)).toBe(expected.length)
    if (size === expected.length) expect(buffer).toEqual(expected)
  }
})

it('encodes every UTF-16 unit like JSON.stringify', () => {
  const units = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code))
  const buffer = Buffer.alloc(500_000)
  expect(buffer.subarray(0, writePlainJson(buffer, 0, units)).equals(Buffer.from(JSON.stringify(units)))).toBe(true)
})

it('rejects the values that serialization changes', () => {
  const circular: unknown[] = []
  circular.push(circular, circular)
  const converting = Object.assign([], { toJSON: () => 1 })
  for (const value of [undefined, Number.NaN, 1n, new Date(0), new Map(), Object('a'), Array(1), converting, circular])
    expect(writePlainJson(Buffer.alloc(100), 0, { a: [value] })).toBe(-1)
})

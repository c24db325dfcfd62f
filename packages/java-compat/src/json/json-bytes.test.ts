import { expect, test } from 'vitest'
import { INTEGER_BYTES_MAX, writeInteger } from './json-bytes.ts'

test('writes integers of every length and sign within the promised room', () => {
  const bytes = Buffer.alloc(INTEGER_BYTES_MAX)
  const powers = Array.from({ length: 16 }, (_, exponent) => 10 ** exponent)
  const sizes = powers.flatMap((power) => [
    power - 1,
    power,
    8 * power + 1,
    9 * power - 1,
    Math.floor((2 ** 53 - 1) / power),
  ])
  for (const integer of sizes.flatMap((size) => [size, -size]))
    expect(bytes.toString('latin1', 0, writeInteger(new DataView(bytes.buffer), 0, integer))).toBe(String(integer))
})

import { expect, it } from 'vitest'
import { bigint64, double, float, int16, int32, int64 } from './numbers.ts'
import type { Serde } from './serde.ts'

const context = { topic: 'numbers', part: 'value' } as const
const written = <T>(serde: Serde<T>, value: T) =>
  Buffer.from(serde.serialize(value, context, []) as Uint8Array).toString('hex')

it.each([
  ['int16', int16(), -2, 'fffe'],
  ['int32', int32(), 258, '00000102'],
  ['int64', int64(), -1, 'ffffffffffffffff'],
  ['float', float(), 1.5, '3fc00000'],
  ['double', double(), 1.5, '3ff8000000000000'],
])('%s encodes the same bytes as the Java serializer', (_name, serde, value, hex) => {
  expect(written(serde, value)).toBe(hex)
  expect(serde.deserialize(Buffer.from(hex, 'hex'), context, [])).toBe(value)
})

it('rejects out-of-range values and wrong lengths', () => {
  expect(() => int16().serialize(40_000, context, [])).toThrow('40000 is not an integer of 16 bits')
  expect(() => int64().deserialize(Buffer.alloc(4), context, [])).toThrow('4 bytes')
  expect(written(bigint64(), 2n ** 62n)).toBe('4000000000000000')
})

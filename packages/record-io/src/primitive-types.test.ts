import { expect, it } from 'vitest'
import { decodePrimitive, encodePrimitive, matchPrimitive } from './primitive-types.ts'

const UUID = '3f2504e0-4f89-41d3-9a0c-0305e82c3301'

it.each([
  ['int', '-2147483648', '80000000'],
  ['long', '9007199254740993', '0020000000000001'],
  ['long', '-1', 'ffffffffffffffff'],
  ['float', '0.1', '3dcccccd'],
  ['double', '19.99', '4033fd70a3d70a3d'],
  ['double', '-0.0', '8000000000000000'],
  ['double', '"-Infinity"', 'fff0000000000000'],
  ['uuid', `"${UUID}"`, UUID.replaceAll('-', '')],
] as const)('reads and writes the %s %s', (type, json, hex) => {
  expect(decodePrimitive(Buffer.from(hex, 'hex'), type)).toBe(json)
  expect(encodePrimitive(json.replaceAll('"', ''), type).toString('hex')).toBe(hex)
})

it('leaves bytes of another size undecoded', () => {
  expect(decodePrimitive(Buffer.from('c-17'), 'long')).toBeUndefined()
})

it.each([
  ['int', '2147483648'],
  ['long', '1.5'],
  ['long', ''],
  ['float', '1e39'],
  ['double', '0x10'],
  ['uuid', '3f2504e0'],
] as const)('rejects the %s %j', (type, text) => {
  expect(() => encodePrimitive(text, type)).toThrow(`is not a valid ${type}`)
})

it('matches a key regardless of how its value is spelled', () => {
  expect(matchPrimitive('1.50', 'double')(encodePrimitive('1.5', 'double'))).toBe(true)
  const matches = matchPrimitive(UUID.toUpperCase(), 'uuid')
  expect([encodePrimitive(UUID, 'uuid'), Buffer.from(UUID), Buffer.from('other'), null].map(matches)).toEqual([
    true,
    true,
    false,
    false,
  ])
})

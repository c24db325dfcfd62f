import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recorded } from '../testing/java-recording.ts'
import {
  InvalidJsonError,
  JsonReader,
  parseExactJson,
  parseJson,
  quoteJson,
  quoteJsonUtf8,
  stringifyExactJson,
  stringifyJson,
} from './index.ts'

it.each(recorded<[string, [string, string] | null]>('json'))('reads and writes %s like Jackson', (text, expected) => {
  const read = () => new JsonReader(text).readTree()
  if (expected === null) return expect(read).toThrow(InvalidJsonError)
  const value = read()
  expect(stringifyJson(value)).toBe(expected[0])
  expect(typeof value === 'string' ? quoteJsonUtf8(value) : stringifyJson(value)).toBe(expected[1])
})

it('reads plain values like JSON.parse', async () => {
  await fc.assert(
    fc.property(fc.json({ stringUnit: 'binary' }), (text) => {
      expect(new JsonReader(text).readPlain(Number)).toEqual(JSON.parse(text))
    }),
    { seed: 1, numRuns: 300 },
  )
  expect(Object.keys(new JsonReader('{"__proto__":{}}').readPlain(Number)!)).toEqual(['__proto__'])
})

it('limits nesting to 1,000 levels', () => {
  const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth)
  expect(stringifyJson(parseJson(nested(1000)))).toBe(nested(1000))
  expect(() => parseJson(nested(1001))).toThrow('more than 1000 levels of nesting')
  expect(() => parseExactJson(`[9007199254740993,${nested(1000)}]`)).toThrow('more than 1000 levels of nesting')
})

it('applies its options', () => {
  expect(new JsonReader('/* id */ 007', { allowsComments: true, allowsLeadingZeros: true }).readPlain(String)).toBe(7)
  expect(() => parseJson('{"a":1,"a":2}', { rejectsDuplicates: true })).toThrow('the key "a" occurs twice')
})

it('escapes an unpaired surrogate', () => {
  expect(quoteJson('😀\ud83d')).toBe('"😀\\ud83d"')
})

it('keeps 64-bit integers exact', () => {
  const text = '{"id":9223372036854775807,"low":-9223372036854775808,"safe":9007199254740991,"part":0.5}'
  const value = parseExactJson(text)
  expect(value).toEqual({ id: 2n ** 63n - 1n, low: -(2n ** 63n), safe: 2 ** 53 - 1, part: 0.5 })
  expect(stringifyExactJson(value)).toBe(text)
  expect(stringifyExactJson({ b: new Date(0), a: [undefined], c: undefined }, { isSorted: true })).toBe(
    '{"a":[null],"b":"1970-01-01T00:00:00.000Z"}',
  )
})

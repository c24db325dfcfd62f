import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { JsonParser } from './json-parser.ts'
import { jsonText, parsePlain, parseWholeJson } from './json-reader.ts'
import { JsonValueReader } from './json-value-reader.ts'

const numeral = fc
  .tuple(
    fc.constantFrom('', '-'),
    fc.constantFrom('0', '1', '9007199254740993', '12345678901234567890', '999999999999999'),
    fc.constantFrom('', '.0', '.5', '.00', '.25', '.00000000000000001', '.1234567890123456789'),
    fc.constantFrom('', 'e0', 'E+2', 'e-3', 'e400'),
  )
  .map((parts) => parts.join(''))
const text = fc.oneof(
  fc.string().map((value) => JSON.stringify(value)),
  fc.constantFrom('"1.0"', '": 1e5"', '"\\u0041\\\\"'),
)
const { json } = fc.letrec<{ json: string }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 4 },
    numeral,
    text,
    fc.constantFrom('null', 'true', 'false', ' 1 '),
    fc.array(tie('json')).map((items) => `[${items.join(', ')}]`),
    fc.array(fc.tuple(text, tie('json'))).map((fields) => `{${fields.map((field) => field.join(' :')).join(',')}}`),
  ),
}))

it('uses the fast path only when JSON.parse loses no information', async () => {
  const readExactly = new JsonValueReader({ replacesNull: true }).readerOf(null)
  let shortCount = 0
  await fc.assert(
    fc.property(json, (one) => {
      const exact = readExactly(new JsonParser(one).parse())
      const plain = parsePlain(one, 'type')
      if (plain === undefined) return
      shortCount++
      expect(plain).toEqual(exact)
    }),
    { seed: 1, numRuns: 2000 },
  )
  expect(shortCount).toBeGreaterThan(500)
})

it.each(['{} {}', '1 2', '[1', '"a', 'nul', '{"a":1}}', '', '{"a" 1}', '[1,]'])(
  'rejects %s, which is not exactly one value',
  (one) => {
    expect(parseWholeJson(one, 'every digit')).toBeUndefined()
    expect(parseWholeJson(one, 'type')).toBeUndefined()
  },
)

it.each([
  ['UTF-8', Buffer.from('{"é":1}')],
  ['UTF-8 with a mark', Buffer.from('\ufeff{"é":1}')],
  ['UTF-16 with a mark', Buffer.from('\ufeff{"é":1}', 'utf16le')],
  ['UTF-16, high byte first', Buffer.from('{"é":1}', 'utf16le').swap16()],
])('reads %s', (_name, bytes) => {
  expect(jsonText(bytes)).toBe('{"é":1}')
})

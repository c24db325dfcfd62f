import { DataError } from '@ottla/connect'
import { expect, test } from 'vitest'
import { parseExtendedJson } from './json-parser.ts'
import { canonicalJson, documentJson } from './json-writer.ts'

test('keeps the order of keys and the type of every number', () => {
  const json =
    '{"z": 1.0,"2024": {"$numberLong": "9007199254740993"},"1": [NaN,-0.0,1.0E7,"NaN a: \\ud83d\\ude00"],"at": {"$date": -1}}'
  expect(documentJson.write(parseExtendedJson(canonicalJson.write(parseExtendedJson(json))))).toBe(json)
})

test("accepts filters in the shell's syntax", () => {
  const filter = parseExtendedJson(`{ at: { $gt: ISODate("1970-01-01T00:00:01Z") }, 'a.b': 'x' }`)
  expect(documentJson.write(filter)).toBe('{"at": {"$gt": {"$date": 1000}},"a.b": "x"}')
})

test.each(['{', '{"$oid": "12"}', '{"$date": "soon"}', '{"$numberInt": "2147483648"}'])('rejects %s', (json) => {
  expect(() => parseExtendedJson(json)).toThrow(DataError)
})

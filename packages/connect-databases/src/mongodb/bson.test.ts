import { DataError } from '@ottla/connect'
import { expect, it } from 'vitest'
import { isTransient } from '../sql/sql-error.ts'
import { expectOutcome, hex } from '../testing/fixtures.ts'
import { readBson } from './bson.ts'
import { classifyError, loadDriver, toDriverDocument } from './driver.ts'
import { parseDocument } from './json-parser.ts'
import { canonicalJson, documentJson, keyJson, writeIndentedJson } from './json-writer.ts'

const driver = await loadDriver()
const throughBson = (json: string) =>
  readBson(Buffer.from(driver.BSON.serialize(toDriverDocument(driver, parseDocument(`{"v": ${json}, "w": 1}`))))).get(
    'v',
  )!

// Each row has the canonical, the strict and the relaxed form. A missing form is the same as the canonical one.
it.each<[string, string?, string?]>([
  ['[null,true,false,"é\\n\\u007f\\ud83d\\ude00",{}]'],
  ['{"$numberInt": "-2147483648"}', '-2147483648', '-2147483648'],
  ['{"$numberLong": "9223372036854775807"}', '{"$numberLong": "9223372036854775807"}', '9223372036854775807'],
  ['{"$numberDouble": "1.0"}', '1.0', '1.0'],
  ['{"$numberDouble": "-Infinity"}', '-Infinity'],
  ['{"$date": {"$numberLong": "0"}}', '{"$date": 0}', '{"$date": "1970-01-01T00:00:00Z"}'],
  ['{"$date": {"$numberLong": "-1"}}', '{"$date": -1}'],
  [
    '{"$date": {"$numberLong": "253402300799999"}}',
    '{"$date": 253402300799999}',
    '{"$date": "9999-12-31T23:59:59.999Z"}',
  ],
  ['{"$date": {"$numberLong": "253402300800000"}}', '{"$date": 253402300800000}'],
  ['{"$binary": {"base64": "AQ==","subType": "02"}}', '{"$binary": "AQ==","$type": "02"}'],
  ['{"$binary": {"base64": "AQ==","subType": "8A"}}', '{"$binary": "AQ==","$type": "8A"}'],
  ['{"$regularExpression": {"pattern": "a","options": "i"}}', '{"$regex": "a","$options": "i"}'],
  ['[{"$oid": "0123456789abcdef01234567"},{"$symbol": ""},{"$minKey": 1},{"$maxKey": 1}]'],
  ['[{"$code": "f"},{"$code": "f","$scope": {"a": {"$minKey": 1}}},{"$timestamp": {"t": 4294967295,"i": 2}}]'],
  ['[{"$numberDecimal": "-1.50"},{"$numberDecimal": "NaN"},{"$numberDecimal": "-Infinity"},{"$other": true}]'],
  ['{"$numberDecimal": "9.999999999999999999999999999999999E+6144"}'],
])('converts %s between BSON and each style of Extended JSON', (canonical, strict = canonical, relaxed = canonical) => {
  const forms = [canonical, relaxed, strict]
  for (const json of forms)
    expect([canonicalJson, keyJson, documentJson].map((style) => style.write(throughBson(json)))).toEqual(forms)
})

it.each([
  ['06 6100', '{"a": {"$undefined": true}}'],
  [
    '0c 6100 02000000 6300 0123456789abcdef01234567',
    '{"a": {"$ref": "c","$id": {"$oid": "0123456789abcdef01234567"}}}',
  ],
  ['13 6100 01000000000000000000000000 00106c', '{"a": {"$numberDecimal": "0"}}'],
  ['14 6100', /unknown type 20/],
  ['02 6100 00000000', /has no end/],
  ['02 6100 02000000', /has no end/],
])('reads the element %s, which the driver cannot write', (element, expected) => {
  expectOutcome(() => keyJson.write(readBson(hex(`00000000 ${element} 00`))), expected)
})

it.each([
  ['{"$undefined": true}', /deprecated/],
  ['{"$date": 9000000000000000}', /cannot write the date/],
  ['{"$symbol": 1}', /wrong form/],
  ['{"$numberDouble": "x"}', /wrong form/],
  ['{"$numberLong": "9223372036854775808"}', /wrong form/],
])('cannot write %s', (json, message) => {
  expect(() => throughBson(json)).toThrow(message)
})

it('indents a payload, but not its strings or empty parts', () => {
  expect(writeIndentedJson(parseDocument('{"a": ["{,", {}], "b": []}'))).toBe(
    '{\n  "a": [\n    "{,",\n    {}\n  ],\n  "b": []\n}',
  )
})

it('retries after elections, shutdowns and network failures, and hides the password', () => {
  const classify = (error: unknown) => classifyError(driver, error)
  const codes = '6 7 43 63 89 91 133 134 150 189 234 262 9001 10107 11600 11602 13388 13435 13436'.split(' ')
  const transient = [
    ...codes.map((code) => new driver.MongoServerError({ code: Number(code) })),
    new driver.MongoServerError({ errorLabels: ['RetryableWriteError'] }),
    new driver.MongoNetworkError('reset'),
    new driver.MongoSystemError('no server', {} as never),
  ]
  expect(transient.filter((error) => !isTransient(classify(error)))).toEqual([])
  expect(classify(new driver.MongoServerError({ code: 18, message: 'mongodb://u:p@h' }))).toMatchObject({
    kind: 'other',
    code: '18',
    message: 'MongoDB: mongodb://[redacted]@h',
  })
  expect(classify(new driver.BSON.BSONError('bad'))).toBeInstanceOf(DataError)
  expect(classify(new TypeError('bug'))).toBeInstanceOf(TypeError)
})

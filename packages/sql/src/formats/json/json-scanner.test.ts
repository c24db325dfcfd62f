import { parseJson } from '@ottla/java-compat/json'
import { isDigitWord, JsonCursor, skipPlainBytes } from '@ottla/java-compat/json-core'
import { createJsonSamples } from '@ottla/java-compat/testing'
import { expect, test } from 'vitest'
import { Evaluator } from '../../expressions/testing/evaluate.ts'
import { convertJson } from './convert-json.ts'
import { compileLayout } from './json-layout.ts'
import { JsonScanner } from './json-scanner.ts'
import { JsonShape } from './json-shape.ts'
import { JsonWriter } from './json-writer.ts'

const evaluator = new Evaluator()
const scanner = new JsonScanner()
const createShape = (type: string) => new JsonShape(evaluator.bind(`CAST(NULL AS ${type})`).bound.type!)
const scan = (text: string, shape: JsonShape) => scanner.scan(Buffer.from(text), 0, shape)
const createObject = (count: number) => `{${Array.from({ length: count }, (_, index) => `"p${index}":1`).join()}}`

const VALUES =
  String.raw`0 -0 9 -90 09 -01 - 1. .5 1.5 -0.25 1.255 1.2.3 99.99 -99.99 100 -100 1e1 1E+1 -19.09e-1 1e 1e+ 1f 1: 1/
  86399999 86400000 2147483647 2147483648 -2147483648 -2147483649 999999999999999 9007199254740991 9007199254740993
  900719925474099.27 -0.0000000000000000 9223372036854775808 123456789012345678901 null true false nul
  [] [1,null] [1,] [1} [[],{}] {} {"1":2,"b":3} {"b":1] {b":1} {"b",1} {"b":1;"c":1}
  "" "12" "!#" "é" "\u00e9" "\u00eg" "\ug0e9" "\n\"\\" "\x" "open`
    .split(/\s+/)
    .concat('"a b"', '"\u001f"', '\v1', ' \t\r\n[ 1 , 2 ] ', '{ "b" : 1 }')

test.each([
  'INT',
  'BIGINT',
  'DOUBLE',
  'DECIMAL(4, 2)',
  'DECIMAL(15, 0)',
  'DECIMAL(30, 5)',
  'DATE',
  'TIME',
  'TIMESTAMP',
  'BOOLEAN',
  'STRING',
  'BYTES',
  'ARRAY<INT>',
  'MAP<STRING, INT>',
  'MAP<INT, INT>',
  'STRUCT<b INT>',
])('reads every valid %s without the general parser, and no invalid one', (type) => {
  const shape = createShape(`STRUCT<a ${type}>`)
  const parse = (text: string) => {
    try {
      return convertJson(parseJson(text), shape.type)
    } catch {
      return undefined
    }
  }
  for (const value of VALUES)
    for (const text of [`{"a":${value}}`, `{ "other":${value}, "a":null} `])
      expect(scan(text, shape), text).toEqual(parse(text))
})

test('leaves repeated names, names of two fields, deep nesting and trailing bytes to the general parser', () => {
  const shape = createShape('STRUCT<a INT, id INT, `id` INT>')
  const nest = (depth: number) => `{"x":${'['.repeat(depth)}${']'.repeat(depth)}}`
  for (const text of ['{"A":1,"a":2}', '{"id":1}', '{}1', nest(102)]) expect(scan(text, shape), text).toBeUndefined()
  expect(scan(nest(101), shape)).toEqual([null, null, null])
})

test('remembers at most 1,000 names of at most 200 bytes', () => {
  const shape = createShape('STRUCT<a INT>')
  for (const length of [197, 198]) scan(`{"${'x'.repeat(length)}":1}`, shape)
  expect(shape.knownProperties.size).toBe(1)
  scan(createObject(1100), shape)
  scan(`{${Array(1100).fill('"p0":1').join()}}`, shape)
  expect([shape.knownProperties.size, shape.properties.length]).toEqual([1000, 1000])
})

test.each([
  [0, false],
  [1, true],
  [64, true],
  [65, false],
])('compiles a layout of %i properties after 500 records: %s', (count, isCompiled) => {
  const [shape, text] = [createShape('STRUCT<a INT>'), createObject(count)]
  for (let index = 1; index < 500; index++) scan(text, shape)
  expect(shape.readLayout).toBeUndefined()
  scan(text, shape)
  expect([shape.readLayout !== undefined, shape.missCount, shape.missCountMax]).toEqual([isCompiled, 0, 1000])
})

test.each([false, true])('a layout reads common values in place, and builds none that are unused (%s)', (isUnused) => {
  const shape = createShape('STRUCT<a STRING, b DECIMAL(4, 2), c INT, d DOUBLE, e BIGINT>')
  for (const child of shape.children) child.isUnused = isUnused
  const text = '{"a": "web shop", "b":99.99,"c":2147483647,"d":0.5,"e":999999999999999}'
  const row = scan(text, shape) as unknown[]
  expect(row.slice(0, 2).map(String)).toEqual(isUnused ? ['null', 'null'] : ['web shop', '99.99'])
  const cursor = new JsonCursor(100).load(Buffer.from(text))
  const read = compileLayout(shape, shape.properties, cursor, () => expect.unreachable())
  expect(read(0)).toEqual(isUnused ? row.map(() => null) : row)
  expect(cursor.position).toBe(text.length)
})

test('classifies every byte at every position of a word', () => {
  for (let byte = 0; byte < 256; byte++) {
    const character = String.fromCharCode(byte)
    for (let at = 0; at < 4; at++) {
      const view = new DataView(new Uint8Array(8).fill(0x35, 0, 4).fill(byte, at, at + 1).buffer)
      expect(isDigitWord(view.getInt32(0, true))).toBe(/\d/.test(character))
      expect(skipPlainBytes(view, 0)).toBe(/[ !#-[\]-\x7f]/.test(character) ? 4 : at)
    }
  }
})

test('reads and writes values that cross the end of a buffer', () => {
  const shape = createShape('STRUCT<a STRING, b ARRAY<STRING>, c INT, d BOOLEAN>')
  for (const size of [16_384, 65_536]) {
    for (let length = size - 70; length < size; length++) {
      const row = ['x'.repeat(length), ['plain', '€€€€€€', '\u0080'], 123456, true]
      expect(scanner.scan(new JsonWriter().write(row, shape), 0, shape)).toEqual(row)
    }
  }
})

test.each([false, true])(
  'reads only what JSON.parse accepts, and like the general parser (layout: %s)',
  (hasLayout) => {
    const shape = createShape('STRUCT<n BIGINT, x DOUBLE, s STRING, l ARRAY<STRING>>')
    if (hasLayout) shape.missCountMax = 1
    scan('{"n":1,"x":1,"s":"","l":[]}', shape)
    shape.missCountMax = Number.POSITIVE_INFINITY
    let readCount = 0
    for (const { bytes, text, value } of createJsonSamples(1500)) {
      const row = hasLayout ? scanner.scanAt(bytes, 0, bytes.length, shape) : scanner.scan(bytes, 0, shape)
      if (row === undefined) continue
      readCount++
      expect([value !== undefined, row], text).toEqual([true, convertJson(parseJson(text), shape.type)])
    }
    expect(readCount).toBeGreaterThan(300)
  },
)

// @ts-nocheck
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { structType } from '../../types/sql-type.ts'
import { JsonScanner } from './json-scanner.ts'
import { JsonShape } from './json-shape.ts'

const TYPES = [
  ...['INTEGER', 'BIGINT', 'DOUBLE', 'STRING', 'BOOLEAN', 'TIME', 'DATE', 'TIMESTAMP'].map((kind) => ({ kind })),
  ...['4 2', '2 2', '12 0', '15 3', '38 18'].map((text) => {
    const [precision, scale] = text.split(' ').map(Number)
    return { kind: 'DECIMAL', precision, scale }
  }),
  { kind: 'ARRAY', element: { kind: 'INTEGER' } },
]
const VALUES = String.raw`0 -0 7 -7 07 00.5 0.5 1. .5 1.25 1.255 99.99 100 100.00 1.2.3 1e3 1.5E-2 12x 86399999 86400000
  2147483647 2147483648 21474836.48 999999999999.999 999999999999999 9007199254740993 9223372036854775808
  0.1234567890123456789 null true nul [1,2] {"a":1} "" "web" "12" "a,b}" "café" "a\"b" "abcd\\" "\x" "open`
  .split(/\s+/)
  .concat('', '"tab\there"', '"with a space"', '  5', '5 ')
const scanner = new JsonScanner()
const scan = (text, shape) => scanner.scan(Buffer.from(text), 0, shape)

/** Returns a shape that has compiled the layout of a sample, and one that never compiles any. */
function prepare(types, sample, isUnused = false) {
  const shapes = [1, Infinity].map((missCountMax) => {
    const shape = new JsonShape(structType(types.map((type, index) => ({ name: 'ABC'[index], type }))))
    shape.children[0].isUnused = isUnused
    scan(sample, Object.assign(shape, { missCountMax }))
    return Object.assign(shape, { missCountMax: Infinity })
  })
  expect(shapes.map(({ readLayout }) => typeof readLayout)).toEqual(['function', 'undefined'])
  return shapes
}

test.each(TYPES)('a compiled layout reads and rejects the same values of $kind as the scanner', (type) => {
  for (const isUnused of [false, true]) {
    const [compiled, plain] = prepare([type, type, type], '{"a":null,"other":1,"b":null}', isUnused)
    for (const value of VALUES) {
      for (const text of [`{"a":${value},"other":1,"b":null}`, `{"a": null, "other": ${value}, "b": ${value}}`])
        expect(scan(text, compiled)?.slice(+isUnused), text).toEqual(scan(text, plain)?.slice(+isUnused))
    }
  }
})

test('a compiled layout agrees with the scanner on damaged records', async () => {
  const sample = '{"c":"web shop","a":7000000000123,"\');throw 1//":[],"b":12.50}'
  const [compiled, plain] = prepare([TYPES[1], TYPES[8], TYPES[3]], sample)
  const damage = fc.tuple(fc.nat(sample.length), fc.constantFrom(0, 1, 99), fc.constantFrom('', ...'{}",:. 0a\\é'))
  await fc.assert(
    fc.property(damage, ([at, removed, added]) => {
      const text = sample.slice(0, at) + added + sample.slice(at + removed)
      expect(scan(text, compiled), text).toEqual(scan(text, plain))
    }),
    { seed: 1, numRuns: 2_000 },
  )
})

test('follows a producer to a new layout, and keeps it after a large record', () => {
  const shape = new JsonShape(structType([{ name: 'A', type: TYPES[3] }]))
  for (const text of ['{"a":"x"}', '{"id":1,"a":"x"}']) for (let count = 0; count < 3_100; count++) scan(text, shape)
  const large = 'y'.repeat(100_000)
  expect([scan(`{"id":1,"a":"${large}"}`, shape), shape.missCount]).toEqual([[large], 1])
  expect([scan('{"id":2,"a":"z"}', shape), shape.missCount]).toEqual([['z'], 0])
})

test('reads a record inside its batch as it reads the record alone, whatever is next to it', () => {
  const [compiled, plain] = prepare([TYPES[3], TYPES[1]], '{"a":"x","b":1}')
  const texts = Array.from({ length: 600 }, (_, id) => {
    const text = `{"a":${id % 3 ? `"${'é'.repeat(+(id % 7 === 0))}${`${id}/`.repeat(id % 200 === 1 ? 2000 : id % 9)}"` : VALUES[id % VALUES.length]},"b":${id}}`
    // A record that is cut off must not be completed by the bytes that follow it.
    return id % 11 === 0 ? [text.slice(0, id % text.length), text.slice(id % text.length)] : text
  }).flat()
  const expected = texts.map((text) => scan(text, plain))
  const batches = [0, 1].map((shift) => Buffer.from(' '.repeat(shift) + texts.join('')))
  let [start, readCount] = [0, 0]
  for (const [index, text] of texts.entries()) {
    const shift = index > 500 ? index % 2 : 0
    const end = start + Buffer.byteLength(text)
    const row = scanner.scanAt(batches[shift], start + shift, end + shift, compiled)
    if (index % 150 === 0) scan(text, plain)
    if (row !== undefined) readCount++
    expect([undefined, expected[index]], text).toContainEqual(row)
    start = end
  }
  expect(readCount).toBeGreaterThan(350)
})

import { deepStrictEqual } from 'node:assert'
import { expect, it } from 'vitest'
import { createJsonSamples } from '../testing/json-samples.ts'
import { EXACT_DIGITS, JsonCursor, POWERS_OF_TEN } from './core.ts'
import { InvalidJsonError, JsonReader, parseJson } from './index.ts'
import { BracketMatcher, compactOf, elementsOf, endOfValue, indentJson, removeSpace } from './raw-json.ts'

const samples = createJsonSamples(3000)
const valid = samples.filter(({ value }) => value !== undefined)
/** Many samples fill this cursor, or exceed it. */
const shared = new JsonCursor(50)

it('the cursor accepts exactly the input that JSON.parse accepts', () => {
  const wrong = samples.filter(({ bytes, value }) => {
    const cursor = shared.load(bytes)
    return (cursor.skipValue(1000) && cursor.isAtEnd()) !== (value !== undefined)
  })
  expect(wrong).toEqual([])
  expect(Math.min(valid.length, samples.length - valid.length)).toBeGreaterThan(1000)
})

it('the cursor reads scalars like JSON.parse', () => {
  for (const { bytes, value } of valid) {
    const cursor = shared.load(bytes)
    cursor.peek()
    if (typeof value === 'string') expect(cursor.readString()).toBe(value)
    else if (!cursor.readNumber()) deepStrictEqual(cursor.readLiteral(), value instanceof Object ? undefined : value)
    else if (!cursor.hasExponent && cursor.digitCount <= EXACT_DIGITS)
      expect(cursor.unscaled / POWERS_OF_TEN[cursor.scale]!).toBe(value)
  }
})

it('JsonReader accepts and returns the same as JSON.parse, except for the sign of zero', () => {
  for (const { text, value } of samples) {
    if (value === undefined) expect(() => parseJson(text), text).toThrow(InvalidJsonError)
    else deepStrictEqual(JSON.stringify(new JsonReader(text).readPlain(Number)), JSON.stringify(value))
  }
})

it('finds the end of a value wherever its chunks end', () => {
  const matcher = new BracketMatcher()
  for (const [index, sample] of valid.entries()) {
    const text = sample.text.trim()
    const stream = `${text},"]}`
    deepStrictEqual(endOfValue(stream, 0), text.length, text)
    if (!/^["[{]/.test(text)) continue
    let end = 0
    do end += matcher.findEnd(stream.slice(end, end + 1 + (index % 7)), 0) + matcher.findEnd('', 0)
    while (matcher.isOpen && end < stream.length)
    deepStrictEqual(end, text.length, text)
  }
})

it('splits, compacts and indents without changing a value', () => {
  expect(elementsOf(`[${valid.map(({ text }) => text)}]`)).toEqual(valid.map(({ text }) => text.trim()))
  for (const { bytes, text, value } of valid) {
    deepStrictEqual(JSON.parse(Buffer.from(compactOf(bytes.toString('latin1')), 'latin1').toString()), value)
    deepStrictEqual(JSON.parse(indentJson(removeSpace(text))), value)
  }
})

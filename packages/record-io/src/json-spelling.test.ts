// @ts-nocheck
import { expect, it } from 'vitest'
import { matchJson, someSpelling } from './json-spelling.ts'

it.each([
  ['{"name": "M\\u00fcller"}', 'Müller', true],
  ['{"name": "M\\u00fcller"}', 'M\\u00fcller', true],
  ['{"icon": "\\ud83d\\ude00"}', '😀', true],
  ['{"url": "http:\\/\\/a"}', 'http://a', true],
  ['{"path": "C:\\\\u00fc"}', 'ü', false],
])('searches %s for %s', (text, wanted, isFound) => {
  expect(someSpelling(text, (one) => one.includes(wanted))).toBe(isFound)
})

it.each([
  ['{"name": "M\\u00fcller"}', '{\n  "name": "Müller"\n}', true],
  ['{"name":"Müller"}', '{  "name": "M\\u00fcller"}', true],
  ['"M\\u00fcller"', 'Müller', true],
  ['{"name":"a b"}', '{"name":"ab"}', false],
  ['{"id":9007199254740993}', '{"id":9007199254740992}', false],
  ['a b', 'ab', false],
])('compares the key %s with %s', (key, wanted, isSame) => {
  expect(matchJson(wanted)(key)).toBe(isSame)
})

import { InvalidJsonError, stringifyJson } from '@ottla/java-compat/json'
import { expect, it } from 'vitest'
import { parseJson } from './json.ts'

it.each([
  ['numbers that JavaScript would change', '[9223372036854775807,-0]', '[9223372036854775807,0]'],
  ['doubles as Java has them', '[1.0,1e3,0.00001,12345678.5,-0.0]', '[1.0,1000.0,1.0E-5,1.23456785E7,-0.0]'],
  ['keys in their order, numbers among them', '{"b":1,"2":{"__proto__":null},"1":[]}', undefined],
  ['escapes in one form', String.raw`"\u0041\/\u001f\\u001f\t\u00e9"`, String.raw`"A/\u001F\\u001f\té"`],
  ['no spaces and no comments', '// a comment\n{ "a" : [ true , null ] /* and { another */ }', '{"a":[true,null]}'],
])('keeps %s', (_name, text, printed = text) => {
  expect(stringifyJson(parseJson(text))).toBe(printed)
})

it.each([
  ['{"a":1', 'line 1, column 7: expected a comma or }'],
  ['{\n  "a": strng }', "line 2, column 8: 'strng' is not JSON"],
  ['{a:1}', 'line 1, column 2: expected a key in double quotes'],
  ['"abc', 'line 1, column 1: this string has no closing quote'],
  ['"a\nb"', 'line 1, column 1: this string has a line break or an invalid escape'],
  ['1 2', 'line 1, column 3: unexpected text after the value'],
  ['', 'line 1, column 1: expected a value'],
  ['['.repeat(100_000), 'line 1, column 502: more than 500 levels of nesting'],
])('reports what is wrong with %.20j', (text, message) => {
  expect(() => parseJson(text)).toThrow(new InvalidJsonError(message))
})

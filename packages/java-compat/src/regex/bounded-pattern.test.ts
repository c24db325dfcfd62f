import { expect, test } from 'vitest'
import { BoundedPattern } from './bounded-pattern.ts'
import { JavaPattern } from './java-pattern.ts'

const now = () => 0

const patterns = [
  ...['a.c', '(?s)a.c', '(?i)B+', '(\\w+)\\s(\\S*)', '[\\s,]+', '[^\\s.]+', 'c$', '(?m)^\\w+$', 'x*', '(a)|(b)'],
  ...['(?<word>\\p{L}+)', '\\Qa.c\\E', '\\u00e9', '[a-z&&[^b]]+', '\\p{Alpha}+', '(?<=a)b', '(\\w)\\1', '(?x) a b'],
]
const texts = ['', 'abc', 'a.c aab', 'a\rc a\nc\n', 'one two\u000bthree,é', 'abc\r\nabc']

test.each(patterns)('finds the same matches of %s as the backtracking engine', (pattern) => {
  const bounded = new BoundedPattern(pattern, { timeoutMs: 60_000, now })
  for (const text of texts) {
    const expected = Array.from(new JavaPattern(pattern).findAll(text), (match) => [match.index, ...match])
    expect(
      bounded.find(text, Infinity).map((match) => [match.index, ...match]),
      JSON.stringify(text),
    ).toEqual(expected)
  }
})

test('finishes a search that would backtrack exponentially', () => {
  expect(new BoundedPattern('(a+)+$', { timeoutMs: 60_000, now }).find(`${'a'.repeat(5000)}!`, 1)).toEqual([])
})

test('interrupts a backtracking search at the time limit', () => {
  const pattern = new BoundedPattern('(?=(a+)+$)', { timeoutMs: 20, now })
  expect(() => pattern.find(`${'a'.repeat(100)}!`, 1)).toThrow('took more than 20 ms')
})

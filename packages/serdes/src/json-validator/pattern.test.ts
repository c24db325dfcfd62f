import { expect, it } from 'vitest'
import { InvalidPatternError, Pattern, SlowPatternError } from './pattern.ts'

const { raw } = String

it.each([
  [raw`^\d{3}\-\d{4}$`, '555-1234', '555 1234'],
  [raw`^[\w-.]+\@[a-z\_]+$`, 'a-b.c@d_e', 'a,b@d'],
  ['^?a\\b+$+', 'ba', 'ab'],
  ['^a]}$', 'a]}', 'a]'],
  ['^[]a]+$', ']a', 'b'],
  ['(?i)^[a-c]+x$', 'aBCX', 'D'],
  ['^a(?i:b)c$', 'aBc', 'aBC'],
  ['(?s)^a.b$', 'a\nb', 'ab'],
  ['(?m)^b$', 'a\nb\nc', 'ab'],
  ['(?x) ^a b # comment', 'ab', 'a b'],
  [raw`\A\Q1+1\E\z`, '1+1', '11'],
  [raw`^\p{Alpha}\p{Punct}\P{Digit}\h$`, 'a!b\t', 'é!b '],
  [raw`^\p{IsLatin}\pL\p{IsAlphabetic}\x{1F600}$`, 'éяя😀', 'яяя😀'],
  ['^[a-z&&[^aeiou]]++$', 'xyz', 'xaz'],
  [raw`^(?>a+)(b)\1\011\-$`, 'aabb\t-', 'aab\t-'],
  [raw`^(\p{Letter}+\s?)+$`, 'é\u00a0ü', 'é1'],
  [raw`^([^\S\n]|[^]x)+$`, ' \nx', '\n'],
  ['^(.😀)+$', '😀😀', '\n😀'],
  ['(ab)+c', 'xababcx', 'ac'],
])('matches %s', (source, matching, other) => {
  const pattern = new Pattern(source)
  expect([pattern.test(matching), pattern.test(other)]).toEqual([true, false])
})

it.each(['(', '[a', 'a\\', '*', raw`\p{Nothing}`, raw`\y`])('rejects the invalid pattern %s', (source) => {
  expect(() => new Pattern(source)).toThrow(InvalidPatternError)
})

it('does not backtrack exponentially', () => {
  const text = `${'a'.repeat(100)}!`
  expect(new Pattern('^(a+)+$').test(text)).toBe(false)
  expect(new Pattern(`^${'a?'.repeat(60)}${'a'.repeat(60)}$`).test(text)).toBe(false)
  expect(() => new Pattern('^(?=a)(a+)+$').test(text)).toThrow(SlowPatternError)
})

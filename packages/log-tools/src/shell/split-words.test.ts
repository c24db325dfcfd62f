import { expect, it } from 'vitest'
import { splitWords } from './split-words.ts'

it.each([
  ['  ls  a b ', ['ls', 'a', 'b']],
  ['cat "a b"/c \'d e\'', ['cat', 'a b/c', 'd e']],
  ['cat a\\ b x\\*', ['cat', 'a\\ b', 'x\\*']],
  ['cat "x*{y}"', ['cat', 'x\\*\\{y\\}']],
  ['cat "open', ['cat', '"open']],
  ['', []],
])('%s', (line, words) => {
  expect(splitWords(line)).toEqual(words)
})

import { expect, it } from 'vitest'
import { recorded } from '../testing/java-recording.ts'
import { JavaPattern } from './java-pattern.ts'

it.each(recorded<[string, string, string, unknown]>('regex'))(
  'applies %j to %j with %j like Java',
  (source, text, replacement, expected) => {
    if (expected === null) return expect(() => new JavaPattern(source)).toThrow('is not a valid pattern')
    const pattern = new JavaPattern(source)
    const apply = () => [
      pattern.matches(text),
      pattern.replaceFirst(text, replacement),
      pattern.replaceAll(text, replacement),
    ]
    if (typeof expected === 'string') expect(apply).toThrow(expect.objectContaining({ javaClass: expected }))
    else expect(apply()).toEqual(expected)
  },
)

it.each(['a++a', '(?>a|ab)c', '(?U)\\w', '\\Ga', '\\p{InGreek}', 'a(?i)(b)\\1'])(
  'rejects %s instead of changing its meaning',
  (source) => {
    expect(() => new JavaPattern(source)).toThrow('is not supported')
  },
)

it('copies invalid references in a lenient replacement', () => {
  expect(new JavaPattern('(a)').replaceAll('a', '$1$2$', { isLenient: true })).toBe('a$2$')
})

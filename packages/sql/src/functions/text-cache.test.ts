import { expect, test } from 'vitest'
import { cacheByText } from './text-cache.ts'

test('remembers the results and failures of up to 32 strings', () => {
  let calls = 0
  const parse = cacheByText((text) => {
    calls++
    return BigInt(text)
  })
  for (let round = 0; round < 2; round++) {
    expect(() => parse('x')).toThrow(SyntaxError)
    for (let number = 1n; number < 32n; number++) expect(parse(String(number))).toBe(number)
  }
  expect(calls).toBe(32)
  expect([parse('32'), parse('1'), calls]).toEqual([32n, 1n, 34])
})

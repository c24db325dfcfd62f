import { JsonNumber } from '@ottla/java-compat/json'
import { expect, it } from 'vitest'
import { compareNumbers, decimalText, isMultiple } from './decimal.ts'

it.each([
  ['1.50', '1.50'],
  ['-0.050', '-0.050'],
  ['1e3', '1E+3'],
  ['1.50e2', '150'],
  ['12.5E5', '1.25E+6'],
  ['0.000001', '0.000001'],
  ['0.0000001', '1E-7'],
  ['0.00000012', '1.2E-7'],
  ['-0.0', '0.0'],
  ['0e5', '0E+5'],
])('formats %s as Java does', (text, written) => {
  expect(decimalText(new JsonNumber(text))).toBe(written)
})

it('compares numbers that exceed the precision of a double', () => {
  const [small, large] = ['9007199254740992', '9007199254740993'].map((text) => new JsonNumber(text))
  expect(compareNumbers(small!, large!)).toBe(-1)
  expect(compareNumbers(new JsonNumber('1.0'), new JsonNumber('10e-1'))).toBe(0)
  expect(isMultiple(new JsonNumber('0.3'), new JsonNumber('0.1'))).toBe(true)
})

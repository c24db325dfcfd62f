import { expect, it } from 'vitest'
import { bigintFromBytes, bigintToBytes, formatDecimal, formatPlainDecimal, parseDecimal } from './decimal.ts'
import { recorded } from './testing/java-recording.ts'

it.each(recorded<[string, unknown[] | null]>('decimal'))('treats %s like BigDecimal', (text, expected) => {
  if (expected === null) return expect(parseDecimal(text)).toBeUndefined()
  const { unscaled, scale } = parseDecimal(text)!
  const bytes = bigintToBytes(unscaled)
  expect([formatDecimal(unscaled, scale), formatPlainDecimal(unscaled, scale), bytes.toString('hex'), scale]).toEqual(
    expected,
  )
  expect(bigintFromBytes(bytes)).toBe(unscaled)
})

it('extends the sign to a fixed size', () => {
  expect(bigintToBytes(-2n, 3).toString('hex')).toBe('fffffe')
})

import { expect, it } from 'vitest'
import { formatDouble, formatFloat } from './numbers.ts'
import { recorded } from './testing/java-recording.ts'

it.each(recorded<[string, string]>('double'))('formats the double %s as %s', (bits, text) => {
  expect(formatDouble(Buffer.from(bits, 'hex').readDoubleBE())).toBe(text)
})

it.each(recorded<[string, string]>('float'))('formats the float %s as %s', (bits, text) => {
  expect(formatFloat(Buffer.from(bits, 'hex').readFloatBE())).toBe(text)
})

import { expect, it } from 'vitest'
import { recorded } from '../testing/java-recording.ts'
import { JodaDateFormat } from './joda-date-format.ts'

it.each(recorded<[string, string, number, string]>('joda'))(
  'formats like Joda-Time: %s in %s at %d',
  (pattern, locale, ms, text) => {
    expect(new JodaDateFormat(pattern, locale).format(ms)).toBe(text)
  },
)

it('rejects a letter that it does not support', () => {
  expect(() => new JodaDateFormat('YYYY/Z')).toThrow('the letter Z in "YYYY/Z" is not supported')
})

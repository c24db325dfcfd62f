import { expect, test } from 'vitest'
import { recorded } from '../../testing/java-recording.ts'
import { TimeZone } from '../../time-zone.ts'
import { DateTimeFormatter } from './date-time-formatter.ts'

test('formats instants as Java does', () => {
  for (const [pattern, zone, instantMs, text] of recorded<[string, string, number, string]>('timeFormat')) {
    expect.soft(new DateTimeFormatter(pattern).format(instantMs, TimeZone.of(zone)), `${zone} ${instantMs}`).toBe(text)
  }
})

test('parses and rejects the strings that Java parses and rejects', () => {
  const zone = TimeZone.of('Europe/Berlin')
  for (const [pattern, text, instantMs] of recorded<[string, string, number | null]>('timeParse')) {
    expect
      .soft(new DateTimeFormatter(pattern).parse(text, zone)?.instantMs ?? null, `${pattern}: ${text}`)
      .toBe(instantMs)
  }
})

test('rejects the patterns that Java rejects', () => {
  for (const [pattern] of recorded<[string]>('timeInvalidPattern')) {
    expect.soft(() => new DateTimeFormatter(pattern), pattern).toThrow('is not a valid date pattern')
  }
})

test('takes the fields that a pattern lacks from 1970-01-01T00:00', () => {
  expect(new DateTimeFormatter('MM/dd').parse('03/02')?.instantMs).toBe(Date.UTC(1970, 2, 2))
  expect(new DateTimeFormatter('yyyy hh').parse('2021 05')?.instantMs).toBe(Date.UTC(2021, 0, 1, 5))
  expect(new DateTimeFormatter('MM/dd').parse('02/29')).toBeUndefined()
})

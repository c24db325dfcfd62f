import { TimeZone } from '@ottla/java-compat/time-zone'
import { expect, test } from 'vitest'
import { DateReader } from './date-reader.ts'

const reader = (patterns: string[] = []) => new DateReader(patterns, TimeZone.of('America/New_York'), Date.UTC(2025, 0))

test.each([
  ['2024-07-01T10:00:00.123456+02:00', '2024-07-01T08:00:00.123Z'],
  ['2024-07-01 10:00:00.5 UTC', '2024-07-01T10:00:00.500Z'],
  ['2024-07-01', '2024-07-01T04:00:00.000Z'],
  ['20240101', '2024-01-01T05:00:00.000Z'],
  ['1.7.2024 9:05', '2024-07-01T13:05:00.000Z'],
  ['Jul 1, 2024 12:30 AM', '2024-07-01T04:30:00.000Z'],
  ['Mon, 01 Jul 2024 10:00:00 GMT', '2024-07-01T10:00:00.000Z'],
  ['01-JUL-2024', '2024-07-01T04:00:00.000Z'],
  ['2024-03-10 02:30', '2024-03-10T07:30:00.000Z'],
  ['2024-03-09 23:00', '2024-03-10T04:00:00.000Z'],
  ['2024-11-03 01:30', '2024-11-03T06:30:00.000Z'],
])('reads %s without a pattern', (text, expected) => {
  expect(new Date(reader().timestamp(text)!).toISOString()).toBe(expected)
})

test.each([
  '01/02/2024',
  '1.2.24',
  '2023-02-29',
  '2024-13-01',
  '2024-01-01 25:00',
  '2024-01-01 10:00 XYZ',
  '1 Foo 2024',
])('rejects %s', (text) => expect(reader().timestamp(text)).toBeUndefined())

test('a pattern must match the whole string, and dates and times of day are not shifted', () => {
  const dates = reader(['dd/MM/yy', "yyyy-MM-dd'T'HH:mm:ss"])
  expect(dates.timestamp('2024-07-01T10:00:00Z')).toBe(Date.UTC(2024, 6, 1, 10))
  expect([dates.day('01/02/44'), dates.day('01/02/45')]).toEqual([Date.UTC(2044, 1, 1), Date.UTC(1945, 1, 1)])
  expect(dates.time('1:02 pm')).toBe(Date.UTC(1970, 0, 1, 13, 2))
})

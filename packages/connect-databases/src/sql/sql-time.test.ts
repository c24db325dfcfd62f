import { TimeZone } from '@ottla/java-compat/time-zone'
import { expect, it } from 'vitest'
import { formatTimestamp, parseTime, parseTimestamp } from './sql-time.ts'

const berlin = TimeZone.of('Europe/Berlin')

it.each([
  ['2024-03-31 01:59:59', '2024-03-31T00:59:59.000Z'],
  ['2024-03-31 02:30:00', '2024-03-31T01:30:00.000Z'],
  ['2024-03-31 03:00:00', '2024-03-31T01:00:00.000Z'],
  // This time occurs twice. The PostgreSQL JDBC driver returns the later instant.
  ['2024-10-27 02:30:00', '2024-10-27T01:30:00.000Z'],
  ['2024-10-27 03:00:00', '2024-10-27T02:00:00.000Z'],
  ['1800-01-01 05:53:28+05:53:28', '1800-01-01T00:00:00.000Z'],
  ['0099-01-01T00:00Z', '0099-01-01T00:00:00.000Z'],
  ['0001-12-31 23:00:00.5-0130 BC', '0001-01-01T00:30:00.500Z'],
])('reads %s in Berlin', (text, expected) => {
  expect(new Date(parseTimestamp(text, berlin).ms).toISOString()).toBe(expected)
})

it('round-trips timestamps with microseconds across many centuries', () => {
  for (let ms = -70e12; ms < 300e12; ms += 1_234_567_890_123) {
    const instant = { ms, nanos: 456_000 }
    expect(parseTimestamp(formatTimestamp(instant, berlin, { hasOffset: true }), TimeZone.utc)).toEqual(instant)
  }
})

it('rejects invalid dates and times of day', () => {
  for (const text of ['2023-02-29', '0000-00-00', '2024-01-01 25:00', '01.02.2024']) {
    expect(() => parseTimestamp(text, berlin)).toThrow('not a valid date')
  }
  for (const text of ['838:59:59', '-01:00:00', '12:60']) expect(() => parseTime(text)).toThrow('not a valid time')
})

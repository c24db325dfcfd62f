import { expect, it } from 'vitest'
import { SimpleDateFormat } from './dates/index.ts'
import { recorded } from './testing/java-recording.ts'
import { TimeZone } from './time-zone.ts'

it.each(recorded<[string, number, number, number]>('transition'))(
  'changes the offset of %s at %d',
  (id, atMs, before, after) => {
    const zone = TimeZone.of(id)
    expect([zone.offsetAt(atMs - 1), zone.offsetAt(atMs)]).toEqual([before * 1000, after * 1000])
  },
)

it.each(recorded<[string, string, number, number, number]>('local'))(
  'resolves %s %s like java.time, SimpleDateFormat and the PostgreSQL JDBC driver',
  (id, text, javaTimeMs, simpleDateFormatMs, jdbcMs) => {
    const zone = TimeZone.of(id)
    const localMs = Date.parse(`${text}Z`)
    expect(zone.toInstant(localMs, 'earlier')).toBe(javaTimeMs)
    expect(zone.toInstant(localMs, 'later')).toBe(jdbcMs)
    expect(new SimpleDateFormat('yyyy-MM-dd HH:mm:ss', { zone }).parse(text)).toBe(simpleDateFormatMs)
  },
)

it.each(recorded<[string, number | null]>('zone'))('reads the id %s like ZoneId', (id, seconds) => {
  if (seconds === null) expect(() => TimeZone.of(id)).toThrow(`${id} is not a known time zone`)
  else expect(TimeZone.of(id).offsetAt(0)).toBe(seconds * 1000)
})

it('has an offset for instants beyond the range of a Date', () => {
  expect(TimeZone.of('Asia/Tokyo').offsetAt(2 ** 63)).toBe(9 * 3_600_000)
})

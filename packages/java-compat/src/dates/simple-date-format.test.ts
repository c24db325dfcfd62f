import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { JavaFormatError } from '../format-error.ts'
import { recorded } from '../testing/java-recording.ts'
import { TimeZone } from '../time-zone.ts'
import { SimpleDateFormat } from './simple-date-format.ts'

it('reads what it has written, before and after the calendar changed', async () => {
  const format = new SimpleDateFormat("G yyyy-MM-dd'T'HH:mm:ss.SSSZ")
  const yearMs = 366 * 86_400_000
  await fc.assert(
    fc.property(fc.integer({ min: -4000 * yearMs, max: 8000 * yearMs }), (milliseconds) => {
      expect(format.parse(format.format(milliseconds))).toBe(milliseconds)
    }),
    { seed: 1, numRuns: 1000 },
  )
})

it.each([
  ['yyyy-MM-dd', -12_219_292_800_000, '1582-10-15'],
  ['yyyy-MM-dd', -12_219_292_800_001, '1582-10-04'],
  ['D HH', 1_709_164_800_000, '60 00'],
  ['EEEE, MMM d h a', 1_700_000_000_123, 'Tuesday, Nov 14 10 PM'],
])('writes %s as Java does', (pattern, milliseconds, text) => {
  expect(new SimpleDateFormat(pattern).format(milliseconds)).toBe(text)
})

it.each([
  ['yyyy DDD', '2024 060', 1_709_164_800_000],
  ["YYYY-'W'ww-u", '2023-W46-2', 1_699_920_000_000],
  ['HH:mm z', '01:00 CET', 0],
  ['HH:mmXXX', '01:00+01:00', 0],
  ['kk:mm', '24:30', 1_800_000],
  ['yyyy-MM-dd', '2023/11/14', undefined],
  ['MMM', 'Foo', undefined],
])('reads %s as Java does', (pattern, text, milliseconds) => {
  expect(new SimpleDateFormat(pattern).parse(text)).toBe(milliseconds)
})

it.each(recorded<[string, string, string, string | null]>('format'))(
  'formats like Java: %s in %s at %s',
  (pattern, id, ms, text) => {
    const create = () => new SimpleDateFormat(pattern, { zone: TimeZone.of(id) })
    if (text === null) return expect(create).toThrow(JavaFormatError)
    expect(create().format(Number.isSafeInteger(Number(ms)) ? Number(ms) : BigInt(ms))).toBe(text)
  },
)

it.each(recorded<[string, string, number | null]>('parse'))('parses like Java: %s of %s', (pattern, text, ms) => {
  expect(new SimpleDateFormat(pattern, { nowMs: Date.UTC(2025, 0) }).parse(text)).toBe(ms ?? undefined)
})

import { describe, expect, it } from 'vitest'
import { utcTimeMs } from './utc-time.ts'

describe('utcTimeMs', () => {
  it.each([
    ['2026-01-02T03:04:05.678', '2026-01-02T03:04:05.678Z'],
    ['2026-01-02 03:04:05', '2026-01-02T03:04:05.000Z'],
    ['2026-01-02T03:04', '2026-01-02T03:04:00.000Z'],
    ['2026-01-02', '2026-01-02T00:00:00.000Z'],
    ['2026-01-02t03:04:05z', '2026-01-02T03:04:05.000Z'],
    ['2026-01-02T03:04:05+0200', '2026-01-02T01:04:05.000Z'],
    ['2026-01-02 03:04:05 -05:30', '2026-01-02T08:34:05.000Z'],
    ['2026-01-02T03:04:05.123456789+02', '2026-01-02T01:04:05.123Z'],
  ])('parses %s, in UTC unless it has a zone', (text, iso) => {
    expect(new Date(utcTimeMs(text)!).toISOString()).toBe(iso)
  })

  it.each(['', 'now', '01/02/2026', '2026-1-2', '2026-13-02T03:04:05', '2026-02-30', '2026-01-02T25:00', '20260102'])(
    'returns undefined for %j',
    (text) => {
      expect(utcTimeMs(text)).toBeUndefined()
    },
  )
})

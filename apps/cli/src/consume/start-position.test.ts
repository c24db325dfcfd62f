import { describe, expect, it } from 'vitest'
import { offsetIn, positionOf, rangeOf, requireOffset } from './start-position.ts'

describe('positionOf', () => {
  const nowMs = Date.UTC(2026, 0, 31, 12)

  it.each([
    ['earliest', 'earliest'],
    ['12', { offset: 12 }],
    ['-10', { last: 10 }],
    ['-1h', { timestampMs: nowMs - 3_600_000 }],
    ['-1.5m', { timestampMs: nowMs - 90_000 }],
    ['-2d', { timestampMs: nowMs - 172_800_000 }],
    ['2026-01-31T12:00:00Z', { timestampMs: nowMs }],
    ['2026-01-31 12:00', { timestampMs: nowMs }],
    ['Sat, 31 Jan 2026 13:00:00 +0100', { timestampMs: nowMs }],
  ])('parses %s', (text, position) => {
    expect(positionOf(text, nowMs)).toEqual(position)
  })

  it.each(['', '-5x', '1h', '01/02/2026', '1e3', '-'])('rejects %j and names the option', (text) => {
    expect(() => positionOf(text, nowMs)).toThrow('--from')
  })
})

describe('rangeOf', () => {
  const nowMs = Date.UTC(2026, 0, 31, 12)
  const at = (hours: number) => ({ timestampMs: Date.UTC(2026, 0, 31, 0, hours * 60) })

  it.each([
    ['100:200', { offset: 100 }, { offset: 200 }],
    [':end', 'earliest', 'latest'],
    ['+3', { first: 3 }, undefined],
    ['-5:', { last: 5 }, undefined],
    ['@-1h:end', at(11), 'latest'],
    ['@-2h:-1h30m', at(10), at(10.5)],
    ['@2026-01-31T10:00+01:00', at(9), undefined],
    ['@2026-01-31T10:00+01:00:end', at(9), 'latest'],
    ['@2026-01-31T10:00:30m', at(10), at(10.5)],
    ['@2026-01-31T10:00:2026-01-31T11:00:00', at(10), at(11)],
    [`@${nowMs / 1_000}:${nowMs + 3_600_000}`, at(12), at(13)],
    ['yesterday 14:00 UTC:today UTC', at(-10), at(0)],
    ['1960-01-01', { timestampMs: 0 }, undefined],
  ])('parses %s', (text, from, until) => {
    expect(rangeOf(text, nowMs)).toEqual({ from, until })
  })

  it('interprets yesterday in the local time zone', () => {
    const noon = new Date(2026, 2, 1, 12).getTime()
    expect(rangeOf('yesterday 14:00', noon).from).toEqual({ timestampMs: new Date(2026, 1, 28, 14).getTime() })
  })

  it.each(['1:2:3', '@12', 'yesterday 25:00', '5:1h'])('rejects %j', (text) => {
    expect(() => rangeOf(text, nowMs)).toThrow(`--from: '${text}'`)
  })
})

it("clamps relative positions to the partition's offset range", () => {
  const positions = ['earliest', 'latest', { last: 3 }, { last: 10 }, { last: 0 }, { first: 1 }, { first: 9 }] as const
  expect(positions.map((one) => offsetIn({ partition: 0, earliest: 5, latest: 9 }, one))).toEqual([5, 9, 6, 5, 9, 6, 9])
})

describe('requireOffset', () => {
  const ranges = [
    { partition: 0, earliest: 5, latest: 9 },
    { partition: 1, earliest: 3, latest: 3 },
  ]

  it('lists the partitions that lack the offset, with their ranges', () => {
    expect(() => requireOffset('t', ranges, 4)).toThrow(
      'there is no offset 4: t-0 has 5 to 8, t-1 is empty and its next offset is 3',
    )
    expect(() => requireOffset('t', ranges.slice(0, 1), 10)).toThrow('there is no offset 10: t-0 has 5 to 8')
  })

  it('accepts the end offset as a start position', () => {
    requireOffset('t', ranges.slice(0, 1), 9)
    requireOffset('t', ranges.slice(1), 3)
  })
})

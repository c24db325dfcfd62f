// @ts-nocheck
import { expect, it } from 'vitest'
import { parseOffsetReset } from './offset-reset.ts'

it.each([
  ['earliest', { kind: 'earliest' }],
  [' Latest ', { kind: 'latest' }],
  ['by_duration:PT1H30M', { kind: 'duration', durationMs: 5_400_000 }],
  ['by_duration:P2DT0.5S', { kind: 'duration', durationMs: 172_800_500 }],
  ['by_duration:P', undefined],
  ['by_duration:PT', undefined],
  ['by_duration:-PT1H', undefined],
  ['by_duration:1h', undefined],
  ['newest', undefined],
  [7, undefined],
])('parses %j', (input, expected) => {
  expect(parseOffsetReset(input)).toEqual(expected)
})

import { expect, it } from 'vitest'
import { parseDurationMs } from './duration.ts'
import { recorded } from './testing/java-recording.ts'

it.each(recorded<[string, number | null]>('duration'))('parses %s as %s', (text, ms) => {
  expect(parseDurationMs(text)).toBe(ms ?? undefined)
})

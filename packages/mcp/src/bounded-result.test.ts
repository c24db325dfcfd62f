import { expect, it } from 'vitest'
import { boundedJson, RESULT_BYTES_MIN } from './bounded-result.ts'

const many = <T>(length: number, item: T) => Array.from({ length }, () => item)

it('leaves a small result unchanged', () => {
  expect(boundedJson({ rows: [1, null], notes: [] }, RESULT_BYTES_MIN)).toBe('{"rows":[1,null]}')
})

it.each([
  [{ value: '😀'.repeat(9_000) }, /value has \d+ of 18000 characters/],
  [{ value: '\0'.repeat(9_000) }, /value has \d+ of 9000 characters/],
  [{ page: { rows: many(5_000, { name: 'orders' }) } }, /page.rows has \d+ of 5000 items/],
  [{ rows: many(50, many(50, 'x'.repeat(600))) }, /rows has \d+ of 50 items.*, and \d+ more/],
  [{ notes: ['x'.repeat(9_000)] }, /notes has \d+ of 9000 characters/],
  [Object.fromEntries(many(5_000, 0).map((_, index) => [index, index])), /nothing of it fits/],
])('cuts large result %# to valid JSON, and says what it lacks', (result, note) => {
  const text = boundedJson(result, RESULT_BYTES_MIN)
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(RESULT_BYTES_MIN)
  expect(JSON.parse(text).notes[0]).toMatch(note)
  expect(text).not.toContain('\\ud83d')
})

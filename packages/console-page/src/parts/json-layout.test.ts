import { expect, it } from 'vitest'
import { hexDump, indentedJson } from './json-layout.ts'

it('lays JSON out without changing a digit or a string, even where it is cut off', () => {
  expect(indentedJson('{"a":[],"b":[1.0,9007199254740993],"c":"x,\\"{"}')).toBe(
    '{\n  "a": [],\n  "b": [\n    1.0,\n    9007199254740993\n  ],\n  "c": "x,\\"{"\n}',
  )
  expect(indentedJson('{"a":"cut, of')).toBe('{\n  "a": "cut, of')
})

it('grows only in step with deeply nested JSON', () => {
  expect(indentedJson('['.repeat(10_000)).length).toBeLessThan(1_000_000)
})

it('shows bytes with their offset and their letters', () => {
  expect(hexDump(`${'00'.repeat(16)}41ff`).split('\n')[1]).toMatch(/^0010 {2}41 ff +A\.$/)
})

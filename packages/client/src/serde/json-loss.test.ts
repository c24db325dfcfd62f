import { expect, it } from 'vitest'
import { json } from './text.ts'

const write = (value: unknown) => json({ strict: true }).serialize(value, { topic: 't', part: 'value' }, [])

it.each([Number.NaN, -Infinity, new Map(), new Set(), new Uint8Array(1), new Date(Number.NaN), [undefined], () => {}])(
  'rejects %o in strict mode, and names its property',
  (value) => expect(() => write({ order: { total: value } })).toThrow(/^JSON cannot hold .* \(at "(total|0)"\)$/),
)

it('writes other values as JSON.stringify does', () => {
  const value = {
    at: new Date(0),
    missing: undefined,
    list: [null, 1.5, 'a'],
    own: new (class {
      id = 1
    })(),
  }
  expect(write(value)).toBe(JSON.stringify(value))
})

import { expect, it } from 'vitest'
import { protoTokens } from './proto-tokens.ts'

it('marks keywords, strings and numbers, and keeps all text', () => {
  const proto = 'message A {\n  optional string message_id = 1 [default = "enum \\" 2"];\n}'
  const tokens = protoTokens(proto)
  expect(tokens.map(({ text }) => text).join('')).toBe(proto)
  expect(tokens.filter(({ kind }) => kind !== 'mark').map(({ text }) => text)).toEqual([
    'message',
    'optional',
    '1',
    '"enum \\" 2"',
  ])
})

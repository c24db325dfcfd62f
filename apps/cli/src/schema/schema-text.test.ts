import { expect, it } from 'vitest'
import { readableSchema } from './schema-text.ts'

it('indents JSON without changing numbers or strings', () => {
  const text = '{"a":[1.0,9223372036854775807],"b":{},"c":"{\\"x\\": [1, 2]}"}'
  expect(readableSchema(text, 'AVRO')).toBe(`{
  "a": [
    1.0,
    9223372036854775807
  ],
  "b": {},
  "c": "{\\"x\\": [1, 2]}"
}
`)
})

import { expect, it } from 'vitest'
import { ProtobufSchema } from './protobuf-schema.ts'

const plain = `syntax = "proto3";
package shop;

message Order {
  int64 id = 1;
  oneof by {
    string name = 2;
  }
  message Line {}
}
`

it('finds messages and fields by their full names', () => {
  const schema = ProtobufSchema.parse(plain)
  const seen: string[] = []
  const same = schema.retagged(({ entityType, entityPath }, tags) => {
    seen.push(`${entityType} ${entityPath}`)
    return tags
  })
  expect(same).toBe(schema.text)
  expect(seen.sort()).toEqual([
    'sr_field shop.Order.id',
    'sr_field shop.Order.name',
    'sr_record shop.Order',
    'sr_record shop.Order.Line',
  ])
})

it('writes tags as options with the required import, and removes them again', () => {
  const schema = ProtobufSchema.parse(plain)
  const tagged = ProtobufSchema.parse(
    schema.retagged(({ entityPath }) => (entityPath === 'shop.Order.id' || entityPath === 'shop.Order' ? ['PII'] : [])),
  )
  expect(tagged.text).toContain('import "confluent/meta.proto";')
  expect(tagged.text).toMatch(/int64 id = 1 \[\(confluent\.field_meta\) = \{\s+tags: \[\s+"PII"\s+\]\s+\}\];/)
  expect(tagged.text).toMatch(/option \(confluent\.message_meta\) = \{/)
  // Clients without a parser use the descriptor, so the options have to be valid.
  expect(() => tagged.check()).not.toThrow()
  expect(tagged.retagged(() => [])).toBe(
    schema.text.replace('\nmessage', '\nimport "confluent/meta.proto";\n\nmessage'),
  )
})

it.each([
  '(confluent.field_meta).tags = "A", (confluent.field_meta).tags = "B", (confluent.field_meta).doc = "x"',
  '(.confluent.field_meta) = { tags: ["A", "B"], doc: "x" }',
])('reads %s and keeps the other option fields', (options) => {
  const text = `syntax = "proto3"; import "confluent/meta.proto"; message A { int32 b = 1 [${options}]; }`
  const schema = ProtobufSchema.parse(text)
  const next = ProtobufSchema.parse(schema.retagged((_entity, tags) => tags.filter((tag) => tag !== 'A')))
  expect(next.text).toMatch(/doc: "x",\s+tags: \[\s+"B"\s+\]/)
  expect(() => next.check()).not.toThrow()
})

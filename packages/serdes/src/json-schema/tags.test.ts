import { expect, it } from 'vitest'
import { JsonSchema } from './json-schema.ts'

const object = (properties: object) => ({ type: 'object', properties })
const text = JSON.stringify(
  object({
    lines: { type: 'array', items: object({ price: { type: 'number' } }) },
    by: { oneOf: [{ type: 'null' }, object({ name: { type: 'string', 'confluent:tags': ['PII'] } })] },
    never: { not: object({ a: true }) },
  }),
)

it('finds objects and properties by their path', () => {
  const schema = JsonSchema.parse(text)
  const seen: string[] = []
  const same = schema.retagged(({ entityType, entityPath }, tags) => {
    seen.push(`${entityType} ${entityPath}${tags.join()}`)
    return tags
  })
  expect(same).toBe(schema.text)
  expect(seen.sort()).toEqual([
    'sr_field object.by',
    'sr_field object.by.oneof.1.object.namePII',
    'sr_field object.lines',
    'sr_field object.lines.array.object.price',
    'sr_field object.never',
    'sr_record object',
    'sr_record object.by.oneof.1.object',
    'sr_record object.lines.array.object',
    'sr_record object.never.not.object',
  ])
})

it('writes tags where Confluent stores them', () => {
  const schema = JsonSchema.parse('{"type":"object","properties":{"a":{"type":"string"}}}')
  expect(schema.retagged(({ entityPath }) => (entityPath === 'object.a' ? ['PII'] : []))).toBe(
    '{"type":"object","properties":{"a":{"type":"string","confluent:tags":["PII"]}}}',
  )
})

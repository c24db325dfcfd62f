import { expect, it } from 'vitest'
import { guidOf } from '../guid.ts'
import { InvalidSchemaError } from '../schema.ts'
import { JsonSchema } from './json-schema.ts'

const reference = (name: string, schema: object) => ({ name, subject: name, version: 1, text: JSON.stringify(schema) })

/** Returns whether a schema is equivalent to one that accepts only strings. */
function isString(schema: object, ...references: ReturnType<typeof reference>[]): boolean {
  const text = JsonSchema.parse('{"type":"string"}')
  const differences = JsonSchema.parse(JSON.stringify(schema), references).differencesFrom(text)
  return differences.every(({ kind }) => kind === 'ID_CHANGED')
}

it.each([
  ['in the same schema', { $ref: '#/definitions/a~1b', definitions: { 'a/b': { type: 'string' } } }],
  ['by a name', { $ref: '#text', definitions: { a: { $id: '#text', type: 'string' } } }],
  [
    'by an anchor',
    {
      $schema: 'https://json-schema.org/draft/2020-12/schema',
      $ref: '#text',
      $defs: { a: { $anchor: 'text', type: 'string' } },
    },
  ],
  [
    'relative to an id',
    { $id: 'http://shop.test/all.json', $ref: 'text.json', definitions: { a: { $id: 'text.json', type: 'string' } } },
  ],
  ['in another schema', { $ref: 'types.json#/definitions/text' }],
  [
    'in another schema, by its address',
    { $id: 'http://shop.test/order.json', $ref: 'http://shop.test/types#/definitions/text' },
  ],
  ['through another schema', { $ref: 'more.json' }],
])('resolves a reference %s', (_name, schema) => {
  const types = { $id: 'http://shop.test/types', definitions: { text: { type: 'string' }, count: { type: 'integer' } } }
  const more = { $ref: 'types.json#/definitions/text' }
  expect(isString(schema, reference('types.json', types), reference('more.json', more))).toBe(true)
})

it('reads each draft by its own rules', () => {
  const number = (rules: object) => JsonSchema.parse(JSON.stringify({ type: 'number', ...rules }))
  const old = { $schema: 'http://json-schema.org/draft-04/schema#', maximum: 5, exclusiveMaximum: true }
  expect(number({ exclusiveMaximum: 5 }).differencesFrom(number(old))).toEqual([])
  // Keywords next to `$ref` apply from draft 2019-09 on.
  const schema = { $ref: '#/definitions/text', maxLength: 5, definitions: { text: { type: 'string' } } }
  expect(isString(schema)).toBe(true)
  expect(isString({ $schema: 'https://json-schema.org/draft/2019-09/schema', ...schema })).toBe(false)
})

it.each([
  [{ type: 'strng' }, '/: "strng" is not a type; use null, boolean, string, number, integer, array, object'],
  [{ properties: { a: { minLength: 'x' } } }, '/properties/a: "minLength" has to be a number, of at most 400 digits'],
  [{ items: 5 }, '/items: 5 is not a schema; use an object, true or false'],
  [{ required: 'a' }, '/: "required" has to be an array of names of properties'],
  [{ oneOf: [] }, '/: "oneOf" has to be an array with at least one schema'],
  [{ multipleOf: 0 }, '/: "multipleOf" must not be 0'],
  [{ items: { $ref: '#/definitions/a' } }, '/items: "$ref" names "#/definitions/a", which does not exist'],
  [
    { items: { $ref: 'http://shop.test/a.json' } },
    '/items: there is no schema "http://shop.test/a.json" for "$ref"; add the schema that defines it to the references',
  ],
  [{ $ref: '#' }, '/: a "$ref" refers only to itself'],
])('reports where %j is invalid', (schema, message) => {
  expect(() => JsonSchema.parse(JSON.stringify(schema))).toThrow(message)
  expect(() => JsonSchema.parse(JSON.stringify(schema))).toThrow(InvalidSchemaError)
})

it('keeps the text except for whitespace, and sorts keys when normalizing', () => {
  const schema = JsonSchema.parse(
    '{ "type" : "object", "properties": {"b": true, "a": {"minimum": 1, "default": 1.0}} }',
  )
  expect(schema.text).toBe('{"type":"object","properties":{"b":true,"a":{"minimum":1,"default":1.0}}}')
  expect(schema.normalizedText()).toBe('{"properties":{"a":{"default":1.0,"minimum":1},"b":true},"type":"object"}')
})

it('gives a schema the same text and GUID however often it is written or normalized', () => {
  const schema = JsonSchema.parse('{"title":"é\\u0001","enum":[1e3,0.00001,{"b":1,"a":[]}],"$id":"a"}')
  expect(JsonSchema.parse(schema.text).text).toBe(schema.text)
  const once = schema.normalizedText()
  const twice = JsonSchema.parse(once).normalizedText()
  expect(guidOf(twice, [])).toBe(guidOf(once, []))
})

it('accepts schemas nested as deeply as the JSON parser allows', () => {
  const deep = JsonSchema.parse(`${'{"items":'.repeat(490)}true${'}'.repeat(490)}`)
  expect(deep.differencesFrom(deep)).toEqual([])
})

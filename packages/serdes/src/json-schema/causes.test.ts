import { expect, it } from 'vitest'
import { JsonSchema } from './json-schema.ts'

const object = (properties: object, more = {}) => ({ type: 'object', properties, additionalProperties: false, ...more })
const tagged = (tag: string, size: object) => object({ tag: { const: tag }, size })

it.each<[object, object, string[]]>([
  [{ enum: ['a', 'b'] }, { type: ['string', 'null'], enum: ['a', 'b', null] }, []],
  [{ type: 'string', enum: ['abc'] }, { type: 'string', maxLength: 3 }, []],
  [{ enum: [1, 2] }, { type: 'integer', minimum: 1 }, []],
  [{ type: 'array' }, { type: 'array', minItems: 0 }, []],
  [{ type: 'string', enum: ['abc'] }, { type: 'string', maxLength: 2 }, ['ENUM_ARRAY_NARROWED #/enum']],
  [{ enum: [1, 2] }, { type: 'integer', exclusiveMinimum: 1 }, ['ENUM_ARRAY_NARROWED #/enum']],
  [{ type: 'number' }, { type: ['number', 'null'], maximum: 16 }, ['MAXIMUM_ADDED #/maximum']],
  [{ type: ['string', 'null'] }, { type: ['string', 'null'], maxLength: 9 }, ['MAX_LENGTH_ADDED #/maxLength']],
  [{ type: ['string', 'null'] }, { type: 'string' }, ['TYPE_CHANGED #/']],
  [{ type: 'string' }, { type: 'string', enum: ['a'] }, ['ENUM_ARRAY_CHANGED #/enum']],
  [{ type: 'object' }, { type: 'object', required: ['id'] }, ['REQUIRED_ATTRIBUTE_ADDED #/required/id']],
  [
    { oneOf: [tagged('a', { type: 'number' }), tagged('b', { type: 'number' })] },
    { oneOf: [tagged('b', { type: 'integer' }), tagged('a', { type: 'number' })] },
    ['TYPE_NARROWED #/oneOf/1/properties/size'],
  ],
])('finds the real cause, if any, of a change from %j to %j', (before, after, expected) => {
  const [writer, reader] = [before, after].map((schema) => JsonSchema.parse(JSON.stringify(schema)))
  const findings = reader!.findingsFor(writer!, { newer: 'reader', policy: 'STRICT' })
  expect(findings.map(({ kind, path }) => `${kind} ${path}`)).toEqual(expected)
})

import { expect, it } from 'vitest'
import { parseJson } from '../json.ts'
import { Documents } from '../json-schema/documents.ts'
import { Validator } from './validator.ts'

const draft4 = 'http://json-schema.org/draft-04/schema#'
const draft7 = 'http://json-schema.org/draft-07/schema#'
const draft2019 = 'https://json-schema.org/draft/2019-09/schema'
const draft2020 = 'https://json-schema.org/draft/2020-12/schema'
const [string, integer] = [{ type: 'string' }, { type: 'integer' }]

function compile(schema: object) {
  const documents = new Documents()
  return new Validator(documents).compile(documents.add('', parseJson(JSON.stringify(schema))))
}

const cases: [title: string, schema: object, valid: unknown, invalid: unknown, problem: string][] = [
  ['a decimal multiple', { multipleOf: 0.01 }, 19.99, 19.991, 'the value must be multiple of 0.01'],
  ['a tiny multiple', { multipleOf: 1e-12 }, 1e300, 1.5e-12, 'must be multiple of 1e-12'],
  ['the exclusive flag of draft 4', { $schema: draft4, maximum: 5, exclusiveMaximum: true }, 4, 5, 'must be < 5'],
  ['a length in code points', { maxLength: 2, minLength: 2 }, '😀😀', '😀', 'fewer than 2 characters'],
  ['nullable', { ...string, nullable: true }, null, 1, 'must be string,null'],
  ['a required inherited name', { required: ['toString'] }, { toString: 1 }, {}, "required property 'toString'"],
  [
    'a property with an inherited name',
    { properties: { constructor: string } },
    {},
    { constructor: 1 },
    '/constructor must be string',
  ],
  [
    '__proto__',
    JSON.parse('{"properties":{"__proto__":false}}'),
    {},
    JSON.parse('{"__proto__":1}'),
    '/__proto__ must NOT be present',
  ],
  [
    'additional properties',
    { patternProperties: { '^x-': true }, additionalProperties: false },
    { 'x-a': 1 },
    { b: 1 },
    "but has 'b'",
  ],
  ['dependencies', { dependencies: { card: ['cvc'] } }, { cvc: 1 }, { card: 1 }, "property 'cvc' when property 'card'"],
  ['property names', { propertyNames: { maxLength: 1 } }, { a: 1 }, { ab: 1 }, "property name 'ab'"],
  [
    'unique objects',
    { uniqueItems: true },
    [1, '1', [1]],
    [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ],
    'duplicate items',
  ],
  ['an enum of objects', { enum: [{ a: [1] }, false] }, { a: [1] }, 0, 'one of the allowed values'],
  ['a tuple', { items: [string], additionalItems: integer }, ['a', 1], ['a', 'b'], '/1 must be integer'],
  [
    'a count of items',
    { $schema: draft2020, contains: string, maxContains: 1 },
    ['a', 1],
    ['a', 'b'],
    'no more than 1',
  ],
  ['a condition', { if: string, else: { minimum: 1 } }, 'a', 0, 'must be >= 1'],
  ['overlapping alternatives', { oneOf: [integer, { minimum: 5 }] }, 1, 6, 'exactly one schema in oneOf'],
  [
    'a nullable object',
    { oneOf: [{ type: 'null' }, { type: 'object', properties: { 'a/b': string } }] },
    null,
    { 'a/b': 1 },
    '/a~1b must be string',
  ],
  [
    'siblings of $ref in draft 7',
    { $ref: '#/definitions/a', maxLength: 1, definitions: { a: string } },
    'long',
    1,
    'must be string',
  ],
  [
    'siblings of $ref in 2019-09',
    { $schema: draft2019, $ref: '#/$defs/a', maxLength: 1, $defs: { a: string } },
    'a',
    'long',
    'more than 1',
  ],
  [
    'an id beside $ref',
    {
      $id: 'http://shop.test/a/',
      items: { $id: '/b/', $ref: 'x' },
      definitions: { a: { $id: 'x', ...string }, b: { $id: '/b/x', ...integer } },
    },
    ['a'],
    [1],
    '/0 must be string',
  ],
  [
    'a bundled schema that starts with $ref',
    { items: { $id: 'item.json', $ref: '#/definitions/a', definitions: { a: string } } },
    ['a'],
    [1],
    '/0 must be string',
  ],
  [
    'unevaluated properties',
    {
      $schema: draft2020,
      anyOf: [{ properties: { a: string } }, { properties: { b: true } }],
      unevaluatedProperties: false,
    },
    { a: 'x', b: 1 },
    { a: 1, b: 1 },
    '/a must NOT be present',
  ],
  [
    'unevaluated items',
    { $schema: draft2020, prefixItems: [true], contains: string, unevaluatedItems: false },
    [1, 'a'],
    [1, 'a', 2],
    '/2 must NOT',
  ],
  [
    'a dynamic reference',
    {
      $schema: draft2020,
      $ref: 'list',
      $defs: {
        item: { $dynamicAnchor: 'item', ...string },
        list: { $id: 'list', items: { $dynamicRef: '#item' }, $defs: { item: { $dynamicAnchor: 'item' } } },
      },
    },
    ['a'],
    [1],
    '/0 must be string',
  ],
  [
    'a recursive reference',
    {
      $schema: draft2019,
      $recursiveAnchor: true,
      $ref: 'tree',
      required: ['id'],
      $defs: { tree: { $id: 'tree', $recursiveAnchor: true, properties: { child: { $recursiveRef: '#' } } } },
    },
    { id: 1, child: { id: 2 } },
    { id: 1, child: {} },
    "/child must have required property 'id'",
  ],
  ['a meta-schema', { $ref: draft7 }, { items: string }, { items: { minLength: -1 } }, '/items/minLength must be >= 0'],
]

it.each(cases)('validates %s', (_title, schema, valid, invalid, problem) => {
  const validate = compile(schema)
  expect(validate(valid)).toBeUndefined()
  expect(validate(invalid)).toContain(problem)
})

function chain(length: number, link: (next: object) => object) {
  const definitions = Array.from({ length }, (_, index) => link({ $ref: `#/definitions/${index + 1}` }))
  return { $ref: '#/definitions/0', definitions: { ...[...definitions, string] } }
}

it('compiles a chain of references that is too long for recursion', { tags: 'slow' }, () => {
  expect(compile(chain(20_000, (items) => ({ type: 'array', items })))([[[1]]])).toBe('/0/0/0 must be array')
})

it('stops at infinite self-reference, and remains usable', () => {
  const validate = compile({ anyOf: [string, { not: { $ref: '#' } }] })
  expect(() => validate(1)).toThrow('nests more than 1000 schemas')
  expect(validate('a')).toBeUndefined()
})

it('stops at values that are too deep', () => {
  const deep = JSON.parse(`${'['.repeat(50_000)}${']'.repeat(50_000)}`)
  expect(() => compile({ items: { $ref: '#' } })(deep)).toThrow('nests more than 1000 schemas')
  expect(() => compile({ uniqueItems: true })([deep, deep])).toThrow('nested more than 1000 levels')
})

it('stops at references that double the work on each level', () => {
  expect(() => compile(chain(60, (next) => ({ allOf: [next, next] })))('a')).toThrow('more than 10000000 references')
})

it.each([
  [{ items: integer }, Array(10_000).fill(1)],
  [{ contains: integer }, Array(10_000).fill(1)],
  [{ maxLength: 9_000 }, '😀'.repeat(8_000)],
])('stops at references that repeat %j on a large value', { tags: 'slow' }, (last, value) => {
  const $defs: Record<string, object> = { d22: last }
  for (let level = 0; level < 22; level++)
    $defs[`d${level}`] = { allOf: Array(2).fill({ $ref: `#/$defs/d${level + 1}` }) }
  expect(() => compile({ $defs, $ref: '#/$defs/d0' })(value)).toThrow('checks the same data too often')
})

it('allows more steps for a larger value', () => {
  expect(compile({ allOf: Array(30).fill({ items: integer }) })(Array(400_000).fill(1))).toBeUndefined()
})

import { expect, it } from 'vitest'
import { TooManyTypesError } from '../schema.ts'
import { differenceKinds } from './difference.ts'
import { JsonSchema } from './json-schema.ts'

type Json = object | boolean
const latest = 'https://json-schema.org/draft/2020-12/schema'

function parse(schema: Json, $schema?: string): JsonSchema {
  return JsonSchema.parse(JSON.stringify(typeof schema === 'object' && $schema ? { $schema, ...schema } : schema))
}

function differences(original: Json, update: Json, $schema?: string): string[] {
  const found = parse(update, $schema).differencesFrom(parse(original, $schema))
  return found.map(({ kind, path }) => `${kind} ${path}`)
}

const object = (properties: object, more: object = {}) => ({ type: 'object', properties, ...more })
const closed = (properties: object, more: object = {}) => object(properties, { additionalProperties: false, ...more })
const tuple = (items: unknown[], more: object = {}) => ({ type: 'array', prefixItems: items, ...more })
const needs = (...names: string[]) => object({ a: {}, b: {}, c: {} }, { dependentRequired: { a: names } })
const string = { type: 'string' }
const number = { type: 'number' }
const integer = { type: 'integer' }
const filled = { type: 'string', default: '' }

/** The limit keywords, with the prefix of their difference kinds. */
const limits: [keyword: string, name: string, type: string, more?: object][] = [
  ['maxLength', 'MAX_LENGTH', 'string'],
  ['minLength', 'MIN_LENGTH', 'string'],
  ['maximum', 'MAXIMUM', 'number'],
  ['minimum', 'MINIMUM', 'number'],
  ['exclusiveMaximum', 'EXCLUSIVE_MAXIMUM', 'number'],
  ['exclusiveMinimum', 'EXCLUSIVE_MINIMUM', 'number'],
  ['maxProperties', 'MAX_PROPERTIES', 'object'],
  ['minProperties', 'MIN_PROPERTIES', 'object'],
  ['maxItems', 'MAX_ITEMS', 'array'],
  ['minItems', 'MIN_ITEMS', 'array'],
  ['maxContains', 'MAX_CONTAINS', 'array', { contains: string }],
]

const table: [original: Json, update: Json, there: string[], back: string[]][] = [
  ...limits.flatMap(([keyword, name, type, more]): typeof table => {
    const [none, two, three] = [undefined, 2, 3].map((limit) => ({ type, ...more, [keyword]: limit }))
    const path = `/${keyword}`
    return [
      [none!, two!, [`${name}_ADDED ${path}`], [`${name}_REMOVED ${path}`]],
      [two!, three!, [`${name}_INCREASED ${path}`], [`${name}_DECREASED ${path}`]],
    ]
  }),
  [
    { type: 'array' },
    { type: 'array', contains: string },
    ['MIN_CONTAINS_ADDED /minContains'],
    ['MIN_CONTAINS_REMOVED /minContains'],
  ],
  [
    { type: 'array', contains: string },
    { type: 'array', contains: string, minContains: 2 },
    ['MIN_CONTAINS_INCREASED /minContains'],
    ['MIN_CONTAINS_DECREASED /minContains'],
  ],
  [{ title: 'a' }, { title: 'b' }, ['TITLE_CHANGED '], ['TITLE_CHANGED ']],
  [{ description: 'a' }, {}, ['DESCRIPTION_CHANGED '], ['DESCRIPTION_CHANGED ']],
  [filled, string, ['DEFAULT_CHANGED '], ['DEFAULT_CHANGED ']],
  [string, number, ['TYPE_CHANGED '], ['TYPE_CHANGED ']],
  [integer, number, ['TYPE_EXTENDED '], ['TYPE_NARROWED ']],
  [string, { ...string, pattern: 'a' }, ['PATTERN_ADDED /pattern'], ['PATTERN_REMOVED /pattern']],
  [{ pattern: 'a' }, { pattern: 'b' }, ['PATTERN_CHANGED /pattern'], ['PATTERN_CHANGED /pattern']],
  [number, { ...number, multipleOf: 2 }, ['MULTIPLE_OF_ADDED /multipleOf'], ['MULTIPLE_OF_REMOVED /multipleOf']],
  [{ multipleOf: 0.1 }, { multipleOf: 0.3 }, ['MULTIPLE_OF_EXPANDED /multipleOf'], ['MULTIPLE_OF_REDUCED /multipleOf']],
  [{ multipleOf: 2 }, { multipleOf: 3 }, ['MULTIPLE_OF_CHANGED /multipleOf'], ['MULTIPLE_OF_CHANGED /multipleOf']],
  [{ enum: [1, 'a'] }, { enum: ['a', 1.0, 2] }, ['ENUM_ARRAY_EXTENDED /enum'], ['ENUM_ARRAY_NARROWED /enum']],
  [{ const: 1 }, { const: 2 }, ['ENUM_ARRAY_CHANGED /const'], ['ENUM_ARRAY_CHANGED /const']],
  [{ not: number }, { not: integer }, ['NOT_TYPE_NARROWED /not'], ['NOT_TYPE_EXTENDED /not']],

  [
    object({ a: string }),
    object({ a: string }, { required: ['a'] }),
    ['REQUIRED_ATTRIBUTE_ADDED /required/a'],
    ['REQUIRED_ATTRIBUTE_REMOVED /required/a'],
  ],
  [
    object({ a: filled }),
    object({ a: filled }, { required: ['a'] }),
    ['REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED /required/a'],
    ['REQUIRED_ATTRIBUTE_REMOVED /required/a'],
  ],
  ...(['additionalProperties', 'unevaluatedProperties'] as const).flatMap((keyword): typeof table => {
    const name = keyword === 'additionalProperties' ? 'ADDITIONAL_PROPERTIES' : 'UNEVALUATED_PROPERTIES'
    const [free, typed, none] = [true, string, false].map((rest) => ({ type: 'object', [keyword]: rest }))
    return [
      [none!, free!, [`${name}_ADDED /${keyword}`], [`${name}_REMOVED /${keyword}`]],
      [typed!, free!, [`${name}_EXTENDED /${keyword}`], [`${name}_NARROWED /${keyword}`]],
    ]
  }),
  [
    needs('b'),
    object({ a: {}, b: {}, c: {} }),
    ['DEPENDENCY_ARRAY_REMOVED /dependencies/a'],
    ['DEPENDENCY_ARRAY_ADDED /dependencies/a'],
  ],
  [
    needs('b'),
    needs('c', 'b'),
    ['DEPENDENCY_ARRAY_EXTENDED /dependencies/a'],
    ['DEPENDENCY_ARRAY_NARROWED /dependencies/a'],
  ],
  [needs('b'), needs('c'), ['DEPENDENCY_ARRAY_CHANGED /dependencies/a'], ['DEPENDENCY_ARRAY_CHANGED /dependencies/a']],
  [
    { type: 'object' },
    { type: 'object', dependentSchemas: { a: { minProperties: 2 } } },
    ['DEPENDENCY_SCHEMA_ADDED /dependencies/a'],
    ['DEPENDENCY_SCHEMA_REMOVED /dependencies/a'],
  ],
  [
    object({}),
    object({ a: string }),
    ['OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL /properties/a'],
    ['PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL /properties/a'],
  ],
  [
    object({}),
    object({ a: true }),
    ['PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL /properties/a'],
    ['PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL /properties/a'],
  ],
  [
    object({}),
    object({ a: string, b: filled }, { required: ['a', 'b'] }),
    [
      'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL /properties/a',
      'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL /properties/b',
    ],
    [
      'PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL /properties/a',
      'PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL /properties/b',
    ],
  ],
  [
    closed({}),
    closed({ a: string, b: filled, c: string, d: false }, { required: ['a', 'b'] }),
    [
      'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/a',
      'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/b',
      'OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/c',
      'OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/d',
    ],
    [
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL /properties/a',
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL /properties/b',
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL /properties/c',
      'PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL /properties/d',
    ],
  ],
  [
    closed({}, { patternProperties: { '^n_': integer } }),
    closed({ n_a: number }, { patternProperties: { '^n_': integer } }),
    [
      'TYPE_EXTENDED /properties/n_a',
      'PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /properties/n_a',
      'OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/n_a',
    ],
    ['TYPE_NARROWED /properties/n_a', 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /properties/n_a'],
  ],
  [
    object({}, { additionalProperties: number }),
    object({ a: integer }, { additionalProperties: number }),
    [
      'TYPE_NARROWED /properties/a',
      'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /properties/a',
      'OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL /properties/a',
    ],
    ['TYPE_EXTENDED /properties/a', 'PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /properties/a'],
  ],

  [
    { type: 'array' },
    { type: 'array', uniqueItems: true },
    ['UNIQUE_ITEMS_ADDED /uniqueItems'],
    ['UNIQUE_ITEMS_REMOVED /uniqueItems'],
  ],
  [{ type: 'array' }, { type: 'array', items: string }, ['SCHEMA_ADDED /items'], ['SCHEMA_REMOVED /items']],
  [
    tuple([string], { items: false }),
    tuple([string]),
    ['ADDITIONAL_ITEMS_ADDED /additionalItems'],
    ['ADDITIONAL_ITEMS_REMOVED /additionalItems'],
  ],
  [
    tuple([string], { items: string }),
    tuple([string]),
    ['ADDITIONAL_ITEMS_EXTENDED /additionalItems'],
    ['ADDITIONAL_ITEMS_NARROWED /additionalItems'],
  ],
  [
    tuple([string], { unevaluatedItems: false }),
    tuple([string]),
    ['UNEVALUATED_ITEMS_ADDED /unevaluatedItems'],
    ['UNEVALUATED_ITEMS_REMOVED /unevaluatedItems'],
  ],
  [
    tuple([string], { unevaluatedItems: string }),
    tuple([string]),
    ['UNEVALUATED_ITEMS_EXTENDED /unevaluatedItems'],
    ['UNEVALUATED_ITEMS_NARROWED /unevaluatedItems'],
  ],
  [
    tuple([string]),
    tuple([string, true, string]),
    ['ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL /items/1', 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL /items/2'],
    ['ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL /items/1', 'ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL /items/2'],
  ],
  [
    tuple([], { items: false }),
    tuple([string, false], { items: false }),
    ['ITEM_ADDED_TO_CLOSED_CONTENT_MODEL /items/0', 'ITEM_ADDED_TO_CLOSED_CONTENT_MODEL /items/1'],
    ['ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL /items/0', 'ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL /items/1'],
  ],
  [
    tuple([string], { items: integer }),
    tuple([string, number], { items: integer }),
    ['TYPE_EXTENDED /items/1', 'ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /items/1'],
    ['TYPE_NARROWED /items/1', 'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /items/1'],
  ],
  [
    tuple([string], { items: number }),
    tuple([string, integer], { items: number }),
    ['TYPE_NARROWED /items/1', 'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /items/1'],
    ['TYPE_EXTENDED /items/1', 'ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL /items/1'],
  ],

  [
    { oneOf: [string, number] },
    { oneOf: [number, string, { type: 'null' }] },
    ['SUM_TYPE_EXTENDED '],
    ['SUM_TYPE_NARROWED '],
  ],
  [string, { type: ['null', 'string'] }, ['SUM_TYPE_EXTENDED '], ['SUM_TYPE_NARROWED ']],
  [{ allOf: [string, { enum: ['a'] }] }, { allOf: [string] }, ['PRODUCT_TYPE_NARROWED '], ['PRODUCT_TYPE_EXTENDED ']],
  [{ oneOf: [string, number] }, { anyOf: [string, number] }, ['COMBINED_TYPE_EXTENDED '], []],
  [{ oneOf: [integer, number] }, { anyOf: [integer, number] }, ['COMBINED_TYPE_EXTENDED '], ['COMBINED_TYPE_CHANGED ']],
  [
    { oneOf: [string, number] },
    { oneOf: [string, { type: 'null' }] },
    ['COMBINED_TYPE_SUBSCHEMAS_CHANGED '],
    ['COMBINED_TYPE_SUBSCHEMAS_CHANGED '],
  ],
]

it.each(table)('reports the changes from %j to %j, and back, at any position', (original, update, there, back) => {
  const places: [place: (schema: Json) => Json, path: string][] = [
    [(schema) => schema, ''],
    [(schema) => closed({ in: schema }), '/properties/in'],
    [(schema) => tuple([{ $ref: '#/$defs/in' }], { $defs: { in: schema } }), '/items/0'],
    [(schema) => ({ oneOf: [{ type: 'null' }, tuple([schema])] }), '/oneOf/1/items/0'],
  ]
  const expected = (prefix: string, changes: string[]) =>
    changes.map((change) => change.replace(' ', ` #${prefix}`).replace(/ #$/, ' #/'))
  const isCompatible = (before: Json, now: Json) =>
    parse(now, latest)
      .differencesFrom(parse(before, latest))
      .every((one) => one.isCompatible)
  for (const [place, path] of places) {
    // Within `oneOf`, an incompatible alternative is reported as a different kind.
    if (path.startsWith('/oneOf') && !isCompatible(original, update)) continue
    expect(differences(place(original), place(update), latest)).toEqual(expected(path, there))
  }
  for (const [place, path] of places) {
    if (path.startsWith('/oneOf') && !isCompatible(update, original)) continue
    expect(differences(place(update), place(original), latest)).toEqual(expected(path, back))
  }
})

it('covers every kind of difference in this table', () => {
  const told = new Set(table.flatMap(([, , there, back]) => [...there, ...back]).map((change) => change.split(' ')[0]))
  // Only older drafts report a changed id.
  expect(differences({ $id: 'a' }, { $id: 'b' })).toEqual(['ID_CHANGED #/'])
  expect(differenceKinds.filter((kind) => !told.has(kind))).toEqual(['ID_CHANGED'])
})

it.each(table)('considers a schema compatible with itself: %j, %j', (...schemas) => {
  for (const schema of schemas.slice(0, 2)) expect(differences(schema as Json, schema as Json, latest)).toEqual([])
})

it('compares recursive schemas and finds differences within the cycle', () => {
  const list = (value: object) => ({
    $ref: '#/definitions/list',
    definitions: { list: closed({ value, next: { oneOf: [{ type: 'null' }, { $ref: '#/definitions/list' }] } }) },
  })
  expect(differences(list(string), list(string))).toEqual([])
  expect(differences(list(integer), list(number))).toEqual(['TYPE_EXTENDED #/properties/value'])
  expect(differences(list(string), list(number))).toContain('TYPE_CHANGED #/properties/value')
})

it('does not accept an alternative while its contents are still being compared', () => {
  // `a` is recursive and has a changed value; `b` is reached again after `a` has been found incompatible.
  const schemas = (value: object) => ({
    oneOf: [{ $ref: '#/definitions/a' }],
    definitions: {
      a: closed({ b: { $ref: '#/definitions/b' }, value }),
      b: closed({ a: { $ref: '#/definitions/a' } }),
    },
    not: { not: { $ref: '#/definitions/b' } },
  })
  const found = differences(schemas(string), schemas(number))
  expect(found).toEqual(['COMBINED_TYPE_SUBSCHEMAS_CHANGED #/'])
})

it('explains an incompatibility and suggests a fix', () => {
  const [before, now] = [parse(object({})), parse(object({ note: string }))]
  const [finding, ...others] = now.findingsFor(before, { newer: 'reader', policy: 'STRICT' })
  expect(others).toEqual([])
  expect(finding).toMatchObject({
    kind: 'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
    path: '#/properties/note',
    text:
      'data may have had anything under this name, because undeclared properties were allowed; ' +
      'set the compatibilityPolicy of the subject to LENIENT, or begin with "additionalProperties": false',
  })
  expect(now.findingsFor(before, { newer: 'reader', policy: 'LENIENT' })).toEqual([])
})

it.each([
  [{ ...string, enum: ['a'] }, { oneOf: [{ type: 'null' }, { ...string, enum: ['a', 'b'] }] }, true],
  [{ anyOf: [integer, number] }, { anyOf: [number, integer, string] }, true],
  [
    { anyOf: [{ ...integer, minimum: 0 }, number] },
    {
      anyOf: [
        { ...number, title: 'a' },
        { ...integer, title: 'b' },
      ],
    },
    true,
  ],
  [{ patternProperties: { '^a': string } }, { patternProperties: { '^a': number } }, false],
  [object({}), object({}, { patternProperties: { '^a': string } }), false],
  [closed({}, { patternProperties: { '^a': string } }), closed({}), false],
  [object({}), object({ a: true }, { required: ['a'] }), false],
  [{ contains: number }, { contains: integer }, false],
  [object({}), object({}, { propertyNames: { maxLength: 3 } }), false],
  [{ if: string, else: integer }, { if: string, else: number }, true],
  [{ if: string, else: integer }, { if: number, else: integer }, false],
  [true, string, false],
  [false, string, true],
])('decides whether data of %j are valid for %j', (original, update, isCompatible) => {
  const findings = parse(update).findingsFor(parse(original), { newer: 'reader', policy: 'STRICT' })
  expect(findings.length === 0).toBe(isCompatible)
})

it('compares large unions that were reordered or changed throughout', { tags: 'slow' }, () => {
  const events = (more: object) =>
    Array.from({ length: 500 }, (_, n) => closed({ type: { ...string, const: `e${n}` }, ...more }))
  const before = { oneOf: events({}) }
  expect(differences(before, { oneOf: [closed({}), ...events({}).reverse()] })).toEqual(['SUM_TYPE_EXTENDED #/'])
  expect(differences(before, { oneOf: events({ note: string }) })).toHaveLength(500)
  expect(differences(before, { oneOf: events({}).with(7, string as never) })).toEqual([
    'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/',
  ])
})

it('gives up on schemas that are too large or deep to compare', { tags: 'slow' }, () => {
  const many = (keyword: string) => ({
    oneOf: Array.from({ length: 300 }, (_, n) => closed({ [keyword + n]: string })),
  })
  expect(() => differences(many('a'), many('b'))).toThrow(TooManyTypesError)
  const deep = (end: object) => {
    const definitions = Object.fromEntries(
      Array.from({ length: 5000 }, (_, n) => [
        `d${n}`,
        closed({ in: n === 4999 ? end : { $ref: `#/definitions/d${n + 1}` } }),
      ]),
    )
    return { $ref: '#/definitions/d0', definitions }
  }
  expect(() => differences(deep(string), deep(number))).toThrow(TooManyTypesError)
  let nested: object = string
  for (let level = 0; level < 160; level++) nested = { anyOf: [{ items: nested }, { type: 'null' }] }
  expect(differences(nested, nested)).toEqual([])
})

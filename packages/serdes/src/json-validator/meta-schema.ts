import type { Draft } from '../json-schema/documents.ts'

/** Returns a simplified meta-schema of a draft, which checks the type of each keyword's value. */
export function metaSchemaOf(draft: Draft): string {
  const schema = { $ref: '#' }
  const schemas = { type: 'array', minItems: 1, items: schema }
  const names = { type: 'array', items: { type: 'string' }, uniqueItems: true }
  const typeName = { enum: ['null', 'boolean', 'string', 'number', 'integer', 'array', 'object'] }
  const mapOf = (values: object) => ({ type: 'object', additionalProperties: values })
  const keywordsByShape: [shape: object, keywords: string, since?: Draft][] = [
    [{ type: 'string' }, '$schema $ref title description pattern format'],
    [{ type: 'string' }, '$id', 6],
    [{ type: 'boolean' }, 'uniqueItems'],
    [{ type: 'array' }, 'enum'],
    [{ type: 'number' }, 'maximum minimum'],
    [{ type: draft === 4 ? 'boolean' : 'number' }, 'exclusiveMaximum exclusiveMinimum'],
    [{ type: 'number', exclusiveMinimum: 0 }, 'multipleOf'],
    [{ type: 'integer', minimum: 0 }, 'maxLength minLength maxItems minItems maxProperties minProperties'],
    [{ anyOf: [typeName, { type: 'array', minItems: 1, items: typeName, uniqueItems: true }] }, 'type'],
    [names, 'required'],
    [schema, 'not'],
    [{ anyOf: [schema, { type: 'boolean' }] }, 'additionalProperties additionalItems'],
    [draft === 2020 ? schema : { anyOf: [schema, schemas] }, 'items'],
    [schemas, 'allOf anyOf oneOf'],
    [mapOf(schema), 'definitions properties patternProperties'],
    [mapOf({ anyOf: [schema, names] }), 'dependencies'],
    [schema, 'contains propertyNames', 6],
    [schema, 'if then else', 7],
    [schema, 'unevaluatedProperties unevaluatedItems', 2019],
    [{ type: 'integer', minimum: 0 }, 'maxContains minContains', 2019],
    [mapOf(schema), '$defs dependentSchemas', 2019],
    [mapOf(names), 'dependentRequired', 2019],
    [schemas, 'prefixItems', 2020],
  ]
  const properties = keywordsByShape.flatMap(([shape, keywords, since = 4]) =>
    draft < since ? [] : keywords.split(' ').map((keyword) => [keyword, shape]),
  )
  return JSON.stringify({
    type: draft === 4 ? 'object' : ['object', 'boolean'],
    properties: Object.fromEntries(properties),
  })
}

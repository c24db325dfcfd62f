import { isJsonObject, type Json, type JsonObject } from '@ottla/java-compat/json'
import { type Retag, retaggedObject } from '../schema-tags.ts'

const combinations = ['allOf', 'anyOf', 'oneOf'] as const

/**
 * Returns the schema with the tags of its objects and properties replaced. The path `object.lines.array.object.price`
 * is the property `price` of the objects in the array `lines`, and `oneof.0.object` is the first alternative.
 */
export function retaggedJsonSchema(json: Json, retag: Retag, path = ''): Json {
  if (!isJsonObject(json)) return json
  let schema = new Map(json)
  const inner = (key: string, step: string) => {
    if (isJsonObject(schema.get(key))) schema.set(key, retaggedJsonSchema(schema.get(key)!, retag, `${path}${step}.`))
  }
  inner('items', 'array')
  inner('not', 'not')
  for (const key of combinations) {
    const list = schema.get(key)
    if (!Array.isArray(list)) continue
    const branches = (list as readonly Json[]).map((branch, index) =>
      retaggedJsonSchema(branch, retag, `${path}${key.toLowerCase()}.${index}.`),
    )
    schema.set(key, branches)
  }
  const properties = schema.get('properties')
  if (schema.get('type') !== 'object' && !isJsonObject(properties)) return schema
  const object = `${path}object`
  if (isJsonObject(properties)) schema.set('properties', retaggedProperties(properties, retag, object))
  schema = new Map(retaggedObject(schema, { entityPath: object, entityType: 'sr_record' }, retag))
  return schema
}

function retaggedProperties(properties: JsonObject, retag: Retag, object: string): JsonObject {
  const entries = [...properties].map(([name, json]): [string, Json] => {
    const path = `${object}.${name}`
    const schema = retaggedJsonSchema(json, retag, `${path}.`)
    if (!isJsonObject(schema)) return [name, schema]
    return [name, retaggedObject(schema, { entityPath: path, entityType: 'sr_field' }, retag)]
  })
  return new Map(entries)
}

import { isJsonObject, type Json, type JsonObject } from '@ottla/java-compat/json'
import { type Retag, retaggedObject } from '../schema-tags.ts'

/**
 * Returns the schema with the tags of its records and fields replaced. Paths look like `shop.Order` and
 * `shop.Order.id`.
 */
export function retaggedAvro(json: Json, retag: Retag, namespace = ''): Json {
  if (Array.isArray(json)) return (json as readonly Json[]).map((branch) => retaggedAvro(branch, retag, namespace))
  if (!isJsonObject(json)) return json
  const inner = (key: string) => new Map(json).set(key, retaggedAvro(json.get(key)!, retag, namespace))
  switch (json.get('type')) {
    case 'record':
    case 'error':
      return retaggedRecord(json, retag, namespace)
    case 'array':
      return inner('items')
    case 'map':
      return inner('values')
    default:
      return json
  }
}

/** Retags a record. Canonical text states a namespace only if it differs from the enclosing one. */
function retaggedRecord(json: JsonObject, retag: Retag, outer: string): JsonObject {
  const namespace = String(json.get('namespace') ?? outer)
  const name = `${namespace === '' ? '' : `${namespace}.`}${String(json.get('name'))}`
  const fields = (json.get('fields') as readonly JsonObject[]).map((field) => {
    const typed = new Map(field).set('type', retaggedAvro(field.get('type')!, retag, namespace))
    return retaggedObject(typed, { entityPath: `${name}.${String(field.get('name'))}`, entityType: 'sr_field' }, retag)
  })
  const record = new Map<string, Json>(json).set('fields', fields)
  return retaggedObject(record, { entityPath: name, entityType: 'sr_record' }, retag)
}

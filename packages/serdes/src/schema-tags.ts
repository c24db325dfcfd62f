import type { Json, JsonObject } from '@ottla/java-compat/json'

/** What may have tags inside of a schema. */
export interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

/** Gives the tags that something has from now on. */
export type Retag = (entity: SchemaEntity, tags: readonly string[]) => readonly string[]

/** Where schemas of Avro and JSON have their tags. */
const TAGS = 'confluent:tags'

export function retaggedObject(json: JsonObject, entity: SchemaEntity, retag: Retag): JsonObject {
  const given = json.get(TAGS)
  const old = Array.isArray(given) ? (given as readonly Json[]).map(String) : []
  const tags = retag(entity, old)
  const changed = new Map(json)
  if (tags.length === 0) changed.delete(TAGS)
  else changed.set(TAGS, tags)
  return changed
}

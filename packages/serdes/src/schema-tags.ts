import type { Json, JsonObject } from '@ottla/java-compat/json'

/** A record or field within a schema that can have tags. */
export interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

/** Returns the new tags of a record or field, given its current ones. */
export type Retag = (entity: SchemaEntity, tags: readonly string[]) => readonly string[]

/** The property in which Avro and JSON schemas store their tags. */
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

import type { Metadata, Retag, SchemaEntity } from '@ottla/serdes/schemas'
import { parse, parseCandidate, type SchemaRequest, withInheritedFields } from './candidate.ts'
import type { SchemaVersion } from './records.ts'
import { RegistryError } from './registry-error.ts'
import { parseExtras } from './schema-extras.ts'
import type { RegistryState } from './state.ts'

/** The tags of one record or field of a schema, in the REST API's format. */
export interface SchemaTags {
  readonly schemaEntity: SchemaEntity
  readonly tags: readonly string[]
}

/** The metadata property that holds the version number of a schema whose tags the registry changed. */
export const VERSION_PROPERTY = 'confluent:version'

/** Returns all inline tags of a schema. */
export function tagsIn(state: RegistryState, version: SchemaVersion): readonly SchemaTags[] {
  const found: SchemaTags[] = []
  parse(state, version).retagged((schemaEntity, tags) => {
    if (tags.length > 0) found.push({ schemaEntity, tags })
    return tags
  })
  return found
}

/** Whether a request asks the registry to change the schema's tags before registering it. */
export function hasTagChanges({ schemaTagsToAdd, schemaTagsToRemove, propagateSchemaTags }: SchemaRequest): boolean {
  return propagateSchemaTags === true || [schemaTagsToAdd, schemaTagsToRemove].some((one) => listOf(one).length > 0)
}

/**
 * Applies a request's tag changes to its schema, and returns the updated request. If the tagged schema equals the
 * subject's latest version, the updated request resolves to that version.
 */
export function retagged(state: RegistryState, subject: string, request: SchemaRequest): SchemaRequest {
  const { schemaTagsToAdd, schemaTagsToRemove, propagateSchemaTags, ...rest } = withInheritedFields(
    state,
    subject,
    request,
  )
  const live = state.versionsOf(subject).filter(({ isDeleted }) => !isDeleted)
  const newest = live.at(-1)
  const kept = propagateSchemaTags === true && newest !== undefined ? tagsIn(state, newest) : []
  const added = byEntity([...kept, ...parseTags(schemaTagsToAdd, 'schemaTagsToAdd')])
  const removed = byEntity(parseTags(schemaTagsToRemove, 'schemaTagsToRemove'))
  const wanted = new Set([...parseTags(schemaTagsToAdd, ''), ...parseTags(schemaTagsToRemove, '')].map(keyOf))
  const change: Retag = (schemaEntity, tags) => {
    const key = keyOf({ schemaEntity })
    wanted.delete(key)
    const gone = removed.get(key)
    return [...new Set([...tags, ...(added.get(key) ?? [])])].filter((tag) => gone?.has(tag) !== true)
  }
  const schema = parseCandidate(state, subject, rest).parsed.retagged(change)
  const [unknown] = wanted
  if (unknown !== undefined) {
    throw new RegistryError('invalidSchema', `Invalid tags: the schema has no ${unknown}`)
  }
  const numbered = (version: string | undefined) => ({ ...rest, schema, metadata: withVersion(rest.metadata, version) })
  const same = numbered(newest?.metadata?.properties?.[VERSION_PROPERTY])
  if (newest !== undefined && parseCandidate(state, subject, same).guid === newest.guid) return same
  return numbered(String((state.versionsOf(subject).at(-1)?.version ?? 0) + 1))
}

export function withVersion(given: unknown, version: string | undefined): Metadata | undefined {
  const { metadata } = parseExtras({ metadata: given })
  const { [VERSION_PROPERTY]: _old, ...properties } = metadata?.properties ?? {}
  const next = version === undefined ? properties : { ...properties, [VERSION_PROPERTY]: version }
  if (metadata === undefined && version === undefined) return undefined
  return parseExtras({ metadata: { ...metadata, properties: next } }).metadata
}

function parseTags(given: unknown, name: string): readonly SchemaTags[] {
  return listOf(given).map((one) => {
    const { schemaEntity, tags } = (one ?? {}) as {
      readonly schemaEntity?: Partial<SchemaEntity>
      readonly tags?: unknown
    }
    const { entityPath, entityType } = schemaEntity ?? {}
    if (typeof entityPath !== 'string' || (entityType !== 'sr_record' && entityType !== 'sr_field')) {
      const text = `"${name}" needs a "schemaEntity" with "entityPath", and "entityType" sr_record or sr_field`
      throw new RegistryError('invalidSchema', `Invalid tags: ${text}`)
    }
    if (!Array.isArray(tags) || tags.some((tag) => typeof tag !== 'string')) {
      throw new RegistryError('invalidSchema', `Invalid tags: "tags" of ${entityPath} has to be a list of strings`)
    }
    // Drop the leading dot of a fully qualified Protobuf name.
    return { schemaEntity: { entityPath: entityPath.replace(/^\./, ''), entityType }, tags }
  })
}

function byEntity(list: readonly SchemaTags[]): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>()
  for (const one of list) {
    const key = keyOf(one)
    found.set(key, new Set([...(found.get(key) ?? []), ...one.tags]))
  }
  return found
}

function keyOf({ schemaEntity: { entityPath, entityType } }: Pick<SchemaTags, 'schemaEntity'>): string {
  return `${entityType === 'sr_record' ? 'record' : 'field'} ${entityPath}`
}

function listOf(given: unknown): readonly unknown[] {
  return Array.isArray(given) ? given : []
}

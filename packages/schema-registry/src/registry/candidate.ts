import {
  guidOf,
  InvalidSchemaError,
  isSchemaType,
  type ReferencedSchema,
  type Schema,
  type SchemaExtras,
  type SchemaReference,
  type SchemaTypeName,
  schemaTypes,
} from '@ottla/serdes/schemas'
import { configOf } from './config.ts'
import type { SchemaVersion } from './records.ts'
import { RegistryError } from './registry-error.ts'
import { mergeExtras, parseExtras } from './schema-extras.ts'
import type { RegistryState } from './state.ts'
import { inContextOf } from './subject.ts'

/** A schema as a client sends it, not yet validated. It may or may not be registered. */
export interface SchemaRequest {
  readonly schema?: unknown
  readonly schemaType?: unknown
  readonly references?: unknown
  readonly version?: unknown
  readonly id?: unknown
  readonly metadata?: unknown
  readonly ruleSet?: unknown
  readonly schemaTagsToAdd?: unknown
  readonly schemaTagsToRemove?: unknown
  /** Whether to carry the previous version's tags over to the elements that the new schema still has. */
  readonly propagateSchemaTags?: unknown
  readonly normalize?: boolean
}

/** A parsed and validated schema that is to be registered, looked up or checked. */
export interface Candidate extends SchemaExtras {
  readonly parsed: Schema
  readonly schemaType: SchemaTypeName
  readonly schema: string
  readonly references: readonly SchemaReference[]
  readonly guid: string
}

type SchemaText = Pick<SchemaVersion, 'subject' | 'schemaType' | 'schema' | 'references'>

/** Limits the total size of a schema's direct and indirect references, all of which must be parsed with it. */
const REFERENCED_TEXT_MAX = 4 * 1024 * 1024
const REFERENCED_SCHEMAS_MAX = 1000

export function parseCandidate(state: RegistryState, subject: string, request: SchemaRequest): Candidate {
  const { schema } = request
  const schemaType = request.schemaType ?? 'AVRO'
  if (!isSchemaType(schemaType)) {
    const text = `Invalid schema type ${String(schemaType)}; this registry takes ${Object.keys(schemaTypes).join(', ')}`
    throw new RegistryError('invalidSchema', text)
  }
  if (typeof schema !== 'string' || schema === '') {
    throw new RegistryError('invalidSchema', 'Invalid schema: "schema" has to be the schema as a string')
  }
  const extras = parseExtras({ ...request })
  const given = referencesOf(state, subject, request.references ?? [])
  const parsed = parse(state, { subject, schemaType, schema, references: given })
  const normalizes = request.normalize === true || configOf(state, subject).normalize
  const text = normalizes ? parsed.normalizedText() : parsed.text
  const references = normalizes ? sortedReferences(given) : given
  const guid = chooseGuid(state, subject, { schemaType, guid: guidOf(text, references, extras) })
  return { parsed, schemaType, schema: text, references, guid, ...extras }
}

/**
 * Confluent's GUID does not cover the schema type, but one text can be both an Avro schema and a JSON Schema. The type
 * that is registered first keeps Confluent's GUID. The other type gets a GUID that covers the type, and thus its own ID.
 */
function chooseGuid(state: RegistryState, subject: string, given: Pick<Candidate, 'guid' | 'schemaType'>): string {
  const { guid, schemaType } = given
  const typed = guidOf(`${schemaType}:${guid}`, [])
  const holders = state.byGuid(guid).flatMap(({ context, id }) => state.byId(context, id))
  // A stored version keeps its GUID, even if a schema of another type has it too.
  if (holders.some((one) => one.subject === subject && one.schemaType === schemaType)) return guid
  return holders.some((one) => one.schemaType !== schemaType) || state.byGuid(typed).length > 0 ? typed : guid
}

/**
 * Completes a request with the schema, metadata and rules of the subject's previous version, if the request omits them.
 * It also applies the `defaults` and `overrides` for metadata and rules from the subject's config.
 */
export function withInheritedFields(state: RegistryState, subject: string, request: SchemaRequest): SchemaRequest {
  const previous = state.versionsOf(subject).findLast(({ isDeleted }) => !isDeleted)
  const { defaults, overrides } = configOf(state, subject)
  const given = parseExtras({ ...request })
  const extras = mergeExtras(mergeExtras(defaults, { ...extrasOf(previous), ...given }), overrides)
  const isWithoutSchema = (request.schema ?? '') === '' && previous !== undefined
  const { schema, schemaType, references } = isWithoutSchema ? previous : request
  return { ...request, schema, schemaType, references, ...extras }
}

function extrasOf({ metadata, ruleSet }: SchemaExtras = {}): SchemaExtras {
  return { ...(metadata !== undefined && { metadata }), ...(ruleSet !== undefined && { ruleSet }) }
}

/** Parses a stored or submitted schema together with all of its references. */
export function parse(state: RegistryState, { subject, schemaType, schema, references }: SchemaText): Schema {
  if (!isSchemaType(schemaType)) throw new RegistryError('invalidSchema', `Schema type ${schemaType} is not supported`)
  const referenced = referencedSchemas(state, { subject, schemaType, references })
  return withInvalidSchemaErrors(() => schemaTypes[schemaType](schema, referenced))
}

/** Runs the validations that apply only to schemas that are not registered yet. */
export function checkNew({ parsed }: Candidate, { isStrict }: { readonly isStrict: boolean }): void {
  withInvalidSchemaErrors(() => parsed.check?.())
  if (isStrict) withInvalidSchemaErrors(() => parsed.checkStrictly?.())
}

function withInvalidSchemaErrors<T>(run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof InvalidSchemaError)) throw error
    throw new RegistryError('invalidSchema', `Invalid schema: ${error.message}`, { cause: error })
  }
}

/**
 * Returns the version with its schema in the named format. A format that the schema type does not support is ignored.
 */
export function inFormat(state: RegistryState, version: SchemaVersion, format: unknown): SchemaVersion {
  if (typeof format !== 'string' || format === '') return version
  const schema = parse(state, version).formatted?.(format)
  return schema === undefined ? version : { ...version, schema }
}

function referencesOf(state: RegistryState, subject: string, given: unknown): readonly SchemaReference[] {
  if (!Array.isArray(given)) throw new RegistryError('invalidSchema', '"references" has to be an array')
  return given.map((one: Partial<Record<keyof SchemaReference, unknown>> | null) => {
    const { name, subject: of, version } = one ?? {}
    if (typeof name !== 'string' || typeof of !== 'string' || !Number.isInteger(version)) {
      throw new RegistryError('invalidSchema', 'Each reference needs "name", "subject" and "version"')
    }
    if (version !== -1) return { name, subject: of, version: version as number }
    const latest = state.versionsOf(inContextOf(of, subject)).findLast(({ isDeleted }) => !isDeleted)
    return { name, subject: of, version: latest?.version ?? -1 }
  })
}

/** Sorts and deduplicates references, so that schemas with the same references compare equal. */
function sortedReferences(references: readonly SchemaReference[]): readonly SchemaReference[] {
  const keyOf = ({ name, subject, version }: SchemaReference) => JSON.stringify([name, subject, version])
  const byKey = new Map(references.map((reference) => [keyOf(reference), reference]))
  return [...byKey].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, reference]) => reference)
}

/** Resolves references transitively. Each schema comes after the schemas that it references. */
function referencedSchemas(
  state: RegistryState,
  { subject: parent, schemaType, references }: Omit<SchemaText, 'schema'>,
): readonly ReferencedSchema[] {
  const seen = new Set<string>()
  const schemas: ReferencedSchema[] = []
  let size = 0
  const add = (owner: string, list: readonly SchemaReference[]) => {
    for (const reference of list) {
      const { name, subject, version } = reference
      if (seen.has(name)) continue
      seen.add(name)
      const found = state.version(inContextOf(subject, owner), version)
      const what = `Invalid schema: the reference ${name} names version ${version} of subject ${subject}`
      if (found === undefined) throw new RegistryError('invalidSchema', `${what}, which does not exist`)
      if (found.schemaType !== schemaType) {
        throw new RegistryError('invalidSchema', `${what}, which is of type ${found.schemaType} and not ${schemaType}`)
      }
      size += found.schema.length
      if (seen.size > REFERENCED_SCHEMAS_MAX || size > REFERENCED_TEXT_MAX) {
        throw new RegistryError('tooLarge', 'The schemas that this schema references are too many or too large')
      }
      add(found.subject, found.references)
      schemas.push({ ...reference, text: found.schema })
    }
  }
  add(parent, references)
  if (schemaType !== 'JSON') return schemas
  const remote = [...state.remoteSchemas].map(([name, text]) => ({
    name,
    subject: '',
    version: 0,
    text,
    isRemote: true,
  }))
  return [...remote, ...schemas]
}

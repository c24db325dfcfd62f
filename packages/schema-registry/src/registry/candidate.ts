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

/** What a client asks about: a schema that may or may not be in the registry. */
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
  /** Whether tags of the version before stay on what the new one still has. */
  readonly propagateSchemaTags?: unknown
  readonly normalize?: boolean
}

/** A schema that has been understood. */
export interface Candidate extends SchemaExtras {
  readonly parsed: Schema
  readonly schemaType: SchemaTypeName
  readonly schema: string
  readonly references: readonly SchemaReference[]
  readonly guid: string
}

type SchemaText = Pick<SchemaVersion, 'subject' | 'schemaType' | 'schema' | 'references'>

/** All that a schema refers to, directly or not, has to be parsed with it. */
const REFERENCED_TEXT_MAX = 4 * 1024 * 1024
const REFERENCED_SCHEMAS_MAX = 1000

export function understand(state: RegistryState, subject: string, request: SchemaRequest): Candidate {
  const { schema } = request
  const schemaType = request.schemaType ?? 'AVRO'
  if (!isSchemaType(schemaType)) {
    const text = `Invalid schema type ${String(schemaType)}; this registry takes ${Object.keys(schemaTypes).join(', ')}`
    throw new RegistryError('invalidSchema', text)
  }
  if (typeof schema !== 'string' || schema === '') {
    throw new RegistryError('invalidSchema', 'Invalid schema: "schema" has to be the schema as text')
  }
  const extras = parseExtras({ ...request })
  const given = referencesOf(state, subject, request.references ?? [])
  const parsed = parse(state, { subject, schemaType, schema, references: given })
  if (request.normalize !== true && !configOf(state, subject).normalize) {
    const guid = guidOf(parsed.text, given, extras)
    return { parsed, schemaType, schema: parsed.text, references: given, guid, ...extras }
  }
  const text = parsed.normalizedText()
  const references = sortedReferences(given)
  return { parsed, schemaType, schema: text, references, guid: guidOf(text, references, extras), ...extras }
}

/**
 * What a new version has of which its client says nothing: the schema, metadata and rules of the version before it, and those that
 * the config of the subject wants everywhere.
 */
export function completed(state: RegistryState, subject: string, request: SchemaRequest): SchemaRequest {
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

/** A schema of the registry, or one that may come into it, with all that it refers to. */
export function parse(state: RegistryState, { subject, schemaType, schema, references }: SchemaText): Schema {
  if (!isSchemaType(schemaType)) throw new RegistryError('invalidSchema', `Schema type ${schemaType} is not known here`)
  const referenced = referencedSchemas(state, { subject, schemaType, references })
  return refusing(() => schemaTypes[schemaType](schema, referenced))
}

/** What only matters for a schema that is not there yet. */
export function checkNew({ parsed }: Candidate, { isStrict }: { readonly isStrict: boolean }): void {
  refusing(() => parsed.check?.())
  if (isStrict) refusing(() => parsed.checkStrictly?.())
}

function refusing<T>(run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof InvalidSchemaError)) throw error
    throw new RegistryError('invalidSchema', `Invalid schema: ${error.message}`, { cause: error })
  }
}

/** The version with its schema in a format that a client asks for by name. One that its type does not have changes nothing. */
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

/** In one order and each once, so that schemas that refer to the same are the same. */
function sortedReferences(references: readonly SchemaReference[]): readonly SchemaReference[] {
  const keyOf = ({ name, subject, version }: SchemaReference) => JSON.stringify([name, subject, version])
  const byKey = new Map(references.map((reference) => [keyOf(reference), reference]))
  return [...byKey].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, reference]) => reference)
}

/** What the references stand for, each schema behind those that it refers to itself. */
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
      if (found === undefined) throw new RegistryError('invalidSchema', `${what}, which is not there`)
      if (found.schemaType !== schemaType) {
        throw new RegistryError('invalidSchema', `${what}, which is of type ${found.schemaType} and not ${schemaType}`)
      }
      size += found.schema.length
      if (seen.size > REFERENCED_SCHEMAS_MAX || size > REFERENCED_TEXT_MAX) {
        throw new RegistryError('tooLarge', 'The schema refers to more schemas than can be parsed with it')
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

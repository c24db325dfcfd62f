import { pushAll } from '@ottla/platform'
import type { RegistryClient, SchemaReference, SchemaText } from '@ottla/serdes'
import { isSchemaType, type ReferencedSchema, type Schema, schemaTypes } from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'
import { isRegistryError } from './registry-access.ts'
import { inFile } from './schema-file.ts'

/** A version of a subject, with the fields that every registry returns. */
export interface SchemaVersion extends SchemaText {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly metadata?: { readonly properties?: Readonly<Record<string, string>> }
}

export function findVersion(
  registry: RegistryClient,
  subject: string,
  version: string | number,
): Promise<SchemaVersion> {
  return registry.request('GET', `${pathOf(subject)}/versions/${version}`)
}

/** Parses `orders-value:3`, or `orders-value` for the latest version. */
export function parseSubjectVersion(text: string): { readonly subject: string; readonly version: string } {
  const [, subject = text, version = 'latest'] = /^(.+):(\d+|latest)$/.exec(text) ?? []
  return { subject, version }
}

export function pathOf(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`
}

/** Returns the schema type. Older registries omit it for Avro. */
export function typeOf({ schemaType = 'AVRO' }: SchemaText): string {
  return schemaType
}

/** Parses a registered schema together with its references. */
export async function parseRegistered(registry: RegistryClient, version: SchemaVersion): Promise<Schema> {
  const type = typeOf(version)
  const what = `version ${version.version} of ${version.subject}`
  if (!isSchemaType(type)) throw new InputError(`${what} is of type ${type}, which ottla does not know`)
  const referenced = await referencedBy(registry, version.references ?? [])
  return inFile(what, () => schemaTypes[type](version.schema, referenced))
}

/** Fetches the referenced schemas recursively, in dependency order. */
export async function referencedBy(
  registry: RegistryClient,
  references: readonly SchemaReference[],
  seen: Set<string> = new Set(),
): Promise<readonly ReferencedSchema[]> {
  const found: ReferencedSchema[] = []
  for (const reference of references) {
    if (seen.has(reference.name)) continue
    seen.add(reference.name)
    const { schema, references: inner = [] } = await registry.referenced(reference)
    pushAll(found, [...(await referencedBy(registry, inner, seen)), { ...reference, text: schema }])
  }
  return found
}

/** Returns the version that an option names as `subject` or `subject:version`. */
export async function findNamedVersion(
  registry: RegistryClient,
  named: string,
  option: string,
): Promise<SchemaVersion> {
  try {
    const place = parseSubjectVersion(named)
    return await findVersion(registry, place.subject, place.version)
  } catch (error) {
    if (!isRegistryError(error, 404, 40401, 40402)) throw error
    throw new InputError(`${option}: ${named} is neither a file nor a subject of the registry`, { cause: error })
  }
}

/** The requests that statements make to the Schema Registry. */
import type { RegisteredSchema, RegistryClient, RegistryClientError, SchemaText } from '@ottla/serdes'
import { SqlError } from '../errors.ts'
import { type Field, formatField, isSameType } from '../types/sql-type.ts'
import { FORMATS, isUnwrapped } from './formats.ts'
import type { Format, FormatName, RecordPart } from './record-part.ts'
import type { LoadedSchema, SchemaLanguage } from './schemas/schema-language.ts'

/** The columns that a registered schema describes, and the format with which to read them. */
export interface InferredColumns {
  readonly columns: Field[]
  readonly format: Format
}

const VERSIONS_MAX = 100

interface InferOptions {
  /** Whether Protobuf's wrapper types become structs. */
  readonly keepsWrappers?: boolean | undefined
  /** A schema that is about to become the subject's latest. */
  readonly planned?: SchemaText | undefined
  /** The columns of the stream or table that is replaced. */
  readonly declared?: readonly Field[] | undefined
}

/**
 * Returns the columns of the schema with the format's schema id, or else those of the subject's latest schema. Returns
 * undefined if the format has no registry, or if it has no schema id and the subject does not exist.
 */
export async function inferColumns(
  registry: RegistryClient | undefined,
  topic: string,
  part: 'key' | 'value',
  given: Format,
  { keepsWrappers = false, declared = [], planned }: InferOptions = {},
): Promise<InferredColumns | undefined> {
  if (!FORMATS[given.name].usesRegistry) return undefined
  const client = requireRegistry(registry, given)
  const subject = `${topic}-${part}`
  const text = await (given.schemaId === undefined
    ? (planned ?? findLatest(client, subject))
    : fetchById(client, subject, given.schemaId))
  if (text === undefined) return undefined
  const schema = await loadSchema(client, text, given)
  const format = (part === 'value' && schema.adaptFormat?.(given)) || given
  const columns = keepsWrappers
    ? schema.inferColumns(part, format)
    : inferLike(schema, { part, format, columns: declared })
  const isBareKey = part === 'key' && isUnwrapped({ part, format, columns })
  return { columns, format: isBareKey ? { ...format, isWrapped: false } : format }
}

export interface RegisterOptions {
  /** Whether to add a version to a subject that exists. Otherwise such a subject is left as it is. */
  readonly replaces: boolean
  /** Whether to check the schema without registering it. */
  readonly dryRun?: boolean
}

/** Registers the schema of a key or value under the topic's subject. It does nothing for a format without a registry. */
export async function registerRecordPart(
  registry: RegistryClient | undefined,
  topic: string,
  part: RecordPart,
  { replaces, dryRun = false }: RegisterOptions,
): Promise<void> {
  const { format } = part
  if (!FORMATS[format.name].usesRegistry || part.columns.length === 0) return
  const client = requireRegistry(registry, format)
  const subject = `${topic}-${part.part}`
  const exists = (await findLatest(client, subject)) !== undefined
  if (exists && !replaces) return
  const text = await (format.schemaId === undefined
    ? generateSchema(client, topic, part)
    : fetchFittingSchema(client, subject, part, format.schemaId))
  try {
    if (!dryRun) await client.register(subject, text)
    else if (exists && (await findRegistered(client, subject, text)) === undefined)
      await checkCompatible(client, subject, text)
  } catch (cause) {
    if (statusOf(cause) !== 409 && statusOf(cause) !== 422) throw cause
    throw incompatibleError(subject, (cause as Error).message, cause)
  }
}

/** Soft-deletes the subjects of a topic's keys and values, if they exist. */
export async function deleteSubjects(registry: RegistryClient | undefined, topic: string): Promise<void> {
  if (registry === undefined) return
  for (const part of ['key', 'value']) {
    await unlessMissing(registry.request('DELETE', `/subjects/${encodeURIComponent(`${topic}-${part}`)}`))
  }
}

/** Returns whether a topic has a subject that `deleteSubjects` would delete. */
export async function hasSubjects(registry: RegistryClient | undefined, topic: string): Promise<boolean> {
  if (registry === undefined) return false
  for (const part of ['key', 'value']) {
    const path = `/subjects/${encodeURIComponent(`${topic}-${part}`)}/versions`
    if ((await unlessMissing(registry.request('GET', path))) !== undefined) return true
  }
  return false
}

/**
 * Returns the id of the schema with which to write records. Without a schema id in the format, it is the schema that
 * the columns generate. If another producer has registered an equivalent schema, that one is used for keys, because the
 * id is part of a key's bytes. It is used for values if the registry rejects the generated schema.
 */
export async function findWriterSchemaId(registry: RegistryClient, topic: string, part: RecordPart): Promise<number> {
  if (part.format.schemaId !== undefined) return part.format.schemaId
  const subject = `${topic}-${part.part}`
  const text = await generateSchema(registry, topic, part)
  const known = await findRegistered(registry, subject, text)
  if (known !== undefined) return known.id
  const equivalent = await findEquivalent(registry, subject, part)
  if (equivalent !== undefined && part.part === 'key') return equivalent.id
  try {
    return (await registry.register(subject, text)).id
  } catch (cause) {
    if (statusOf(cause) !== 409) throw cause
    if (equivalent === undefined) throw incompatibleError(subject, (cause as Error).message, cause)
    return equivalent.id
  }
}

/** Returns the latest schemas of a subject, newest first. */
export async function fetchVersions(registry: RegistryClient, subject: string): Promise<SchemaText[]> {
  const path = `/subjects/${encodeURIComponent(subject)}/versions`
  // A login that may read schemas only by their ids must still be able to read records.
  const listing = registry
    .request<number[]>('GET', path)
    .catch((error: RegistryClientError) => (error.status === 403 ? [] : Promise.reject(error)))
  const versions = (await unlessMissing(listing)) ?? []
  const texts: SchemaText[] = []
  for (const version of versions.slice(-VERSIONS_MAX).reverse()) {
    const text = await unlessMissing(registry.referenced({ name: subject, subject, version }))
    if (text !== undefined) texts.push(text)
  }
  return texts
}

/** Returns the subjects under which a schema is registered. */
export async function fetchSubjects(registry: RegistryClient, id: number): Promise<string[]> {
  return (await unlessMissing(registry.request<string[]>('GET', `/schemas/ids/${id}/subjects`))) ?? []
}

/** Returns the registry, or throws a `SqlError` that says how to configure one. */
export function requireRegistry(registry: RegistryClient | undefined, { name }: Format): RegistryClient {
  if (registry !== undefined) return registry
  throw new SqlError('no-registry', `The format ${name} needs a Schema Registry.`, {
    hint: 'Set ksql.schema.registry.url in the settings of the server.',
  })
}

/** Compiles a registered schema. Throws a `SqlError` if it is not in the format's language. */
export async function loadSchema(
  registry: RegistryClient,
  text: SchemaText,
  format: Format,
  message: string | readonly number[] | undefined = format.schemaFullName,
): Promise<LoadedSchema> {
  const language = await loadSchemaLanguage(format.name)
  const { schemaType = 'AVRO' } = text
  if (schemaType === language.schemaType) return language.load(text, registry, message)
  throw new SqlError(
    'schema-incompatible',
    `The format is ${format.name}, but the schema has the type ${schemaType}.`,
    {
      hint: `Use the format ${schemaType === 'JSON' ? 'JSON_SR' : schemaType}.`,
    },
  )
}

/** Imports the code of a schema language, which takes too long to load for statements that do not need it. */
async function loadSchemaLanguage(format: FormatName): Promise<SchemaLanguage> {
  if (format === 'AVRO') return (await import('./schemas/avro.ts')).avroLanguage
  if (format === 'JSON_SR') return (await import('./schemas/json-schema.ts')).jsonSchemaLanguage
  return (await import('./schemas/protobuf.ts')).protobufLanguage
}

async function generateSchema(registry: RegistryClient, topic: string, part: RecordPart): Promise<SchemaText> {
  const language = await loadSchemaLanguage(part.format.name)
  try {
    const text = { schema: language.print(part, topic), schemaType: language.schemaType }
    await language.load(text, registry)
    return text
  } catch (cause) {
    const problem = `The ${part.part} columns have no valid ${part.format.name} schema: ${(cause as Error).message}.`
    throw new SqlError('format-unsupported-schema', problem, { cause })
  }
}

/** Fetches a schema by id, and checks that its first fields are the columns. */
async function fetchFittingSchema(
  registry: RegistryClient,
  subject: string,
  part: RecordPart,
  id: number,
): Promise<SchemaText> {
  const text = await fetchById(registry, subject, id)
  const fields = inferLike(await loadSchema(registry, text, part.format), { ...part, format: formatWithWrapping(part) })
  const differing = findDifferingColumns(part, fields)
  if (differing.length === 0) return text
  const list = (columns: readonly Field[]) => columns.map(formatField).join(', ')
  throw new SqlError('schema-incompatible', `The ${part.part} columns ${list(differing)} do not match schema ${id}.`, {
    hint: `The columns must have the order, names and types of its fields: ${list(fields)}.`,
  })
}

/** Returns the subject's latest schema if it describes exactly these columns. */
async function findEquivalent(
  registry: RegistryClient,
  subject: string,
  part: RecordPart,
): Promise<RegisteredSchema | undefined> {
  const latest = await findLatest(registry, subject)
  if (latest === undefined) return undefined
  try {
    const fields = inferLike(await loadSchema(registry, latest, part.format), {
      ...part,
      format: formatWithWrapping(part),
    })
    return fields.length === part.columns.length && findDifferingColumns(part, fields).length === 0 ? latest : undefined
  } catch (error) {
    if (error instanceof SqlError) return undefined
    throw error
  }
}

/** Infers Protobuf's wrapper types as scalars, unless the given columns have them as structs. */
function inferLike(schema: LoadedSchema, given: RecordPart): Field[] {
  const { part, format } = given
  if (format.name !== 'PROTOBUF') return schema.inferColumns(part, format)
  const scalars = schema.inferColumns(part, { ...format, nullableRepresentation: 'WRAPPER' })
  const differingCount = findDifferingColumns(given, scalars).length
  if (differingCount === 0) return scalars
  const structs = schema.inferColumns(part, format)
  return findDifferingColumns(given, structs).length < differingCount ? structs : scalars
}

function formatWithWrapping(part: RecordPart): Format {
  return { ...part.format, isWrapped: !isUnwrapped(part) }
}

function findDifferingColumns(part: RecordPart, fields: readonly Field[]): Field[] {
  return part.columns.filter(({ name, type }, index) => {
    const field = fields[index]
    return field === undefined || !isSameType(type, field.type) || (name !== field.name && !isUnwrapped(part))
  })
}

async function checkCompatible(registry: RegistryClient, subject: string, text: SchemaText): Promise<void> {
  const path = `/compatibility/subjects/${encodeURIComponent(subject)}/versions?verbose=true`
  const result = await registry.request<{ is_compatible: boolean; messages?: string[] }>('POST', path, text)
  if (!result.is_compatible) throw incompatibleError(subject, (result.messages ?? []).join(' '))
}

function incompatibleError(subject: string, reason: string, cause?: unknown): SqlError {
  return new SqlError('schema-incompatible', `The Schema Registry rejects the new schema of ${subject}: ${reason}`, {
    hint: "Change the columns, use another topic, or change the subject's compatibility level.",
    cause,
  })
}

async function fetchById(registry: RegistryClient, subject: string, id: number): Promise<SchemaText> {
  const found = await unlessMissing(registry.schemaOf(id, subject))
  if (found === undefined)
    throw new SqlError('schema-not-found', `The Schema Registry has no schema with the id ${id}.`)
  return { schema: found.schema, schemaType: found.schemaType ?? 'AVRO', references: found.references ?? [] }
}

export function findLatest(registry: RegistryClient, subject: string): Promise<RegisteredSchema | undefined> {
  return unlessMissing(registry.latest(subject))
}

function findRegistered(
  registry: RegistryClient,
  subject: string,
  text: SchemaText,
): Promise<RegisteredSchema | undefined> {
  return unlessMissing(registry.lookUp(subject, text))
}

async function unlessMissing<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response
  } catch (error) {
    if (statusOf(error) === 404) return undefined
    throw error
  }
}

/** Returns the HTTP status with which the registry itself rejected a request. */
function statusOf(error: unknown): number | undefined {
  const { isTransient, status } = error as Partial<RegistryClientError>
  return isTransient === false ? status : undefined
}

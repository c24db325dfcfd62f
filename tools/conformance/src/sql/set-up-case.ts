import type { RegistryClient, SchemaReference } from '@ottla/serdes'
import { type CaseSchema, formatJson, type SqlCase } from './case.ts'
import { toText } from './records/decoded.ts'

/** A topic that must exist before the statements of a case run. */
export interface InitialTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
}

const DEFAULT_PARTITIONS = 4
/** Referenced schemas get ids from here on, because the cases reserve small ids for their own schemas. */
const FIRST_REFERENCE_ID = 10_000
const CREATE_WITH_COLUMNS =
  /^\s*CREATE\s+(?:OR\s+REPLACE\s+)?(?:SOURCE\s+)?(?:STREAM|TABLE)\s+(?:IF\s+NOT\s+EXISTS\s+)?(?:`[^`]*`|"[^"]*"|[^\s(]+)\s*\(/i

/**
 * Returns the topics that a test case lists, declares in a CREATE statement with columns, or writes input records to.
 */
export function listInitialTopics({ topics = [], statements, inputs = [] }: SqlCase): InitialTopic[] {
  const found = new Map<string, InitialTopic>()
  const add = (name: string | undefined, partitions = DEFAULT_PARTITIONS, replicas = 1) => {
    if (name !== undefined && !found.has(name)) found.set(name, { name, partitions, replicas })
  }
  for (const { name, partitions, replicas } of topics) add(name, partitions, replicas)
  for (const text of statements) {
    const name = /KAFKA_TOPIC\s*=\s*'([^']*)'/i.exec(text)?.[1]
    if (CREATE_WITH_COLUMNS.test(text)) add(name)
    // ksqlDB's test runner uses an existing topic whatever its partitions, so the statement's count wins.
    const partitions = /\bPARTITIONS\s*=\s*'?(\d+)/i.exec(text)?.[1]
    const topic = found.get(name ?? /(\w+)\s+WITH\b/i.exec(text)?.[1]?.toUpperCase() ?? '')
    if (topic !== undefined && partitions !== undefined)
      found.set(topic.name, { ...topic, partitions: Number(partitions) })
  }
  for (const { topic } of inputs) add(topic)
  return [...found.values()]
}

/** Registers the schemas of a case in an empty registry. */
export async function registerSchemas({ topics = [] }: SqlCase, registry: RegistryClient): Promise<void> {
  const schemas = topics.flatMap((topic) =>
    (['key', 'value'] as const).flatMap((part) =>
      topic[part] ? [{ subject: `${topic.name}-${part}`, ...topic[part] }] : [],
    ),
  )
  if (schemas.length === 0) return
  // The registry of ksqlDB's test runner does not check compatibility.
  await registry.request('PUT', '/config', { compatibility: 'NONE' })
  await registry.request('PUT', '/mode?force=true', { mode: 'IMPORT' })
  const referenceIds = new Map<string, number>()
  const register = async (
    subject: string,
    { schema, schemaType, references: referenced = [] }: CaseSchema,
    id?: number,
  ) => {
    const references: SchemaReference[] = referenced.map(({ name }) => ({ name, subject: name, version: 1 }))
    const text = schemaType === 'PROTOBUF' ? toText(schema) : formatJson(schema)
    await registry.request('POST', `/subjects/${encodeURIComponent(subject)}/versions`, {
      schema: text,
      schemaType,
      references,
      id,
    })
  }
  for (const reference of schemas.flatMap(({ references = [] }) => references)) {
    if (referenceIds.has(reference.name)) continue
    referenceIds.set(reference.name, FIRST_REFERENCE_ID + referenceIds.size)
    await register(reference.name, reference, referenceIds.get(reference.name))
  }
  for (const schema of schemas) if (schema.id !== undefined) await register(schema.subject, schema, schema.id)
  await registry.request('PUT', '/mode', { mode: 'READWRITE' })
  for (const schema of schemas) if (schema.id === undefined) await register(schema.subject, schema)
}

import type { SchemaExtras, SchemaReference } from '@ottla/serdes/schemas'
import { guidToBase64 } from '@ottla/serdes/schemas'

/**
 * A record of the `_schemas` topic, in Confluent's format. The topic is compacted, so the bytes of a key must never
 * change: with another field order, the old record would survive next to the new one.
 */
export interface TopicRecord {
  readonly key: string
  /** The JSON value, or null for a tombstone. */
  readonly value: string | null
  /** Set only for records that were read from the topic. */
  readonly timestampMs?: number
}

export interface SchemaVersion extends SchemaExtras {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly guid: string
  readonly schemaType: string
  readonly references: readonly SchemaReference[]
  readonly schema: string
  readonly isDeleted: boolean
  /** The timestamp of the version's record, which clients see as `ts`. */
  readonly timestampMs?: number
}

/** A stored config or mode. Unknown fields written by another registry are preserved. */
export type StoredSettings = Readonly<Record<string, unknown>>

/** The records to write, and the response to send once they have been read back. */
export interface Change<Answer> {
  readonly records: readonly TopicRecord[]
  readonly answer: Answer
}

export function schemaRecord(version: SchemaVersion): TopicRecord {
  const { subject, id, guid, schemaType, references, metadata, ruleSet, schema, isDeleted } = version
  const value = {
    subject,
    version: version.version,
    id,
    md5: guidToBase64(guid),
    schemaType,
    ...(references.length > 0 && { references }),
    ...(metadata !== undefined && { metadata }),
    ...(ruleSet !== undefined && { ruleSet }),
    schema,
    deleted: isDeleted,
  }
  return { key: schemaKey(subject, version.version), value: JSON.stringify(value) }
}

export function schemaTombstone({ subject, version }: Pick<SchemaVersion, 'subject' | 'version'>): TopicRecord {
  return { key: schemaKey(subject, version), value: null }
}

/** Builds the record that removes all versions of a subject, including soft-deleted ones. */
export function subjectClearing(subject: string): TopicRecord {
  return { key: subjectKey('CLEAR_SUBJECT', subject), value: JSON.stringify({ subject }) }
}

/** Builds the record that soft-deletes all versions up to and including this one. */
export function subjectDeletion(subject: string, version: number): TopicRecord {
  return { key: subjectKey('DELETE_SUBJECT', subject), value: JSON.stringify({ subject, version }) }
}

/** Builds a config or mode record. A null subject means the global setting. */
export function settingsRecord(
  keytype: 'CONFIG' | 'MODE',
  subject: string | null,
  settings: StoredSettings | null,
): TopicRecord {
  const value = subject === null ? settings : { subject, ...settings }
  return { key: subjectKey(keytype, subject), value: settings === null ? null : JSON.stringify(value) }
}

/** A no-op record. A node that has read it back has read all earlier records. */
export const noop: TopicRecord = { key: '{"keytype":"NOOP","magic":0}', value: null }

/**
 * Builds the record that keeps a context's highest ID after its schema has been deleted and compacted away. It is a
 * no-op record, so that registries that do not know it skip it.
 */
export function lastIdRecord(context: string, lastId: number): TopicRecord {
  return { key: subjectKey('NOOP', `:${context}:__LAST_ID`), value: JSON.stringify({ lastId }) }
}

/** Parses the key or value of a record. Returns undefined unless it is a JSON object. */
export function parseFields(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as StoredSettings) : undefined
  } catch {
    return undefined
  }
}

/**
 * Builds a context record or its tombstone. A context exists from its first schema until it is deleted, even if it is
 * empty.
 */
export function contextRecord(context: string, isThere: boolean): TopicRecord {
  const value = { tenant: TENANT, context }
  return {
    key: JSON.stringify({ keytype: 'CONTEXT', ...value, magic: 0 }),
    value: isThere ? JSON.stringify(value) : null,
  }
}

/** Confluent's format supports several tenants. This registry has only the default one. */
const TENANT = 'default'

export function schemaKey(subject: string, version: number): string {
  return JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })
}

function subjectKey(keytype: string, subject: string | null): string {
  return JSON.stringify({ keytype, subject, magic: 0 })
}

import type { SchemaExtras, SchemaReference } from '@ottla/serdes/schemas'
import { guidToBase64 } from '@ottla/serdes/schemas'

/**
 * Records of the `_schemas` topic, as Confluent's registry writes them. The topic is compacted by key, so the text of a key may
 * never change: another order of its fields would leave the old record beside the new one.
 */
export interface TopicRecord {
  readonly key: string
  /** `null` deletes what is there under the key. */
  readonly value: string | null
  /** Known of records that were read. */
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
  /** Of its record; clients see it as `ts`. */
  readonly timestampMs?: number
}

/** Fields of a config or mode that another registry wrote are kept. */
export type StoredSettings = Readonly<Record<string, unknown>>

/** Records to write, and what the client is told once they are read back. */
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

export function schemaTombstone({ subject, version }: SchemaVersion): TopicRecord {
  return { key: schemaKey(subject, version), value: null }
}

/** Takes all versions of the subject away, deleted ones too. */
export function subjectClearing(subject: string): TopicRecord {
  return { key: subjectKey('CLEAR_SUBJECT', subject), value: JSON.stringify({ subject }) }
}

/** Marks all versions up to this one as deleted. */
export function subjectDeletion(subject: string, version: number): TopicRecord {
  return { key: subjectKey('DELETE_SUBJECT', subject), value: JSON.stringify({ subject, version }) }
}

/** The subject `null` stands for all that have none of their own. */
export function settingsRecord(
  keytype: 'CONFIG' | 'MODE',
  subject: string | null,
  settings: StoredSettings | null,
): TopicRecord {
  const value = subject === null ? settings : { subject, ...settings }
  return { key: subjectKey(keytype, subject), value: settings === null ? null : JSON.stringify(value) }
}

/** Says nothing. A node that has read it back has read all that was there before. */
export const noop: TopicRecord = { key: '{"keytype":"NOOP","magic":0}', value: null }

/** A context is there from its first schema on until it is deleted, empty or not. */
export function contextRecord(context: string, isThere: boolean): TopicRecord {
  const value = { tenant: TENANT, context }
  return {
    key: JSON.stringify({ keytype: 'CONTEXT', ...value, magic: 0 }),
    value: isThere ? JSON.stringify(value) : null,
  }
}

/** Confluent's registry has room for several. */
const TENANT = 'default'

function schemaKey(subject: string, version: number): string {
  return JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })
}

function subjectKey(keytype: string, subject: string | null): string {
  return JSON.stringify({ keytype, subject, magic: 0 })
}

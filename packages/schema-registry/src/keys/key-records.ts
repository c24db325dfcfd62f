import { type Algorithm, algorithms, type DataEncryptionKey, type KeyEncryptionKey } from '@ottla/serdes/schemas'
import { parseFields, type TopicRecord } from '../registry/records.ts'
import type { KeyPlace } from './key.ts'

/** Confluent's format supports several tenants. This registry has only the default one. */
const TENANT = 'default'

/**
 * Builds a KEK record for the `_dek_registry_keys` topic in Confluent's format. The topic is compacted, so the bytes of
 * these record keys must never change:
 *
 * ```json
 * {"tenant":"default","name":"NAME","type":"KEK"}
 * {"tenant":"default","kekName":"NAME","subject":"SUBJECT","algorithm":"AES256_GCM","version":1,"type":"DEK"}
 * ```
 */
export function kekRecord(kek: KeyEncryptionKey): TopicRecord {
  const { name, kmsType, kmsKeyId, kmsProps, doc, shared, isDeleted } = kek
  const value = {
    name,
    kmsType,
    kmsKeyId,
    kmsProps,
    ...(doc !== undefined && { doc }),
    shared,
    deleted: isDeleted,
    type: 'KEK',
  }
  return { key: kekKey(name), value: JSON.stringify(value) }
}

export function kekTombstone({ name }: KeyEncryptionKey): TopicRecord {
  return { key: kekKey(name), value: null }
}

export function dekRecord(dek: DataEncryptionKey): TopicRecord {
  const { kekName, subject, algorithm, version, encryptedKeyMaterial, isDeleted } = dek
  const value = { kekName, subject, algorithm, version, encryptedKeyMaterial, deleted: isDeleted, type: 'DEK' }
  return { key: dekKey(dek), value: JSON.stringify(value) }
}

export function dekTombstone(dek: DataEncryptionKey): TopicRecord {
  return { key: dekKey(dek), value: null }
}

/**
 * A no-op record: a tombstone for the empty name, which no KEK has. Confluent's registry reads it like any other
 * tombstone.
 */
export const keysNoop: TopicRecord = { key: kekKey(''), value: null }

/** A parsed record of the keys topic. A null `kek` or `dek` is a tombstone. */
export type KeyEntry =
  | { readonly type: 'KEK'; readonly name: string; readonly kek: KeyEncryptionKey | null }
  | { readonly type: 'DEK'; readonly place: KeyPlace; readonly version: number; readonly dek: DataEncryptionKey | null }

export function readKeyRecord({ key, value, timestampMs }: TopicRecord): KeyEntry | undefined {
  const id = parseFields(key)
  const fields = value === null ? null : parseFields(value)
  if (id === undefined || fields === undefined) return undefined
  const written = timestampMs === undefined ? {} : { timestampMs }
  if (id.type === 'KEK' && isText(id.name)) {
    const kek = fields === null ? null : kekOf(id.name, fields)
    return kek === undefined ? undefined : { type: 'KEK', name: id.name, kek: kek && { ...kek, ...written } }
  }
  const { kekName, subject, algorithm, version } = id
  if (id.type !== 'DEK' || !isText(kekName) || !isText(subject) || !isAlgorithm(algorithm)) return undefined
  if (typeof version !== 'number' || !Number.isSafeInteger(version)) return undefined
  const place = { kekName, subject, algorithm }
  if (fields === null) return { type: 'DEK', place, version, dek: null }
  const { encryptedKeyMaterial, deleted } = fields
  if (!isText(encryptedKeyMaterial)) return undefined
  const dek = { ...place, version, encryptedKeyMaterial, isDeleted: deleted === true, ...written }
  return { type: 'DEK', place, version, dek }
}

function kekOf(name: string, fields: Readonly<Record<string, unknown>>): KeyEncryptionKey | undefined {
  const { kmsType, kmsKeyId, kmsProps, doc, shared, deleted } = fields
  if (!isText(kmsType) || !isText(kmsKeyId)) return undefined
  const props = Object.entries(kmsProps ?? {}).filter((entry): entry is [string, string] => isText(entry[1]))
  return {
    name,
    kmsType,
    kmsKeyId,
    kmsProps: Object.fromEntries(props),
    ...(isText(doc) && { doc }),
    shared: shared === true,
    isDeleted: deleted === true,
  }
}

function kekKey(name: string): string {
  return JSON.stringify({ tenant: TENANT, name, type: 'KEK' })
}

function dekKey({ kekName, subject, algorithm, version }: DataEncryptionKey): string {
  return JSON.stringify({ tenant: TENANT, kekName, subject, algorithm, version, type: 'DEK' })
}

function isText(given: unknown): given is string {
  return typeof given === 'string'
}

function isAlgorithm(given: unknown): given is Algorithm {
  return algorithms.some((one) => one === given)
}

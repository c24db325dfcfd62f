/** Writes the records of a snapshot back to their topics. */

import type { Client } from '@ottla/client'
import { RESTORED_HEADER } from '@ottla/client/internal'
import { planLastSchemaIds, RESERVED_IDS } from '@ottla/client/service-topics'
import { InputError } from '@ottla/record-io'
import type { SavedRecord } from '@ottla/tiered-storage/recovery'
import type { PlannedTopic } from './plan.ts'
import type { RestoreOptions } from './tiered-topic.ts'

interface PresentRecord extends Pick<SavedRecord, 'key' | 'value'> {
  readonly isRestored: boolean
}

/** The header of Connect's restored records. A later run may replace them, but none that a worker has written. */
const RESTORED = { key: RESTORED_HEADER, value: null }
const [PAUSED, STARTED] = ['PAUSED', 'STARTED'].map((state) => encode(JSON.stringify({ state, 'state.v2': state })))

/** Appends the records that the topic does not have yet. */
export async function restoreRecords(
  client: Client,
  { name: topic, part, records }: PlannedTopic,
  { takeOver = false }: RestoreOptions,
): Promise<void> {
  for (const [partition, saved] of records.entries()) {
    const present: PresentRecord[] = []
    const range = { topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
    for await (const { key, value, headers } of client.read(range)) {
      const isRestored = headers.some((header) => header.key === RESTORED.key)
      present.push({ key: key && encode(key), value: value && encode(value), isRestored })
    }
    const wanted = part === 'connectors' ? selectConnectors(saved, present, takeOver) : saved
    const isConnect = part === 'connectors' || part === 'source-offsets'
    const missing =
      part === 'schemas'
        ? findMissingSchemas(saved, present, client.clock.now())
        : (isConnect ? findOutdated : findMissing)(wanted, present)
    if (missing.length === 0) continue
    const bytesOf = (base64: string | null) => (base64 === null ? null : decode(base64))
    await client.produce(
      topic,
      missing.map(({ key, value, timestampMs, headers }) => ({
        partition,
        timestampMs,
        key: bytesOf(key),
        value: bytesOf(value),
        headers: headers.map((header) => ({ ...header, value: bytesOf(header.value) })),
      })),
    )
  }
}

/** Records are counted, because a history can have the same one twice. */
function findMissing(saved: readonly SavedRecord[], present: readonly PresentRecord[]): SavedRecord[] {
  const idOf = ({ key, value }: PresentRecord | SavedRecord) => `${key} ${value}`
  const counts = new Map<string, number>()
  for (const id of present.map(idOf)) counts.set(id, (counts.get(id) ?? 0) + 1)
  const missing = saved.filter((record) => {
    const count = counts.get(idOf(record)) ?? 0
    counts.set(idOf(record), count - 1)
    return count <= 0
  })
  const wanted = new Set(saved.map(idOf))
  // A schema registry writes a record without a value when it starts.
  if (missing.length > 0 && present.some((record) => record.value !== null && !wanted.has(idOf(record))))
    throw new InputError('it has other records already. Stop its writers, and delete it')
  return missing
}

/** Starts with the records that keep the registry from assigning the ids of schemas that are newer than the snapshot. */
function findMissingSchemas(
  saved: readonly SavedRecord[],
  present: readonly PresentRecord[],
  timestampMs: number,
): SavedRecord[] {
  const isOther = (record: PresentRecord | SavedRecord) => !readSchemaId(record)?.isLastId
  const presentIds = present.flatMap((record) => readSchemaId(record) ?? [])
  const planned = planLastSchemaIds(saved.flatMap((record) => readSchemaId(record) ?? []))
  planned.set(`.${RESERVED_IDS}`, planned.get('.')!)
  const lastIds = [...planned].flatMap(([context, lastId]) => {
    const subject = `:${context}:__LAST_ID`
    if (presentIds.some((own) => own.subject === subject && own.id >= lastId)) return []
    const key = encode(JSON.stringify({ keytype: 'NOOP', subject, magic: 0 }))
    return { key, value: encode(JSON.stringify({ lastId })), timestampMs, headers: [] }
  })
  return [...lastIds, ...findMissing(saved.filter(isOther), present.filter(isOther))]
}

/** Returns the id in a registry's record of a schema, or of a context's highest id. */
function readSchemaId({ key, value }: PresentRecord | SavedRecord) {
  try {
    const [{ subject }, { id, lastId }] = [key, value].map((part) => JSON.parse(decode(part ?? '').toString()) ?? {})
    if (typeof subject !== 'string' || !Number.isSafeInteger(lastId ?? id)) return undefined
    return { subject, id: Number(lastId ?? id), isLastId: lastId !== undefined }
  } catch {
    // It is a tombstone, or a record that the registry skips too.
    return undefined
  }
}

function findOutdated(wanted: readonly SavedRecord[], present: readonly PresentRecord[]): SavedRecord[] {
  const latest = new Map(present.map((record) => [record.key, record]))
  return wanted
    .filter(({ key, value }) => {
      const own = latest.get(key)
      return own === undefined || (own.isRestored && own.value !== value)
    })
    .map((record) => ({ ...record, headers: [...record.headers, RESTORED] }))
}

/**
 * Returns the settings and target state of each connector. Its tasks are left out: a paused task would still connect to
 * its external system, and a connector creates them again when it starts.
 */
function selectConnectors(
  saved: readonly SavedRecord[],
  present: readonly PresentRecord[],
  takeOver: boolean,
): SavedRecord[] {
  const values = new Map(saved.map(({ key, value }) => [key, value]))
  const presentKeys = new Set(present.map(({ key }) => key))
  return saved.flatMap((record) => {
    const name = /^connector-(.*)$/s.exec(decode(record.key ?? '').toString())?.[1]
    if (name === undefined || record.value === null) return []
    const key = encode(`target-state-${name}`)
    const state = { ...record, key, value: takeOver ? (values.get(key) ?? STARTED!) : PAUSED! }
    // A worker starts a connector as soon as it reads it, so a new one gets its state first, and a paused one last.
    if (!presentKeys.has(record.key)) return [state, record]
    return takeOver ? [record, state] : [record]
  })
}

export function decode(base64: string): Buffer {
  return Buffer.from(base64, 'base64')
}

function encode(content: Uint8Array | string): string {
  return Buffer.from(content).toString('base64')
}

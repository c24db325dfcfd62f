import { errorCodes, type Uuid, ZERO_UUID } from '@ottla/protocol'
import type { Plain } from './outcome.ts'
import { plainRecords } from './plain-records.ts'

/** Broker-specific values and the placeholders that replace them before comparison. */
export interface OwnWords {
  readonly port: number
  /** Placeholders for the IDs that this broker generated. */
  readonly ids: ReadonlyMap<Uuid | number, string>
  /** Whether a topic belongs to another case and must be omitted from lists. */
  isForeign(topicName: string): boolean
}

/** A timestamp this close to the current time is assumed to come from the broker's clock. */
const NOW_MS = 30 * 60_000

/**
 * Normalizes a response. Placeholders replace values that correct brokers may choose differently: IDs, ports, times,
 * metadata epochs and the wording (but not the presence) of messages.
 */
export function plainAnswer(answer: unknown, own: OwnWords): Plain {
  return plainField('', answer, own)
}

function plainField(name: string, value: unknown, own: OwnWords): Plain {
  if (value === null || value === undefined) return null
  if (randomFields.has(name)) return isBlank(value) ? '' : `<${name}>`
  if (isBytesInput(value) && clientBytes.has(name)) return Buffer.concat([value].flat()).toString('hex')
  if (isBytesInput(value)) return plainRecords(Buffer.concat([value].flat()), nowWord, (id) => own.ids.get(id) ?? id)
  if (Array.isArray(value)) {
    const entries = value.filter((entry) => !isForeign(entry, own)).map((entry) => plainField(name, entry, own))
    if (name === 'partitions' && entries.every((entry) => typeof entry === 'number')) return entries.sort()
    return isOrdered(name) || !entries.some(isFields) ? entries : plainList(entries)
  }
  if (typeof value === 'object') return plainFields(value, own)
  if (typeof value === 'string') return plainText(name, value, own)
  if (typeof value === 'number') return plainNumber(name, value, own)
  return value as boolean
}

function plainFields(value: object, own: OwnWords): Plain {
  const fields: Record<string, Plain> = {}
  for (const [name, field] of Object.entries(value)) {
    if (name === 'throttleTimeMs' || (name === 'unknownTags' && field.length === 0)) continue
    fields[name] = isOwnPlace(name, value) ? '<place>' : plainField(name, field, own)
  }
  return fields
}

/** Whether the field is a quorum log offset, which grows continuously, or a controller address. */
function isOwnPlace(name: string, answer: object): boolean {
  if (name === 'port' && 'name' in answer && answer.name === 'CONTROLLER') return true
  const isQuorum = 'currentVoters' in answer && (answer.currentVoters as unknown[]).length > 0
  return isQuorum && (name === 'highWatermark' || name === 'leaderEpoch')
}

function plainText(name: string, value: string, own: OwnWords): Plain {
  if (texts.has(name) && value !== '') return '<text>'
  if (name === 'clusterId') return '<cluster>'
  if (name === 'logDir' && value !== '') return '<directory>'
  if (name === 'topicId' && value !== ZERO_UUID) return own.ids.get(value) ?? value
  if (name === 'memberId' || name === 'leader') return own.ids.get(value) ?? value
  return value
}

function plainNumber(name: string, value: number, own: OwnWords): Plain {
  if (name === 'errorCode' || name === 'acknowledgeErrorCode') return errorNames.get(value) ?? value
  if (name === 'port' && value === own.port) return '<port>'
  if (name === 'producerId') return own.ids.get(value) ?? value
  if (name === 'sessionId' && value !== 0) return '<session>'
  if (name === 'finalizedFeaturesEpoch' || name === 'endpointInformationEpoch') return '<epoch>'
  if (name === 'logEndOffset') return '<offset>'
  if ((name === 'totalBytes' || name === 'usableBytes') && value > 0) return '<bytes>'
  return nowWord(value)
}

function nowWord(value: number): Plain {
  return Math.abs(value - Date.now()) < NOW_MS ? '<now>' : value
}

const errorNames = new Map<number, string>(Object.entries(errorCodes).map(([name, code]) => [code, name]))

function isForeign(entry: unknown, own: OwnWords): boolean {
  if (typeof entry !== 'object' || entry === null) return false
  const { name, topic, topicName, resourceName, transactionalId, groupId } = entry as Record<string, unknown>
  const names = [name, topic, topicName, resourceName, transactionalId, groupId]
  return names.some((text) => typeof text === 'string' && own.isForeign(text))
}

/** Fields with random values. */
const randomFields: ReadonlySet<string> = new Set(['hmac', 'tokenId', 'clientInstanceId', 'subscriptionId'])

function isBlank(value: unknown): boolean {
  return value === 0 || value === ZERO_UUID || (value as { length?: number }).length === 0
}

/** Fields that group members exchange and the broker does not parse. */
const clientBytes: ReadonlySet<string> = new Set(['metadata', 'assignment', 'memberMetadata', 'memberAssignment'])

/** Human-readable fields, whose wording is not compared. */
const texts: ReadonlySet<string> = new Set([
  'errorMessage',
  'acknowledgeErrorMessage',
  'batchIndexErrorMessage',
  'documentation',
  'message',
  'statusDetail',
])

function isFields(value: Plain): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function isOrdered(name: string): boolean {
  return name === 'replicaNodes' || name === 'isrNodes' || name === 'oldStyleOffsets' || name === 'synonyms'
}

function isBytesInput(value: unknown): value is Uint8Array | Uint8Array[] {
  if (value instanceof Uint8Array) return true
  return Array.isArray(value) && value.length > 0 && value[0] instanceof Uint8Array
}

/**
 * Converts a list of named items to an object, because Kafka's list order is mostly arbitrary. A list with duplicate
 * names stays a list.
 */
function plainList(entries: Plain[]): Plain {
  if (entries.length === 0) return []
  const named = new Map(entries.map((entry) => [nameOf(entry), entry]))
  if (named.size === entries.length && !named.has('')) return Object.fromEntries(named)
  return entries.sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1))
}

const NAMING = [
  'apiKey',
  'transactionalId',
  'topic',
  'name',
  'resourceType',
  'resourceName',
  'feature',
  'topicName',
  'user',
  'topicId',
  'partitionIndex',
  'partitionId',
  'partition',
  'index',
  'memberId',
  'entityType',
  'subtopologyId',
]

function nameOf(value: Plain): string {
  if (typeof value !== 'object' || value === null) return String(value)
  const fields = value as Record<string, Plain>
  if ('activePartitions' in fields) return JSON.stringify(fields.userEndpoint)
  if (fields.entity !== undefined) return entityName(fields.entity)
  const names = NAMING.filter(
    (name) => fields[name] !== undefined && fields[name] !== null && fields[name] !== ZERO_UUID,
  )
  return names.map((name) => String(fields[name])).join('/')
}

/** Names a quota by its entity. */
function entityName(entity: Plain): string {
  const parts = Object.values(entity as object) as { entityType: string; entityName: string | null }[]
  return JSON.stringify(parts.map(({ entityType, entityName: name }) => [entityType, name]).sort())
}

import { ipAddress } from '@ottla/broker-config'
import { type ClientQuotaImage, clientQuotaKey, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import type { AlterClientQuotasRequest, AlterClientQuotasResponse } from '@ottla/protocol/messages'
import { type ControllerState, type Outcome, requestOutcome } from '../operation.ts'

/** The types of quota entity. A user and a client id may be combined, but an IP address may not. */
export const QuotaEntityType = { USER: 'user', CLIENT_ID: 'client-id', IP: 'ip' } as const

type Entry = AlterClientQuotasRequest['entries'][number]
type Operation = Entry['ops'][number]

interface QuotaKind {
  readonly isForIps?: boolean
  /** If set, the quota must be an integer up to this value. Applies to byte rates and connection rates. */
  readonly integerMax?: number
}

const LONG_MAX = 2 ** 63
const INT_MAX = 2 ** 31 - 1
/** The tolerance for integer quotas, because clients send computed floating-point values. */
const ROUNDING = 1e-6

const kinds: ReadonlyMap<string, QuotaKind> = new Map([
  ['producer_byte_rate', { integerMax: LONG_MAX }],
  ['consumer_byte_rate', { integerMax: LONG_MAX }],
  ['request_percentage', {}],
  ['controller_mutation_rate', {}],
  ['connection_creation_rate', { integerMax: INT_MAX, isForIps: true }],
])

/** Sets and removes client quotas (KIP-546). Each entity is changed atomically and independently of the others. */
export function alterClientQuotas(
  state: ControllerState,
  request: AlterClientQuotasRequest,
): Outcome<AlterClientQuotasResponse> {
  const entities = request.entries.map(({ entity }) => entityOf(entity))
  const counts = new Map<string, number>()
  for (const entity of entities) {
    const key = clientQuotaKey(entity)
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  const records: MetadataRecord[] = []
  const answered = new Set<string>()
  const entries: AlterClientQuotasResponse['entries'] = []
  for (const [index, entity] of entities.entries()) {
    const key = clientQuotaKey(entity)
    if (answered.has(key)) continue
    answered.add(key)
    const answer = { entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })) }
    try {
      if (counts.get(key)! > 1) throw new KafkaError('INVALID_REQUEST', 'the entity is in the request twice')
      const current = state.image.clientQuotas.get(key)?.quotas ?? new Map()
      pushAll(records, changes(entity, request.entries[index]!.ops, current))
      entries.push({ ...answer, errorCode: errorCodes.NONE, errorMessage: null })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      entries.push({ ...answer, errorCode: error.code, errorMessage: error.message })
    }
  }
  return requestOutcome(records, { throttleTimeMs: 0, entries }, request)
}

/** Converts the components of an entity. If a type appears twice, the last name wins. */
function entityOf(parts: Entry['entity']): ClientQuotaImage['entity'] {
  return [...new Map(parts.map(({ entityType, entityName }) => [entityType, entityName]))].map(([type, name]) => ({
    type,
    name,
  }))
}

function changes(
  entity: ClientQuotaImage['entity'],
  operations: readonly Operation[],
  current: ReadonlyMap<string, number>,
): MetadataRecord[] {
  const isIp = checkEntity(entity)
  const seen = new Set<string>()
  const records: MetadataRecord[] = []
  for (const { key, value, remove } of operations) {
    if (seen.has(key)) throw new KafkaError('INVALID_REQUEST', `the quota ${key} appears more than once`)
    seen.add(key)
    if (!remove) checkValue(key, value, isIp)
    if (remove ? !current.has(key) : Object.is(current.get(key), value)) continue
    records.push(
      metadataRecord('clientQuota', 0, {
        entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })),
        key,
        value: remove ? 0 : value,
        remove,
      }),
    )
  }
  return records
}

/** Validates a quota entity and returns whether it is an IP address. */
function checkEntity(entity: ClientQuotaImage['entity']): boolean {
  if (entity.length === 0)
    throw new KafkaError('INVALID_REQUEST', 'a quota entity needs a user, a client id or an IP address')
  const types: readonly string[] = Object.values(QuotaEntityType)
  for (const { type, name } of entity) {
    if (!types.includes(type)) {
      throw new KafkaError(
        'INVALID_REQUEST',
        `the entity type "${type}" is unknown: expected one of ${types.join(', ')}`,
      )
    }
    if (name === '') throw new KafkaError('INVALID_REQUEST', `the name of the ${type} is empty`)
  }
  const address = entity.find(({ type }) => type === QuotaEntityType.IP)
  if (address === undefined) return false
  if (entity.length > 1)
    throw new KafkaError('INVALID_REQUEST', 'an IP address cannot be combined with a user or a client id')
  if (address.name !== null && ipAddress(address.name) === undefined) {
    throw new KafkaError('INVALID_REQUEST', `${address.name} is not an IP address`)
  }
  return true
}

function checkValue(key: string, value: number, isIp: boolean): void {
  const kind = kinds.get(key)
  if (kind === undefined || (kind.isForIps ?? false) !== isIp) {
    const known = [...kinds].filter(([, { isForIps = false }]) => isForIps === isIp)
    const names = known.map(([name]) => name).join(', ')
    throw new KafkaError(
      'INVALID_REQUEST',
      `the quota ${key} does not apply to this entity type: expected one of ${names}`,
    )
  }
  if (!Number.isFinite(value) || value <= 0)
    throw new KafkaError('INVALID_REQUEST', `the quota ${key} is ${value} and must be finite and above 0`)
  const { integerMax } = kind
  if (integerMax === undefined) return
  if (value - Math.min(Math.trunc(value), integerMax) > ROUNDING) {
    throw new KafkaError('INVALID_REQUEST', `the quota ${key} is ${value} and must be an integer up to ${integerMax}`)
  }
}

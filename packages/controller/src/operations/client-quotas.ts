import { ipAddress } from '@ottla/broker-config'
import { type ClientQuotaImage, clientQuotaKey, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { errorCodes, KafkaError } from '@ottla/protocol'
import type { AlterClientQuotasRequest, AlterClientQuotasResponse } from '@ottla/protocol/messages'
import { type ControllerState, type Outcome, requestOutcome } from './operation.ts'

/** What a quota can be for. An address stands alone; a user and a client may stand together. */
export const QuotaEntityType = { USER: 'user', CLIENT_ID: 'client-id', IP: 'ip' } as const

type Entry = AlterClientQuotasRequest['entries'][number]
type Operation = Entry['ops'][number]

interface QuotaKind {
  readonly isOfAddresses?: boolean
  /** Rates of bytes and connections are whole numbers up to this one. */
  readonly wholeMax?: number
}

const LONG_MAX = 2 ** 63
const INT_MAX = 2 ** 31 - 1
/** How much a whole number may be off: clients compute them. */
const ROUNDING = 1e-6

const kinds: ReadonlyMap<string, QuotaKind> = new Map([
  ['producer_byte_rate', { wholeMax: LONG_MAX }],
  ['consumer_byte_rate', { wholeMax: LONG_MAX }],
  ['request_percentage', {}],
  ['controller_mutation_rate', {}],
  ['connection_creation_rate', { wholeMax: INT_MAX, isOfAddresses: true }],
])

/** Sets and removes quotas (KIP-546). Each entity is changed wholly or not at all, each by itself. */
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
      records.push(...changes(entity, request.entries[index]!.ops, current))
      entries.push({ ...answer, errorCode: errorCodes.NONE, errorMessage: null })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      entries.push({ ...answer, errorCode: error.code, errorMessage: error.message })
    }
  }
  return requestOutcome(records, { throttleTimeMs: 0, entries }, request)
}

/** Of a type that comes twice the last name counts. */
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
  const isOfAddress = checkEntity(entity)
  const seen = new Set<string>()
  const records: MetadataRecord[] = []
  for (const { key, value, remove } of operations) {
    if (seen.has(key)) throw new KafkaError('INVALID_REQUEST', `the quota ${key} is there twice`)
    seen.add(key)
    if (!remove) checkValue(key, value, isOfAddress)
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

/** Tells whether the entity is an address. */
function checkEntity(entity: ClientQuotaImage['entity']): boolean {
  if (entity.length === 0) throw new KafkaError('INVALID_REQUEST', 'a quota is for a user, a client or an address')
  const types: readonly string[] = Object.values(QuotaEntityType)
  for (const { type, name } of entity) {
    if (!types.includes(type)) {
      throw new KafkaError('INVALID_REQUEST', `the type of an entity is ${types.join(', ')}, and not "${type}"`)
    }
    if (name === '') throw new KafkaError('INVALID_REQUEST', `the name of the ${type} is empty`)
  }
  const address = entity.find(({ type }) => type === QuotaEntityType.IP)
  if (address === undefined) return false
  if (entity.length > 1) throw new KafkaError('INVALID_REQUEST', 'an address stands without a user and a client')
  if (address.name !== null && ipAddress(address.name) === undefined) {
    throw new KafkaError('INVALID_REQUEST', `${address.name} is not an IP address`)
  }
  return true
}

function checkValue(key: string, value: number, isOfAddress: boolean): void {
  const kind = kinds.get(key)
  if (kind === undefined || (kind.isOfAddresses ?? false) !== isOfAddress) {
    const known = [...kinds].filter(([, { isOfAddresses = false }]) => isOfAddresses === isOfAddress)
    const names = known.map(([name]) => name).join(', ')
    throw new KafkaError('INVALID_REQUEST', `there is no quota ${key} for such an entity, only ${names}`)
  }
  if (value <= 0) throw new KafkaError('INVALID_REQUEST', `the quota ${key} is ${value} and must be above 0`)
  const { wholeMax } = kind
  if (wholeMax === undefined) return
  if (value - Math.min(Math.trunc(value), wholeMax) > ROUNDING) {
    throw new KafkaError('INVALID_REQUEST', `the quota ${key} is ${value} and must be a whole number up to ${wholeMax}`)
  }
}

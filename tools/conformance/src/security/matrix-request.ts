import { type ApiSpec, type MessageInput, UnsupportedFieldError } from '@ottla/protocol'

type Fields = Record<string, unknown>

/** Maps the franz-go field names in the recording to Ottla's. The first alias that a message has is used. */
const ALIASES: Readonly<Record<string, readonly string[]>> = {
  Topic: ['name', 'topicName'],
  Topics: ['topicData', 'topicPartitions'],
  Partitions: ['partitionData', 'partitionIndexes'],
  TransactionID: ['transactionalId'],
  Group: ['groupId'],
  Groups: ['groupsNames', 'groupIds'],
  Offset: ['committedOffset'],
  Metadata: ['committedMetadata'],
  CoordinatorKey: ['key'],
  CoordinatorType: ['keyType'],
  Generation: ['generationId', 'generationIdOrMemberEpoch'],
  Protocol: ['protocolName'],
  GroupAssignment: ['assignments'],
  MemberAssignment: ['assignment'],
  ConfigNames: ['configurationKeys'],
  Op: ['configOperation'],
  ResourceType: ['resourceTypeFilter'],
  ResourceName: ['resourceNameFilter'],
  Type: ['entityType'],
  Name: ['entityName'],
  RenewTimeMillis: ['renewPeriodMs'],
  ExpiryPeriodMillis: ['expiryTimePeriodMs'],
  Dir: ['path'],
  ID: ['replicaId'],
  NewEpochISR: ['newIsrWithEpochs'],
  CandidateEpoch: ['replicaEpoch'],
  CandidateID: ['replicaId'],
  TransactionalID: ['v3AndBelowTransactionalId'],
  ProducerID: ['v3AndBelowProducerId'],
}

/** The franz-go defaults that the recording omits and that differ from Ottla's. */
const THEIR_DEFAULTS: Fields = {
  timeoutMs: 15_000,
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  owners: null,
  clusterId: null,
  transactionalId: null,
  allowAutoTopicCreation: false,
  responsePartitionLimit: 2_000,
}

const NULL_LISTS: Readonly<Record<string, Fields>> = {
  Metadata: { topics: null },
  DescribeShareGroupOffsets: { topics: null },
  CreatePartitions: { assignments: null },
}

/**
 * Converts a placeholder or a name specific to one test case from the recording to its real value. `parent` is the
 * recorded object that contains the string.
 */
export type Unmask = (text: string, field: string, parent: Fields) => unknown

/** Converts a recorded request to Ottla's field names. Throws if a field has no counterpart. */
export function requestOf(api: ApiSpec<unknown, unknown>, recorded: Fields, unmask: Unmask): Fields {
  const translate = (object: Fields, shapeOf: (own: Fields) => Fields): Fields => {
    const shape = shapeOf({})
    const defaults = Object.entries({ ...THEIR_DEFAULTS, ...NULL_LISTS[api.name] }).filter(([name]) => name in shape)
    // Drop `TopicID` if Ottla's message lacks it, because franz-go has topic IDs in versions that no broker supports
    // yet.
    const given = Object.entries(object).filter(([field]) => field !== 'TopicID' || 'topicId' in shape)
    const entries = given.map(([field, value]) => {
      const name = nameIn(shape, field)
      if (name === undefined) throw new Error(`${api.name} has no field for ${field}: ${Object.keys(shape)}`)
      const one = (each: unknown, inner: (own: Fields) => Fields) => {
        if (typeof each === 'object' && each !== null) return translate(each as Fields, inner)
        const plain = typeof each === 'string' ? unmask(each, field, object) : each
        return typeof plain === 'string' && shape[name] instanceof Uint8Array ? Buffer.from(plain, 'latin1') : plain
      }
      if (field === 'Records') return [name, one((value as string[])[0], shapeOf)]
      if (!Array.isArray(value)) return [name, one(value, (own) => shapeOf({ [name]: own })[name] as Fields)]
      return [name, value.map((each) => one(each, (own) => (shapeOf({ [name]: [own] })[name] as Fields[])[0]!))]
    })
    return Object.fromEntries([...defaults, ...entries])
  }
  return translate(recorded, (own) => api.request.create(own) as Fields)
}

function nameIn(shape: Fields, field: string): string | undefined {
  const letters = field.toLowerCase().replace('millis', 'ms')
  const own = Object.keys(shape).find((name) => name.toLowerCase() === letters)
  return own ?? [...(ALIASES[field] ?? []), `v3AndBelow${field}`].find((name) => name in shape)
}

/**
 * Encodes a request, dropping the fields that its version lacks. franz-go omits them silently, but Ottla's codecs
 * reject them.
 */
export function encodeLeniently(request: Fields, encode: (request: MessageInput<unknown>) => Uint8Array): Uint8Array {
  for (;;) {
    try {
      return encode(request)
    } catch (error) {
      if (!(error instanceof UnsupportedFieldError) || !remove(request, error.fieldName.split('.').at(-1)!)) throw error
    }
  }
}

/** Removes the outermost fields with this name. Returns false if there are none. */
function remove(value: unknown, field: string): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  if (field in value) return delete (value as Fields)[field]
  return Object.values(value)
    .map((inner) => remove(inner, field))
    .includes(true)
}

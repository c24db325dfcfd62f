import {
  describeTopicConfig,
  newTopicConfigProblem,
  parseRestoreSource,
  RESTORE_SETTING,
  type RestoreSource,
} from '@ottla/broker-config'
import {
  ConfigResourceType,
  hasDirectories,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  recordVersions,
  type TopicImage,
  UNASSIGNED_DIRECTORY,
} from '@ottla/metadata'
import { type MutationQuota, NO_MUTATION_QUOTA } from '@ottla/metadata/quota'
import { pushAll } from '@ottla/platform'
import { errorCodes, hasExtension, KafkaError, METADATA_TOPIC_ID, newUuid, type Uuid, ZERO_UUID } from '@ottla/protocol'
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '@ottla/protocol/messages'
import { restoredTopics } from '@ottla/protocol/records'
import { unlinkRecords } from './link-guards.ts'
import { type ControllerState, type Outcome, RECORDS_PER_REQUEST_MAX, requestOutcome } from './operation.ts'
import { PartitionBudget } from './partition-budget.ts'
import { isCordoned, placeableBrokers, placeReplicas } from './placement.ts'
import { skipLostProducerIds } from './producer-ids.ts'
import { LeaderRecoveryState } from './replicas/partition-change.ts'
import { CLUSTER_METADATA_TOPIC, collidingNames, collisionKey, mayCollide, topicNameProblem } from './topic-name.ts'
import { checkNewTopicPolicy, withoutTopicRules } from './topic-policy.ts'

type CreatableTopic = CreateTopicsRequest['topics'][number]
type CreatedTopic = CreateTopicsResponse['topics'][number]

/**
 * Creates topics. Each topic succeeds or fails independently, and the records of all successful topics form one batch.
 */
export function createTopics(
  current: ControllerState,
  request: CreateTopicsRequest,
  quota = NO_MUTATION_QUOTA,
): Outcome<CreateTopicsResponse> {
  const isRestore = hasExtension(restoredTopics, request)
  const state = isRestore ? withoutTopicRules(current, { maxTopics: undefined, maxPartitions: undefined }) : current
  const { unique, duplicates } = splitDuplicates(request.topics)
  rejectTooMany(unique, state)
  const names = new NewNames(state)
  const budget = new PartitionBudget(state, request.validateOnly ? NO_MUTATION_QUOTA : quota)
  const records: MetadataRecord[] = []
  const results: CreatedTopic[] = []
  const ids = new Set<Uuid>()
  for (const topic of unique) {
    try {
      names.claim(topic.name)
      const created = createTopic(state, topic)
      const { topicId } = created.response
      if (ids.has(topicId)) throw new KafkaError('INVALID_CONFIG', `the topic id ${topicId} is in the request twice`)
      ids.add(topicId)
      budget.take(topic.name, created.response.numPartitions)
      names.add(topic.name)
      pushAll(records, created.records)
      results.push(created.response)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      results.push(failedTopic(topic.name, error))
    }
  }
  if (isRestore && records.length > 0) pushAll(records, skipLostProducerIds(state))
  for (const name of duplicates) {
    results.push(failedTopic(name, new KafkaError('INVALID_REQUEST', `topic ${name} is in the request twice`)))
  }
  return requestOutcome(records, { throttleTimeMs: quota.finish(), topics: results }, request)
}

/**
 * Separates the topics that appear twice. These are not created, because it is unclear which entry the client meant.
 */
function splitDuplicates(topics: readonly CreatableTopic[]): { unique: CreatableTopic[]; duplicates: Set<string> } {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const { name } of topics) {
    if (seen.has(name)) duplicates.add(name)
    seen.add(name)
  }
  return { unique: topics.filter(({ name }) => !duplicates.has(name)), duplicates }
}

function rejectTooMany(topics: readonly CreatableTopic[], state: ControllerState): void {
  let count = 0
  for (const topic of topics) {
    if (topic.assignments.length > 0) count += topic.assignments.length
    else count += topic.numPartitions === -1 ? state.config.numPartitions : Math.max(0, topic.numPartitions)
  }
  rejectTooManyPartitions(count)
}

export function rejectTooManyPartitions(count: number): void {
  if (count <= RECORDS_PER_REQUEST_MAX) return
  throw new KafkaError(
    'POLICY_VIOLATION',
    `the request asks for ${count} partitions and at most ${RECORDS_PER_REQUEST_MAX} can be created at once`,
  )
}

/**
 * Validates new topic names against the existing topics. As in Kafka, names within one request are not checked for
 * collisions in metric names.
 */
class NewNames {
  readonly #image: MetadataImage
  /**
   * Existing topics by collision key. Built on demand, for a name with too many possible collisions to look up
   * individually.
   */
  #byCollisionKey: Map<string, string> | undefined

  /** If the file system ignores case: the topics by lower-case name, including those that this request has created. */
  readonly #byLowerCase: Map<string, string> | undefined

  constructor({ image, ignoresCase }: ControllerState) {
    this.#image = image
    this.#byLowerCase = ignoresCase ? new Map() : undefined
    if (ignoresCase) for (const name of [CLUSTER_METADATA_TOPIC, ...image.topicsByName.keys()]) this.add(name)
  }

  add(name: string): void {
    this.#byLowerCase?.set(name.toLowerCase(), name)
  }

  claim(name: string): void {
    if (name === CLUSTER_METADATA_TOPIC) {
      throw new KafkaError('INVALID_REQUEST', `${name} is the metadata log and cannot be created`)
    }
    const problem = topicNameProblem(name)
    if (problem !== undefined) throw new KafkaError('INVALID_TOPIC_EXCEPTION', problem)
    if (this.#image.topicsByName.has(name)) {
      throw new KafkaError('TOPIC_ALREADY_EXISTS', `topic ${name} exists`)
    }
    const sameOnDisk = this.#byLowerCase?.get(name.toLowerCase())
    if (sameOnDisk !== undefined) {
      throw new KafkaError(
        'INVALID_TOPIC_EXCEPTION',
        `topic ${name} collides with topic ${sameOnDisk}, because the file system of the log directory ignores case. ` +
          'Choose another name, or put the log directory on a case-sensitive volume',
      )
    }
    const other = this.#sameInMetrics(name)
    if (other !== undefined) {
      throw new KafkaError(
        'INVALID_TOPIC_EXCEPTION',
        `topic ${name} collides with topic ${other} in metric names, which do not distinguish '.' from '_'`,
      )
    }
  }

  #sameInMetrics(name: string): string | undefined {
    const { topicsByName } = this.#image
    const variants = collidingNames(name, LOOKUPS_MAX)
    if (variants !== undefined) return variants.find((variant) => topicsByName.has(variant))
    this.#byCollisionKey ??= collisionKeys(this.#image)
    return this.#byCollisionKey.get(collisionKey(name))
  }
}

/** The most colliding names that are looked up individually. */
const LOOKUPS_MAX = 256

function collisionKeys(image: MetadataImage): Map<string, string> {
  const keys = new Map<string, string>()
  for (const name of image.topicsByName.keys()) if (mayCollide(name)) keys.set(collisionKey(name), name)
  return keys
}

function createTopic(state: ControllerState, topic: CreatableTopic): Outcome<CreatedTopic> {
  const { image, config } = state
  const own = topicConfigs(state, topic)
  const assignments = topic.assignments.length > 0 ? manualAssignments(image, topic) : placedAssignments(state, topic)
  checkNewTopicPolicy(config, topic.name, assignments[0]!.length, own)
  const { topicId, leaderEpoch } = findRestoreSource(state, own) ?? { topicId: newTopicId(state), leaderEpoch: 0 }
  const records = [
    metadataRecord('topic', 0, { name: topic.name, topicId }),
    ...[...own].map(([name, value]) =>
      metadataRecord('config', 0, {
        resourceType: ConfigResourceType.TOPIC,
        resourceName: topic.name,
        name,
        value,
      }),
    ),
    ...assignments.map((replicas, partitionId) =>
      newPartitionRecord(image, { topicId, partitionId, replicas, leaderEpoch }),
    ),
  ]
  const response: CreatedTopic = {
    name: topic.name,
    topicId,
    errorCode: 0,
    errorMessage: null,
    topicConfigErrorCode: 0,
    numPartitions: assignments.length,
    replicationFactor: assignments[0]!.length,
    configs: describeTopicConfig(config, own).map((setting) => ({
      name: setting.name,
      // Unlike DescribeConfigs, this response has an override as it was typed.
      value: setting.value === null ? null : (own.get(setting.name) ?? setting.value),
      readOnly: setting.isReadOnly,
      configSource: setting.source,
      isSensitive: setting.isSensitive,
    })),
  }
  return { records, response }
}

/** Returns the id and first leader epoch of a topic that is restored from remote storage. */
function findRestoreSource({ image }: ControllerState, own: ReadonlyMap<string, string>): RestoreSource | undefined {
  const source = parseRestoreSource(own.get(RESTORE_SETTING))
  if (source === undefined) return undefined
  if (own.get('remote.storage.enable')?.trim().toLowerCase() !== 'true') {
    throw new KafkaError('INVALID_CONFIG', `${RESTORE_SETTING} needs remote.storage.enable=true`)
  }
  const other = image.topicsById.get(source.topicId)
  if (other === undefined) return source
  throw new KafkaError('INVALID_CONFIG', `${RESTORE_SETTING} names the id of the existing topic ${other.name}`)
}

/** Validates and returns the settings of a new topic. If a name appears twice, the last value wins. */
function topicConfigs({ config }: ControllerState, topic: CreatableTopic): Map<string, string> {
  const problem = newTopicConfigProblem(config, topic.configs)
  if (problem !== undefined) throw new KafkaError(problem.errorName, problem.errorMessage)
  return new Map(topic.configs.map(({ name, value }) => [name, value!]))
}

function placedAssignments(state: ControllerState, topic: CreatableTopic): number[][] {
  const { image, random, config } = state
  if (topic.replicationFactor === 0 || topic.replicationFactor < -1) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `the replication factor is ${topic.replicationFactor} and must be above 0, or -1 for the default`,
    )
  }
  if (topic.numPartitions === 0 || topic.numPartitions < -1) {
    throw new KafkaError(
      'INVALID_PARTITIONS',
      `the number of partitions is ${topic.numPartitions} and must be above 0, or -1 for the default`,
    )
  }
  return placeReplicas({
    brokers: placeableBrokers(image, config.balancerDrainBrokers),
    partitionCount: topic.numPartitions === -1 ? config.numPartitions : topic.numPartitions,
    replicationFactor: topic.replicationFactor === -1 ? config.defaultReplicationFactor : topic.replicationFactor,
    random,
  })
}

function manualAssignments(image: MetadataImage, topic: CreatableTopic): number[][] {
  if (topic.replicationFactor !== -1) {
    throw new KafkaError('INVALID_REQUEST', 'the replication factor must be -1 if replicas are assigned manually')
  }
  if (topic.numPartitions !== -1) {
    throw new KafkaError('INVALID_REQUEST', 'the number of partitions must be -1 if replicas are assigned manually')
  }
  const byPartition = new Map<number, number[]>()
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byPartition.has(partitionIndex)) {
      throw new KafkaError('INVALID_REPLICA_ASSIGNMENT', `partition ${partitionIndex} is assigned twice`)
    }
    byPartition.set(partitionIndex, brokerIds)
  }
  const assignments = Array.from({ length: byPartition.size }, (_, index) => {
    const replicas = byPartition.get(index)
    if (replicas !== undefined) return replicas
    throw new KafkaError(
      'INVALID_REPLICA_ASSIGNMENT',
      `partition ${index} is missing: partitions must be numbered consecutively from 0`,
    )
  })
  checkAssignments(image, assignments, undefined)
  return assignments
}

/**
 * Validates manual replica assignments. `replicationFactor` is the topic's current one, or undefined for a new topic.
 * The brokers in `current` already have a replica, which a cordon lets them keep.
 */
export function checkAssignments(
  image: MetadataImage,
  assignments: readonly (readonly number[])[],
  replicationFactor: number | undefined,
  current: readonly number[] = [],
): void {
  const reject = (detail: string): never => {
    throw new KafkaError('INVALID_REPLICA_ASSIGNMENT', detail)
  }
  for (const replicas of assignments) {
    const expected = replicationFactor ?? assignments[0]!.length
    if (replicas.length === 0) reject('a partition is assigned to no broker')
    if (new Set(replicas).size !== replicas.length) reject(`a broker appears twice in [${replicas.join(', ')}]`)
    const unknown = replicas.find((id) => !image.brokers.has(id))
    if (unknown !== undefined) reject(`broker ${unknown} in [${replicas.join(', ')}] is not registered`)
    const cordoned = replicas.find((id) => !current.includes(id) && isCordoned(image.brokers.get(id)!))
    if (cordoned !== undefined) reject(`broker ${cordoned} takes no new replicas: all its log directories are cordoned`)
    if (replicas.length !== expected) {
      reject(`[${replicas.join(', ')}] has ${replicas.length} replicas, but ${expected} are needed`)
    }
    if (!replicas.some((id) => isActive(image, id))) {
      reject(`all brokers in [${replicas.join(', ')}] are fenced or in controlled shutdown`)
    }
  }
}

function isActive(image: MetadataImage, brokerId: number): boolean {
  const broker = image.brokers.get(brokerId)
  return broker !== undefined && !broker.isFenced && !broker.inControlledShutdown
}

export interface NewPartition {
  readonly topicId: Uuid
  readonly partitionId: number
  readonly replicas: readonly number[]
  readonly leaderEpoch?: number
}

/**
 * Builds the record of a new partition. The first live replica leads, and all live replicas are in sync because the log
 * is empty.
 */
export function newPartitionRecord(image: MetadataImage, partition: NewPartition): MetadataRecord {
  const replicas = [...partition.replicas]
  const isr = replicas.filter((id) => isActive(image, id))
  return metadataRecord('partition', recordVersions.partition(image.features), {
    topicId: partition.topicId,
    partitionId: partition.partitionId,
    replicas,
    isr,
    leader: isr[0]!,
    leaderRecoveryState: LeaderRecoveryState.RECOVERED,
    leaderEpoch: partition.leaderEpoch ?? 0,
    partitionEpoch: 0,
    ...(hasDirectories(image.features) ? { directories: replicas.map((id) => onlyDirectory(image, id)) } : {}),
  })
}

/**
 * Returns the id of a broker's log directory if it has only one. If it has several, returns the reserved "unassigned"
 * id: the broker chooses a directory and reports it later.
 */
export function onlyDirectory(image: MetadataImage, brokerId: number): Uuid {
  const directoryIds = image.brokers.get(brokerId)?.directoryIds ?? []
  return directoryIds.length === 1 ? directoryIds[0]! : UNASSIGNED_DIRECTORY
}

function newTopicId(state: ControllerState): Uuid {
  for (;;) {
    const id = newUuid(state.random)
    if (id !== METADATA_TOPIC_ID && !state.image.topicsById.has(id)) return id
  }
}

function failedTopic(name: string, error: KafkaError): CreatedTopic {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode: error.code,
    errorMessage: error.message,
    topicConfigErrorCode: 0,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  }
}

type DeletedTopic = DeleteTopicsResponse['responses'][number]

/** Deletes topics by name or, from version 6, by id. A topic that appears twice, by name or by id, is an error. */
export function deleteTopics(
  state: ControllerState,
  request: DeleteTopicsRequest,
  quota = NO_MUTATION_QUOTA,
): Outcome<DeleteTopicsResponse> {
  const { image, config } = state
  if (!config.deleteTopicEnable) {
    throw new KafkaError('TOPIC_DELETION_DISABLED', 'delete.topic.enable is false')
  }
  const wanted =
    request.topics.length > 0
      ? request.topics.map(({ name, topicId }) => ({ name, topicId }))
      : request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }))
  const found = wanted.map((topic) => findTopic(image, topic))
  const counts = new Map<string, number>()
  for (const { key } of found) counts.set(key, (counts.get(key) ?? 0) + 1)
  const responses: DeletedTopic[] = []
  const records: MetadataRecord[] = []
  const answered = new Set<string>()
  for (const { key, name, topicId, topic, error: absence } of found) {
    if (answered.has(key)) continue
    answered.add(key)
    if (counts.get(key)! > 1) {
      responses.push(repeatedTopic(found.filter((other) => other.key === key)))
      continue
    }
    const error = absence ?? chargeQuota(quota, topic!)
    responses.push({
      name: absence === undefined || name !== null ? (topic?.name ?? name) : null,
      topicId: topic?.id ?? topicId,
      errorCode: error?.code ?? errorCodes.NONE,
      errorMessage: error?.message ?? null,
    })
    if (error === undefined)
      pushAll(records, [metadataRecord('removeTopic', 0, { topicId: topic!.id }), ...unlinkRecords(image, topic!)])
  }
  return requestOutcome(records, { throttleTimeMs: quota.finish(), responses })
}

function chargeQuota(quota: MutationQuota, topic: TopicImage): KafkaError | undefined {
  try {
    quota.take(topic.partitions.length)
    return undefined
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

/**
 * Builds the single error result for a topic that appears twice, with the name, the id or both, as the request gave
 * them.
 */
function repeatedTopic(found: readonly FoundTopic[]): DeletedTopic {
  const error = new KafkaError('INVALID_REQUEST', 'the topic is in the request twice')
  const named = found.find(({ name }) => name !== null)
  const withId = found.find(({ topicId }) => topicId !== ZERO_UUID)
  return {
    name: named?.name ?? null,
    topicId: withId?.topicId ?? ZERO_UUID,
    errorCode: error.code,
    errorMessage: error.message,
  }
}

interface WantedTopic {
  readonly name: string | null
  readonly topicId: Uuid
}

interface FoundTopic extends WantedTopic {
  /** A key that is the same whether the request identifies the topic by name or by id. */
  readonly key: string
  readonly topic: TopicImage | undefined
  readonly error: KafkaError | undefined
}

function findTopic(image: MetadataImage, wanted: WantedTopic): FoundTopic {
  const { name, topicId } = wanted
  if (name !== null && topicId !== ZERO_UUID) {
    const error = new KafkaError('INVALID_REQUEST', `both the name ${name} and the id ${topicId} are given`)
    return { ...wanted, key: `${name}/${topicId}`, topic: undefined, error }
  }
  if (name === null && topicId === ZERO_UUID) {
    const error = new KafkaError('INVALID_REQUEST', 'neither a name nor an id is given')
    return { ...wanted, key: '', topic: undefined, error }
  }
  const topic = name !== null ? image.topicsByName.get(name) : image.topicsById.get(topicId)
  if (topic !== undefined) return { ...wanted, key: topic.id, topic, error: undefined }
  const error =
    name !== null
      ? new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic ${name}`)
      : new KafkaError('UNKNOWN_TOPIC_ID', `there is no topic with id ${topicId}`)
  return { ...wanted, key: name ?? topicId, topic, error }
}

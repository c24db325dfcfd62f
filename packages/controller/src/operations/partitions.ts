import { isInternalTopic, type MetadataRecord } from '@ottla/metadata'
import { NO_MUTATION_QUOTA } from '@ottla/metadata/quota'
import { pushAll } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import type { CreatePartitionsRequest, CreatePartitionsResponse } from '@ottla/protocol/messages'
import { rejectIfLinked } from './link-guards.ts'
import { type ControllerState, type Outcome, requestOutcome } from './operation.ts'
import { PartitionBudget } from './partition-budget.ts'
import { placeableBrokers, placeReplicas } from './placement.ts'
import { checkAssignments, newPartitionRecord, rejectTooManyPartitions } from './topics.ts'

type WantedPartitions = CreatePartitionsRequest['topics'][number]
type Result = CreatePartitionsResponse['results'][number]

/** Adds partitions to topics. The requested count is the new total. */
export function createPartitions(
  state: ControllerState,
  request: CreatePartitionsRequest,
  quota = NO_MUTATION_QUOTA,
): Outcome<CreatePartitionsResponse> {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const { name } of request.topics) {
    if (seen.has(name)) duplicates.add(name)
    seen.add(name)
  }
  const budget = new PartitionBudget(state, request.validateOnly ? NO_MUTATION_QUOTA : quota)
  const records: MetadataRecord[] = []
  const results: Result[] = []
  for (const name of duplicates) {
    results.push(result(name, new KafkaError('INVALID_REQUEST', `topic ${name} is in the request twice`)))
  }
  for (const wanted of request.topics) {
    if (duplicates.has(wanted.name)) continue
    try {
      const added = addPartitions(state, wanted)
      budget.take(wanted.name, added.length)
      pushAll(records, added)
      results.push(result(wanted.name, undefined))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      results.push(result(wanted.name, error))
    }
  }
  return requestOutcome(records, { throttleTimeMs: quota.finish(), results }, request)
}

function addPartitions(state: ControllerState, wanted: WantedPartitions): MetadataRecord[] {
  const { image, random } = state
  const topic = image.topicsByName.get(wanted.name)
  if (topic === undefined) {
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic ${wanted.name}`)
  }
  rejectIfLinked(image, topic.name, 'the partition count')
  const before = topic.partitions.length
  if (wanted.count <= before) {
    throw new KafkaError(
      'INVALID_PARTITIONS',
      `topic ${wanted.name} has ${before} partitions, so the new count must be higher, but it is ${wanted.count}`,
    )
  }
  if (isInternalTopic(topic.name)) {
    throw new KafkaError(
      'INVALID_PARTITIONS',
      `${topic.name} must keep its ${before} partitions: with another count, the coordinators would not find their stored state`,
    )
  }
  const added = wanted.count - before
  const replicationFactor = topic.partitions[0]!.replicas.length
  if (wanted.assignments !== null && wanted.assignments.length !== added) {
    throw new KafkaError(
      'INVALID_REPLICA_ASSIGNMENT',
      `${added} partitions are to be added, but ${wanted.assignments.length} have assignments`,
    )
  }
  rejectTooManyPartitions(added)
  const assignments =
    wanted.assignments?.map(({ brokerIds }) => brokerIds) ??
    placeReplicas({
      brokers: placeableBrokers(image, state.config.balancerDrainBrokers),
      partitionCount: added,
      replicationFactor,
      random,
    })
  checkAssignments(image, assignments, replicationFactor)
  return assignments.map((replicas, index) =>
    newPartitionRecord(image, { topicId: topic.id, partitionId: before + index, replicas }),
  )
}

function result(name: string, error: KafkaError | undefined): Result {
  // As in Kafka, an unknown topic gets an error code without a message.
  const errorMessage = error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : (error?.message ?? null)
  return { name, errorCode: error?.code ?? errorCodes.NONE, errorMessage }
}

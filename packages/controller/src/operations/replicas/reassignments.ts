import {
  hasDirectories,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
  type TopicImage,
  UNASSIGNED_DIRECTORY,
} from '@ottla/metadata'
import { errorCodes, KafkaError } from '@ottla/protocol'
import {
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsResponse,
} from '@ottla/protocol/messages'
import { checkLinkedReplicas } from '../link-guards.ts'
import { type ControllerState, type Outcome, requestOutcome } from '../operation.ts'
import { checkReplicationPolicy } from '../topic-policy.ts'
import { checkAssignments, onlyDirectory } from '../topics.ts'
import { type Change, canBrokerLead, changedFields, electionSettings } from './partition-change.ts'

/**
 * Reassigns the replicas of partitions (KIP-455). A change that needs no copying, such as reordering, removing replicas
 * or cancelling, takes effect immediately. Otherwise the partition keeps both the old and the new replicas until the
 * new ones are in sync.
 */
export function alterPartitionReassignments(
  state: ControllerState,
  request: AlterPartitionReassignmentsRequest,
): Outcome<AlterPartitionReassignmentsResponse> {
  const { image } = state
  const { allowReplicationFactorChange } = request
  const whole = { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: null, allowReplicationFactorChange }
  // As in Kafka, a request without topics gets a default response that ignores its other fields.
  if (request.topics.length === 0) {
    return { records: [], response: { ...whole, errorMessage: '', allowReplicationFactorChange: true, responses: [] } }
  }
  const change = changeIn(state)
  // Keyed by partition, so that the last entry wins if a partition is named several times.
  const records = new Map<string, MetadataRecord>()
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => {
      try {
        const place = findPartition(image.topicsByName.get(name), name, partitionIndex)
        // A partition that already has too few replicas may still be moved.
        if (replicas !== null && replicas.length > 0 && replicas.length < replicationFactorOf(place.partition)) {
          checkReplicationPolicy(state.config, name, replicas.length)
        }
        const record =
          replicas === null
            ? reassignment(place, replicasBefore(place), change)
            : moveTo(place, replicas, request, change)
        if (record !== undefined) records.set(`${name}-${partitionIndex}`, record)
        return { partitionIndex, errorCode: errorCodes.NONE, errorMessage: null }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        // As in Kafka, NO_REASSIGNMENT_IN_PROGRESS has no error message.
        const errorMessage = error.errorName === 'NO_REASSIGNMENT_IN_PROGRESS' ? null : error.message
        return { partitionIndex, errorCode: error.code, errorMessage }
      }
    }),
  }))
  return requestOutcome([...records.values()], { ...whole, responses })
}

/**
 * Returns the record that cancels a reassignment and puts the replicas back in their earlier order. An ordinary
 * cancellation does not know that order, and so may change the preferred leader. Throws a `KafkaError` if the
 * reassignment cannot be cancelled.
 */
export function revertReassignment(
  state: ControllerState,
  name: string,
  index: number,
  order: readonly number[],
): MetadataRecord | undefined {
  const place = findPartition(state.image.topicsByName.get(name), name, index)
  const replicas = replicasBefore(place).toSorted((a, b) => order.indexOf(a) - order.indexOf(b))
  return reassignment(place, replicas, changeIn(state))
}

function changeIn({ image, config }: ControllerState): Change {
  return {
    ...electionSettings(image, config),
    canLead: (id, directory) => canBrokerLead(image.brokers.get(id), directory),
  }
}

/** Lists the ongoing reassignments. Other partitions, including unknown ones, are omitted. */
export function listPartitionReassignments(
  { image }: ControllerState,
  { topics }: ListPartitionReassignmentsRequest,
): Outcome<ListPartitionReassignmentsResponse> {
  const wanted = topics ?? [...image.topicsByName.keys()].map((name) => ({ name, partitionIndexes: undefined }))
  const moving = wanted
    .map(({ name, partitionIndexes }) => ({
      name,
      partitions: movesIn(image.topicsByName.get(name)?.partitions ?? [], partitionIndexes),
    }))
    .filter(({ partitions }) => partitions.length > 0)
  return { records: [], response: listPartitionReassignmentsResponse.create({ errorMessage: null, topics: moving }) }
}

function movesIn(partitions: readonly PartitionImage[], wanted: readonly number[] | undefined) {
  return (wanted ?? [...partitions.keys()]).flatMap((partitionIndex) => {
    const partition = partitions[partitionIndex]
    if (partition === undefined) return []
    const { replicas, addingReplicas, removingReplicas } = partition
    if (addingReplicas.length === 0 && removingReplicas.length === 0) return []
    const lists = {
      replicas: [...replicas],
      addingReplicas: [...addingReplicas],
      removingReplicas: [...removingReplicas],
    }
    return [{ partitionIndex, ...lists }]
  })
}

interface PartitionRef {
  readonly topic: TopicImage
  readonly index: number
  readonly partition: PartitionImage
}

function findPartition(topic: TopicImage | undefined, name: string, index: number): PartitionRef {
  const partition = topic?.partitions[index]
  if (topic !== undefined && partition !== undefined) return { topic, index, partition }
  const missing = topic === undefined ? `topic ${name}` : `partition ${name}-${index}`
  throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no ${missing}`)
}

function replicationFactorOf({ replicas, removingReplicas }: PartitionImage): number {
  return replicas.filter((id) => !removingReplicas.includes(id)).length
}

/** Returns the replicas from before the ongoing reassignment, which a cancellation restores. */
function replicasBefore({ partition }: PartitionRef): readonly number[] {
  const { replicas, addingReplicas, removingReplicas } = partition
  if (addingReplicas.length === 0 && removingReplicas.length === 0) {
    throw new KafkaError('NO_REASSIGNMENT_IN_PROGRESS', 'the partition has no reassignment in progress')
  }
  return replicas.filter((id) => !addingReplicas.includes(id))
}

/**
 * Returns the record that starts a reassignment, or completes it if nothing must be copied. Returns `undefined` if
 * nothing changes.
 */
function moveTo(
  place: PartitionRef,
  wanted: readonly number[],
  { allowReplicationFactorChange }: AlterPartitionReassignmentsRequest,
  change: Change,
): MetadataRecord | undefined {
  const { image } = change
  const { replicas, addingReplicas, isr } = place.partition
  checkAssignments(image, [wanted], undefined, replicas)
  checkLinkedReplicas(image, place.topic, wanted)
  const factor = replicationFactorOf(place.partition)
  if (!allowReplicationFactorChange && wanted.length !== factor) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `the replication factor would change from ${factor} to ${wanted.length}, which the request does not allow`,
    )
  }
  if (factor === replicas.length && wanted.length === factor && wanted.every((id, index) => id === replicas[index]))
    return undefined
  // A new replica that is already in sync stays listed, so that a cancellation still removes it.
  const adding = wanted.filter((id) => !replicas.includes(id) || addingReplicas.includes(id))
  if (adding.some((id) => !isr.includes(id))) return moveRecord(place, wanted, adding, image)
  const canLead = (id: number) =>
    isr.includes(id) && canBrokerLead(image.brokers.get(id), place.partition.directories[replicas.indexOf(id)]!)
  if (!wanted.some(canLead)) {
    throw new KafkaError(
      'INVALID_REPLICA_ASSIGNMENT',
      `none of [${wanted.join(', ')}] is up and in sync: the last records of ${place.topic.name}-${place.index} would be lost`,
    )
  }
  return mustKeepOldReplicas(place, wanted, isr, change)
    ? moveRecord(place, wanted, adding, image)
    : reassignment(place, wanted, change)
}

/**
 * Whether removing the other replicas now would give up in-sync copies that the partition needs. It needs
 * `min.insync.replicas` of the target replicas in sync, or all of them if the replication factor falls.
 */
function mustKeepOldReplicas(
  { topic, partition }: PartitionRef,
  target: readonly number[],
  isr: readonly number[],
  change: Change,
): boolean {
  const inSyncCount = isr.filter((id) => target.includes(id)).length
  if (inSyncCount === isr.length || inSyncCount === target.length) return false
  const factorBefore = partition.replicas.length - partition.addingReplicas.length
  return target.length < factorBefore || inSyncCount < change.minInsyncReplicas(topic.name)
}

/**
 * Builds the record that starts a reassignment. The target replicas come first, so that the first of them is the
 * preferred leader.
 */
function moveRecord(
  { topic, index, partition }: PartitionRef,
  wanted: readonly number[],
  addingReplicas: number[],
  image: MetadataImage,
): MetadataRecord {
  const removingReplicas = partition.replicas.filter((id) => !wanted.includes(id))
  const replicas = [...wanted, ...removingReplicas]
  const directories = replicas.map((id) => {
    const place = partition.replicas.indexOf(id)
    return place === -1 ? onlyDirectory(image, id) : (partition.directories[place] ?? UNASSIGNED_DIRECTORY)
  })
  return metadataRecord('partitionChange', recordVersions.partition(image.features), {
    topicId: topic.id,
    partitionId: index,
    replicas,
    addingReplicas,
    removingReplicas,
    ...(hasDirectories(image.features) ? { directories } : {}),
  })
}

/**
 * Returns the record that completes a reassignment and applies the leader's new ISR. Returns `undefined` while a new
 * replica is still catching up, or while too few of the remaining replicas are in sync.
 */
export function completeReassignment(
  topic: TopicImage,
  index: number,
  change: Change & { readonly leaderIsr: readonly number[] },
): MetadataRecord | undefined {
  const partition = topic.partitions[index]!
  const { replicas, addingReplicas, removingReplicas } = partition
  if (addingReplicas.length === 0 && removingReplicas.length === 0) return undefined
  if (!addingReplicas.every((id) => change.leaderIsr.includes(id))) return undefined
  const left = replicas.filter((id) => !removingReplicas.includes(id))
  const place = { topic, index, partition }
  return mustKeepOldReplicas(place, left, change.leaderIsr, change) ? undefined : reassignment(place, left, change)
}

/**
 * Builds the record that sets the replica list to a subset of the current replicas and ends any ongoing reassignment.
 */
function reassignment(
  { topic, index, partition }: PartitionRef,
  replicas: readonly number[],
  change: Change,
): MetadataRecord | undefined {
  const isKept = (id: number) => replicas.includes(id)
  const isr = (change.leaderIsr ?? partition.isr).filter(isKept)
  const directories = replicas.map(
    (id) => partition.directories[partition.replicas.indexOf(id)] ?? UNASSIGNED_DIRECTORY,
  )
  const left = {
    ...partition,
    replicas,
    directories,
    isr,
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas.filter(isKept),
    lastKnownElr: partition.lastKnownElr.filter(isKept),
  }
  const elected = changedFields(
    topic.name,
    left,
    change.leaderIsr === undefined ? change : { ...change, leaderIsr: isr },
  )
  if (left.isr.length === 0 && elected.isr === undefined) {
    throw new KafkaError(
      'INVALID_REPLICA_ASSIGNMENT',
      `none of the replicas of ${topic.name}-${index} before the move is in sync, and unclean elections are not allowed`,
    )
  }
  const { features } = change.image
  return metadataRecord('partitionChange', recordVersions.partition(features), {
    topicId: topic.id,
    partitionId: index,
    replicas: [...replicas],
    ...(isr.length === partition.isr.length && isr.every((id) => partition.isr.includes(id)) ? {} : { isr: [...isr] }),
    removingReplicas: [],
    addingReplicas: [],
    ...(hasDirectories(features) ? { directories } : {}),
    ...(left.eligibleLeaderReplicas.length < partition.eligibleLeaderReplicas.length
      ? { eligibleLeaderReplicas: [...left.eligibleLeaderReplicas] }
      : {}),
    ...(left.lastKnownElr.length < partition.lastKnownElr.length ? { lastKnownElr: [...left.lastKnownElr] } : {}),
    // Bump the leader epoch even if the leader stays, so that a removed replica cannot write with the old epoch.
    ...(partition.replicas.every(isKept) ? {} : { leader: partition.leader }),
    ...elected,
  })
}

/** Builds results that repeat a request-level error for each requested partition. */
export function failedReassignments(
  { topics }: AlterPartitionReassignmentsRequest,
  errorCode: number,
  errorMessage: string | null,
): AlterPartitionReassignmentsResponse['responses'] {
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage })),
  }))
}

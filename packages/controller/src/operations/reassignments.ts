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
import { type ControllerState, type Outcome, requestOutcome } from './operation.ts'
import { type Change, canBrokerLead, changedFields, electionSettings } from './partition-change.ts'
import { checkAssignments, onlyDirectory } from './topics.ts'

/**
 * Changes which brokers have the replicas of partitions (KIP-455). What needs no copy is done at once: another order, fewer
 * replicas, the end of a move. Otherwise a partition has both the old and the new replicas until the new ones are in sync.
 */
export function alterPartitionReassignments(
  state: ControllerState,
  request: AlterPartitionReassignmentsRequest,
): Outcome<AlterPartitionReassignmentsResponse> {
  const { image } = state
  const { allowReplicationFactorChange } = request
  const whole = { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: null, allowReplicationFactorChange }
  // As in Kafka, where this is answered before the rest of the request is looked at.
  if (request.topics.length === 0) {
    return { records: [], response: { ...whole, errorMessage: '', allowReplicationFactorChange: true, responses: [] } }
  }
  const change: Change = {
    ...electionSettings(image, state.config),
    canLead: (id, directory) => canBrokerLead(image.brokers.get(id), directory),
  }
  // By place: of one that is named often the last entry counts.
  const records = new Map<string, MetadataRecord>()
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => {
      try {
        const place = placeOf(image.topicsByName.get(name), name, partitionIndex)
        const record =
          replicas === null
            ? reassignment(place, replicasBefore(place), change)
            : moveTo(place, replicas, request, change)
        if (record !== undefined) records.set(`${name}-${partitionIndex}`, record)
        return { partitionIndex, errorCode: errorCodes.NONE, errorMessage: null }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        // As in Kafka, a cancel without a move is told by the code alone.
        const errorMessage = error.errorName === 'NO_REASSIGNMENT_IN_PROGRESS' ? null : error.message
        return { partitionIndex, errorCode: error.code, errorMessage }
      }
    }),
  }))
  return requestOutcome([...records.values()], { ...whole, responses })
}

/** Partitions whose replicas are being moved. One that is not moved, or not there, is left out. */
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

interface Place {
  readonly topic: TopicImage
  readonly index: number
  readonly partition: PartitionImage
}

function placeOf(topic: TopicImage | undefined, name: string, index: number): Place {
  const partition = topic?.partitions[index]
  if (topic !== undefined && partition !== undefined) return { topic, index, partition }
  const missing = topic === undefined ? `topic ${name}` : `partition ${name}-${index}`
  throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no ${missing}`)
}

/** What a cancelled move leaves: the replicas that were there when it began. */
function replicasBefore({ partition }: Place): readonly number[] {
  const { replicas, addingReplicas, removingReplicas } = partition
  if (addingReplicas.length === 0 && removingReplicas.length === 0) {
    throw new KafkaError('NO_REASSIGNMENT_IN_PROGRESS', 'no move of the partition is under way')
  }
  return replicas.filter((id) => !addingReplicas.includes(id))
}

/** The record that begins a move, or does it where nothing has to be copied; `undefined` where nothing changes. */
function moveTo(
  place: Place,
  wanted: readonly number[],
  { allowReplicationFactorChange }: AlterPartitionReassignmentsRequest,
  change: Change,
): MetadataRecord | undefined {
  const { image } = change
  const { replicas, addingReplicas, removingReplicas, isr } = place.partition
  checkAssignments(image, [wanted], undefined)
  const factor = replicas.filter((id) => !removingReplicas.includes(id)).length
  if (!allowReplicationFactorChange && wanted.length !== factor) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `${wanted.length} replicas are asked for where there are ${factor}, and their number may not change`,
    )
  }
  if (wanted.length === replicas.length && wanted.every((id, index) => id === replicas[index])) return undefined
  const missing = wanted.filter((id) => !isr.includes(id) && (!replicas.includes(id) || addingReplicas.includes(id)))
  if (missing.length > 0) return moveRecord(place, wanted, missing, image)
  const canLead = (id: number) =>
    isr.includes(id) && canBrokerLead(image.brokers.get(id), place.partition.directories[replicas.indexOf(id)]!)
  if (!wanted.some(canLead)) {
    throw new KafkaError(
      'INVALID_REPLICA_ASSIGNMENT',
      `none of [${wanted.join(', ')}] is up and in sync: the last records of ${place.topic.name}-${place.index} would be lost`,
    )
  }
  return reassignment(place, wanted, change)
}

/** The new replicas stand first, in their order: the first of them is to lead in the end. */
function moveRecord(
  { topic, index, partition }: Place,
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
 * The record that ends a move, with which the leader's new list of in-sync replicas comes into effect; `undefined` as long as some
 * replica has not copied all, or the old ones are needed: what was acknowledged is to be on `min.insync.replicas` of those that stay.
 */
export function endOfMove(
  topic: TopicImage,
  index: number,
  change: Change & { readonly leaderIsr: readonly number[] },
): MetadataRecord | undefined {
  const partition = topic.partitions[index]!
  const { replicas, addingReplicas, removingReplicas } = partition
  if (addingReplicas.length === 0 && removingReplicas.length === 0) return undefined
  if (!addingReplicas.every((id) => change.leaderIsr.includes(id))) return undefined
  const left = replicas.filter((id) => !removingReplicas.includes(id))
  const isr = change.leaderIsr.filter((id) => left.includes(id))
  if (isr.length < Math.min(change.minInsyncReplicas(topic.name), left.length)) return undefined
  return reassignment({ topic, index, partition }, left, change)
}

/** The record that leaves these replicas, all of which are there, and ends whatever move was under way. */
function reassignment(
  { topic, index, partition }: Place,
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
    // A new epoch, even of the same leader: a broker that has gone from the replicas must not write under the old one.
    ...(partition.replicas.every(isKept) ? {} : { leader: partition.leader }),
    ...elected,
  })
}

/** The error of the whole, for each partition that was named. */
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

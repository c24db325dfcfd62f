import {
  type BrokerImage,
  hasDirectories,
  isOnline,
  LOST_DIRECTORY,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
  type TopicImage,
  UNASSIGNED_DIRECTORY,
} from '@ottla/metadata'
import { errorCodes, type Uuid } from '@ottla/protocol'
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '@ottla/protocol/messages'
import { registeredBroker } from './brokers.ts'
import type { ControllerState, Outcome } from './operation.ts'
import { type Change, canBrokerLead, changedFields, electionSettings, NO_LEADER } from './replicas/partition-change.ts'

/**
 * Records in which log directories a broker's replicas are (KIP-858). A broker with several directories chooses one
 * when it creates the log, and the controller needs it to know which partitions a directory failure affects. If the
 * reported directory has already failed, the broker loses the leadership. If it is online, a leaderless partition may
 * get a leader again.
 *
 * A replica whose previous directory is gone was recreated empty on the replacement disk. It must catch up from the
 * other replicas before it may lead, even if it was the last leader.
 */
export function assignReplicasToDirs(
  state: ControllerState,
  request: AssignReplicasToDirsRequest,
): Outcome<AssignReplicasToDirsResponse> {
  const { image } = state
  const broker = registeredBroker(image, request.brokerId, request.brokerEpoch)
  const elections = {
    ...electionSettings(image, state.config, state.replicaLogs),
    canLead: (brokerId: number, directory: Uuid) => canBrokerLead(image.brokers.get(brokerId), directory),
  }
  const records: MetadataRecord[] = []
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const place = findReplica(image, request.brokerId, topicId, partitionIndex)
        if (typeof place === 'number') return { partitionIndex, errorCode: place }
        if (place.partition.directories[place.index] !== id) {
          records.push(assignment({ ...place, partitionIndex, id, broker }, elections))
        }
        return { partitionIndex, errorCode: errorCodes.NONE }
      }),
    })),
  }))
  return { records, response: { throttleTimeMs: 0, errorCode: errorCodes.NONE, directories } }
}

interface ReplicaLocation {
  readonly topic: TopicImage
  readonly partition: PartitionImage
  /** The position of the broker in the replica list. */
  readonly index: number
}

/** Finds a broker's replica of a partition, or returns an error code. */
function findReplica(
  image: MetadataImage,
  brokerId: number,
  topicId: Uuid,
  partitionIndex: number,
): ReplicaLocation | number {
  const topic = image.topicsById.get(topicId)
  if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  const partition = topic.partitions[partitionIndex]
  if (partition === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  const index = partition.replicas.indexOf(brokerId)
  return index < 0 ? errorCodes.NOT_LEADER_OR_FOLLOWER : { topic, partition, index }
}

function assignment(
  at: ReplicaLocation & { readonly partitionIndex: number; readonly id: Uuid; readonly broker: BrokerImage },
  elections: Change,
): MetadataRecord {
  const { topic, partition, index, partitionIndex: partitionId, id, broker } = at
  const directories = partition.replicas.map((_, replica) => partition.directories[replica] ?? UNASSIGNED_DIRECTORY)
  directories[index] = id
  const isLost = !isOnline(broker.directoryIds, id)
  const before = partition.directories[index] ?? UNASSIGNED_DIRECTORY
  const isGone = before !== LOST_DIRECTORY && !isOnline(broker.directoryIds, before)
  const isEmptied = isGone && partition.replicas.length > 1
  const change = isLost
    ? { ...elections, leavingIsr: broker.id }
    : isEmptied
      ? { ...elections, emptied: broker.id }
      : elections
  const isElected = isLost || isEmptied || partition.leader === NO_LEADER
  const lastKnownElr = isEmptied ? partition.lastKnownElr.filter((id) => id !== broker.id) : partition.lastKnownElr
  return metadataRecord('partitionChange', recordVersions.partition(elections.image.features), {
    topicId: topic.id,
    partitionId,
    directories,
    ...(lastKnownElr.length < partition.lastKnownElr.length ? { lastKnownElr } : {}),
    ...(isElected ? changedFields(topic.name, { ...partition, directories, lastKnownElr }, change, partitionId) : {}),
  })
}

export interface ReplicaPlaces {
  /** Returns the directory id of a partition's log, or `undefined` if this broker has no such log. */
  readonly directoryOf: (topicId: Uuid, partition: number) => Uuid | undefined
  /** Whether a partition's log is missing while a log directory is offline. */
  readonly isLost?: (topicId: Uuid, partition: number) => boolean
}

/**
 * Builds the AssignReplicasToDirs entries for the replicas whose actual log directory differs from the metadata. A
 * crash can leave a new replica whose directory was never reported. If that directory is now offline, the replica is
 * reported as lost, so that clients do not treat this broker as its leader.
 */
export function missingAssignments(
  image: MetadataImage,
  brokerId: number,
  { directoryOf, isLost }: ReplicaPlaces,
): AssignReplicasToDirsRequest['directories'] {
  if (!hasDirectories(image.features)) return []
  const directories = new Map<Uuid, Map<Uuid, number[]>>()
  for (const topic of image.topicsById.values()) {
    for (const [partitionIndex, partition] of topic.partitions.entries()) {
      const index = partition.replicas.indexOf(brokerId)
      if (index < 0) continue
      const known = partition.directories[index] ?? UNASSIGNED_DIRECTORY
      const isUnknown = known === UNASSIGNED_DIRECTORY && isLost?.(topic.id, partitionIndex) === true
      const id = directoryOf(topic.id, partitionIndex) ?? (isUnknown ? LOST_DIRECTORY : undefined)
      if (id === undefined || known === id) continue
      const topics = directories.get(id) ?? new Map<Uuid, number[]>()
      directories.set(id, topics)
      topics.set(topic.id, [...(topics.get(topic.id) ?? []), partitionIndex])
    }
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({
      topicId,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
    })),
  }))
}

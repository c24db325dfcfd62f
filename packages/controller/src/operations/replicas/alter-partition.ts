import {
  type BrokerImage,
  changedPartition,
  isOnline,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
  replicaDirectory,
  type TopicImage,
} from '@ottla/metadata'
import { noteSituation } from '@ottla/platform'
import { errorCodes, type Uuid, ZERO_UUID } from '@ottla/protocol'
import type { AlterPartitionRequest, AlterPartitionResponse } from '@ottla/protocol/messages'
import { partitionChangeRecord } from '@ottla/protocol/records'
import { registeredBroker } from '../brokers.ts'
import type { ControllerState, Outcome } from '../operation.ts'
import { type Change, canBrokerLead, changedFields, electionSettings, LeaderRecoveryState } from './partition-change.ts'
import { completeReassignment } from './reassignments.ts'

type AskedTopic = AlterPartitionRequest['topics'][number]
type AskedPartition = AskedTopic['partitions'][number]
type AnsweredPartition = AlterPartitionResponse['topics'][number]['partitions'][number]

/**
 * The tagged field with which a leader removes itself from the ISR, so that another ISR member is elected. Kafka's
 * controllers do not know the tag and respond with INVALID_REQUEST.
 */
export const RESIGNATION_TAG = 10_000
const INCOMPLETE_REPLICA_TAG = 10_001

/** The tagged field with which a leader names a replica that lacks committed records, and so must leave the ELR. */
export function incompleteReplicaTag(brokerId: number): { tag: number; bytes: Uint8Array } {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(brokerId)
  return { tag: INCOMPLETE_REPLICA_TAG, bytes }
}

function incompleteReplicaOf({ unknownTags }: AskedPartition): Pick<Change, 'uncleanShutdown'> {
  const bytes = unknownTags?.find(({ tag }) => tag === INCOMPLETE_REPLICA_TAG)?.bytes
  return bytes?.length === 4 ? { uncleanShutdown: Buffer.from(bytes).readInt32BE() } : {}
}

/**
 * Handles a leader's request to change the ISR (KIP-497). The request names a partition epoch, and is rejected if the
 * controller has changed the partition since. A replica may join only if its broker still has the epoch with which it
 * fetched (KIP-903), is not shutting down (KIP-841), and its log directory is online.
 */
export function alterPartition(
  state: ControllerState,
  request: AlterPartitionRequest,
  { apiVersion }: { readonly apiVersion: number },
): Outcome<AlterPartitionResponse> {
  const { image } = state
  registeredBroker(image, request.brokerId, request.brokerEpoch)
  const change: Change = {
    ...electionSettings(image, state.config),
    canLead: (id, directory) => canBrokerLead(image.brokers.get(id), directory),
  }
  const records: MetadataRecord[] = []
  const topics = request.topics.map((asked) => {
    const topic = topicOf(image, asked)
    return {
      topicName: asked.topicName,
      topicId: asked.topicId,
      partitions: asked.partitions.map((partition): AnsweredPartition => {
        const { partitionIndex } = partition
        if (topic === undefined) {
          const errorName = asked.topicId === ZERO_UUID ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'UNKNOWN_TOPIC_ID'
          return errorResult(partitionIndex, errorCodes[errorName])
        }
        const before = topic.partitions[partitionIndex]
        if (before === undefined) return errorResult(partitionIndex, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        const rejection = validateIsrChange(before, partition, request.brokerId, image)
        if (rejection !== undefined) {
          // Versions before 2 do not have INELIGIBLE_REPLICA, so they get OPERATION_NOT_ATTEMPTED.
          const isOld = rejection === errorCodes.INELIGIBLE_REPLICA && apiVersion < 2
          return errorResult(partitionIndex, isOld ? errorCodes.OPERATION_NOT_ATTEMPTED : rejection)
        }
        const leaderIsr = wantedIsr(partition).map(({ brokerId }) => brokerId)
        const { record, after } = changeOf(topic, partitionIndex, {
          ...change,
          ...incompleteReplicaOf(partition),
          leaderIsr,
        })
        if (record !== undefined) records.push(record)
        // The leader epoch changes if the leader resigned or the ISR change completed a reassignment.
        const isElected = after.leaderEpoch !== before.leaderEpoch
        if (isElected) return errorResult(partitionIndex, errorCodes.NEW_LEADER_ELECTED)
        return {
          partitionIndex,
          errorCode: errorCodes.NONE,
          leaderId: after.leader,
          leaderEpoch: after.leaderEpoch,
          isr: [...after.isr],
          leaderRecoveryState: after.leaderRecoveryState,
          partitionEpoch: after.partitionEpoch,
        }
      }),
    }
  })
  return { records, response: { throttleTimeMs: 0, errorCode: errorCodes.NONE, topics } }
}

/** Converts an AlterPartition request to the given version. Versions up to 2 have no broker epochs. */
export function alterPartitionIn(version: number, request: AlterPartitionRequest): AlterPartitionRequest {
  if (version >= 3) return request
  const withoutEpochs = (partition: AskedPartition) => ({
    ...partition,
    newIsr: wantedIsr(partition).map(({ brokerId }) => brokerId),
    newIsrWithEpochs: [],
  })
  const topics = request.topics.map((topic) => ({ ...topic, partitions: topic.partitions.map(withoutEpochs) }))
  return { ...request, topics }
}

function topicOf(image: MetadataImage, { topicId, topicName }: AskedTopic): TopicImage | undefined {
  return topicId === ZERO_UUID ? image.topicsByName.get(topicName) : image.topicsById.get(topicId)
}

function wantedIsr({ newIsr, newIsrWithEpochs }: AskedPartition): AskedPartition['newIsrWithEpochs'] {
  return newIsrWithEpochs.length > 0 ? newIsrWithEpochs : newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
}

/** Validates an ISR change. Returns an error code, or `undefined` if the change is allowed. */
function validateIsrChange(
  before: PartitionImage,
  asked: AskedPartition,
  leaderId: number,
  image: MetadataImage,
): number | undefined {
  // The leader has newer epochs than this controller, so this controller is probably no longer the active one.
  if (asked.leaderEpoch > before.leaderEpoch || asked.partitionEpoch > before.partitionEpoch) {
    return errorCodes.NOT_CONTROLLER
  }
  if (asked.leaderEpoch < before.leaderEpoch) return errorCodes.FENCED_LEADER_EPOCH
  if (before.leader !== leaderId) return errorCodes.INVALID_REQUEST
  if (asked.partitionEpoch < before.partitionEpoch) return errorCodes.INVALID_UPDATE_VERSION
  const isr = wantedIsr(asked)
  const ids = new Set(isr.map(({ brokerId }) => brokerId))
  const isResigning = asked.unknownTags?.some(({ tag }) => tag === RESIGNATION_TAG) === true
  const hasLeader = isResigning ? ids.size > 0 && [...ids].every((id) => before.isr.includes(id)) : ids.has(leaderId)
  const isPossible = ids.size === isr.length && hasLeader && [...ids].every((id) => before.replicas.includes(id))
  if (!isPossible) return errorCodes.INVALID_REQUEST
  if (asked.leaderRecoveryState === LeaderRecoveryState.RECOVERING) {
    const wasRecovered = before.leaderRecoveryState === LeaderRecoveryState.RECOVERED
    if (wasRecovered || isr.length > 1) return errorCodes.INVALID_REQUEST
  }
  const isEligible = ({ brokerId, brokerEpoch }: { readonly brokerId: number; readonly brokerEpoch: number }) => {
    // Check the log directory only for a replica that is joining the ISR. An earlier release may have left an offline
    // replica in the ISR, and that must not block other ISR changes.
    const directory = before.isr.includes(brokerId) ? undefined : replicaDirectory(before, brokerId)
    return canBeInSync(image.brokers.get(brokerId), brokerEpoch, directory)
  }
  return isr.every(isEligible) ? undefined : errorCodes.INELIGIBLE_REPLICA
}

/**
 * Whether a replica on the given broker and log directory may be in the ISR. `brokerEpoch` is the epoch with which it
 * fetched, or -1 if unknown.
 */
export function canBeInSync(broker: BrokerImage | undefined, brokerEpoch: number, directory?: Uuid): boolean {
  if (broker === undefined || broker.isFenced || broker.inControlledShutdown) return false
  if (brokerEpoch !== -1 && brokerEpoch !== broker.epoch) return false
  const isOffline = directory !== undefined && !isOnline(broker.directoryIds, directory)
  noteSituation('replica-on-failed-disk-is-caught-up', isOffline)
  return !isOffline
}

function errorResult(partitionIndex: number, errorCode: number): AnsweredPartition {
  return {
    partitionIndex,
    errorCode,
    leaderId: 0,
    leaderEpoch: 0,
    isr: [],
    leaderRecoveryState: 0,
    partitionEpoch: 0,
  }
}

function changeOf(
  topic: TopicImage,
  partitionId: number,
  change: Change & { readonly leaderIsr: readonly number[] },
): { readonly record?: MetadataRecord; readonly after: PartitionImage } {
  const before = topic.partitions[partitionId]!
  const end = completeReassignment(topic, partitionId, change)
  if (end?.kind === 'partitionChange') return { record: end, after: changedPartition(before, end.value) }
  const fields = changedFields(topic.name, before, change)
  if (Object.keys(fields).length === 0) return { after: before }
  const value = partitionChangeRecord.create({ topicId: topic.id, partitionId, ...fields })
  const record = metadataRecord('partitionChange', recordVersions.partition(change.image.features), value)
  return { record, after: changedPartition(before, value) }
}

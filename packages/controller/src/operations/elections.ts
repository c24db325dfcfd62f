import { type MetadataRecord, metadataRecord, recordVersions, type TopicImage } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import type { ElectLeadersRequest, ElectLeadersResponse } from '@ottla/protocol/messages'
import { type ControllerState, type Outcome, requestOutcome } from './operation.ts'
import { type Change, canBrokerLead, changedFields, electionSettings, NO_LEADER } from './partition-change.ts'

type PartitionResult = ElectLeadersResponse['replicaElectionResults'][number]['partitionResult'][number]

const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const

/**
 * Runs preferred or unclean leader elections (KIP-183, KIP-460). If the request names no partitions, all are checked,
 * and those that need no election are omitted from the response.
 */
export function electLeaders(state: ControllerState, request: ElectLeadersRequest): Outcome<ElectLeadersResponse> {
  const { image } = state
  const { electionType, topicPartitions } = request
  if (topicPartitions?.length === 0) return { records: [], response: buildResponse(errorCodes.NONE, []) }
  if (electionType !== ElectionType.PREFERRED && electionType !== ElectionType.UNCLEAN) {
    const problem = `elections of type ${electionType} are not known`
    const failed = failedElections(topicPartitions, errorCodes.INVALID_REQUEST, problem)
    return { records: [], response: buildResponse(errorCodes.INVALID_REQUEST, failed) }
  }
  const settings = electionSettings(image, state.config)
  const change: Change = {
    ...settings,
    canLead: (id, directory) => canBrokerLead(image.brokers.get(id), directory),
    ...(electionType === ElectionType.UNCLEAN ? { isUncleanElectionAllowed: () => true } : {}),
  }
  const isPreferred = electionType === ElectionType.PREFERRED
  const asked =
    topicPartitions ??
    [...image.topicsByName].map(([topic, found]) => ({ topic, partitions: [...found.partitions.keys()] }))
  // Keyed by partition, so that a partition that is named several times is elected once.
  const elected = new Map<string, MetadataRecord>()
  const results = asked.map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.flatMap((partitionId): PartitionResult[] => {
      const outcome = elect(image.topicsByName.get(topic), partitionId, isPreferred, change)
      if (typeof outcome !== 'number') {
        elected.set(`${topic}-${partitionId}`, outcome)
        return [{ partitionId, errorCode: errorCodes.NONE, errorMessage: null }]
      }
      if (outcome === errorCodes.ELECTION_NOT_NEEDED && topicPartitions === null) return []
      return [{ partitionId, errorCode: outcome, errorMessage: `${topic}-${partitionId}: ${problems.get(outcome)}` }]
    }),
  }))
  return requestOutcome([...elected.values()], buildResponse(errorCodes.NONE, results))
}

const problems: ReadonlyMap<number, string> = new Map([
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'there is no such partition'],
  [errorCodes.ELECTION_NOT_NEEDED, 'no election is needed'],
  [errorCodes.PREFERRED_LEADER_NOT_AVAILABLE, 'the first replica cannot lead'],
  [errorCodes.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'no replica can lead'],
])

/** Elects the leader of one partition. Returns the change record or an error code. */
function elect(
  topic: TopicImage | undefined,
  index: number,
  isPreferred: boolean,
  change: Change,
): MetadataRecord | number {
  const before = topic?.partitions[index]
  if (topic === undefined || before === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  const first = before.replicas[0]!
  if (isPreferred ? before.leader === first : before.leader !== NO_LEADER) return errorCodes.ELECTION_NOT_NEEDED
  const isReady = before.isr.includes(first) && change.canLead(first, before.directories[0]!)
  const fields = isPreferred && isReady ? { leader: first } : changedFields(topic.name, before, change)
  if (fields.leader === undefined) {
    return isPreferred ? errorCodes.PREFERRED_LEADER_NOT_AVAILABLE : errorCodes.ELIGIBLE_LEADERS_NOT_AVAILABLE
  }
  const place = { topicId: topic.id, partitionId: index }
  return metadataRecord('partitionChange', recordVersions.partition(change.image.features), { ...place, ...fields })
}

/** Builds results that repeat a request-level error for each requested partition. */
export function failedElections(
  asked: ElectLeadersRequest['topicPartitions'],
  errorCode: number,
  errorMessage: string | null,
): ElectLeadersResponse['replicaElectionResults'] {
  return (asked ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
  }))
}

function buildResponse(errorCode: number, replicaElectionResults: ElectLeadersResponse['replicaElectionResults']) {
  return { throttleTimeMs: 0, errorCode, replicaElectionResults }
}

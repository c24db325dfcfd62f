import { type MetadataRecord, metadataRecord, recordVersions, type TopicImage } from '@ottla/metadata'
import { asExtension, errorCodes, extensionIn } from '@ottla/protocol'
import type { ElectLeadersRequest, ElectLeadersResponse } from '@ottla/protocol/messages'
import { electionCandidates, electionOptions } from '@ottla/protocol/records'
import { type ControllerState, type Outcome, requestOutcome } from '../operation.ts'
import { type Change, canBrokerLead, changedFields, electionSettings, NO_LEADER } from './partition-change.ts'
import { liveReplicas } from './replica-logs.ts'

type PartitionResult = ElectLeadersResponse['replicaElectionResults'][number]['partitionResult'][number]

export const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const

/**
 * Runs preferred or unclean leader elections (KIP-183, KIP-460). If the request names no partitions, all are checked,
 * and those that need no election are omitted from the response.
 */
export function electLeaders(state: ControllerState, request: ElectLeadersRequest): Outcome<ElectLeadersResponse> {
  const { image } = state
  const { electionType, topicPartitions } = request
  const { leaderId = -1, wantsCandidates = false } = extensionIn(electionOptions, request) ?? {}
  if (topicPartitions?.length === 0) {
    const candidates = wantsCandidates && { unknownTags: describeCandidates(state, leaderId) }
    return { records: [], response: { ...buildResponse(errorCodes.NONE, []), ...candidates } }
  }
  if (electionType !== ElectionType.PREFERRED && electionType !== ElectionType.UNCLEAN) {
    const problem = `elections of type ${electionType} are not known`
    const failed = failedElections(topicPartitions, errorCodes.INVALID_REQUEST, problem)
    return { records: [], response: buildResponse(errorCodes.INVALID_REQUEST, failed) }
  }
  const isPreferred = electionType === ElectionType.PREFERRED
  const change = isPreferred ? cleanChange(state) : uncleanChange(state, leaderId)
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

function cleanChange({ image, config, replicaLogs }: ControllerState): Change {
  return {
    ...electionSettings(image, config, replicaLogs),
    canLead: (id, directory) => canBrokerLead(image.brokers.get(id), directory),
  }
}

/** `leaderId` is the only broker that may be elected, or -1 for any. */
function uncleanChange(state: ControllerState, leaderId: number): Change {
  const change = cleanChange(state)
  return {
    ...change,
    canLead: (id, directory) => (leaderId < 0 || id === leaderId) && change.canLead(id, directory),
    isUncleanElectionAllowed: () => true,
    skipsPendingReports: true,
  }
}

function* leaderlessPartitions({ image }: ControllerState) {
  for (const { name: topic, partitions } of image.topicsById.values()) {
    for (const [partition, before] of partitions.entries()) {
      if (before.leader === NO_LEADER) yield { topic, partition, before }
    }
  }
}

/** Whether a live broker has not yet reported its replica of a partition that has no leader. */
export function areLogsPending(state: ControllerState): boolean {
  const { canLead } = cleanChange(state)
  return [...leaderlessPartitions(state)].some(({ topic, partition, before }) =>
    liveReplicas(before, canLead).some(
      (id) => state.replicaLogs?.find(state.image, topic, partition, id) === 'pending',
    ),
  )
}

function describeCandidates(state: ControllerState, leaderId: number) {
  const [{ canLead }, change] = [cleanChange(state), uncleanChange(state, leaderId)]
  const replicas = [...leaderlessPartitions(state)].flatMap(({ topic, partition, before }) => {
    const { leader } = changedFields(topic, before, change, partition)
    const live = liveReplicas(before, canLead)
    return before.replicas.map((brokerId) => {
      const log = state.replicaLogs?.find(state.image, topic, partition, brokerId)
      const facts = { topic, partition, brokerId, canLead: live.includes(brokerId), isChosen: brokerId === leader }
      return { ...(typeof log === 'object' && log), ...facts }
    })
  })
  return asExtension(electionCandidates, { replicas })
}

const problems: ReadonlyMap<number, string> = new Map([
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'there is no such partition'],
  [errorCodes.ELECTION_NOT_NEEDED, 'no election is needed'],
  [errorCodes.PREFERRED_LEADER_NOT_AVAILABLE, 'the preferred replica is not available as leader'],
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
  const fields = isPreferred && isReady ? { leader: first } : changedFields(topic.name, before, change, index)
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

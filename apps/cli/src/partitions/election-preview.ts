import type { Client, TopicPartition } from '@ottla/client'
import { partitionName } from '@ottla/operations'
import { asExtension, extensionIn, KafkaError } from '@ottla/protocol'
import { electLeadersApi } from '@ottla/protocol/messages'
import { type ElectionCandidates, electionCandidates, electionOptions } from '@ottla/protocol/records'

type Replica = ElectionCandidates['replicas'][number]

export const CANDIDATE_COLUMNS = ['partition', 'broker', 'lastEpoch', 'logEnd', 'highWatermark', 'outcome'] as const
export const ELECTED = 'becomes the leader'
const UNCLEAN = 1
const TIMEOUT_MS = 20_000

/**
 * Describes the replicas of the partitions that have no leader, and what an unclean election would do to each. Returns
 * `undefined` if the controller cannot compare logs.
 */
export async function previewElection(
  client: Client,
  partitions: readonly TopicPartition[] | undefined,
  leaderId = -1,
) {
  const response = await sendElection(client, [], { leaderId, wantsCandidates: true })
  const found = extensionIn(electionCandidates, response)
  if (found === undefined) return undefined
  const wanted = partitions && new Set(partitions.map(partitionName))
  const replicas = found.replicas.filter((replica) => wanted?.has(partitionName(replica)) ?? true)
  const chosen = new Map(replicas.filter(({ isChosen }) => isChosen).map((one) => [partitionName(one), one]))
  const orNull = (value: number) => (value < 0 ? null : value)
  return replicas.map((replica) => ({
    partition: partitionName(replica),
    broker: replica.brokerId,
    lastEpoch: orNull(replica.lastEpoch),
    logEnd: orNull(replica.logEndOffset),
    highWatermark: orNull(replica.highWatermark),
    outcome: describeOutcome(replica, chosen.get(partitionName(replica))),
  }))
}

function describeOutcome(replica: Replica, leader: Replica | undefined): string {
  if (replica.isChosen) return ELECTED
  if (replica.logEndOffset < 0) return `${replica.canLead ? 'log not reported' : 'offline'}; may lose records`
  if (leader === undefined) return 'no replica can be elected'
  if (leader.logEndOffset < 0) return replica.logEndOffset === 0 ? 'loses nothing' : 'may lose records'
  const isPrefixKnown =
    replica.lastEpoch === leader.lastEpoch || Math.min(replica.logEndOffset, leader.logEndOffset) === 0
  if (replica.logEndOffset > leader.logEndOffset) {
    const lost = `loses offsets ${leader.logEndOffset} to ${replica.logEndOffset - 1}`
    return isPrefixKnown ? lost : `${lost}, and perhaps earlier ones`
  }
  return isPrefixKnown ? 'loses nothing' : `may lose records of epoch ${replica.lastEpoch} and earlier`
}

/** Elects the given broker for each partition. Call it only if `previewElection` has shown that the controller can. */
export async function electBroker(client: Client, partitions: readonly TopicPartition[] | undefined, leaderId: number) {
  const asked = partitions?.map(({ topic, partition }) => ({ topic, partitions: [partition] })) ?? null
  const { replicaElectionResults } = await sendElection(client, asked, { leaderId, wantsCandidates: false })
  return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId: partition, errorCode, errorMessage }) => ({
      topic,
      partition,
      error: KafkaError.fromCode(errorCode, errorMessage ?? undefined),
    })),
  )
}

async function sendElection(
  client: Client,
  topicPartitions: { topic: string; partitions: number[] }[] | null,
  options: { leaderId: number; wantsCandidates: boolean },
) {
  const unknownTags = asExtension(electionOptions, options)
  const request = { electionType: UNCLEAN, topicPartitions, timeoutMs: TIMEOUT_MS, unknownTags }
  const response = await client.send(electLeadersApi, request)
  const error = KafkaError.fromCode(response.errorCode)
  if (error !== undefined) throw error
  return response
}

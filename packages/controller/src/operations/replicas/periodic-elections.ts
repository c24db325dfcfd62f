import {
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
} from '@ottla/metadata'
import type { ControllerState, Outcome } from '../operation.ts'
import { canBrokerLead, electionSettings, NO_LEADER, partitionChanges } from './partition-change.ts'

/**
 * The most leader elections in one controller operation. The number is limited because other operations wait for this
 * one, and clients must discover all the new leaders.
 */
export const ELECTIONS_TOGETHER_MAX = 1_000

export interface Elected {
  /** Whether the limit on elections was reached, so that the operation must run again for the remaining partitions. */
  readonly hasMore: boolean
}

/**
 * Moves leadership back to preferred replicas that are in sync and up (`auto.leader.rebalance.enable`). Without this, a
 * restarted broker would lead no partitions and the others would carry its load indefinitely.
 */
export function electPreferredLeaders(state: ControllerState): Outcome<Elected> {
  const { image } = state
  const records: MetadataRecord[] = []
  const version = recordVersions.partition(image.features)
  for (const { topicId, partitionId, leader } of misplacedLeaders(image)) {
    if (records.length === ELECTIONS_TOGETHER_MAX) return { records, response: { hasMore: true } }
    records.push(metadataRecord('partitionChange', version, { topicId, partitionId, leader }))
  }
  return { records, response: { hasMore: false } }
}

/** Yields the partitions whose preferred replica could lead but does not. */
export function* misplacedLeaders(
  image: MetadataImage,
): IterableIterator<{ readonly topicId: string; readonly partitionId: number; readonly leader: number }> {
  for (const { id: topicId, partitions } of image.topicsById.values()) {
    for (const [partitionId, partition] of partitions.entries()) {
      const [leader] = partition.replicas
      if (leader !== partition.leader && canLead(image, partition, leader!))
        yield { topicId, partitionId, leader: leader! }
    }
  }
}

/** Elects the live replica with the best log for leaderless partitions whose settings now allow an unclean election. */
export function electUncleanLeaders(state: ControllerState): Outcome<Elected> {
  const { image } = state
  const change = {
    ...electionSettings(image, state.config, state.replicaLogs),
    canLead: (id: number, directory: string) => canBrokerLead(image.brokers.get(id), directory),
  }
  const records = partitionChanges(image, change, (topic, index) => topic.partitions[index]!.leader === NO_LEADER)
  const hasMore = records.length > ELECTIONS_TOGETHER_MAX
  return { records: records.slice(0, ELECTIONS_TOGETHER_MAX), response: { hasMore } }
}

export function hasLeaderless(image: MetadataImage): boolean {
  for (const { partitions } of image.topicsById.values()) {
    if (partitions.some(({ leader }) => leader === NO_LEADER)) return true
  }
  return false
}

function canLead(image: MetadataImage, { isr, directories }: PartitionImage, id: number): boolean {
  return isr.includes(id) && canBrokerLead(image.brokers.get(id), directories[0]!)
}

import {
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
} from '@ottla/metadata'
import type { ControllerState, Outcome } from './operation.ts'
import { canBrokerLead, electionSettings, NO_LEADER, partitionChanges } from './partition-change.ts'

/** One operation elects no more than this: others wait for it, and clients have to find all of the new leaders. */
export const ELECTIONS_TOGETHER_MAX = 1_000

export interface Elected {
  /** There are more for the next operation. */
  readonly hasMore: boolean
}

/**
 * Gives partitions back to their first replica where that is in sync and up: brokers that were down lead nothing after their
 * return, and the others would do their work for ever (`auto.leader.rebalance.enable`).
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

/** Partitions that another than their first replica leads, though that could. */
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

/** Takes any replica that is up for partitions without a leader, where their settings allow it by now. */
export function electUncleanLeaders(state: ControllerState): Outcome<Elected> {
  const { image } = state
  const change = {
    ...electionSettings(image, state.config),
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

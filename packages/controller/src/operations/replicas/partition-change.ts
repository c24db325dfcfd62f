import { type BrokerConfig, resolveTopicConfig } from '@ottla/broker-config'
import {
  type BrokerImage,
  ConfigResourceType,
  configKey,
  isElrEnabled,
  isOnline,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  type PartitionImage,
  recordVersions,
  type TopicImage,
} from '@ottla/metadata'
import { assert } from '@ottla/platform'
import type { MessageInput, Uuid } from '@ottla/protocol'
import type { PartitionChangeRecord } from '@ottla/protocol/records'
import { compareLogs, isExtensionOf, liveReplicas, type ReplicaLog, type ReplicaLogs } from './replica-logs.ts'

export const NO_LEADER = -1
export const LeaderRecoveryState = { RECOVERED: 0, RECOVERING: 1 } as const

/**
 * An event that may change the leader or ISR of partitions, such as a broker leaving. The metadata image does not
 * reflect it yet.
 */
export interface Change {
  readonly image: MetadataImage
  /** Whether a replica on this broker and directory may lead. */
  readonly canLead: (brokerId: number, directory: Uuid) => boolean
  readonly minInsyncReplicas: (topic: string) => number
  readonly isUncleanElectionAllowed: (topic: string) => boolean
  readonly replicaLogs?: ReplicaLogs | undefined
  /** Whether an unclean election goes ahead although live replicas have not reported their logs yet. */
  readonly skipsPendingReports?: boolean
  /** A broker to remove from the ISR of all its partitions. */
  readonly leavingIsr?: number
  /** A broker that may have lost unsynced records. It is removed from both the ISR and the ELR. */
  readonly uncleanShutdown?: number
  /**
   * A broker whose replica was recreated empty. Like `uncleanShutdown`, but it is removed even as the last member of
   * the ISR.
   */
  readonly emptied?: number
  /**
   * The ISR that the leader requests. Such a request also shows that the leader has recovered from an unclean election.
   */
  readonly leaderIsr?: readonly number[]
}

/** Whether a registered broker can lead a partition whose replica is in the given log directory. */
export function canBrokerLead(broker: BrokerImage | undefined, directory: Uuid): boolean {
  return (
    broker !== undefined && !broker.isFenced && !broker.inControlledShutdown && isOnline(broker.directoryIds, directory)
  )
}

/**
 * Returns the record that adapts one partition to `change`, or undefined if nothing must change. Departing brokers
 * are removed from the ISR. A leader that can no longer lead is replaced by the first available of:
 *
 *   1. a member of the ISR, in replica order;
 *   2. an eligible leader replica (KIP-966), which has all records acknowledged with acks=all;
 *   3. the last known leader (with ELR), or the online replica with the best log if `unclean.leader.election.enable` is
 *      set. Records may be lost, so the partition is marked as recovering. The logs can be compared only once the
 *      partition has no leader, so with several candidates it has none until they have reported.
 *
 * Without ELR, the last member of the ISR stays in it unless its disk was replaced: only it is known to have all records.
 */
export function partitionChange(topic: TopicImage, index: number, change: Change): MetadataRecord | undefined {
  const fields = changedFields(topic.name, topic.partitions[index]!, change, index)
  if (Object.keys(fields).length === 0) return undefined
  return metadataRecord('partitionChange', recordVersions.partition(change.image.features), {
    partitionId: index,
    topicId: topic.id,
    ...fields,
  })
}

/**
 * Returns the PartitionChangeRecord fields that adapt a partition to `change`. Empty if nothing must change. `index` is
 * the partition's number, without which its replicas' logs are not compared.
 */
export function changedFields(
  topic: string,
  before: PartitionImage,
  change: Change,
  index?: number,
): MessageInput<PartitionChangeRecord> {
  const logOf = (id: number) =>
    (index === undefined ? undefined : change.replicaLogs?.find(change.image, topic, index, id)) ?? 'silent'
  const after = nextState(topic, before, change, logOf)
  checkInvariants(before, after, change)
  return {
    ...(sameIds(after.isr, before.isr) ? {} : { isr: [...after.isr] }),
    ...(after.leader === before.leader ? {} : { leader: after.leader }),
    ...(after.recoveryState === before.leaderRecoveryState ? {} : { leaderRecoveryState: after.recoveryState }),
    ...(sameIds(after.elr, before.eligibleLeaderReplicas) ? {} : { eligibleLeaderReplicas: [...after.elr] }),
    ...(sameIds(after.lastKnownElr, before.lastKnownElr) ? {} : { lastKnownElr: [...after.lastKnownElr] }),
  }
}

/** Returns lookups for the topic settings that affect leader elections. */
export function electionSettings(
  image: MetadataImage,
  config: BrokerConfig,
  replicaLogs?: ReplicaLogs,
): Omit<Change, 'canLead'> {
  const settingsOf = (topic: string) =>
    resolveTopicConfig(config, image.configs.get(configKey(ConfigResourceType.TOPIC, topic)) ?? new Map()).config
  return {
    image,
    replicaLogs,
    minInsyncReplicas: (topic) => settingsOf(topic).minInsyncReplicas,
    isUncleanElectionAllowed: (topic) => settingsOf(topic).uncleanLeaderElectionEnable,
  }
}

/** Returns the change records for all partitions that `isConcerned` selects. */
export function partitionChanges(
  image: MetadataImage,
  change: Change,
  isConcerned: (topic: TopicImage, index: number) => boolean,
): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const topic of image.topicsById.values()) {
    for (let index = 0; index < topic.partitions.length; index++) {
      if (!isConcerned(topic, index)) continue
      const record = partitionChange(topic, index, change)
      if (record !== undefined) records.push(record)
    }
  }
  return records
}

interface PartitionState {
  readonly isr: readonly number[]
  readonly leader: number
  readonly recoveryState: number
  readonly elr: readonly number[]
  /**
   * The last known eligible leader replicas. The list has at most one entry: the leader at the time when the ISR became
   * empty.
   */
  readonly lastKnownElr: readonly number[]
}

function nextState(
  topic: string,
  before: PartitionImage,
  change: Change,
  logOf: (id: number) => ReplicaLog,
): PartitionState {
  const hasElr = isElrEnabled(change.image.features)
  const wanted = change.leaderIsr ?? before.isr
  const leaving = [change.leavingIsr, change.uncleanShutdown, change.emptied]
  const remaining = wanted.filter((id) => !leaving.includes(id))
  const isr = remaining.length === 0 && !hasElr ? before.isr.filter((id) => id !== change.emptied) : remaining
  const elr = hasElr ? eligibleReplicas(topic, before, isr, change) : []
  const recoveryState = change.leaderIsr === undefined ? before.leaderRecoveryState : LeaderRecoveryState.RECOVERED
  const clean = { isr, elr, recoveryState }
  const canLead = (id: number): boolean => change.canLead(id, before.directories[before.replicas.indexOf(id)]!)

  const isrLeader =
    isr.includes(before.leader) && canLead(before.leader)
      ? before.leader
      : before.replicas.find((id) => isr.includes(id) && canLead(id))
  const byLog = (ids: readonly number[]) => ids.toSorted((one, other) => compareLogs(logOf(one), logOf(other)))
  // The replica that would be elected may have restarted without some or all of its records.
  const findLonger = (id: number) =>
    byLog(liveReplicas(before, change.canLead).filter((other) => isExtensionOf(logOf(other), logOf(id))))[0]
  if (isrLeader !== undefined) {
    const log = before.leader === NO_LEADER && isr.length === 1 ? logOf(isrLeader) : 'silent'
    const longer = typeof log === 'object' && log.logEndOffset === 0 ? findLonger(isrLeader) : undefined
    if (longer !== undefined) return electedAlone(longer, LeaderRecoveryState.RECOVERING, [])
    return { ...clean, leader: isrLeader, lastKnownElr: isr.length > 0 ? [] : before.lastKnownElr }
  }
  const eligible = before.replicas.find((id) => elr.includes(id) && canLead(id))
  if (eligible !== undefined) return electedAlone(eligible, before.leaderRecoveryState, elr)

  const isLostToAll = isr.length === 0 && elr.length === 0
  const lastLeader = before.lastKnownElr.length === 1 ? before.lastKnownElr[0]! : NO_LEADER
  if (hasElr && isLostToAll && before.replicas.includes(lastLeader) && canLead(lastLeader)) {
    return electedAlone(findLonger(lastLeader) ?? lastLeader, LeaderRecoveryState.RECOVERING, [])
  }
  if (change.isUncleanElectionAllowed(topic)) {
    const live = liveReplicas(before, change.canLead)
    const candidates = live.length > 1 ? live.filter((id) => id !== change.emptied) : live
    const mustWait =
      candidates.length > 1 && !change.skipsPendingReports && candidates.some((id) => logOf(id) === 'pending')
    const [best] = byLog(candidates)
    if (mustWait && change.replicaLogs !== undefined) change.replicaLogs.isAwaited = true
    else if (best !== undefined) return electedAlone(best, LeaderRecoveryState.RECOVERING, [])
  }
  const lastKnownElr =
    hasElr && isr.length === 0 && before.leader !== NO_LEADER ? [before.leader] : hasElr ? before.lastKnownElr : []
  return { ...clean, leader: NO_LEADER, lastKnownElr }
}

/** Asserts that a change loses no committed records unnoticed. It assumes nothing about `before`, which is stored data. */
function checkInvariants(before: PartitionImage, after: PartitionState, change: Change): void {
  const { leader, isr, elr } = after
  for (const id of elr) {
    assert(!isr.includes(id), 'no replica is in both the ISR and the ELR')
    assert(id !== change.uncleanShutdown && id !== change.emptied, 'a replica that may lack records leaves the ELR')
  }
  if (leader === NO_LEADER) return
  assert(isr.includes(leader), 'the leader is in the ISR')
  if (leader === before.leader) return
  assert(liveReplicas(before, change.canLead).includes(leader), 'only a live replica is elected')
  const isClean = [before.isr, before.eligibleLeaderReplicas, change.leaderIsr].some((ids) => ids?.includes(leader))
  assert(isClean || after.recoveryState === LeaderRecoveryState.RECOVERING, 'an unclean election is marked as one')
}

function electedAlone(leader: number, recoveryState: number, elr: readonly number[]): PartitionState {
  return { isr: [leader], leader, recoveryState, elr: elr.filter((id) => id !== leader), lastKnownElr: [] }
}

/**
 * Computes the ELR. While the ISR is smaller than `min.insync.replicas`, no write with acks=all is acknowledged, so a
 * replica that leaves the ISR then still has all acknowledged records.
 */
function eligibleReplicas(
  topic: string,
  before: PartitionImage,
  isr: readonly number[],
  change: Change,
): readonly number[] {
  const needed = Math.min(change.minInsyncReplicas(topic), before.replicas.length)
  if (isr.length >= needed) return []
  const candidates = new Set([...before.eligibleLeaderReplicas, ...before.isr])
  for (const id of isr) candidates.delete(id)
  if (change.uncleanShutdown !== undefined) candidates.delete(change.uncleanShutdown)
  if (change.emptied !== undefined) candidates.delete(change.emptied)
  return [...candidates]
}

function sameIds(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index])
}

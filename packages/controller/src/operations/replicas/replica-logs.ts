import type { MetadataImage, PartitionImage } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'
import type { LogEndReport } from '@ottla/protocol/records'

export type ReportedLog = LogEndReport['logs'][number]

/**
 * A broker's report on its replica's log. Apache Kafka's brokers and earlier releases are `silent`: they never report.
 */
export type ReplicaLog = ReportedLog | 'pending' | 'silent'

interface BrokerReport {
  readonly brokerEpoch: number
  /** Undefined for a silent broker. */
  readonly logs: ReadonlyMap<string, ReportedLog> | undefined
}

/**
 * The logs of the partitions that have no leader, as brokers report them in their heartbeats. An unclean election
 * compares them (KIP-966).
 */
export class ReplicaLogs {
  /**
   * Whether an election may be waiting for a report. Initially true: the previous controller may have postponed one.
   */
  isAwaited = true
  readonly #brokers = new Map<number, BrokerReport>()

  record(brokerId: number, brokerEpoch: number, report: LogEndReport | undefined): void {
    const logs = report && new Map(report.logs.map((log) => [`${log.topicId}-${log.partition}`, log]))
    this.#brokers.set(brokerId, { brokerEpoch, logs })
  }

  find(image: MetadataImage, topic: string, partition: number, brokerId: number): ReplicaLog {
    const report = this.#brokers.get(brokerId)
    if (report === undefined || report.brokerEpoch !== image.brokers.get(brokerId)?.epoch) return 'pending'
    if (report.logs === undefined) return 'silent'
    const found = image.topicsByName.get(topic)
    const log = report.logs.get(`${found?.id}-${partition}`)
    return log !== undefined && log.currentLeaderEpoch === found?.partitions[partition]?.leaderEpoch ? log : 'pending'
  }
}

/**
 * Orders replicas for an unclean election, the best first: by the leader epoch of the last record, and then by length.
 * A log that is unknown comes after those with records, but before an empty one.
 */
export function compareLogs(one: ReplicaLog, other: ReplicaLog): number {
  const kindOf = (log: ReplicaLog) => (typeof log === 'string' ? 1 : log.logEndOffset > 0 ? 2 : log.logEndOffset)
  if (typeof one === 'string' || typeof other === 'string') return kindOf(other) - kindOf(one)
  return other.lastEpoch - one.lastEpoch || other.logEndOffset - one.logEndOffset
}

/** Whether a log certainly has all records of another, and more. */
export function isExtensionOf(log: ReplicaLog, other: ReplicaLog): boolean {
  if (typeof log === 'string' || typeof other === 'string' || other.logEndOffset < 0) return false
  return log.logEndOffset > other.logEndOffset && (other.logEndOffset === 0 || log.lastEpoch === other.lastEpoch)
}

/** Returns the replicas of a partition that may lead it. */
export function liveReplicas(
  { replicas, directories }: PartitionImage,
  canLead: (brokerId: number, directory: Uuid) => boolean,
): number[] {
  return replicas.filter((id, index) => canLead(id, directories[index]!))
}

import type { DescribedBroker, LogDirectory, PartitionMetadata, TopicTiering } from '@ottla/client'
import type { HealthFinding } from '@ottla/operations'
import type { RateMeter } from './rate-meter.ts'

/** A snapshot of the cluster, limited to the resources that one user may see. */
export interface Sample {
  readonly atMs: number
  readonly clusterId: string
  readonly brokers: readonly BrokerSample[]
  readonly topics: ReadonlyMap<string, TopicSample>
  readonly groups: ReadonlyMap<string, GroupSample>
  /** Descriptions of the parts of the sample that could not be fetched. */
  readonly gaps: readonly string[]
  /** False if a group may be missing from `groups` because of an outage. */
  readonly hasAllGroups: boolean
  /** The problems of controllers, brokers and disks, and the checks that could not be made. */
  readonly findings: readonly HealthFinding[]
}

export interface BrokerSample extends DescribedBroker {
  /** The broker's log directories; empty if the user may not describe the cluster. */
  readonly directories: readonly LogDirectory[]
}

export interface PartitionSample extends PartitionMetadata {
  /** The log start and end offsets; `undefined` while the partition has no leader. */
  start?: number
  end?: number
  /** The size of the leader's replica. */
  bytes?: number
}

export interface TopicSample {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionSample[]
  readonly groups: string[]
  records: number
  /** Whether `records` is only a lower bound, because the offsets of a partition are unknown. */
  areRecordsPartial: boolean
  bytes: number | undefined
  /** The state of remote storage; `undefined` if the topic is not tiered or the user may not describe the cluster. */
  tiering: TopicTiering | undefined
  /** Records written per second; `undefined` until `meter` has measured for long enough. */
  rate: number | undefined
  /** Passes from each sample to the next. */
  readonly meter: RateMeter
  /** The largest lag of any group on this topic. */
  lag: number
  isLagPartial: boolean
}

export interface Position {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly end: number | undefined
  readonly lag: number
  lagSeconds: number
  /** Whether `lagSeconds` is only a lower bound, because the record's timestamp could not be read. */
  isAgePartial: boolean
}

/** A partition that a group reads, but for which it has no offset. */
export interface Uncommitted {
  readonly topic: string
  readonly partition: number
  readonly end: number | undefined
  /** 0 if the partition is empty. Otherwise it is unknown, because each consumer chooses where it starts. */
  readonly lag: 0 | undefined
}

export interface GroupSample {
  readonly id: string
  readonly type: string
  readonly protocolType: string
  readonly state: string
  readonly positions: readonly Position[]
  readonly uncommitted: readonly Uncommitted[]
  readonly lag: number
  /** Whether `lag` is only a lower bound, because that of a partition is unknown. */
  readonly isLagPartial: boolean
  /** The age of the oldest record that the group has not committed. */
  lagSeconds: number
  /** Offsets committed per second; `undefined` until `meter` has measured for long enough. */
  rate: number | undefined
  readonly meter: RateMeter
}

/** Whether the group's `lagSeconds` is only a lower bound. */
export function isAgePartial(group: Pick<GroupSample, 'isLagPartial' | 'positions'>): boolean {
  return group.isLagPartial || group.positions.some((one) => one.isAgePartial)
}

export function sumOf<T>(items: Iterable<T>, figureOf: (item: T) => number | undefined): number {
  let sum = 0
  for (const item of items) sum += figureOf(item) ?? 0
  return sum
}

/** Adds up the rates that are known. The sum is unknown if there are topics, but none has been measured yet. */
export function sumRates(topics: readonly ({ readonly rate: number | undefined } | undefined)[]): number | undefined {
  const isUnknown = topics.length > 0 && topics.every((topic) => topic?.rate === undefined)
  return isUnknown ? undefined : sumOf(topics, (topic) => topic?.rate)
}

export function largestOf<T>(items: Iterable<T>, figureOf: (item: T) => number): number {
  let largest = 0
  for (const item of items) largest = Math.max(largest, figureOf(item))
  return largest
}

export function isUnhealthy({ leader, isr, replicas }: PartitionMetadata): boolean {
  return leader < 0 || isr.length < replicas.length
}

export function hasController({ findings }: Pick<Sample, 'findings'>): boolean {
  return !findings.some(({ problem }) => problem === 'no controller')
}

export function distance(from: number | undefined, to: number | undefined): number {
  return from === undefined || to === undefined ? 0 : Math.max(0, to - from)
}

import { serviceTopicNamed } from '@ottla/client/service-topics'
import { comparePartitions, partitionName } from '@ottla/operations'
import { consumerLag } from '@ottla/protocol'
import type { ClusterSample, GroupSample } from './cluster-sample.ts'

/** Consumers commit every five seconds by default, so a shorter measurement shows either no commits or a spike. */
const READ_MEASURED_MS_MIN = 10_000

/** The activity of one topic. Rates are in records per second, and `null` until there are two samples. */
export interface TopicActivity {
  readonly topic: string
  readonly partitions: number
  /** The end offset minus the start offset. Overcounts records if compaction or transactions left gaps. */
  readonly records: number
  readonly writeRate: number | null
}

export interface PartitionActivity {
  readonly topic: string
  readonly partition: number
  readonly offset: number | null
  readonly end: number | null
  readonly lag: number | null
  readonly writeRate: number | null
  readonly readRate: number | null
  readonly client: string | null
  readonly host: string | null
}

export interface GroupActivity {
  readonly group: string
  readonly state: string
  readonly members: number
  readonly lag: number | null
  readonly writeRate: number | null
  readonly readRate: number | null
  /** The time until the lag reaches 0 at the current rates, or `null` if it is not shrinking. */
  readonly catchUpSeconds: number | null
  readonly partitions: readonly PartitionActivity[]
}

/** Returns the activity of each topic, highest write rate first. */
export function topicActivity(now: ClusterSample, before: ClusterSample): TopicActivity[] {
  const rows = now.topics
    .filter(({ name, isInternal }) => !isInternal && serviceTopicNamed(name) === undefined)
    .map(({ name: topic, partitions }) => {
      const names = partitions.map(({ partition }) => partitionName({ topic, partition }))
      const records = sumOf(names.map((name) => difference(now.ends.get(name), now.starts.get(name)))) ?? 0
      const writeRate = sumOf(
        names.map((name) => rateOf(now.ends.get(name), before.ends.get(name), now.atMs - before.atMs)),
      )
      return { topic, partitions: names.length, records, writeRate }
    })
  return rows.sort((one, other) => (other.writeRate ?? 0) - (one.writeRate ?? 0))
}

/** Returns the activity of each group, largest lag first. */
export function groupActivity(now: ClusterSample, before: ClusterSample): GroupActivity[] {
  const earlier = new Map(before.groups.map((one) => [one.group, one]))
  const rows = now.groups.map((sample) => {
    const partitions = partitionActivity(sample, earlier.get(sample.group), now, before)
    const sum = (name: 'lag' | 'writeRate' | 'readRate') => sumOf(partitions.map((one) => one[name]))
    const [lag, writeRate, readRate] = [sum('lag'), sum('writeRate'), sum('readRate')]
    const gain = (readRate ?? 0) - (writeRate ?? 0)
    const catchUpSeconds = lag === 0 ? 0 : lag !== null && gain > 0 ? Math.ceil(lag / gain) : null
    return {
      group: sample.group,
      state: sample.state,
      members: sample.members.length,
      lag,
      writeRate,
      readRate,
      catchUpSeconds,
      partitions,
    }
  })
  return rows.sort((one, other) => (other.lag ?? 0) - (one.lag ?? 0) || (one.group < other.group ? -1 : 1))
}

function partitionActivity(
  group: GroupSample,
  earlier: GroupSample | undefined,
  now: ClusterSample,
  before: ClusterSample,
): PartitionActivity[] {
  const offsets = new Map(group.offsets.map((one) => [partitionName(one), one.offset]))
  const [progress, progressBefore] = [progressOf(group, now), progressOf(earlier, before)]
  const owners = new Map(
    group.members.flatMap((member) => member.assignment.map((one) => [partitionName(one), member] as const)),
  )
  const all = new Map(
    [...group.offsets, ...group.members.flatMap(({ assignment }) => assignment)].map((one) => [
      partitionName(one),
      one,
    ]),
  )
  const elapsedMs = now.atMs - before.atMs
  const rows = [...all].map(([name, { topic, partition }]) => ({
    topic,
    partition,
    offset: offsets.get(name) ?? null,
    end: now.ends.get(name) ?? null,
    lag: now.ends.has(name) && progress.has(name) ? consumerLag(progress.get(name)!, now.ends.get(name)!) : null,
    writeRate: rateOf(now.ends.get(name), before.ends.get(name), elapsedMs),
    readRate: elapsedMs < READ_MEASURED_MS_MIN ? null : rateOf(progress.get(name), progressBefore.get(name), elapsedMs),
    client: owners.get(name)?.clientId ?? null,
    host: owners.get(name)?.host ?? null,
  }))
  return rows.sort(comparePartitions)
}

/** Returns the group's position in each partition. For a share group, this is the end offset minus the lag. */
function progressOf(group: GroupSample | undefined, { ends }: ClusterSample): Map<string, number> {
  const entries = group?.offsets.map(({ offset, lag, ...partition }) => {
    const end = ends.get(partitionName(partition))
    return [partitionName(partition), lag === undefined || end === undefined ? offset : end - lag] as const
  })
  return new Map(entries)
}

/** Subtracts two offsets, clamping at 0 because an offset decreases when a group is reset or a topic is recreated. */
function difference(later: number | undefined, earlier: number | undefined): number | null {
  return later === undefined || earlier === undefined ? null : Math.max(later - earlier, 0)
}

function rateOf(later: number | undefined, earlier: number | undefined, elapsedMs: number): number | null {
  const count = difference(later, earlier)
  return count === null || elapsedMs <= 0 ? null : Math.round((count * 100_000) / elapsedMs) / 100
}

function sumOf(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null)
  return known.length === 0 ? null : Math.round(known.reduce((sum, value) => sum + value, 0) * 100) / 100
}

import type { Client, GroupMember, TopicMetadata, TopicPartition } from '@ottla/client'
import {
  checkControllers,
  findGroups,
  findShareGroup,
  partitionName,
  shareOffsets,
  unhealthyPartitions,
} from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'

export interface GroupSample {
  readonly group: string
  /** The group state, or an error name if the group could not be described. */
  readonly state: string
  readonly members: readonly Pick<GroupMember, 'clientId' | 'host' | 'assignment'>[]
  /** Share groups also report their lag, because they complete records out of order. */
  readonly offsets: readonly (TopicPartition & { readonly offset: number; readonly lag?: number | undefined })[]
}

/**
 * A snapshot of a cluster's offsets and groups. Maps are keyed by `topic-partition` and omit partitions without a
 * leader.
 */
export interface ClusterSample {
  readonly atMs: number
  readonly brokers: number
  readonly unhealthy: number
  /** Whether the cluster's controllers or coordinators did not respond, so that parts of the sample are stale or missing. */
  readonly hasGaps?: boolean
  readonly topics: readonly TopicMetadata[]
  readonly starts: ReadonlyMap<string, number>
  readonly ends: ReadonlyMap<string, number>
  readonly groups: readonly GroupSample[]
}

/**
 * Samples the named groups, or all consumer, streams and share groups. Fetches the offsets of their topics, or of all
 * topics with `isWhole`.
 */
export async function sampleCluster(
  client: Client,
  named: readonly string[],
  isWhole: boolean,
): Promise<ClusterSample> {
  // Committed offsets are fetched before log end offsets, so that lag is never negative.
  let hasGaps = false
  const onGap = () => {
    hasGaps = true
  }
  const [groups, topics, findings] = await Promise.all([
    sampleGroups(client, named, onGap),
    client.admin.topics.list(),
    isWhole ? checkControllers(client, [...client.metadata.brokers.keys()]) : [],
  ])
  hasGaps ||= findings.some(({ problem }) => problem === 'no controller')
  const read = new Set(
    groups.flatMap(({ offsets, members }) =>
      [...offsets, ...members.flatMap((one) => one.assignment)].map(({ topic }) => topic),
    ),
  )
  const partitions = topics
    .filter(({ name, isInternal }) => read.has(name) || (isWhole && !isInternal))
    .flatMap(({ name, partitions }) =>
      partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic: name, partition })),
    )
  const offsetsAt = async (at: 'earliest' | 'latest') => {
    const found = await client.admin.partitions.offsets(partitions.map((one) => ({ ...one, at })))
    return new Map(found.flatMap((one) => (one.error === undefined ? [[partitionName(one), one.offset] as const] : [])))
  }
  const [starts, ends] = await Promise.all([offsetsAt('earliest'), offsetsAt('latest')])
  const unhealthy = unhealthyPartitions(topics).length
  return {
    atMs: performance.now(),
    brokers: client.metadata.brokers.size,
    unhealthy,
    hasGaps,
    topics,
    starts,
    ends,
    groups,
  }
}

async function sampleGroups(client: Client, named: readonly string[], onGap: () => void): Promise<GroupSample[]> {
  const { groups } = client.admin
  const listed = named.length > 0 ? [] : await findGroups(client.admin, {}, onGap)
  const ofConsumers = listed.filter(({ protocolType }) => ['', 'consumer', 'streams', 'share'].includes(protocolType))
  const ids = [...new Set([...named, ...ofConsumers.map(({ groupId }) => groupId)])]
  const [described, committed] = await Promise.all([
    groups.describeAll(ids),
    groups.committedOf(ids.map((groupId) => ({ groupId }))),
  ])
  const samples = ids.map(async (group, index) => {
    const [description, offsets] = [described[index]!, committed[index]!]
    const share = description.error?.errorName === 'GROUP_ID_NOT_FOUND' && (await sampleShareGroup(client, group))
    if (share) return share
    return {
      group,
      state:
        offsets.error?.errorName ?? (description.error === undefined ? description.state : description.error.errorName),
      members: description.error === undefined ? description.members : [],
      offsets: offsets.error === undefined ? offsets.offsets.filter(({ offset }) => offset >= 0) : [],
    }
  })
  return Promise.all(samples)
}

async function sampleShareGroup(client: Client, group: string): Promise<GroupSample | undefined> {
  try {
    const found = await findShareGroup(client, group)
    if (found === undefined) return undefined
    const started = (await shareOffsets(client, group)).filter(({ startOffset }) => startOffset >= 0)
    const offsets = started.map(({ topic, partition, startOffset: offset, lag }) => ({ topic, partition, offset, lag }))
    return { group, state: found.state, members: found.members, offsets }
  } catch (error) {
    if (error instanceof KafkaError) return { group, state: error.errorName, members: [], offsets: [] }
    throw error
  }
}

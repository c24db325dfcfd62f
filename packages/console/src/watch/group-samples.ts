/** The groups of a snapshot, with their lag. */
import type { Client, GroupListing, TopicPartition } from '@ottla/client'
import { listAtCoordinators } from '@ottla/operations'
import { type Clock, nextTurn } from '@ottla/platform'
import { consumerLag, type KafkaError } from '@ottla/protocol'
import { inSlices } from './in-slices.ts'
import type { RateMeter } from './rate-meter.ts'
import type { RecordAges } from './record-ages.ts'
import {
  distance,
  type GroupSample,
  largestOf,
  type Position,
  sumOf,
  type TopicSample,
  type Uncommitted,
} from './sample.ts'

type Topics = ReadonlyMap<string, TopicSample>

interface CommittedGroup extends GroupListing {
  /** Undefined if they could not be read. */
  readonly offsets:
    | readonly (TopicPartition & { readonly offset: number; readonly lag?: number | undefined })[]
    | undefined
  /** The partitions that its members own, or undefined if they could not be read. */
  readonly assigned: readonly TopicPartition[] | undefined
}

const isShare = ({ type }: GroupListing) => type.toLowerCase() === 'share'

export async function committedGroups(
  { admin }: Client,
  topics: Topics,
  unreachable: ReadonlyMap<number, KafkaError>,
  gaps: string[],
): Promise<CommittedGroup[]> {
  const { groups } = admin
  const onGap = (what: string, error: Error) => gaps.push(`Could not read ${what}: ${error.message}.`)
  const list = (id: number) =>
    unreachable.has(id) ? Promise.reject(unreachable.get(id)) : groups.list({ brokerIds: [id] })
  const listed = await listAtCoordinators(admin, 'groups', list, onGap, topics)
  listed.sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
  const wanted = (chosen: readonly GroupListing[]) => chosen.map(({ groupId }) => ({ groupId }))
  const offsets = new Map<string, CommittedGroup['offsets']>()
  let failure: KafkaError | undefined
  const others = wanted(listed.filter((group) => !isShare(group)))
  for (const one of await inSlices(others, (slice) => groups.committedOf(slice))) {
    if (one.error === undefined) offsets.set(one.groupId, one.offsets)
    else failure = one.error
  }
  for (const one of await groups.share.offsets(wanted(listed.filter(isShare)))) {
    if (one.error !== undefined) failure = one.error
    else
      offsets.set(
        one.groupId,
        one.offsets.map((found) => {
          const { topic, partition } = found
          return found.error === undefined
            ? { topic, partition, offset: found.startOffset, lag: found.lag }
            : { topic, partition, offset: -1 }
        }),
      )
  }
  if (failure !== undefined) gaps.push(`The offsets of some groups could not be read: ${failure.message}`)
  const assigned = await findAssignments(
    admin,
    listed.filter(({ groupId }) => offsets.has(groupId)),
  )
  return listed.map((group) =>
    Object.assign(group, { offsets: offsets.get(group.groupId), assigned: assigned.get(group.groupId) }),
  )
}

/** Offsets do not show a topic on which a member is stuck before its first commit. */
async function findAssignments(
  { groups }: Client['admin'],
  listed: readonly GroupListing[],
): Promise<Map<string, readonly TopicPartition[]>> {
  const isIdle = ({ state, protocolType, type }: GroupListing) =>
    /^(Empty|Dead)$/i.test(state) || (/^(classic)?$/i.test(type) && protocolType !== 'consumer')
  const assigned = new Map<string, readonly TopicPartition[]>(listed.filter(isIdle).map(({ groupId }) => [groupId, []]))
  const idsOf = (wantsShare: boolean) =>
    listed.flatMap((one) => (isIdle(one) || isShare(one) !== wantsShare ? [] : one.groupId))
  const described = [
    ...(await inSlices(idsOf(false), (slice) => groups.describeAll(slice))),
    ...(await inSlices(idsOf(true), (slice) => groups.share.describe(slice))),
  ]
  for (const one of described)
    if (one.error === undefined)
      assigned.set(
        one.groupId,
        one.members.flatMap(({ assignment }) => assignment),
      )
  return assigned
}

export function groupOf(group: CommittedGroup, topics: Topics, meter: RateMeter): GroupSample {
  const { groupId: id, type, protocolType, state, offsets, assigned } = group
  const positions: Position[] = []
  /** The partitions with an offset, for each topic that the group reads. */
  const committed = new Map<TopicSample, Map<number, Position>>()
  let isLagPartial = offsets === undefined || assigned === undefined
  for (const { topic } of assigned ?? []) {
    const read = topics.get(topic)
    if (read === undefined) isLagPartial = true
    else if (!committed.has(read)) committed.set(read, new Map())
  }
  // The group of `ottla copy` stores where its copy has ended, and reads nothing.
  for (const { topic, partition, offset, lag: told } of id.startsWith('ottla-copy.') ? [] : (offsets ?? [])) {
    const read = topics.get(topic)
    if (read === undefined || offset < 0) continue
    const { start = 0, end } = read.partitions[partition] ?? {}
    const lag = told ?? consumerLag(offset, end ?? 0, start)
    const position = { topic, partition, offset, end, lag, lagSeconds: 0, isAgePartial: false }
    positions.push(position)
    committed.set(read, (committed.get(read) ?? new Map()).set(partition, position))
  }
  const uncommitted: Uncommitted[] = []
  for (const [topic, known] of committed) {
    let isPartial = false
    for (const { partition, start, end } of topic.partitions) {
      const lag = end !== undefined && start === end ? 0 : undefined
      if (!known.has(partition)) uncommitted.push({ topic: topic.name, partition, end, lag })
      isPartial ||= known.has(partition) ? end === undefined : lag === undefined
    }
    topic.groups.push(id)
    topic.lag = Math.max(
      topic.lag,
      sumOf(known.values(), ({ lag }) => lag),
    )
    topic.isLagPartial ||= isPartial
    isLagPartial ||= isPartial
  }
  const lag = sumOf(positions, (one) => one.lag)
  return {
    id,
    type,
    protocolType,
    state,
    positions,
    uncommitted,
    lag,
    isLagPartial,
    lagSeconds: 0,
    rate: undefined,
    meter,
  }
}

export async function addLagSeconds(
  groups: readonly GroupSample[],
  { clock, topics, ages, atMs }: { clock: Clock; topics: Topics; ages: RecordAges; atMs: number },
): Promise<void> {
  const positions = groups.flatMap((group) => group.positions)
  const ends = positions.flatMap(({ topic, partition, end }) =>
    end === undefined ? [] : [{ topic, partition, offset: end }],
  )
  await nextTurn(clock)
  ages.noteEnds(atMs, ends)
  await nextTurn(clock)
  const behind = positions.filter(({ lag }) => lag > 0).sort((a, b) => b.lag - a.lag)
  const places = behind.map(({ topic, partition, offset }) => {
    return { topic, partition, offset: Math.max(offset, topics.get(topic)?.partitions[partition]?.start ?? 0) }
  })
  await ages.prepare(places)
  behind.forEach((position, index) => {
    position.lagSeconds = Math.max(0, Math.round((atMs - (ages.arrivalMs(places[index]!) ?? atMs)) / 1000))
    position.isAgePartial = !ages.isKnown(places[index]!)
  })
  for (const group of groups) group.lagSeconds = largestOf(group.positions, ({ lagSeconds }) => lagSeconds)
}

export function commitRate({ positions, lag, meter }: GroupSample, before: GroupSample | undefined, atMs: number) {
  // A group has no positions before its first commit, and while its coordinator is unavailable.
  if (!before?.positions.length || positions.length === 0) return meter.add(atMs, undefined)
  const offsets = new Map(before.positions.map(({ topic, partition, offset }) => [`${topic}/${partition}`, offset]))
  const committed = sumOf(positions, (one) => distance(offsets.get(`${one.topic}/${one.partition}`), one.offset))
  const rate = meter.add(atMs, committed)
  // A rate of 0 with lag is the sign of a stuck group, but this one may only commit rarely.
  return rate === 0 && lag > 0 && !meter.isFull ? undefined : rate
}

import { type Client, succeeded, type TopicPartition } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { type GroupSample, isAgePartial, largestOf, type Sample, sumOf, sumRates } from '../watch/sample.ts'
import { type CallContext, call, listing, name, pageOf, sampled, whole } from './call.ts'
import { withLagTrends } from './charts.ts'
import { describeGroup, kindOf } from './group-members.ts'
import { findingsOf } from './lag-findings.ts'

const TOPICS_IN_ROW = 3

/** Returns the fields by which the group list is searched and sorted. With `only`, the lag covers just that topic. */
function groupFigures(group: GroupSample, only?: string) {
  const { id, state, rate } = group
  const isWanted = ({ topic }: TopicPartition) => only === undefined || topic === only
  const positions = group.positions.filter(isWanted)
  const [lag, lagSeconds] = [sumOf(positions, (one) => one.lag), largestOf(positions, (one) => one.lagSeconds)]
  const isLagPartial =
    only === undefined ? group.isLagPartial : partitionRows(group).some((one) => isWanted(one) && one.lag === undefined)
  return {
    id,
    kind: kindOf(group),
    state,
    rate,
    lag,
    lagSeconds,
    isLagPartial,
    hasOffsets: group.positions.length + group.uncommitted.length > 0,
    isAgePartial: isAgePartial({ isLagPartial, positions }),
  }
}

interface PartitionRow extends TopicPartition {
  readonly offset: number | undefined
  readonly end: number | undefined
  readonly lag: number | undefined
  readonly lagSeconds: number | undefined
  readonly isAgePartial: boolean
}

/** Lists every partition that a group reads. An unknown figure is undefined. */
function partitionRows({ positions, uncommitted }: GroupSample): PartitionRow[] {
  return [
    ...positions.map((one) =>
      one.end === undefined && one.lag === 0 ? { ...one, lag: undefined, lagSeconds: undefined } : one,
    ),
    ...uncommitted.map((one) => ({ ...one, offset: undefined, lagSeconds: one.lag, isAgePartial: false })),
  ]
}

export function groupRow(group: GroupSample, only?: string) {
  const topics = [...new Set([...group.positions, ...group.uncommitted].map(({ topic }) => topic))]
  return { ...groupFigures(group, only), topics: topics.slice(0, TOPICS_IN_ROW), topicCount: topics.length }
}

const groupNamed = (context: CallContext, id: string) =>
  sampled(
    context,
    `group ${id}`,
    ({ groups }) => groups.get(id),
    ({ hasAllGroups }) => hasAllGroups,
  )
const keyOf = ({ topic, partition }: TopicPartition) => `${topic}/${partition}`
const inOrder = (a: TopicPartition, b: TopicPartition) => a.topic.localeCompare(b.topic) || a.partition - b.partition

const resetTarget = {
  id: name,
  topic: name.optional(),
  partition: whole.optional(),
  to: z.enum(['earliest', 'latest', 'time', 'offset', 'shift']),
  value: z.coerce.number().int().default(0),
}

export const groupReads = {
  groups: call({ ...listing, topic: name.optional() }, async (context, query) => {
    const { groups, topics } = await context.watch.current()
    const ids = query.topic === undefined ? [...groups.keys()] : (topics.get(query.topic)?.groups ?? [])
    const rows = ids.toSorted().map((id) => groupFigures(groups.get(id)!, query.topic))
    const page = pageOf(rows, { ...query, sort: query.sort || '-lag' }, (row) => `${row.id} ${row.state} ${row.kind}`)
    const shown = page.rows.map(({ id }) => groupRow(groups.get(id)!, query.topic))
    return { ...page, rows: await withLagTrends(context, shown) }
  }),

  group: call({ id: name, tab: z.string().default(''), ...listing }, async (context, query) => {
    const [group, sample] = await groupNamed(context, query.id)
    const { members, subtopologies, ...described } = await describeGroup(
      context.client,
      group,
      query.tab === 'topology',
    )
    const owners = new Map(members.flatMap((one) => one.assignment.map((place) => [keyOf(place), one] as const)))
    const rows = partitionRows(group)
    const lags = new Map(rows.map((one) => [keyOf(one), one.lag]))
    const positions = rows.sort(inOrder).map((one) => {
      const owner = owners.get(keyOf(one))
      return { ...one, owner: owner && `${owner.clientId} ${owner.host}` }
    })
    const memberRows = members.map(({ assignment, ...member }) => ({
      ...member,
      partitions: assignment.length,
      assigned: [...assignment].sort(inOrder).slice(0, 12),
      lag: sumOf(assignment, (place) => lags.get(keyOf(place))),
      isLagPartial: assignment.some((place) => lags.get(keyOf(place)) === undefined),
    }))
    const topics = [...new Set(positions.map(({ topic }) => topic))]
    const writeRate = sumRates(topics.map((topic) => sample.topics.get(topic)))
    // A group's own topology has only internal sinks. The output topics are in the description of its processors.
    const findOutputs = (id: string) =>
      described.processors?.subtopologies
        .find((one) => one.subtopologyId === id)
        ?.nodes.flatMap((node) => node.sinkTopic || []) ?? []
    const unpaged = { q: '', sort: '', page: 0 }
    return {
      ...groupRow(group),
      ...described,
      topics: topics.slice(0, 1_000),
      writeRate,
      memberCount: members.length,
      largestLag: largestOf(group.positions, ({ lag }) => lag),
      findings: findingsOf({ ...group, state: described.state }, { members: members.length, sample }),
      positions: pageOf(positions, query.tab === '' ? query : unpaged, (row) => `${row.topic} ${row.owner}`),
      members: pageOf(memberRows, query.tab === 'members' ? query : unpaged, (row) => `${row.clientId} ${row.host}`),
      topology: subtopologies.map(({ id, sourceTopics, repartitionSourceTopics, ...written }) => ({
        id,
        sources: [...sourceTopics, ...repartitionSourceTopics].map((topic) => topicNode(topic, group, sample)),
        sinks: [...new Set([...written.repartitionSinkTopics, ...findOutputs(id)])].map((topic) =>
          topicNode(topic, group, sample),
        ),
        stores: written.changelogTopics.map((topic) => topicNode(topic, group, sample)),
      })),
    }
  }),

  'reset-preview': call(resetTarget, async (context, target) => {
    const [group] = await groupNamed(context, target.id)
    return previewReset(context.client, group, target)
  }),
}

function topicNode(topic: string, group: GroupSample, { topics }: Sample) {
  const { lag, isLagPartial } = groupFigures(group, topic)
  return { topic, rate: topics.get(topic)?.rate, lag, isLagPartial }
}

/** Returns the offsets that a reset would set, clamped to each partition's range. */
async function previewReset(
  client: Client,
  group: GroupSample,
  { topic, partition, to, value }: z.output<z.ZodObject<typeof resetTarget>>,
) {
  if (value < 0 && to !== 'shift') throw new HttpError(400, `The ${to} must not be negative`)
  const committed = kindOf(group) === 'share' ? group.positions : await client.admin.groups.committed(group.id)
  const offsets = new Map(committed.map((one) => [keyOf(one), one.offset]))
  const ofTopic = topic && (await client.topic(topic, { fresh: true, allowAutoTopicCreation: false })).partitions
  const places = (ofTopic ? ofTopic.map((one) => ({ topic, partition: one.partition })) : partitionRows(group))
    .filter((one) => partition === undefined || one.partition === partition)
    .filter((one) => to !== 'shift' || (offsets.get(keyOf(one)) ?? -1) >= 0)
    .sort(inOrder)
  if (places.length === 0)
    throw new HttpError(
      404,
      `The group has no offsets there${to === 'shift' ? ' to shift' : '; name a topic and its partition'}`,
    )
  const { partitions } = client.admin
  const [starts, ends] = await Promise.all([
    partitions.offsetsAt(places, 'earliest'),
    partitions.offsetsAt(places, 'latest'),
  ])
  const times = to === 'time' ? await partitions.offsetsAt(places, value) : []
  return places.map((place, index) => {
    const [start, end, before, time = -1] = [starts[index]!, ends[index]!, offsets.get(keyOf(place)), times[index]]
    const shift = (before ?? end) + value
    const wanted = { earliest: start, latest: end, time: time < 0 ? end : time, offset: value, shift }[to]
    const offset = Math.min(Math.max(wanted, start), end)
    // Without an offset, it depends on the consumer whether it would have read the earlier messages.
    const mayBeSkipped = before === undefined ? offset - start : 0
    const skipped = before === undefined ? 0 : Math.max(0, offset - Math.max(before, start))
    return { topic: place.topic, partition: place.partition, before, offset, lag: end - offset, skipped, mayBeSkipped }
  })
}

export const groupChanges = {
  /** Resets offsets to those from the preview, so that the group gets exactly what the user saw. */
  'reset-offsets': call(
    { id: name, offsets: z.array(z.object({ topic: name, partition: whole, offset: whole })).min(1) },
    async (context, { id, offsets }) => {
      const [group] = await groupNamed(context, id)
      const { groups } = context.client.admin
      if ((await describeGroup(context.client, group)).members.length > 0) {
        throw new HttpError(409, 'The group has members. Stop its consumers first: they would overwrite the offsets.')
      }
      if (kindOf(group) !== 'share') return groups.commit(id, offsets)
      const starts = offsets.map(({ offset, ...place }) => ({ ...place, startOffset: offset }))
      succeeded(await groups.share.setOffsets(id, starts))
    },
  ),

  'delete-group': call({ id: name }, ({ client }, { id }) => client.admin.groups.delete(id)),
}

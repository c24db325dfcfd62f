import { succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { expandAllUnits, expandUnits, requireLeader } from '@ottla/operations'
import { z } from 'zod'
import { requireChangeable } from '../service-topic-guard.ts'
import { distance, isUnhealthy, largestOf, sumOf, type TopicSample } from '../watch/sample.ts'
import { type CallContext, call, listing, name, pageOf, sampled, whole, withRows } from './call.ts'
import { trendOf } from './charts.ts'

export function topicRow(topic: TopicSample) {
  const { name, isInternal, partitions, groups, records, areRecordsPartial, bytes, tiering, rate, lag, isLagPartial } =
    topic
  return {
    name,
    isInternal,
    partitions: partitions.length,
    replicas: largestOf(partitions, ({ replicas }) => replicas.length),
    unhealthy: partitions.filter(isUnhealthy).length,
    groups: groups.length,
    records,
    areRecordsPartial,
    bytes,
    areBytesPartial: partitions.some((one) => one.bytes === undefined),
    remoteBytes: tiering?.remoteBytes,
    tiering,
    rate,
    lag,
    isLagPartial,
  }
}

export function withTopicTrend(context: CallContext) {
  return (row: ReturnType<typeof topicRow>) => ({ ...row, trend: trendOf(context, `topic:${row.name}`) })
}

const topicNamed = async (context: CallContext, name: string) =>
  (await sampled(context, `topic ${name}`, ({ topics }) => topics.get(name)))[0]

export const topicReads = {
  topics: call({ ...listing, internal: z.stringbool().default(false) }, async (context, query) => {
    const { topics } = await context.watch.current()
    const rows = [...topics.values()].filter(({ isInternal }) => query.internal || !isInternal).map(topicRow)
    const page = pageOf(rows, { ...query, sort: query.sort || 'name' }, (row) => row.name)
    return withRows(page, withTopicTrend(context))
  }),

  topic: call({ name }, async (context, { name }) => ({
    ...topicRow(await topicNamed(context, name)),
    masked: [...context.masks.fieldsOf(name)],
  })),

  /** Returns the settings that decide how long a topic keeps its messages. A limit of -1 means that there is none. */
  retention: call({ name }, async ({ client }, { name }) => {
    const names = ['cleanup.policy', 'retention.ms', 'retention.bytes']
    const [described] = succeeded(await client.admin.configs.describe([{ type: 'topic', name }], { names }))
    const [policy, ms, bytes] = names.map((wanted) => described!.settings.find((one) => one.name === wanted)?.value)
    return {
      isCompacted: /compact/.test(policy ?? ''),
      isDeleted: /delete/.test(policy ?? ''),
      ms: Number(ms ?? -1),
      bytes: Number(bytes ?? -1),
    }
  }),

  /** Counts the messages that are older than a new `retention.ms`, which the brokers would then delete. */
  'retention-preview': call({ name, value: z.string().max(100) }, async (context, { name: topic, value }) => {
    const { admin, clock } = context.client
    const retentionMs = Number(expandUnits('retention.ms', value))
    if (value.trim() === '' || !(retentionMs >= 0)) return null
    const places = (await topicNamed(context, topic)).partitions.map(({ partition }) => ({ topic, partition }))
    const [starts, kept, ends] = await Promise.all([
      admin.partitions.offsetsAt(places, 'earliest'),
      admin.partitions.offsetsAt(places, Math.max(0, Math.floor(clock.now() - retentionMs))),
      admin.partitions.offsetsAt(places, 'latest'),
    ])
    const countUntil = (offsets: readonly number[]) =>
      sumOf(starts.entries(), ([index, start]) => distance(start, offsets[index]! < 0 ? ends[index] : offsets[index]))
    return { retentionMs, expired: countUntil(kept), records: countUntil(ends) }
  }),

  partitions: call({ name, ...listing }, async (context, query) => {
    const { partitions } = await topicNamed(context, query.name)
    const rows = partitions.map((one) => ({
      ...one,
      records: one.start === undefined || one.end === undefined ? undefined : one.end - one.start,
    }))
    return { ...pageOf(rows, query, (row) => `${row.partition}`), largest: largestOf(rows, (row) => row.records ?? 0) }
  }),

  producers: call({ name, partition: whole, ...listing }, async ({ client }, query) => {
    await requireLeader(client, { topic: query.name, partition: query.partition })
    const producers = await client.admin.transactions.producers({ topic: query.name, partition: query.partition })
    return pageOf(producers, { ...query, sort: query.sort || '-lastTimestampMs' }, (row) => `${row.producerId}`)
  }),
}

const count = z.number().int().min(1).max(100_000)

export const topicChanges = {
  'create-topic': call(
    { name, partitions: count.optional(), replicas: count.max(100).optional(), settings: z.record(name, z.string()) },
    async ({ client }, { name, partitions, replicas, settings }) => {
      const sizes = { ...(partitions && { partitions }), ...(replicas && { replicationFactor: replicas }) }
      succeeded(await client.admin.topics.create([{ name, ...sizes, configs: expandAllUnits(settings) }]))
      // Wait for the brokers, which learn of the topic shortly after the controller responds.
      await client.retrying(() => client.topic(name, { fresh: true, allowAutoTopicCreation: false }))
    },
  ),

  'delete-topic': call({ name }, async ({ client }, { name }) => {
    await requireChangeable(client, name)
    succeeded(await client.admin.topics.delete([name]))
  }),

  'add-partitions': call({ name, count }, async ({ client }, { name, count }) => {
    await requireChangeable(client, name)
    succeeded(await client.admin.topics.createPartitions([{ topic: name, count }]))
  }),

  'empty-topic': call({ name }, async ({ client }, { name: topic }) => {
    await requireChangeable(client, topic)
    // The console's latest snapshot of the cluster may lack partitions that were added after it was taken.
    const { partitions } = await client.topic(topic, { fresh: true, allowAutoTopicCreation: false })
    const ends = partitions.map(({ partition }) => ({ topic, partition, offset: -1 }))
    const outcomes = await client.admin.topics.deleteRecords(ends)
    // Brokers return this error from DeleteRecords for only one reason, and send no message with it.
    if (outcomes.some(({ error }) => error?.errorName === 'POLICY_VIOLATION')) {
      const reason = `${topic} is compacted, and messages can only be deleted if cleanup.policy includes delete`
      throw new HttpError(400, `POLICY_VIOLATION: ${reason}`)
    }
    succeeded(outcomes)
  }),
}

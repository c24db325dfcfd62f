import { succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import {
  balanceAssignment,
  clearBrokerThrottles,
  clearTopicThrottles,
  copiedPartitions,
  currentAssignment,
  liveBrokerIds,
  type PlannedPartition,
  parseSize,
  partitionName,
  sortPartitions,
  throttleCopies,
  throttledTopics,
  topicAssignment,
} from '@ottla/operations'
import { maxOf, minOf } from '@ottla/platform'
import { z } from 'zod'
import { type Sample, sumOf } from '../watch/sample.ts'
import { call, name, requireController, whole } from './call.ts'

/** The planner runs on the console's event loop, so larger plans are left to the CLI. */
const PARTITIONS_MAX = 10_000
const RATE_SETTINGS = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']

const brokerList = z
  .string()
  .regex(/^[\s,]*\d[\d\s,]*$/, 'must be broker ids, separated by commas')
  .transform((text) => text.match(/\d+/g)!.map(Number))
const replicaList = z.array(whole).min(1).max(1_000)

/** Parses a rate in bytes per second, such as `1048576`, `50MB` or `10 MiB/s`. */
function parseThrottle(text: string): number {
  const amount = text.trim().replace(/\/s$/, '')
  const rate = /^\d+$/.test(amount) ? Number(amount) : parseSize(amount)
  if (rate === undefined || rate < 1 || !Number.isSafeInteger(rate)) {
    throw new HttpError(400, `The throttle '${text}' is not a size per second, such as 50MB or 10MiB`)
  }
  return rate
}

function requireRunning({ brokers }: Sample, ids: readonly number[]): void {
  const absent = ids.find((id) => !brokers.some((broker) => broker.id === id && !broker.isFenced))
  if (absent !== undefined) throw new HttpError(400, `Broker ${absent} is not running, so it cannot receive replicas`)
}

/** Lists the partitions whose replicas change, and the bytes that they copy. */
function comparePlans(sample: Sample, before: readonly PlannedPartition[], after: readonly PlannedPartition[]) {
  const transferred = new Map<string, number>()
  const count = (key: string, bytes: number) => transferred.set(key, (transferred.get(key) ?? 0) + bytes)
  const moves = after.flatMap(({ topic, partition, replicas }, index) => {
    const present = before[index]!.replicas
    if (present.join() === replicas.join()) return []
    const { bytes: sizeBytes = 0, leader } = sample.topics.get(topic)?.partitions[partition] ?? {}
    const added = replicas.filter((id) => !present.includes(id))
    requireRunning(sample, added)
    for (const id of added) count(`to ${id}`, sizeBytes)
    count(`from ${leader}`, sizeBytes * added.length)
    return [{ topic, partition, before: [...present], replicas: [...replicas], bytes: sizeBytes * added.length }]
  })
  // A throttle applies to each broker, so the broker that sends or receives the most determines the duration.
  return { moves, bytes: sumOf(moves, ({ bytes }) => bytes), busiestBytes: Math.max(0, maxOf(transferred.values())) }
}

export const reassignmentReads = {
  /**
   * With `partition`, previews moving that partition to `brokers`. Otherwise previews balancing `topic`, or all topics,
   * across `brokers`.
   */
  'reassignment-preview': call(
    { topic: name.optional(), partition: whole.optional(), brokers: brokerList, throttle: z.string().optional() },
    async ({ client, watch }, { topic, partition, brokers, throttle }) => {
      const rate = throttle === undefined ? undefined : parseThrottle(throttle)
      if (new Set(brokers).size < brokers.length) throw new HttpError(400, 'A broker is listed twice')
      const sample = await watch.current()
      const withDuration = (plan: ReturnType<typeof comparePlans>) => ({
        ...plan,
        seconds: rate === undefined ? undefined : plan.busiestBytes / rate,
      })
      if (partition !== undefined) {
        if (topic === undefined) throw new HttpError(400, 'A partition needs its topic')
        const before = await currentAssignment(client, [{ topic, partition }])
        return withDuration(comparePlans(sample, before, [{ topic, partition, replicas: brokers }]))
      }
      requireRunning(sample, brokers)
      const topics = topic === undefined ? [...sample.topics.keys()] : [topic]
      if (sumOf(topics, (one) => sample.topics.get(one)?.partitions.length) > PARTITIONS_MAX) {
        throw new HttpError(413, `The plan has more than ${PARTITIONS_MAX} partitions; use ottla partitions reassign`)
      }
      // While a partition moves, it lists both its old and its new replicas, and the planner would keep that many.
      const moving = (await client.admin.partitions.moves()).find((move) => topics.includes(move.topic))
      if (moving !== undefined) {
        throw new HttpError(409, `${partitionName(moving)} is being moved; wait for that move, or cancel it`)
      }
      const before = topics.length === 0 ? [] : await topicAssignment(client, topics)
      return withDuration(comparePlans(sample, before, await balanceAssignment(client, before, { brokerIds: brokers })))
    },
  ),

  /** Returns the state of the controller's balancer. Apache Kafka has no balancer, so it returns no `status`. */
  balancer: call({}, async ({ client, watch }) => {
    await requireController(watch)
    return { status: await client.admin.partitions.balancer() }
  }),

  /** Lists the brokers that have a replication throttle of their own, with the lowest rate of each. */
  throttles: call({}, async ({ client, watch }) => {
    const silent = watch.silentBrokers.map(({ id }) => id)
    const running = (await watch.current()).brokers.filter(({ id, isFenced }) => !isFenced && !silent.includes(id))
    const resources = running.map(({ id }) => ({ type: 'broker' as const, name: String(id) }))
    return succeeded(await client.admin.configs.describe(resources, { names: RATE_SETTINGS })).flatMap(
      ({ resource, settings }) => {
        const rates = settings.filter(({ source }) => source === 'dynamic-broker').map(({ value }) => Number(value))
        // Some Kafka versions report that a rate is set, but not its value.
        return rates.length === 0 ? [] : [{ id: Number(resource.name), rate: minOf(rates) || undefined }]
      },
    )
  }),
}

export const reassignmentChanges = {
  /** Starts the moves of a preview. Rejects all of them if any partition's replicas have changed since the preview. */
  'reassign-partitions': call(
    {
      moves: z
        .array(z.object({ topic: name, partition: whole, before: replicaList, replicas: replicaList }))
        .min(1)
        .max(PARTITIONS_MAX),
      throttle: z.string().optional(),
    },
    async ({ client }, { moves, throttle }) => {
      const rate = throttle === undefined ? undefined : parseThrottle(throttle)
      const plan = sortPartitions(moves)
      const present = await currentAssignment(client, plan)
      const changed = plan.find(({ before }, index) => before.join() !== present[index]!.replicas.join())
      if (changed !== undefined) {
        throw new HttpError(409, `The replicas of ${partitionName(changed)} have changed; preview the moves again`)
      }
      if (rate !== undefined) {
        const copies = copiedPartitions(plan, present, await client.admin.partitions.moves())
        // A broker's settings are changed through that broker, so a stopped broker cannot be throttled.
        const live = await liveBrokerIds(client.admin)
        const running = (ids: readonly number[]) => ids.filter((id) => live.includes(id))
        const throttled = copies.map((one) => ({
          ...one,
          sources: running(one.sources),
          targets: running(one.targets),
        }))
        await throttleCopies(client, throttled, rate)
      }
      succeeded(await client.admin.partitions.move(plan.map(({ before: _, ...move }) => move)))
    },
  ),

  /** Sets the throttle of all moves in progress. Without `throttle`, removes all replication throttles. */
  'throttle-moves': call({ throttle: z.string().optional() }, async ({ client }, { throttle }) => {
    if (throttle === undefined) {
      await clearBrokerThrottles(client, await liveBrokerIds(client.admin))
      return clearTopicThrottles(client, await throttledTopics(client))
    }
    const rate = parseThrottle(throttle)
    const moves = await client.admin.partitions.moves()
    if (moves.length === 0) throw new HttpError(409, 'No partition is being moved')
    await throttleCopies(client, copiedPartitions([], [], moves), rate)
  }),
}

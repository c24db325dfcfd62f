import type { Client } from '../../client.ts'
import { EARLIEST, LATEST, listOffsets } from '../../consumer/offsets/list-offsets.ts'
import { partitionKey } from '../../consumer/offsets/topic-partition.ts'
import { describeGroup } from '../cluster/group-description.ts'
import { checkedSeek } from '../consumer/offsets-to-commit.ts'
import type { Admin, FetchOffsetsPartition } from '../types/admin.ts'
import type { PartitionOffset } from '../types/messages.ts'
import { type AdminContext, checkArgument } from './admin-context.ts'

type OffsetMethods = Pick<
  Admin,
  'fetchOffsets' | 'fetchTopicOffsets' | 'fetchTopicOffsetsByTimestamp' | 'setOffsets' | 'resetOffsets'
>

const LOOKUP_MS = 30_000

export function offsetMethods(context: AdminContext): OffsetMethods {
  const resetOffsets: Admin['resetOffsets'] = async ({ groupId, topic, earliest = false }) => {
    checkGroupAndTopic(groupId, topic)
    await context.retrying(async (client) => {
      await checkGroupEmpty(client, groupId)
      const offsets = await offsetsAt(client, topic, earliest ? EARLIEST : LATEST)
      await client.admin.groups.commit(
        groupId,
        offsets.map(({ partition, offset }) => ({ topic, partition, offset })),
      )
    })
  }

  return {
    resetOffsets,

    async fetchOffsets({ groupId, topics: given, resolveOffsets = false }) {
      const topics = given || []
      checkArgument(Boolean(groupId), `Invalid groupId ${groupId}`)
      checkArgument(Array.isArray(topics), 'Expected topics array to be set')
      return context.retrying(async (client) => {
        const committed = await client.admin.groups.committed(groupId)
        const found = new Map<string, FetchOffsetsPartition[]>(topics.map((topic) => [topic, []]))
        for (const { topic, partition, offset, metadata } of committed) {
          if (topics.length > 0 && !topics.includes(topic)) continue
          const partitions = found.get(topic) ?? []
          found.set(topic, partitions)
          partitions.push({ partition, offset: String(offset), metadata: metadata || null })
        }
        // A requested topic lists all its partitions, with -1 for those without a commit.
        for (const topic of topics) {
          const known = found.get(topic)!
          const { partitions } = await client.topic(topic)
          for (const { partition } of partitions) {
            if (!known.some((one) => one.partition === partition))
              known.push({ partition, offset: '-1', metadata: null })
          }
        }
        for (const [topic, partitions] of found) {
          partitions.sort((left, right) => left.partition - right.partition)
          if (resolveOffsets) await resolve(client, { groupId, topic, partitions })
        }
        return [...found].map(([topic, partitions]) => ({ topic, partitions }))
      })
    },

    async fetchTopicOffsets(topic) {
      checkArgument(typeof topic === 'string' && topic !== '', `Invalid topic ${topic}`)
      return context.awaitingTopic(async (client) => {
        const [ends, begins] = await Promise.all([offsetsAt(client, topic, LATEST), offsetsAt(client, topic, EARLIEST)])
        return ends.map(({ partition, offset }, index) => {
          return { partition, offset: String(offset), high: String(offset), low: String(begins[index]!.offset) }
        })
      })
    },

    async fetchTopicOffsetsByTimestamp(topic, timestamp) {
      checkArgument(typeof topic === 'string' && topic !== '', `Invalid topic ${topic}`)
      const timestampMs = Number(timestamp ?? LATEST)
      checkArgument(
        Number.isFinite(timestampMs),
        `Invalid timestamp, expected milliseconds since 1970 received ${timestamp}`,
      )
      return context.awaitingTopic(async (client) => {
        const found = await offsetsAt(client, topic, timestampMs)
        // Partitions without such a recent record report their end offset.
        const ends = found.some(({ offset }) => offset < 0) ? await offsetsAt(client, topic, LATEST) : found
        return found.map(({ partition, offset }, index): PartitionOffset => {
          return { partition, offset: String(offset < 0 ? ends[index]!.offset : offset) }
        })
      })
    },

    async setOffsets({ groupId, topic, partitions }) {
      checkGroupAndTopic(groupId, topic)
      checkArgument(Array.isArray(partitions) && partitions.length > 0, 'Invalid partitions')
      const resolved = partitions.map((one) => {
        const { partition, offset } = checkedSeek({ topic, ...one })
        return { partition, offset: String(offset), metadata: null }
      })
      await context.retrying(async (client) => {
        await client.topic(topic)
        await checkGroupEmpty(client, groupId)
        await resolve(client, { groupId, topic, partitions: resolved, commitsAll: true })
      })
    },
  }
}

/** Replaces the special `EARLIEST` and `LATEST` values with real offsets, and commits them. */
async function resolve(
  client: Client,
  {
    groupId,
    topic,
    partitions,
    commitsAll = false,
  }: {
    readonly groupId: string
    readonly topic: string
    readonly partitions: readonly FetchOffsetsPartition[]
    readonly commitsAll?: boolean
  },
): Promise<void> {
  const ends = new Map<number, readonly { readonly partition: number; readonly offset: number }[]>()
  const changed: { topic: string; partition: number; offset: number }[] = []
  for (const one of partitions) {
    const { partition } = one
    let offset = Number(one.offset)
    if (offset === EARLIEST || offset === LATEST) {
      const found = ends.get(offset) ?? (await offsetsAt(client, topic, offset))
      ends.set(offset, found)
      offset = found.find((end) => end.partition === partition)?.offset ?? -1
      one.offset = String(offset)
    } else if (!commitsAll) continue
    changed.push({ topic, partition, offset })
  }
  if (changed.length > 0 && !commitsAll) await checkGroupEmpty(client, groupId)
  if (changed.length > 0) await client.admin.groups.commit(groupId, changed)
}

async function offsetsAt(client: Client, topic: string, timestamp: number) {
  const { partitions } = await client.topic(topic)
  const wanted = partitions.map(({ partition }) => ({ topic, partition, timestamp }))
  const found = await listOffsets(client.cluster, wanted, { timeoutMs: LOOKUP_MS, isCommittedOnly: false })
  return partitions.map(({ partition }) => ({
    partition,
    offset: found.get(partitionKey({ topic, partition }))!.offset,
  }))
}

/** Rejects a group with members, because they would overwrite the new offsets with their own. */
async function checkGroupEmpty(client: Client, groupId: string): Promise<void> {
  const { state } = await describeGroup(client, groupId)
  checkArgument(
    state === 'Empty' || state === 'Dead',
    `The consumer group must have no running instances, current state: ${state}`,
  )
}

function checkGroupAndTopic(groupId: string, topic: string): void {
  checkArgument(Boolean(groupId), `Invalid groupId ${groupId}`)
  checkArgument(typeof topic === 'string' && topic !== '', `Invalid topic ${topic}`)
}

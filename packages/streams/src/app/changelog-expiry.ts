/**
 * Expires the changelogs of window and session stores by event time. A broker compares timestamps with its own clock, so
 * its retention would delete the open windows of old data, and those of an application that has been idle or stopped.
 */

import { type Client, isRetriableError, succeeded, type TopicPartition } from '@ottla/client'
import { noteSituation } from '@ottla/platform'
import type { Task } from '../runtime/task.ts'
import { LEAD_KEY } from '../runtime/time-header.ts'
import { toRowKey } from '../state/rows/rows.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { Instance } from './instance.ts'
import type { TaskPlan } from './topic-plan.ts'

/** A changelog partition whose windows or sessions before the time `at` are no longer needed. */
type ExpiredRange = TopicPartition & { readonly at: number; readonly builder: StoreBuilder }

function listExpiring({ planner }: Instance, { subtopology }: TaskPlan) {
  return planner.changelogsOf(subtopology).flatMap(({ store, topic, isSource, builder, spec }) => {
    const keptMs = isSource ? undefined : planner.purgedAfterMs(spec)
    return keptMs === undefined ? [] : { store, topic, builder, keptMs }
  })
}

/**
 * Turns off the retention that an earlier release, Kafka Streams or the group coordinator has given a task's changelogs.
 * A longer retention is the operator's choice, and stays.
 */
export async function disableRetention(instance: Instance, plan: TaskPlan): Promise<void> {
  const { configs } = instance.client.admin
  for (const { topic, keptMs } of listExpiring(instance, plan)) {
    const [resource, name] = [{ type: 'topic', name: topic } as const, 'retention.ms']
    try {
      const [described] = succeeded(await configs.describe([resource], { names: [name] }))
      const retentionMs = Number(described?.settings[0]?.value)
      if (retentionMs < 0 || retentionMs > keptMs) continue
      succeeded(await configs.alter([{ resource, changes: [{ name, operation: 'set', value: '-1' }] }]))
    } catch (error) {
      if (isRetriableError(error)) throw error
      instance.logger.warn(
        { topic, error },
        'could not ensure retention.ms=-1 on a changelog, without which the brokers can delete open windows; allow DescribeConfigs and AlterConfigs',
      )
    }
  }
}

/** Returns the expired part of each changelog of a task that has just committed. */
export function findExpired(
  instance: Instance,
  plan: TaskPlan,
  { stores, time, processorMetadata }: Task,
): ExpiredRange[] {
  return listExpiring(instance, plan).flatMap(({ store, topic, builder, keptMs }) => {
    const { latestTime = time.limit } = stores.get(store) as { readonly latestTime?: number }
    const at = Math.floor(Math.min(latestTime, time.limit) - keptMs - (processorMetadata.get(LEAD_KEY) ?? 0))
    noteSituation(
      'open-state-is-older-than-retention',
      latestTime >= 0 && latestTime + keptMs < instance.client.clock.now(),
    )
    return at > 0 ? { topic, partition: plan.partition, at, builder } : []
  })
}

export async function purgeExpired(client: Client, ranges: readonly ExpiredRange[]): Promise<void> {
  const found = await client.admin.partitions.offsets(ranges.map(({ builder, ...place }) => place))
  const ends = []
  for (const [index, { topic, partition, offset }] of succeeded(found).entries()) {
    // The offset is -1 if no record is that new, and deleting up to -1 would also delete those written since.
    if (offset > 0) ends.push({ topic, partition, offset: await findFirstOpen(client, ranges[index]!, offset) })
  }
  succeeded(await client.admin.topics.deleteRecords(ends))
}

/** An old record can update a session that ends much later, and a processor can write any window. Only the keys show that. */
async function findFirstOpen(
  client: Client,
  { topic, partition, at, builder }: ExpiredRange,
  until: number,
): Promise<number> {
  if (builder.logsWindowTime || builder.timeOfKey === undefined) return until
  for await (const { key, offset } of client.read({ topic, partition, from: 'earliest', until }))
    if (key !== null && builder.timeOfKey(toRowKey(key)) >= at) return offset
  return until
}

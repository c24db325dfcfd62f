/**
 * Expires the changelogs of window and session stores by event time. A broker compares timestamps with its own clock, so
 * its retention would delete the open windows of old data, and those of an application that has been idle or stopped.
 */
import { isRetriableError, succeeded, type TopicPartition } from '@ottla/client'
import { noteSituation } from '@ottla/platform'
import type { Task } from '../runtime/task.ts'
import type { Instance } from './instance.ts'
import type { TaskPlan } from './topic-plan.ts'

/** The records of a partition before the first one with the timestamp `at` are no longer needed. */
type ExpiredRange = TopicPartition & { readonly at: number }

function listExpiring({ planner }: Instance, { subtopology }: TaskPlan) {
  return planner.changelogsOf(subtopology).flatMap(({ store, topic, isSource, spec }) => {
    const keptMs = isSource ? undefined : planner.purgedAfterMs(spec)
    return keptMs === undefined ? [] : { store, topic, keptMs }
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
export function findExpired(instance: Instance, plan: TaskPlan, { stores, time }: Task): ExpiredRange[] {
  return listExpiring(instance, plan).flatMap(({ store, topic, keptMs }) => {
    const { latestTime = time.limit } = stores.get(store) as { readonly latestTime?: number }
    const at = Math.floor(Math.min(latestTime, time.limit) - keptMs)
    noteSituation(
      'open-state-is-older-than-retention',
      latestTime >= 0 && latestTime + keptMs < instance.client.clock.now(),
    )
    return at > 0 ? { topic, partition: plan.partition, at } : []
  })
}

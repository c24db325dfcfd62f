import { logBounds } from '../log-bounds.ts'
import type { RunningInstance } from '../running-instance.ts'
import type { Changelog } from '../tasks/changelog.ts'
import type { LocalTask } from '../tasks/local-task.ts'

/** How far one partition of a store is behind its changelog. */
export interface StoreLag {
  /** The name of the store. */
  readonly store: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The next offset of the changelog to apply. */
  readonly offset: number
  /** The end offset of the changelog. */
  readonly endOffset: number
  /** The number of changelog offsets not yet applied. It is 0 for a running task, which writes the changelog. */
  readonly lag: number
}

export async function storeLags({ instance, pool }: RunningInstance): Promise<StoreLag[]> {
  const { tasks } = pool
  const partitions = tasks.flatMap(({ assigned }) => assigned.plan.changelogs)
  const endOf = await logBounds(instance, partitions, { bound: 'end' })
  return tasks.flatMap((task) => task.changelogs.map((changelog) => storeLag(task, changelog, endOf(changelog.plan))))
}

export function storeLag({ role }: LocalTask, changelog: Changelog, endOffset = changelog.endOffset): StoreLag {
  const { store, partition } = changelog.plan
  const offset = role === 'active' ? endOffset : changelog.offset
  return { store, partition, offset, endOffset, lag: Math.max(0, endOffset - offset) }
}

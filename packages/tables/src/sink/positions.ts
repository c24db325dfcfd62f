/** The rules for the positions in a table's progress. */

import type { Position } from '@ottla/client'
import { isSameLog } from '@ottla/client/parts'
import type { TopicPartition } from '@ottla/connect'
import { assert } from '@ottla/platform'
import type { Progress, TopicProgress } from '../format/progress.ts'
import type { Checked, OnGap } from './position-checks.ts'
import type { Cursor, SourceTopic } from './source-topics.ts'

const GAPS_MAX = 10

function entryOf(progress: Progress, topic: string): TopicProgress | undefined {
  return progress.topics.find((entry) => entry.topic === topic)
}

export function offsetOf(progress: Progress, { topic, partition }: TopicPartition): number | undefined {
  return entryOf(progress, topic)?.offsets[partition]
}

export function haveSamePositions(one: Progress, other: Progress, partitions: readonly TopicPartition[]): boolean {
  return partitions.every(
    (each) =>
      entryOf(one, each.topic)?.topicId === entryOf(other, each.topic)?.topicId &&
      entryOf(one, each.topic)?.clusterId === entryOf(other, each.topic)?.clusterId &&
      offsetOf(one, each) === offsetOf(other, each),
  )
}

export function withOffsets(progress: Progress, moved: readonly Cursor[]): Progress {
  for (const { topic } of moved) assert(entryOf(progress, topic), 'rows would be committed without their position')
  const topics = progress.topics.map((entry) => {
    const offsets = { ...entry.offsets }
    const epochs = { ...entry.epochs }
    for (const { topic, partition, offset, epoch } of moved) {
      if (topic !== entry.topic) continue
      offsets[partition] = offset
      epochs[partition] = [offset, epoch]
    }
    return { ...entry, offsets, epochs }
  })
  return { ...progress, topics }
}

export function withGaps(progress: Progress, messages: readonly string[], timestampMs: number): Progress {
  if (messages.length === 0) return progress
  return {
    ...progress,
    gaps: [...(progress.gaps ?? []), ...messages.map((message) => ({ timestampMs, message }))].slice(-GAPS_MAX),
  }
}

/** Returns the stored positions that need a verdict: a task's own, and all of a topic whose log has changed. */
export function listPositions(
  stored: Progress,
  { topics, own, followsGroup }: Sources,
  storedMs: number | undefined,
): Position[] {
  return topics.flatMap((source) => {
    const known = entryOf(stored, source.topic)
    if (known === undefined) return []
    const { topic, clusterId, topicId, restoreEpoch, offsets } = known
    const isOtherLog = !isSameLog(known, source)
    return [...source.startOffsets.keys()].flatMap((partition) => {
      const isOwn = own.some((one) => one.topic === topic && one.partition === partition)
      const offset = offsets[partition] ?? (followsGroup && !isOtherLog ? undefined : 0)
      if (offset === undefined || !(isOwn || isOtherLog)) return []
      const [epochOffset, epoch] = known.epochs?.[partition] ?? []
      const leaderEpoch = epochOffset === offset ? epoch : undefined
      return { topic, partition, offset, clusterId, topicId, restoreEpoch, storedMs, leaderEpoch }
    })
  })
}

export interface Sources {
  readonly topics: readonly SourceTopic[]
  /** The partitions whose positions must be in the log. */
  readonly own: readonly TopicPartition[]
  readonly followsGroup: boolean
  readonly onGap: OnGap
}

/** Returns the progress from which the topics can be read. */
export function reconcile(stored: Progress, sources: Sources, checked: readonly Checked[]): Progress {
  const { topics, own, followsGroup, onGap } = sources
  const entries = new Map(stored.topics.map((entry) => [entry.topic, entry]))
  for (const source of topics) {
    const { topic, topicId, clusterId, restoreEpoch, startOffsets } = source
    const known = entries.get(topic)
    const found = checked.filter(({ next }) => next.topic === topic)
    const isNew =
      known === undefined
        ? !followsGroup
        : onGap !== 'keep-offsets' && !isSameLog(known, source) && found.some((one) => one.isReplaced)
    const offsets: Record<number, number> = { ...(isNew ? startOffsets : known?.offsets) }
    const isOtherLog = known !== undefined && !isSameLog(known, source)
    // Another task may have moved the table to this log, and its own positions further.
    for (const { next } of found) {
      const isOwn = own.some((one) => one.topic === topic && one.partition === next.partition)
      if ((isOwn || isOtherLog) && (next.partition in offsets || !followsGroup)) offsets[next.partition] = next.offset
    }
    entries.set(topic, {
      ...(!isNew && known),
      topic,
      topicId,
      clusterId,
      offsets,
      ...(isOtherLog && { epochs: {} }),
      ...(restoreEpoch !== undefined && { restoreEpoch }),
    })
  }
  return { ...stored, topics: [...entries.values()] }
}

/** Adds the times at which partitions last had no unread records. */
export function withCaughtUp(
  progress: Progress,
  times: readonly (TopicPartition & { readonly timeMs: number })[],
): Progress {
  const topics = progress.topics.map((entry) => {
    const own = times.filter(({ topic }) => topic === entry.topic).map(({ partition, timeMs }) => [partition, timeMs])
    return own.length === 0 ? entry : { ...entry, caughtUpMs: { ...entry.caughtUpMs, ...Object.fromEntries(own) } }
  })
  return { ...progress, topics }
}

export function caughtUpMsOf(progress: Progress, { topic, partition }: TopicPartition): number | undefined {
  return entryOf(progress, topic)?.caughtUpMs?.[partition]
}

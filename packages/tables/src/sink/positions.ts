/** The rules for the positions in a table's progress. */
import type { PartitionOffset, TopicPartition } from '@ottla/connect'
import { isSameLog } from '@ottla/connect/parts'
import { assert } from '@ottla/platform'
import { PermanentError } from '../format/permanent-error.ts'
import type { Progress, TopicProgress } from '../format/progress.ts'
import type { Moves } from './moves.ts'
import type { SinkSettings } from './settings.ts'
import type { SourceTopic } from './source-topics.ts'

const GAPS_MAX = 10

type OnGap = SinkSettings['tables.on.gap']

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

export function withOffsets(progress: Progress, moved: readonly PartitionOffset[]): Progress {
  for (const { topic } of moved) assert(entryOf(progress, topic), 'rows would be committed without their position')
  const topics = progress.topics.map((entry) => {
    const offsets = { ...entry.offsets }
    for (const { topic, partition, offset } of moved) if (topic === entry.topic) offsets[partition] = offset
    return { ...entry, offsets }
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

/** Returns the nearest offset in the log with a description of the gap, or undefined if the position is in the log. */
export function findGap({ startOffsets, endOffsets }: SourceTopic, { topic, partition, offset }: PartitionOffset) {
  const [start, end] = [startOffsets[partition], endOffsets[partition]]
  assert(start !== undefined && end !== undefined, 'the bounds of an assigned partition are unknown')
  if (offset < start)
    return {
      offset: start,
      message: `offsets ${offset} to ${start - 1} of ${topic}-${partition} were deleted before they were read`,
    }
  if (offset > end)
    return {
      offset: end,
      message: `${topic}-${partition} was truncated to offset ${end} after it was read up to offset ${offset}`,
    }
  return undefined
}

export function gapError(subject: string, messages: readonly string[], mayBeCopy = false): PermanentError {
  const remedy = mayBeCopy
    ? 'If a link still copies the topic, promote it and restart the task. For another copy with the same offsets, set tables.on.gap=keep-offsets. If it has only new records, set tables.on.gap=continue. Otherwise'
    : 'Set tables.on.gap=continue to accept it, or'
  return new PermanentError(`${subject} has a gap: ${messages.join('; ')}. ${remedy} write to a new table`)
}

interface Sources {
  readonly topics: readonly SourceTopic[]
  /** The partitions whose positions must be in the log. */
  readonly checked: readonly TopicPartition[]
  readonly followsGroup: boolean
  readonly onGap: OnGap
  readonly moves: Moves
}

interface Reconciled {
  readonly progress: Progress
  readonly gaps: string[]
  /** The records that the table has, but that a move has lost. They do not stop the table. */
  readonly losses: string[]
  /** Whether a topic is in another cluster, where reading it from its start could double the rows. */
  readonly mayBeCopy: boolean
}

/** Returns the progress from which the topics can be read, and the gaps between it and the stored one. */
export function reconcile(stored: Progress, { topics, checked, followsGroup, onGap, moves }: Sources): Reconciled {
  const entries = new Map(stored.topics.map((entry) => [entry.topic, entry]))
  const gaps: string[] = []
  const losses: string[] = []
  let mayBeCopy = false
  for (const source of topics) {
    const { topic, topicId, clusterId, restoreEpoch, startOffsets } = source
    const known = entries.get(topic)
    const isOtherLog = known !== undefined && !isSameLog(known, source)
    const moved = isOtherLog ? moves.get(topic) : undefined
    const isReplaced = isOtherLog && moved === undefined
    mayBeCopy ||= isReplaced && known.clusterId !== clusterId
    for (const [partition, offset] of Object.entries(known?.offsets ?? {})) {
      const end = moved === undefined ? offset : (moved[Number(partition)] ?? 0)
      if (end < offset)
        losses.push(
          `${topic}-${partition} lost offsets ${end} to ${offset - 1} when it moved, and the table keeps their rows`,
        )
    }
    if (isReplaced)
      gaps.push(
        `the topic ${topic} was re-created: it had the ID ${known.topicId} in cluster ${known.clusterId}, and has ${topicId} in ${clusterId}`,
      )
    const isNew = known === undefined ? !followsGroup : isReplaced && onGap !== 'keep-offsets'
    const offsets: Record<number, number> = { ...(isNew ? startOffsets : (moved ?? known?.offsets)) }
    for (const { partition } of checked.filter((each) => each.topic === topic)) {
      const offset = offsets[partition] ?? (followsGroup ? undefined : 0)
      if (offset === undefined) continue
      const gap = findGap(source, { topic, partition, offset })
      if (gap !== undefined) gaps.push(gap.message)
      offsets[partition] = gap?.offset ?? offset
    }
    entries.set(topic, {
      ...(!isNew && known),
      topic,
      topicId,
      clusterId,
      offsets,
      ...(restoreEpoch !== undefined && { restoreEpoch }),
    })
  }
  return { progress: { ...stored, topics: [...entries.values()] }, gaps, losses, mayBeCopy }
}

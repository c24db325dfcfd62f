import type { PartitionFeeds } from '@ottla/client/parts'
import { assert } from '@ottla/platform'
import { WATERMARK_KEY } from '../../runtime/event-time.ts'
import { Shortcut } from '../../runtime/shortcut.ts'
import type { Task } from '../../runtime/task.ts'
import type { InputOffset } from '../group/task-group.ts'
import type { TaskPlan } from '../topic-plan.ts'
import { AheadCursor } from './ahead-cursor.ts'
import { CallingPartition } from './calling-partition.ts'
import { FeedCursor } from './feed-cursor.ts'
import { InputPartition } from './input-partition.ts'
import {
  decodeOffsetMetadata,
  encodeOffsetMetadata,
  mergeOffsetMetadata,
  type OffsetMetadata,
} from './offset-metadata.ts'
import type { TaskStart } from './task-start.ts'

export interface TaskInputParts {
  readonly plan: TaskPlan
  readonly start: TaskStart
  readonly feeds: PartitionFeeds
}

/** Sets a task's times and processor metadata to those of its last commit. Returns the metadata of each input. */
export function resumeTask(task: Task, plan: TaskPlan, start: TaskStart): OffsetMetadata[] {
  const saved = plan.inputs.map((input) => decodeOffsetMetadata(start.committedOf(input)?.metadata ?? ''))
  const { partitionTime, processorMetadata } = mergeOffsetMetadata(saved)
  task.time.resume(partitionTime, processorMetadata.get(WATERMARK_KEY))
  task.processorMetadata.clear()
  for (const [name, value] of processorMetadata) task.processorMetadata.set(name, value)
  return saved
}

/** The input partitions of a running task, with their offsets. An `InputMerge` passes their records to the task. */
export class TaskInput {
  readonly partitions: readonly InputPartition[]
  processedCount = 0
  /** The number of records processed while another input was empty. */
  enforcedCount = 0
  readonly task: Task

  /** Starts the task with the stream time and processor metadata that its last owner committed. */
  constructor(task: Task, { plan, start, feeds }: TaskInputParts) {
    this.task = task
    const saved = resumeTask(task, plan, start)
    task.start()
    this.partitions = plan.inputs.map((input, index) => {
      const { offset, leaderEpoch } = start.committedOf(input) ?? {}
      const [feed, end] = [feeds.open(input, offset, leaderEpoch), start.inputEndOf(input)]
      const source = task.sourceFor(input.topic)
      const partition = task.calls?.hasCalls(source.step)
        ? new CallingPartition(input, new AheadCursor(feed, end), task)
        : new InputPartition(input, new FeedCursor(feed, end), source)
      partition.shortcut = Shortcut.create(task, partition.source)
      partition.committedOffset = offset
      partition.partitionTime = saved[index]!.partitionTime
      partition.source.partitionTime = partition.partitionTime
      return partition
    })
  }

  /** True if the task has processed a record, or has none to process. */
  get hasBegun(): boolean {
    return this.processedCount > 0 || this.partitions.every(({ lag }) => lag === 0)
  }

  /** True if a partition's next record has the results of its calls. */
  get hasCallResults(): boolean {
    return this.partitions.some(({ cursor }) => cursor instanceof AheadCursor && cursor.first?.ahead.pendingCount === 0)
  }

  get hasUncommitted(): boolean {
    return (
      this.task.time.hasUncommitted ||
      this.partitions.some(({ cursor, committedOffset }) => (cursor.offset ?? committedOffset) !== committedOffset)
    )
  }

  offsets(): InputOffset[] {
    const { processorMetadata } = this.task
    return this.partitions.flatMap(({ topic, partition, cursor, partitionTime, pendingOffset }) => {
      assert(pendingOffset === undefined, 'a commit would cover a record that is still being processed')
      const { offset, leaderEpoch, topicId: fetchedTopicId } = cursor
      if (offset === undefined) return []
      return [
        {
          topic,
          partition,
          offset,
          leaderEpoch,
          fetchedTopicId,
          metadata: encodeOffsetMetadata({ partitionTime, processorMetadata }),
        },
      ]
    })
  }

  markCommitted(offsets: readonly InputOffset[]): void {
    this.task.time.hasUncommitted = false
    for (const { placement } of this.partitions) placement?.restartSample()
    for (const { topic, offset } of offsets)
      this.partitions.find((one) => one.topic === topic)!.committedOffset = offset
  }

  close(): void {
    for (const { cursor } of this.partitions) cursor.feed.close()
  }
}

import type { PartitionFeeds } from '@ottla/client/parts'
import type { Task } from '../../runtime/task.ts'
import type { InputOffset } from '../group/task-group.ts'
import type { TaskPlan } from '../topic-plan.ts'
import { FeedCursor } from './feed-cursor.ts'
import { InputPartition } from './input-partition.ts'
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts'
import type { TaskStart } from './task-start.ts'

export interface TaskInputParts {
  readonly plan: TaskPlan
  readonly start: TaskStart
  readonly feeds: PartitionFeeds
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
    const saved = plan.inputs.map((input) => decodeOffsetMetadata(start.committedOf(input)?.metadata ?? ''))
    task.streamTime = Math.max(-1, ...saved.map(({ partitionTime }) => partitionTime))
    task.processorMetadata.clear()
    for (const [name, value] of saved.flatMap(({ processorMetadata }) => [...processorMetadata])) {
      task.processorMetadata.set(name, Math.max(value, task.processorMetadata.get(name) ?? value))
    }
    task.start()
    this.partitions = plan.inputs.map((input, index) => {
      const offset = start.committedOf(input)?.offset
      const cursor = new FeedCursor(feeds.open(input, offset), start.inputEndOf(input))
      const partition = new InputPartition(input, cursor, task.sourceFor(input.topic))
      partition.committedOffset = offset
      partition.partitionTime = saved[index]!.partitionTime
      partition.source.partitionTime = partition.partitionTime
      return partition
    })
  }

  get hasUncommitted(): boolean {
    return this.partitions.some(({ cursor, committedOffset }) => (cursor.offset ?? committedOffset) !== committedOffset)
  }

  offsets(): InputOffset[] {
    const { processorMetadata } = this.task
    return this.partitions.flatMap(({ topic, partition, cursor: { offset }, partitionTime }) => {
      if (offset === undefined) return []
      return [
        {
          topic,
          partition,
          offset,
          leaderEpoch: -1,
          metadata: encodeOffsetMetadata({ partitionTime, processorMetadata }),
        },
      ]
    })
  }

  markCommitted(offsets: readonly InputOffset[]): void {
    for (const { topic, offset } of offsets)
      this.partitions.find((one) => one.topic === topic)!.committedOffset = offset
  }

  close(): void {
    for (const { cursor } of this.partitions) cursor.feed.close()
  }
}

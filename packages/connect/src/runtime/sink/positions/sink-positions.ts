import type { ConsumerOptions } from '@ottla/client'
import type { PartitionOffset, SinkContext, SinkTask } from '../../../define/connector.ts'
import type { TaskScope } from '../../task-scope.ts'
import type { SinkConsumer } from '../sink-consumer.ts'
import type { SinkIntake } from '../sink-intake.ts'
import type { Fetched, SinkPartition, SinkPartitions } from '../sink-partitions.ts'

/** The parts of a sink's runner. The input and the task exist only once it runs. */
export interface SinkParts {
  readonly scope: TaskScope
  readonly partitions: SinkPartitions
  readonly input: SinkConsumer
  readonly task: SinkTask
  readonly needsKeyOrder: boolean
  readonly isAwaited: boolean
}

/** What depends on who keeps a sink's positions: its consumer group, or the task itself. */
export interface SinkPositions {
  readonly intake: SinkIntake
  readonly consumerSettings: ConsumerOptions
  /** Whether the task deals with its bad records and outages, so that the worker must not split or repeat a batch unasked. */
  readonly handlesFailures: boolean
  /** Whether the task would keep only one of several records that share an offset. */
  readonly needsDistinctOffsets: boolean
  extendContext?(): Partial<SinkContext>
  /** Called for new partitions, before the task opens them. It may request seeks. */
  onOpen?(states: readonly SinkPartition[]): Promise<void>
  /** Returns the partitions whose offsets no longer continue those that the task has, with their new positions. */
  findRestarts?(): Promise<PartitionOffset[]>
  onBatch?(fetched: readonly Fetched[]): void
  /** Whether the partition's topic was deleted or replaced, so that its offset must not be committed. */
  isGone?(state: SinkPartition): boolean
  /** Runs a commit of flushed offsets. */
  aroundCommit?(flushed: readonly SinkPartition[], commit: () => Promise<void>): Promise<void>
}

import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import type { Logger } from '../types/config.ts'
import { PausedPartitions, type TopicsToPause } from './paused-partitions.ts'
import { Seeks } from './seeks.ts'

interface ControlledRun {
  applySeek(partition: TopicPartition): void
  applyPauses(): void
}

/**
 * Holds the seeks and pauses that apply to one call of `consumer.run`. It exists from the moment `run` is called,
 * before there is a connection, because KafkaJS accepts `seek` and `pause` right after a `run` call that is not
 * awaited.
 */
export class RunControls<Run extends ControlledRun = ControlledRun> {
  readonly seeks = new Seeks()
  readonly paused = new PausedPartitions()
  /** The active `ConsumerRun`; `undefined` until the consumer has connected. */
  run: Run | undefined
  /** Resolves when the consumer has joined its group, or has failed or stopped before that. */
  started: Promise<void> = Promise.resolve()
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  /** Records a seek and applies it if possible. `offset` may be `EARLIEST` or `LATEST`. */
  seek(partition: TopicPartition, offset: number): void {
    this.seeks.set(partition, offset)
    this.run?.applySeek(partition)
  }

  pause(topicPartitions: readonly TopicsToPause[]): void {
    this.#logger.info(`Pausing fetching from ${topicPartitions.length} topics`, { topicPartitions })
    this.paused.pause(topicPartitions)
    this.run?.applyPauses()
  }

  resume(topicPartitions: readonly TopicsToPause[]): void {
    this.#logger.info(`Resuming fetching from ${topicPartitions.length} topics`, { topicPartitions })
    this.paused.resume(topicPartitions)
    this.run?.applyPauses()
  }
}

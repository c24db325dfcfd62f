/** Reports what the brokers have removed before a task could read it. The task cannot repair these losses. */
import type { Instance } from '../instance.ts'
import { findTombstoneRetention, mayHaveMissedTombstones } from '../missed-tombstones.ts'
import type { InputPartition } from './input-partition.ts'
import type { TaskInput } from './task-input.ts'

/** The processor metadata entry with the wall-clock time at which a task began with a backlog. */
const BEGAN_KEY = 'began:'
/** A shorter lag causes no request. */
const LAG_MS_MIN = 60_000
const KEEPS_OLD_ROWS =
  "tables and other stores keep the old topic's data: to remove it, reset the application or rebuild the SQL query"

/** Reports a task that has run before, but lacks committed offsets. */
export function checkOffsets({ logger, settings, planner }: Instance, input: TaskInput, hasState: boolean): void {
  const uncommitted = input.partitions.filter(({ committedOffset }) => committedOffset === undefined)
  if (uncommitted.length < input.partitions.length) {
    // A task commits all of its inputs together, and a topic's offsets are deleted with it. A pattern finds new topics.
    for (const { topic } of uncommitted)
      if (hasState && !(planner.sources.nodeOf(topic)?.topics instanceof RegExp))
        logger.warn(
          { applicationId: settings.applicationId, taskId: input.task.id, topic },
          `an input of a task with state has no committed offset; if its topic was created again, ${KEEPS_OLD_ROWS}`,
        )
    return
  }
  // With this setting, offsets are committed before the first start.
  const hadOffsets =
    settings.addedPartitionsFromStart &&
    input.partitions.some(({ topic }) => planner.sources.resetOf(topic).kind === 'latest')
  if (!hasState && !hadOffsets) return
  logger.warn(
    { applicationId: settings.applicationId, taskId: input.task.id },
    'a task has run before, but has no committed offsets; if they have expired, it now skips input or counts it again: reset the application, or rebuild the SQL query',
  )
}

/** Reports the deletes that a task may have missed: those of a compacted input once, and that of a whole topic. */
export class TombstoneCheck {
  readonly #instance: Instance
  readonly #input: TaskInput
  /** For each input that is not reported yet, an end offset that it had at `sinceMs`, and the time of its next check. */
  readonly #marks = new Map<InputPartition, { readonly endOffset: number; readonly sinceMs: number; dueMs: number }>()
  readonly #topicIds = new Map<InputPartition, string | undefined>()

  constructor(instance: Instance, input: TaskInput) {
    this.#instance = instance
    this.#input = input
    for (const one of input.partitions) if (!instance.planner.sources.isRepartition(one.topic)) this.#mark(one)
    if (input.task.stores.size > 0)
      for (const one of this.#marks.keys()) this.#topicIds.set(one, instance.client.metadata.topic(one.topic)?.id)
  }

  checkTopicIds(): void {
    const { client, logger, settings } = this.#instance
    for (const [one, knownId] of this.#topicIds) {
      if (!one.cursor.feed.wasReset) continue
      const topicId = client.metadata.topic(one.topic)?.id ?? knownId
      this.#topicIds.set(one, topicId)
      if (knownId !== undefined && topicId !== knownId)
        logger.warn(
          { applicationId: settings.applicationId, taskId: this.#input.task.id, topic: one.topic },
          `an input topic was created again, but ${KEEPS_OLD_ROWS}`,
        )
    }
  }

  afterStop(stoppedMs: number | undefined): void {
    // A task has not read the rows that were deleted before it began, however old its records are.
    const { processorMetadata, streamTime } = this.#input.task
    if (streamTime < 0) processorMetadata.set(BEGAN_KEY, Math.floor(this.#instance.client.clock.now()))
    // Without local state, only the task's last record shows when it stopped.
    for (const one of this.#marks.keys())
      void this.#check(one, Math.max(stoppedMs ?? one.partitionTime, processorMetadata.get(BEGAN_KEY) ?? -1))
  }

  /** Measures how long records wait. Their timestamps do not show that, because they may be old when they are written. */
  checkLag(): void {
    const { client } = this.#instance
    for (const [one, mark] of this.#marks) {
      if ((one.cursor.offset ?? Infinity) >= Math.min(mark.endOffset, one.cursor.endOffset)) this.#mark(one)
      else if (client.clock.now() > mark.dueMs) {
        mark.dueMs = Infinity
        void this.#check(one, mark.sinceMs, (retentionMs) => {
          // A check after the retention reads the backlog, so the next one waits as long again.
          const nowMs = client.clock.now()
          const expiryMs = mark.sinceMs + retentionMs
          mark.dueMs = nowMs > expiryMs ? nowMs + Math.max(retentionMs, LAG_MS_MIN) : expiryMs
        })
      }
    }
  }

  #mark(input: InputPartition): void {
    const sinceMs = this.#instance.client.clock.now()
    this.#marks.set(input, { endOffset: input.cursor.endOffset, sinceMs, dueMs: sinceMs + LAG_MS_MIN })
  }

  /** It never rejects. */
  async #check(input: InputPartition, sinceMs: number, scheduleNext?: (retentionMs: number) => void): Promise<void> {
    const { client, logger, settings } = this.#instance
    const { topic, partition, cursor } = input
    const range = { applicationId: settings.applicationId, topic, partition, offset: cursor.offset ?? 0, sinceMs }
    try {
      if (!(await mayHaveMissedTombstones(client, range, sinceMs)))
        scheduleNext?.(await findTombstoneRetention(client, topic))
      else if (this.#marks.delete(input))
        logger.warn(
          range,
          'records of an input were not read within its delete.retention.ms, so a table may keep deleted rows: raise that setting, and reset the application or rebuild the SQL query',
        )
    } catch (error) {
      scheduleNext?.(0)
      if (!client.cluster.isClosed) logger.warn({ ...range, error }, 'could not check for missed tombstones')
    }
  }
}

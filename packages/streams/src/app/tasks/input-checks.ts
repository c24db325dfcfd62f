/** Reports what the brokers have removed while a task was not running. The task cannot repair either loss. */
import type { Instance } from '../instance.ts'
import { mayHaveMissedTombstones } from '../missed-tombstones.ts'
import type { TaskInput } from './task-input.ts'

/** The processor metadata entry with the wall-clock time at which a task began with a backlog. */
const BEGAN_KEY = 'began:'

/** Reports a task that has run before, but has no committed offsets. */
export function checkOffsets({ logger, settings, planner }: Instance, input: TaskInput, hasState: boolean): void {
  if (input.partitions.some(({ committedOffset }) => committedOffset !== undefined)) return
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

/** Reports compacted inputs whose deletes the task may have missed. It never rejects. */
export async function checkTombstones(
  { client, logger, settings: { applicationId }, planner }: Instance,
  input: TaskInput,
  stoppedMs: number | undefined,
): Promise<void> {
  // A task has not read the rows that were deleted before it began, however old its records are.
  const { processorMetadata, streamTime } = input.task
  if (streamTime < 0) processorMetadata.set(BEGAN_KEY, Math.floor(client.clock.now()))
  // The task moves on during the check. Without local state, only its last record shows when it stopped.
  const ranges = input.partitions
    .filter(({ topic }) => !planner.sources.isRepartition(topic))
    .map(({ topic, partition, cursor: { offset = 0 }, partitionTime }) => ({
      topic,
      partition,
      offset,
      sinceMs: Math.max(stoppedMs ?? partitionTime, processorMetadata.get(BEGAN_KEY) ?? -1),
    }))
  for (const range of ranges) {
    try {
      if (!(await mayHaveMissedTombstones(client, range, range.sinceMs))) continue
      logger.warn(
        { applicationId, ...range },
        'an input was not read for longer than its delete.retention.ms, so a table may keep deleted rows: reset the application, or rebuild the SQL query',
      )
    } catch (error) {
      if (!client.cluster.isClosed)
        logger.warn({ applicationId, ...range, error }, 'could not check for missed tombstones')
    }
  }
}

import type { Client } from '@ottla/client'
import {
  logDirRollbacks,
  type PlannedPartition,
  partitionName,
  plannedLogDirs,
  sortPartitions,
} from '@ottla/operations'
import { explain, InputError } from '../errors/report.ts'
import { moveFolders } from './start-moves.ts'
import { clearThrottles } from './verify-moves.ts'

export interface CancelOptions {
  readonly preserveThrottles?: boolean
  /** How long to retry moving replicas back to their log directories, in milliseconds. */
  readonly timeout: number
  /**
   * The line ending of the last output line if no replica changes its log directory. kafka-reassign-partitions prints
   * no newline in that case.
   */
  readonly lineEnd: '' | '\n'
}

/**
 * Cancels the reassignments of a plan, or all reassignments. Partitions keep their previous replicas, and partial
 * copies are deleted.
 */
export async function cancelMoves(
  client: Client,
  plan: readonly PlannedPartition[] | undefined,
  { preserveThrottles = false, timeout, lineEnd }: CancelOptions,
): Promise<void> {
  const wanted = plan && new Set(plan.map(partitionName))
  const inFlight = sortPartitions(await client.admin.partitions.moves()).filter(
    (move) => wanted?.has(partitionName(move)) ?? true,
  )
  const ended = await client.admin.partitions.move(
    inFlight.map(({ topic, partition }) => ({ topic, partition, replicas: undefined })),
  )
  // A reassignment that has completed in the meantime is not an error.
  const rejected = ended.filter(({ error }) => error !== undefined && error.errorName !== 'NO_REASSIGNMENT_IN_PROGRESS')
  if (rejected.length > 0) {
    const lines = rejected.map((one) => `${partitionName(one)}: ${explain(one.error).text}`)
    throw new InputError(`moves that cannot be cancelled:\n${lines.join('\n')}`)
  }
  const names = ended.filter(({ error }) => error === undefined).map(partitionName)
  process.stdout.write(
    names.length === 0
      ? 'None of the specified partition reassignments are active.\n'
      : `Successfully cancelled partition reassignment${names.length === 1 ? '' : 's'} for: ${names.join(',')}\n`,
  )
  const back = await logDirRollbacks(client, plannedLogDirs(plan ?? []))
  if (back.length > 0) await moveFolders(client, back, timeout)
  else process.stdout.write(`None of the specified partition moves are active.${lineEnd}`)
  if (!preserveThrottles)
    await clearThrottles(
      client,
      plan?.map(({ topic }) => topic),
    )
}

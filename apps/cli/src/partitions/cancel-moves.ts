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
  /** For how long it is tried to keep replicas in their folders. */
  readonly timeout: number
  /** What ends the last line where no folder changes: kafka-reassign-partitions has nothing there. */
  readonly lineEnd: '' | '\n'
}

/** Ends moves of a plan, or all: partitions keep the replicas that they had, and the copies that were begun are deleted. */
export async function cancelMoves(
  client: Client,
  plan: readonly PlannedPartition[] | undefined,
  { preserveThrottles = false, timeout, lineEnd }: CancelOptions,
): Promise<void> {
  const wanted = plan && new Set(plan.map(partitionName))
  const underWay = sortPartitions(await client.admin.partitions.moves()).filter(
    (move) => wanted?.has(partitionName(move)) ?? true,
  )
  const ended = await client.admin.partitions.move(
    underWay.map(({ topic, partition }) => ({ topic, partition, replicas: undefined })),
  )
  // One that has come to its end meanwhile needs no cancelling.
  const refused = ended.filter(({ error }) => error !== undefined && error.errorName !== 'NO_REASSIGNMENT_IN_PROGRESS')
  if (refused.length > 0) {
    const lines = refused.map((one) => `${partitionName(one)}: ${explain(one.error).text}`)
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

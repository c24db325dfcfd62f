import type { Client, ReplicaPlace } from '@ottla/client'
import { explain, InputError } from '../report.ts'
import type { PlannedPartition } from './move-plan.ts'
import { inOrder, nameOf } from '@ottla/operations'
import { moveFolders, placesIn } from './start-moves.ts'
import { StoredReplicas } from '@ottla/operations'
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
  const wanted = plan && new Set(plan.map(nameOf))
  const underWay = inOrder(await client.admin.partitions.moves()).filter((move) => wanted?.has(nameOf(move)) ?? true)
  const ended = await client.admin.partitions.move(
    underWay.map(({ topic, partition }) => ({ topic, partition, replicas: undefined })),
  )
  // One that has come to its end meanwhile needs no cancelling.
  const refused = ended.filter(({ error }) => error !== undefined && error.errorName !== 'NO_REASSIGNMENT_IN_PROGRESS')
  if (refused.length > 0) {
    const lines = refused.map((one) => `${nameOf(one)}: ${explain(one.error).text}`)
    throw new InputError(`moves that cannot be cancelled:\n${lines.join('\n')}`)
  }
  const names = ended.filter(({ error }) => error === undefined).map(nameOf)
  process.stdout.write(
    names.length === 0
      ? 'None of the specified partition reassignments are active.\n'
      : `Successfully cancelled partition reassignment${names.length === 1 ? '' : 's'} for: ${names.join(',')}\n`,
  )
  const back = await waysBack(client, placesIn(plan ?? []))
  if (back.length > 0) await moveFolders(client, back, timeout)
  else process.stdout.write(`None of the specified partition moves are active.${lineEnd}`)
  if (!preserveThrottles)
    await clearThrottles(
      client,
      plan?.map(({ topic }) => topic),
    )
}

/** A replica stops moving to another folder when it is told to be where it is. */
async function waysBack(client: Client, places: readonly ReplicaPlace[]): Promise<ReplicaPlace[]> {
  const stored = await StoredReplicas.of(
    client,
    places.map(({ brokerId }) => brokerId),
    places,
  )
  return places.flatMap((place) => {
    const { directory, nextDirectory } = stored.get(place.brokerId, place) ?? {}
    return nextDirectory === place.directory && directory !== undefined ? [{ ...place, directory }] : []
  })
}

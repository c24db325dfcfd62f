import type { Client, ReplicaPlace } from '@ottla/client'
import { balance, TooFewBrokersError } from '@ottla/placement'
import { InputError } from '@ottla/record-io'
import { liveBrokerIds } from '../brokers.ts'
import { partitionName } from '../partition-order.ts'
import { currentAssignment } from './current-assignment.ts'
import type { PlannedPartition } from './plan.ts'
import { StoredReplicas } from './stored-replicas.ts'

export interface BalanceOptions {
  /** The brokers to place replicas on. Defaults to all live brokers. */
  readonly brokerIds?: readonly number[] | undefined
  readonly disableRackAware?: boolean | undefined
}

/** Returns a balanced assignment for the same partitions, in the same order. */
export async function balanceAssignment(client: Client, before: readonly PlannedPartition[], options: BalanceOptions) {
  const { brokerIds, disableRackAware = false } = options
  const brokers = (await client.admin.cluster.describe()).brokers.filter(({ id }) => brokerIds?.includes(id) ?? true)
  try {
    return balance(
      before,
      brokers.map(({ id, host, rack }) => ({ id, host, rack: disableRackAware ? null : rack })),
    )
  } catch (error) {
    if (error instanceof TooFewBrokersError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

/** Calculates how many replicas and bytes each partition of a plan would copy. */
export async function estimateMoves(client: Client, plan: readonly PlannedPartition[]) {
  const before = await currentAssignment(client, plan)
  const placeOf = new Map(before.map((one) => [partitionName(one), one.replicas]))
  const stored = await StoredReplicas.of(
    client,
    before.flatMap(({ replicas }) => replicas),
    plan,
  )
  return plan.map((one) => {
    const replicas = placeOf.get(partitionName(one))!
    const copies = one.replicas.filter((id) => !replicas.includes(id)).length
    const sizeBytes = replicas
      .map((id) => stored.get(id, one)?.sizeBytes ?? 0)
      .reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY)
    const { topic, partition, replicas: newReplicas } = one
    return { topic, partition, replicas, newReplicas, copies, bytesToCopy: copies * sizeBytes }
  })
}

/** Throws if a plan names a broker that is not live. */
export async function requireLiveBrokers({ admin }: Client, plan: readonly PlannedPartition[]): Promise<void> {
  const live = await liveBrokerIds(admin)
  for (const one of plan) {
    const unknown = one.replicas.find((id) => !live.includes(id))
    if (unknown === undefined) continue
    const known = live.sort((a, b) => a - b).join(', ')
    throw new InputError(
      `${partitionName(one)} is assigned to broker ${unknown}, which is not running; the brokers are ${known}`,
    )
  }
}

/**
 * Returns the moves that cancel log directory moves in progress. Assigning a replica to its current directory cancels
 * its move.
 */
export async function logDirRollbacks(client: Client, places: readonly ReplicaPlace[]): Promise<ReplicaPlace[]> {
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

import type { ReplicaPlace } from '@ottla/client'

/** A partition's current or planned assignment, as in the JSON files of kafka-reassign-partitions. */
export interface PlannedPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  /** The log directory of each replica, if specified. */
  readonly logDirs?: readonly string[]
}

/** The placeholder that lets the broker choose the log directory. */
export const ANY_DIRECTORY = 'any'

/** Returns the replicas that a plan assigns to a specific log directory, sorted by broker. */
export function plannedLogDirs(plan: readonly PlannedPartition[]): ReplicaPlace[] {
  const places = plan.flatMap(({ topic, partition, replicas, logDirs = [] }) =>
    logDirs.map((directory, index) => ({ topic, partition, brokerId: replicas[index]!, directory })),
  )
  const wanted = places.filter(({ directory }) => directory !== ANY_DIRECTORY)
  return wanted.sort((one, other) => one.brokerId - other.brokerId)
}

import type { ReplicaPlace } from '@ottla/client'

/** Where a partition is, or is to be: an entry of the files of kafka-reassign-partitions. */
export interface PlannedPartition {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  /** A folder for each replica, where it matters. */
  readonly logDirs?: readonly string[]
}

/** Any folder of the broker. */
export const ANY_DIRECTORY = 'any'

/** Replicas that are to be in a certain folder, by broker. */
export function plannedLogDirs(plan: readonly PlannedPartition[]): ReplicaPlace[] {
  const places = plan.flatMap(({ topic, partition, replicas, logDirs = [] }) =>
    logDirs.map((directory, index) => ({ topic, partition, brokerId: replicas[index]!, directory })),
  )
  const wanted = places.filter(({ directory }) => directory !== ANY_DIRECTORY)
  return wanted.sort((one, other) => one.brokerId - other.brokerId)
}

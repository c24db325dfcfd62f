import { type Uuid, ZERO_UUID } from '@ottla/protocol'
import type { PartitionImage } from './image.ts'

/** Reserved log directory ids (KIP-858). */
export const UNASSIGNED_DIRECTORY: Uuid = ZERO_UUID
export const LOST_DIRECTORY: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ'
const MIGRATING_DIRECTORY: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg'

/** Whether a broker with the given online directories can serve a replica in `directory`. */
export function isOnline(onlineDirectories: readonly Uuid[], directory: Uuid): boolean {
  if (directory === LOST_DIRECTORY) return false
  if (directory === UNASSIGNED_DIRECTORY || directory === MIGRATING_DIRECTORY) return true
  // An empty list means that the broker registered at a metadata version without directory ids, so all its replicas
  // count as online.
  return onlineDirectories.length === 0 || onlineDirectories.includes(directory)
}

/** Returns the log directory that the metadata records for a broker's replica. */
export function replicaDirectory(partition: Pick<PartitionImage, 'replicas' | 'directories'>, brokerId: number): Uuid {
  return partition.directories[partition.replicas.indexOf(brokerId)] ?? UNASSIGNED_DIRECTORY
}

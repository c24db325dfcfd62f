import { type Uuid, ZERO_UUID } from '@ottla/protocol'

/** Identifies a replica by node ID and directory ID. A node that loses its disk comes back as a different replica. */
export interface ReplicaKey {
  readonly id: number
  /** The ID of the metadata log directory, or `NO_DIRECTORY` if it is unknown, as for static voters. */
  readonly directoryId: Uuid
}

export const NO_DIRECTORY: Uuid = ZERO_UUID

/**
 * Whether `key` matches the recorded key `noted`. A recorded key without a directory ID matches any directory of that
 * node.
 */
export function isReplica(noted: ReplicaKey, key: ReplicaKey): boolean {
  return noted.id === key.id && (noted.directoryId === NO_DIRECTORY || noted.directoryId === key.directoryId)
}

export function formatReplicaKey({ id, directoryId }: ReplicaKey): string {
  return directoryId === NO_DIRECTORY ? String(id) : `${id}-${directoryId}`
}

import type { Client, Operation } from '@ottla/client'

/** Returns the user's authorized operations on the cluster. */
export async function clusterPermissions({ admin }: Client): Promise<readonly Operation[]> {
  return (await admin.cluster.describe({ includeAuthorizedOperations: true })).authorizedOperations ?? []
}

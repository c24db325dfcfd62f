import type { Admin } from '@ottla/client'

/** Returns the ids of the unfenced brokers, in the order of the cluster's response. */
export async function liveBrokerIds(admin: Admin): Promise<number[]> {
  return (await admin.cluster.describe()).brokers.map(({ id }) => id)
}

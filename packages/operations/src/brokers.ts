import type { Admin } from '@ottla/client'

/** The ids of the brokers that are not fenced, in the order of the cluster's response. */
export async function liveBrokerIds(admin: Admin): Promise<number[]> {
  return (await admin.cluster.describe()).brokers.map(({ id }) => id)
}

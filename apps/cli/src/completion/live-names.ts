import type { Client } from '@ottla/client'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'

export type LiveKind = 'topics' | 'groups' | 'brokers'

const namesOf: Record<LiveKind, (client: Client) => Promise<string[]>> = {
  topics: async (client) => (await client.admin.topics.list()).map(({ name }) => name),
  groups: async (client) =>
    (await client.admin.groups.list()).map(({ groupId }) => groupId).filter((id) => !id.includes('\t')),
  brokers: async (client) =>
    [...client.metadata.brokers.values()].map(({ id, host, port }) => `${id}\t${host}:${port}`),
}

/**
 * Client options for looking up names during shell completion: short timeouts and no retries, because the user is
 * waiting at the prompt.
 */
const shortTimeouts = { connectTimeoutMs: 2_000, requestTimeoutMs: 2_000, retryTimeoutMs: 0 }

export function liveNames(kind: LiveKind, access: ClusterAccess): Promise<string[]> {
  return withClient(access, namesOf[kind], shortTimeouts)
}

import type { Acl, Client } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import type { Flow } from '../flow.ts'
import type { SourceConfig } from '../settings.ts'
import { replicatedTopics } from './replicated-topics.ts'

/**
 * Copies the literal ACLs of source topics to their remote topics. As in Kafka, it never removes ACLs and never grants
 * write access.
 */
export async function syncAcls(flow: Flow<SourceConfig>): Promise<void> {
  const { policy, logger } = flow
  const isReplicated = replicatedTopics(flow)
  const wanted = ((await topicAcls(flow.client('source'))) ?? [])
    .filter((acl) => isReplicated(acl.resourceName) && !allows(acl, 'write'))
    .map(
      (acl): Acl => ({
        ...acl,
        resourceName: policy.remoteTopic(acl.resourceName),
        operation: allows(acl, 'all') ? 'read' : acl.operation,
      }),
    )
  if (wanted.length === 0) return
  const target = flow.client('target')
  const present = await topicAcls(target)
  if (present === undefined) return logger.warn({}, 'ACLs are not copied, because the target has no authorizer')
  const known = new Set(present.map(idOf))
  const missing = new Map(wanted.filter((acl) => !known.has(idOf(acl))).map((acl) => [idOf(acl), acl]))
  for (const { acl, error } of await target.admin.acls.create([...missing.values()])) {
    if (error !== undefined) logger.warn({ ...acl, reason: error.message }, 'could not copy an ACL')
    else logger.info({ ...acl }, 'copied an ACL')
  }
}

/** Lists literal topic ACLs. Returns undefined if the cluster has no authorizer. */
async function topicAcls({ admin }: Client): Promise<Acl[] | undefined> {
  try {
    return await admin.acls.list({ resourceType: 'topic', patternType: 'literal' })
  } catch (error) {
    if (error instanceof KafkaError && error.errorName === 'SECURITY_DISABLED') return undefined
    throw error
  }
}

function allows(acl: Acl, operation: Acl['operation']): boolean {
  return acl.permission === 'allow' && acl.operation === operation
}

function idOf({ resourceName, principal, host, operation, permission }: Acl): string {
  return JSON.stringify([resourceName, principal, host, operation, permission])
}

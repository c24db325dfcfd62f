import { createHash } from 'node:crypto'
import { type Acl, type Client, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import type { Flow } from '../flow.ts'
import type { SourceConfig } from '../settings.ts'
import { partitionCounts, replicatedTopics } from './replicated-topics.ts'

const NOTE = 'copied-acls'

/**
 * Copies the literal ACLs of source topics to their remote topics. As in Kafka, it never grants write access, and by
 * default removes nothing. `reported` collects the ACLs of which it has warned.
 */
export async function syncAcls(flow: Flow<SourceConfig>, reported: Set<string>): Promise<void> {
  const { policy, logger } = flow
  const isReplicated = replicatedTopics(flow)
  const copies = await partitionCounts(flow, 'target')
  const all = await topicAcls(flow.client('source'))
  if (all === undefined) return
  const broadDenials = all.filter(
    (acl) => acl.permission === 'deny' && (acl.patternType === 'prefixed' || acl.resourceName === '*'),
  )
  const copiesWildcard = policy.remoteTopic('*') === '*'
  const wanted = all
    .filter((acl) => acl.patternType === 'literal' && isReplicated(acl.resourceName) && !allows(acl, 'write'))
    .filter(({ resourceName }) => !policy.hasReturned(resourceName) || copies.has(policy.remoteTopic(resourceName)))
    .map((acl): Acl => (allows(acl, 'all') ? { ...acl, operation: 'read' } : acl))
    .flatMap((acl) => [...broadDenials.flatMap((denial) => narrowDenial(denial, acl, copiesWildcard)), acl])
    .map((acl): Acl => ({ ...acl, resourceName: policy.remoteTopic(acl.resourceName) }))
  const target = flow.client('target')
  const present = await topicAcls(target).catch((error: unknown) => {
    // A flow with nothing to copy needs no permission for the target's ACLs.
    if (wanted.length === 0 && error instanceof KafkaError && error.errorName === 'CLUSTER_AUTHORIZATION_FAILED')
      return []
    throw error
  })
  await followRevocations(flow, present ?? [], wanted, reported)
  if (wanted.length === 0) return
  if (present === undefined) return logger.warn({}, 'ACLs are not copied, because the target has no authorizer')
  const known = new Set(present.map(idOf))
  const missing = new Map(wanted.filter((acl) => !known.has(idOf(acl))).map((acl) => [idOf(acl), acl]))
  for (const { acl, error } of await target.admin.acls.create(
    await withoutUnsafe(flow, [...missing.values()], wanted),
  )) {
    if (error !== undefined) logger.warn({ ...acl, reason: error.message }, 'could not copy an ACL')
    else logger.info({ ...acl }, 'copied an ACL')
  }
}

/** Handles the permissions of remote topics that their sources lack. A note tells copies from an operator's own ACLs. */
async function followRevocations(
  flow: Flow<SourceConfig>,
  present: readonly Acl[],
  wanted: readonly Acl[],
  reported: Set<string>,
): Promise<void> {
  const { context, config, logger } = flow
  const sources = ['*', ...(await partitionCounts(flow, 'source')).keys()].filter(replicatedTopics(flow))
  const topics = new Set(sources.map((topic) => flow.policy.remoteTopic(topic)))
  const note = await context.notes?.read(NOTE)
  const copied = new Set((note?.hashes ?? []) as string[])
  const kept = new Set(wanted.filter(mayBeCopy).map(hashOf))
  for (const hash of kept) reported.delete(hash)
  for (const acl of present.filter((one) => mayBeCopy(one) && topics.has(one.resourceName) && !kept.has(hashOf(one)))) {
    const hash = hashOf(acl)
    if (copied.has(hash) && config['sync.topic.acls.remove.revoked']) {
      succeeded(succeeded(await flow.client('target').admin.acls.delete([acl]))[0]!.deleted)
      logger.info({ ...acl }, 'deleted a revoked ACL')
      continue
    }
    if (copied.has(hash)) kept.add(hash)
    if (reported.has(hash)) continue
    reported.add(hash)
    logger.warn(
      { ...acl },
      'a remote topic has a permission that its source lacks; if it was revoked there, delete it in the target',
    )
    const subject = `${acl.operation} on ${acl.resourceName} for ${acl.principal}`
    if (copied.has(hash)) context.reportGap?.({ code: 'ACL_REVOKED', subject, at: acl.host })
  }
  if (kept.size !== copied.size || [...kept].some((hash) => !copied.has(hash)))
    await context.notes?.store(NOTE, { hashes: [...kept] })
}

function mayBeCopy({ permission, patternType, operation }: Acl): boolean {
  return permission === 'allow' && patternType === 'literal' && operation !== 'write' && operation !== 'all'
}

/** Short, so that the note of 60,000 ACLs fits into a record. */
function hashOf(acl: Acl): string {
  return createHash('sha256').update(idOf(acl)).digest('base64url').slice(0, 11)
}

/** Returns the part of a prefixed or wildcard denial that limits a copied permission, and so denies nothing else. */
function narrowDenial(denial: Acl, acl: Acl, copiesWildcard: boolean): Acl[] {
  const isWildcard = copiesWildcard && acl.resourceName === '*'
  const coversTopic = isWildcard || denial.patternType === 'literal' || acl.resourceName.startsWith(denial.resourceName)
  const coversUse =
    overlap(denial.principal, acl.principal, 'User:*') && overlap(denial.operation, acl.operation, 'all')
  if (acl.permission !== 'allow' || !coversTopic || !coversUse) return []
  const { resourceName, patternType } = isWildcard ? denial : acl
  const { principal } = denial.principal === 'User:*' ? acl : denial
  return [{ ...denial, resourceName, patternType, principal, operation: acl.operation }]
}

function overlap(one: string, other: string, all: string): boolean {
  return one === other || one === all || other === all
}

/**
 * Holds back the permissions that the source limits by denying an address range, if the target would reject or ignore
 * that denial. They would allow more on the target than on the source.
 */
async function withoutUnsafe(flow: Flow<SourceConfig>, missing: Acl[], wanted: readonly Acl[]): Promise<Acl[]> {
  const denials = wanted.filter(({ permission, host }) => permission === 'deny' && host.includes('/'))
  const enforces = (side: 'source' | 'target') => flow.client(side).admin.acls.enforcesRanges(denials)
  if ((await enforces('target')) || !(await enforces('source'))) return missing
  const isLimited = ({ resourceName, principal }: Acl) =>
    denials.some(
      (denial) => overlap(denial.resourceName, resourceName, '*') && overlap(denial.principal, principal, 'User:*'),
    )
  flow.logger.warn(
    { topics: [...new Set(denials.map(({ resourceName }) => resourceName))] },
    'the target needs metadata.version 4.4-IV1 to deny address ranges; the permissions that they limit are not copied',
  )
  return missing.filter((acl) => acl.permission === 'deny' || !isLimited(acl))
}

/** Lists topic ACLs. Returns undefined if the cluster has no authorizer. */
async function topicAcls({ admin }: Client): Promise<Acl[] | undefined> {
  try {
    return await admin.acls.list({ resourceType: 'topic' })
  } catch (error) {
    if (error instanceof KafkaError && error.errorName === 'SECURITY_DISABLED') return undefined
    throw error
  }
}

function allows(acl: Acl, operation: Acl['operation']): boolean {
  return acl.permission === 'allow' && acl.operation === operation
}

function idOf({ resourceName, patternType, principal, host, operation, permission }: Acl): string {
  return JSON.stringify([resourceName, patternType, principal, host, operation, permission])
}

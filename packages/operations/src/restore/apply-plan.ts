import { type Client, succeeded } from '@ottla/client'
import { findServiceTopic } from '@ottla/client/service-topics'
import { asExtension, KafkaError } from '@ottla/protocol'
import { alterUserScramCredentialsApi, createAclsApi } from '@ottla/protocol/messages'
import { scramKeys } from '@ottla/protocol/records'
import { InputError } from '@ottla/record-io'
import { findTopic } from '../topics.ts'
import { restoreOffsets } from './group-offsets.ts'
import type { ClusterPlan, PlannedTopic } from './plan.ts'
import { recreateTopic } from './recreate-topic.ts'
import { decode, restoreRecords } from './saved-records.ts'
import { adoptTopic, type RestoreOptions, restoredConfigs } from './tiered-topic.ts'

const CONCURRENT_STEPS = 16
const ACLS_PER_REQUEST = 5_000

/** Throws unless the cluster is empty, apart from an earlier run, and has enough brokers. */
export async function checkTarget(
  client: Client,
  { topics, links }: ClusterPlan,
  options: RestoreOptions,
): Promise<void> {
  const linked = links.length === 0 ? [] : (await client.admin.links.list()).flatMap((link) => link.topics)
  const planned = new Set([...topics, ...linked].map(({ name }) => name))
  for (const { name } of await client.admin.topics.list()) {
    if (planned.has(name) || (await findServiceTopic(client, name)) !== undefined) continue
    throw new InputError(`the cluster is not empty: it has the topic ${name}. Use -b for the new cluster`)
  }
  const { brokers } = await client.admin.cluster.describe()
  for (const topic of topics) {
    const count = options.replicationFactor ?? topic.replicationFactor
    if (count <= brokers.length) continue
    throw new InputError(
      `${topic.name} needs ${count} brokers, and the cluster has ${brokers.length}; start more, or use --replication-factor`,
    )
  }
}

/** Every step can be repeated, so a second run completes an interrupted one. */
export async function applyPlan(client: Client, plan: ClusterPlan, options: RestoreOptions): Promise<void> {
  const { admin } = client
  let failedCount = 0
  // One item that the new cluster rejects must not keep the others from being restored.
  const restoreEach = async <T>(
    items: readonly T[],
    name: (item: T) => string,
    step: (item: T) => Promise<unknown>,
  ) => {
    const queue = items.values()
    const work = async () => {
      for (const item of queue) {
        await step(item).catch((error: unknown) => {
          if (!(error instanceof KafkaError || error instanceof InputError)) throw error
          failedCount++
          options.onNotice(`cannot restore ${name(item)}: ${error.message}`)
        })
      }
    }
    await Promise.all(Array.from({ length: CONCURRENT_STEPS }, work))
  }
  const restoreSettings = (areDefaults: boolean) =>
    restoreEach(
      plan.settings.filter(({ resource }) => (resource.type === 'broker') === areDefaults),
      ({ resource }) => `the ${resource.type} settings ${resource.name}`.trim(),
      ({ resource, configs }) => admin.alterConfigs(resource, toChanges(configs)),
    )
  // A topic's settings are validated against the brokers' defaults, and a group's settings can name a topic.
  await restoreSettings(true)
  await restoreEach(
    plan.topics,
    ({ name }) => `the topic ${name}`,
    (topic) => restoreTopic(client, topic, options),
  )
  await restoreSettings(false)
  const restoreGroups = (groups: ClusterPlan['groups']) =>
    restoreEach(
      groups,
      ({ groupId }) => `the group ${groupId}`,
      (group) => restoreOffsets(client, group, options),
    )
  await restoreGroups(plan.groups)
  await restoreEach(
    await selectUsers(client, plan.users, options),
    ({ name }) => `the user ${name}`,
    (user) => restoreUser(client, user),
  )
  // Quotas and ACLs come late, because they may throttle this command or lock it out.
  await restoreEach(
    plan.quotas,
    ({ entity }) => `the quotas of ${JSON.stringify(entity)}`,
    async (quota) => succeeded(await admin.quotas.alter([quota])),
  )
  await restoreEach(
    [plan.acls],
    () => 'the ACLs',
    (acls) => restoreAcls(client, acls, options),
  )
  // A link whose source is gone must not hold the services back.
  const isComplete = failedCount === 0
  if (options.takeOver && plan.links.length > 0) {
    const present = new Set((await admin.links.list()).map(({ name }) => name))
    await restoreEach(
      plan.links.filter(({ name }) => !present.has(name)),
      ({ name }) => `the link ${name}`,
      (link) => admin.links.create(link),
    )
    if (failedCount === 0) await restoreGroups(plan.linkedGroups)
  }
  // Running servers act on these records at once, so everything that they need must be there.
  const services = plan.topics.filter(startsWork)
  if (isComplete)
    await restoreEach(
      services,
      ({ name }) => `the topic ${name}`,
      (topic) => restoreRecords(client, topic, options),
    )
  else if (services.length > 0) options.onNotice('connectors and SQL queries are restored only after everything else')
  if (failedCount > 0) {
    throw new InputError(
      `${failedCount} item${failedCount === 1 ? '' : 's'} could not be restored; fix the causes and repeat the command`,
    )
  }
}

function startsWork({ part, records }: PlannedTopic): boolean {
  return records.length > 0 && (part === 'connectors' || part === 'statements')
}

async function restoreTopic(client: Client, topic: PlannedTopic, options: RestoreOptions): Promise<void> {
  const { name, id: topicId, partitions, plans } = topic
  const { replicationFactor = topic.replicationFactor } = options
  const saved = Object.fromEntries(
    Object.entries(topic.configs).filter(([key]) => !key.startsWith('remote.log.restore.')),
  )
  if (plans.length > 0) {
    const configs = restoredConfigs(plans, options, saved)
    await adoptTopic(client, { name, topicId, partitions, configs }, plans, { ...options, replicationFactor })
    return
  }
  const existing = await findTopic(client, name)
  if (existing === undefined) await recreateTopic(client, { name, partitions, replicationFactor, configs: saved })
  else if (existing.partitions.length !== partitions) {
    throw new InputError(`it exists with a partition count of ${existing.partitions.length} instead of ${partitions}`)
  } else await client.admin.alterConfigs({ type: 'topic', name }, toChanges(saved))
  if (!startsWork(topic)) await restoreRecords(client, topic, options)
}

/**
 * Returns the credentials that the cluster lacks, so that its brokers and its administrator keep the passwords with
 * which they are logged in. No request reveals whether a kept password differs from the saved one.
 */
async function selectUsers({ admin }: Client, saved: ClusterPlan['users'], { onNotice }: RestoreOptions) {
  const present = saved.length === 0 ? [] : succeeded(await admin.scramUsers.describe())
  const names = present.map(({ user }) => user).sort()
  if (names.length > 0)
    onNotice(
      `these users keep their passwords in this cluster: ${names.join(', ')}. If one was changed or deleted in the old cluster since a drill, run ottla users delete for it here, and repeat the command`,
    )
  const existing = new Set(
    present.flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism }) => `${mechanism === 'SCRAM-SHA-256' ? 1 : 2} ${user}`),
    ),
  )
  const missing = saved.filter(({ name, mechanism }) => !existing.has(`${mechanism} ${name}`))
  const kept = new Set(names)
  for (const { name, mechanism } of missing.filter(({ name }) => kept.has(name)))
    onNotice(
      `${name} can also log in with the old cluster's password. To end that, run ottla users delete ${name} --mechanism SCRAM-SHA-${mechanism === 1 ? 256 : 512}`,
    )
  return missing
}

async function restoreUser(
  client: Client,
  { name, mechanism, iterations, salt, storedKey, serverKey }: ClusterPlan['users'][number],
) {
  const unknownTags = asExtension(scramKeys, { iterations, storedKey: decode(storedKey), serverKey: decode(serverKey) })
  // A controller that skips the extension rejects zero iterations, instead of storing an empty password.
  const upsertion = { name, mechanism, iterations: 0, salt: decode(salt), unknownTags }
  await client.retrying(async () =>
    throwFirstError(await client.send(alterUserScramCredentialsApi, { upsertions: [upsertion] })),
  )
}

async function restoreAcls(client: Client, acls: ClusterPlan['acls'], { onNotice }: RestoreOptions): Promise<void> {
  // The cluster would reject a denial for a range, but create the permissions that it limits.
  if (!(await client.admin.acls.enforcesRanges(acls))) {
    throw new InputError('some have address ranges; run ottla features upgrade --release-version 4.4 first')
  }
  // Denials (2) go before permissions (3), so that an interrupted run never allows more than the old cluster did.
  const waiting = acls
    .toSorted((a, b) => a.permissionType - b.permissionType)
    .map(({ patternType, ...acl }) => ({ ...acl, resourcePatternType: patternType }))
  while (waiting.length > 0) {
    const creations = waiting.splice(0, ACLS_PER_REQUEST)
    await client.retrying(async () => throwFirstError(await client.send(createAclsApi, { creations })))
  }
  const otherCount = acls.length === 0 ? 0 : (await client.admin.acls.list()).length - acls.length
  if (otherCount > 0)
    onNotice(
      `the snapshot lacks ${otherCount} of this cluster's ACLs, which may have been revoked since a drill; check them with ottla acls list`,
    )
}

function throwFirstError({
  results,
}: {
  results: readonly { errorCode: number; errorMessage: string | null }[]
}): void {
  for (const { errorCode, errorMessage } of results) {
    const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
    if (error !== undefined) throw error
  }
}

function toChanges(configs: Readonly<Record<string, string>>) {
  return Object.entries(configs).map(([name, value]) => ({ name, value, operation: 'set' as const }))
}

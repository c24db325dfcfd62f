import { type Client, succeeded } from '@ottla/client'
import { findServiceTopic } from '@ottla/client/service-topics'
import { findTopic } from '@ottla/operations'
import { asExtension, KafkaError } from '@ottla/protocol'
import { alterUserScramCredentialsApi, createAclsApi } from '@ottla/protocol/messages'
import { scramKeys } from '@ottla/protocol/records'
import { REMOTE_METADATA_TOPIC } from '@ottla/tiered-storage'
import type { SavedRecord } from '@ottla/tiered-storage/recovery'
import { withClient } from '../connection/cluster-access.ts'
import { InputError } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { isConfirmed } from '../prompts/confirm.ts'
import { type ClusterPlan, chooseSnapshot, type PlannedTopic, planCluster } from './cluster-plan.ts'
import { adoptTopic, type RestoreOptions, reportLosses, restoredConfigs } from './restore.ts'
import { withStore } from './store-access.ts'

export interface RestoreClusterOptions extends Omit<RestoreOptions, 'topicId' | 'partitions' | 'config'> {
  readonly snapshot?: string
}

const CONCURRENT_STEPS = 16
const ACLS_PER_REQUEST = 5_000

/** Rebuilds an empty cluster from the store. Every step can be repeated, so a second run completes an interrupted one. */
export function restoreCluster(options: RestoreClusterOptions): Promise<void> {
  return withClient(options, async (client) => {
    const ownId = (await findTopic(client, REMOTE_METADATA_TOPIC))?.id
    if (ownId === undefined) {
      throw new InputError(
        `the cluster has no ${REMOTE_METADATA_TOPIC}; start all its brokers with the store's settings`,
      )
    }
    const plan = await withStore(options, async (storage) =>
      planCluster(storage, await chooseSnapshot(storage, ownId, options.snapshot)),
    )
    await checkTarget(client, plan, options)
    reportLosses(plan.losses, options)
    for (const subject of plan.omitted) printNotice(printable(`not in the snapshot: ${subject}`))
    const summary = summarize(plan)
    const action = `restore ${summary}${options.takeOver ? ', and take its objects from the old cluster' : ''}`
    if (await isConfirmed(options, action)) {
      await applyPlan(client, plan, options)
      printNotice(printable(`restored ${summary}. Records that were not yet in the store are lost`))
      if (!options.takeOver) printNotice('if the old cluster will never run again, repeat this with --take-over')
    }
    const rows = plan.topics.map(({ name, partitions, plans, records }) => ({
      topic: name,
      partitions,
      source: plans.length > 0 ? 'segments' : records.length > 0 ? 'snapshot' : 'none',
      offsets: plans.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, records.flat().length),
    }))
    printRows(rows, ['topic', 'partitions', 'source', 'offsets'], options.output)
  })
}

function summarize({ clusterId, savedMs, topics, groups, acls, users, quotas }: ClusterPlan): string {
  const lists = { topic: topics, group: groups, ACL: acls, credential: users, quota: quotas }
  const counts = Object.entries(lists).map(([noun, { length }]) => counted(length, noun))
  return `the cluster ${clusterId} as of ${new Date(savedMs).toISOString()}, with ${counts.join(', ')}`
}

async function checkTarget(client: Client, { topics }: ClusterPlan, options: RestoreClusterOptions): Promise<void> {
  const planned = new Set(topics.map(({ name }) => name))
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

async function applyPlan(client: Client, plan: ClusterPlan, options: RestoreClusterOptions): Promise<void> {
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
          printNotice(printable(`cannot restore ${name(item)}: ${error.message}`))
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
  await restoreEach(
    plan.groups,
    ({ groupId }) => `the group ${groupId}`,
    (group) => restoreOffsets(client, group),
  )
  const existing = new Set(
    (plan.users.length === 0 ? [] : succeeded(await admin.scramUsers.describe())).flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism }) => `${mechanism === 'SCRAM-SHA-256' ? 1 : 2} ${user}`),
    ),
  )
  // The new cluster's brokers and its administrator keep the passwords with which they are logged in.
  const users = plan.users.filter(({ name, mechanism }) => !existing.has(`${mechanism} ${name}`))
  await restoreEach(
    users,
    ({ name }) => `the user ${name}`,
    (user) => restoreUser(client, user),
  )
  // Quotas and ACLs come last, because they may throttle this command or lock it out.
  await restoreEach(
    plan.quotas,
    ({ entity }) => `the quotas of ${JSON.stringify(entity)}`,
    async (quota) => succeeded(await admin.quotas.alter([quota])),
  )
  await restoreEach(
    [plan.acls],
    () => 'the ACLs',
    (acls) => restoreAcls(client, acls),
  )
  if (failedCount > 0) {
    throw new InputError(`${counted(failedCount, 'item')} could not be restored; fix the causes and repeat the command`)
  }
}

async function restoreTopic(client: Client, topic: PlannedTopic, options: RestoreClusterOptions): Promise<void> {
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
  if (existing === undefined) await client.admin.createTopic({ name, partitions, replicationFactor, configs: saved })
  else if (existing.partitions.length !== partitions) {
    throw new InputError(`it exists with ${counted(existing.partitions.length, 'partition')} instead of ${partitions}`)
  } else await client.admin.alterConfigs({ type: 'topic', name }, toChanges(saved))
  for (const [partition, records] of topic.records.entries()) await restoreRecords(client, name, partition, records)
}

async function restoreRecords(client: Client, topic: string, partition: number, saved: readonly SavedRecord[]) {
  const present = new Set<string>()
  const wanted = new Map(saved.map((record) => [`${record.key} ${record.value}`, record]))
  let hasOthers = false
  for await (const { key, value } of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
    const id = [key, value].map((bytes) => `${bytes && Buffer.from(bytes).toString('base64')}`).join(' ')
    present.add(id)
    // A schema registry writes a record without a value when it starts.
    hasOthers ||= value !== null && !wanted.has(id)
  }
  const missing = [...wanted].filter(([id]) => !present.has(id))
  if (missing.length === 0) return
  if (hasOthers) throw new InputError('it has other records already. Stop its writers, and delete it')
  const records = missing.map(([, { key, value, timestampMs, headers }]) => ({
    partition,
    timestampMs,
    key: decode(key),
    value: value === null ? null : decode(value),
    headers: headers.map((header) => ({ ...header, value: header.value === null ? null : decode(header.value) })),
  }))
  await client.produce(topic, records)
}

/** A repeated run must not move a group that has committed in the new cluster. */
async function restoreOffsets({ admin }: Client, { groupId, offsets }: ClusterPlan['groups'][number]): Promise<void> {
  const committed = new Set(
    (await admin.groups.committed(groupId)).map(({ topic, partition }) => `${topic} ${partition}`),
  )
  const missing = offsets.filter(({ topic, partition }) => !committed.has(`${topic} ${partition}`))
  if (missing.length > 0) await admin.groups.commit(groupId, missing)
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

async function restoreAcls(client: Client, acls: ClusterPlan['acls']): Promise<void> {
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

function decode(base64: string): Buffer {
  return Buffer.from(base64, 'base64')
}

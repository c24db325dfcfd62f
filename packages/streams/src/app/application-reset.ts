import { type Client, succeeded, type TopicPartition } from '@ottla/client'
import { listStreamsOwners } from '@ottla/client/internal'
import { describeUnknownOptions } from '@ottla/client/parts'
import { KafkaError } from '@ottla/protocol'
import { StreamsError } from '../errors.ts'
import { matchesWhole, type Topology } from '../topology/topology.ts'

/** Options of `KafkaStreams.reset`. */
export interface ResetOptions {
  /**
   * Where the application resumes reading its input: the start (the default), the end, or the first record at or after
   * a time. `none` commits no offsets, which removes the application from the cluster.
   */
  readonly to?: 'earliest' | 'latest' | 'none' | Date | undefined
  /** Returns the plan and changes nothing. */
  readonly dryRun?: boolean | undefined
  /** Removes members that are still in the group. Use it only for instances that have crashed. */
  readonly force?: boolean | undefined
}

/** Options of `resetApplication`. */
export interface ApplicationResetOptions extends ResetOptions {
  /** The id of the application. */
  readonly applicationId: string
  /** Names the internal and input topics exactly. Without it they are inferred from topic names and committed offsets. */
  readonly topology?: Topology | undefined
  /** Input topics beyond those of the topology or of the committed offsets. They are never deleted. */
  readonly inputTopics?: readonly string[] | undefined
}

/** The topics that a reset has deleted and the offsets that it has set, or would with `dryRun`. */
export interface ResetResult {
  /** The internal topics that the reset deletes. */
  readonly deletedTopics: readonly string[]
  /**
   * Topics that were not deleted: they are named like this application's internal topics, but belong to another group
   * whose id starts with this application's id.
   */
  readonly keptTopics: readonly string[]
  /** The offsets that the reset sets for the input topics. */
  readonly offsets: readonly (TopicPartition & {
    /** The offset at which the application will start. */
    readonly offset: number
  })[]
  /** False if the application has never run, or was removed before. */
  readonly hadGroup: boolean
}

const OPTION_NAMES = ['applicationId', 'topology', 'inputTopics', 'to', 'dryRun', 'force']

/**
 * Resets a stopped application: deletes its changelogs, repartition topics and group, and sets its input offsets. Input
 * and output topics are not changed. If the call fails halfway, it can be repeated.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 * import { resetApplication } from '@ottla/streams'
 *
 * declare const client: Client
 * const { deletedTopics } = await resetApplication(client, { applicationId: 'revenue', dryRun: true })
 * console.log(deletedTopics)
 * ```
 */
export async function resetApplication(client: Client, options: ApplicationResetOptions): Promise<ResetResult> {
  const { applicationId, to = 'earliest', dryRun = false, force = false } = options
  const { groups, topics } = client.admin
  // Reject unknown options, because a misspelt `dryRun` would be ignored and the application's state would be deleted.
  const problems = describeUnknownOptions('a reset', options, OPTION_NAMES)
  if (problems !== undefined) throw new StreamsError('config', problems)
  if (typeof applicationId !== 'string' || applicationId === '') {
    throw new StreamsError('config', 'a reset needs an applicationId')
  }
  if (to instanceof Date ? !(to.getTime() >= 0) : !['earliest', 'latest', 'none'].includes(to)) {
    throw new StreamsError('config', `to must be 'earliest', 'latest', 'none' or a Date, not ${String(to)}`)
  }
  const group = await groups.describe(applicationId).catch((error: unknown) => {
    if (error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  })
  const hasMembers = group !== undefined && group.members.length > 0
  if (hasMembers && (!force || group.type === 'Streams')) {
    const advice = group.type === 'Streams' ? 'wait for their sessions to end' : 'use force if they have crashed'
    throw new StreamsError('state', `${applicationId} is still running: stop all its instances, and ${advice}`)
  }
  if (group !== undefined && !dryRun) await requireGroupDeletion(client, applicationId)
  const partitionsOf = new Map((await client.admin.topics.list()).map(({ name, partitions }) => [name, partitions]))
  const missing = options.inputTopics?.find((name) => !partitionsOf.has(name))
  if (missing !== undefined) throw new StreamsError('config', `the input topic ${missing} does not exist`)
  const existing = [...partitionsOf.keys()].sort()
  const { inputs, ...internal } =
    options.topology === undefined
      ? await inferTopics(client, options, existing)
      : topicsOf(options.topology, options, existing)
  const partitions = inputs.flatMap((topic) => partitionsOf.get(topic)!.map(({ partition }) => ({ topic, partition })))
  const offsets = to === 'none' ? [] : await Promise.all(partitions.map((one) => findOffset(client, one, to)))
  if (!dryRun) {
    if (options.topology === undefined) await requireVisibleOwners(client, applicationId, internal.deletedTopics)
    if (hasMembers) succeeded(await groups.removeMembers(applicationId))
    // The group is deleted last, because a repeated call infers the input topics from its offsets.
    if (internal.deletedTopics.length > 0) succeeded(await topics.delete(internal.deletedTopics))
    if (group !== undefined) await groups.delete(applicationId)
    if (offsets.length > 0) await groups.commit(applicationId, offsets)
  }
  return { ...internal, offsets, hadGroup: group !== undefined }
}

/** An application that lost its changelogs but kept its offsets would continue with empty state. */
async function requireGroupDeletion({ admin }: Client, groupId: string): Promise<void> {
  const [group] = succeeded(await admin.groups.describeAll([groupId], { includeAuthorizedOperations: true }))
  const allowed = group?.authorizedOperations ?? []
  // The list is empty only if the broker does not report permissions.
  if (allowed.length === 0 || allowed.includes('delete')) return
  throw new KafkaError(
    'GROUP_AUTHORIZATION_FAILED',
    `a reset needs Delete on the group ${groupId}, so nothing was changed; ottla acls streams grants it`,
  )
}

/** The brokers hide groups that the user may not describe, so `shop-eu-sums-changelog` may belong to a hidden `shop-eu`. */
async function requireVisibleOwners(
  { admin }: Client,
  applicationId: string,
  topics: readonly string[],
): Promise<void> {
  const read = new Set((await admin.groups.committed(applicationId)).map(({ topic }) => topic))
  const topicByOwner = new Map<string, string>()
  for (const topic of topics) {
    // A generated name has dashes too, but is not part of an application id.
    if (read.has(topic) || /^-K(STREAM|TABLE)-/.test(topic.slice(applicationId.length))) continue
    for (const owner of listStreamsOwners(topic))
      if (owner.length > applicationId.length) topicByOwner.set(owner, topic)
  }
  const owners = await admin.groups.describeAll([...topicByOwner.keys()])
  const hidden = owners.find(({ error }) => error?.errorName === 'GROUP_AUTHORIZATION_FAILED')?.groupId
  if (hidden === undefined) return
  // This permission lists all groups.
  const cluster = await admin.cluster.describe({ includeAuthorizedOperations: true })
  if (cluster.authorizedOperations?.includes('describe')) return
  throw new KafkaError(
    'GROUP_AUTHORIZATION_FAILED',
    `${topicByOwner.get(hidden)} may belong to an application ${hidden}, so nothing was changed; grant Describe on the groups that start with ${applicationId}-, as ottla acls streams does, or call reset() of KafkaStreams`,
  )
}

function topicsOf(
  topology: Topology,
  { applicationId, inputTopics = [] }: ApplicationResetOptions,
  existing: string[],
) {
  const logged = [...topology.stores].filter(([, { builder, sourceTopic }]) => builder.changelog && !sourceTopic)
  const names = [...topology.internalTopics.keys(), ...logged.map(([store]) => `${store}-changelog`)]
  const internal = new Set(names.map((name) => `${applicationId}-${name}`))
  const global = [...topology.stores.values()].flatMap(({ isGlobal, sourceTopic }) => (isGlobal ? [sourceTopic] : []))
  const sources = [...topology.nodes.values()].flatMap((node) => (node.kind === 'source' ? [node.topics] : []))
  const isRead = (topic: string) =>
    !internal.has(topic) &&
    !global.includes(topic) &&
    !topology.internalTopics.has(topic) &&
    sources.some((read) => (read instanceof RegExp ? matchesWhole(read, topic) : read.includes(topic)))
  return {
    inputs: existing.filter((topic) => inputTopics.includes(topic) || isRead(topic)),
    deletedTopics: existing.filter((topic) => internal.has(topic) && !inputTopics.includes(topic)),
    keptTopics: [],
  }
}

async function inferTopics(
  { admin }: Client,
  { applicationId, inputTopics = [] }: ApplicationResetOptions,
  existing: string[],
) {
  const looksInternal = (topic: string, id: string) => listStreamsOwners(topic).includes(id)
  const read = new Set((await admin.groups.committed(applicationId)).map(({ topic }) => topic))
  // Offsets are never committed for a changelog, so a "-changelog" topic that has committed offsets is an input topic.
  const isInput = (topic: string) =>
    inputTopics.includes(topic) ||
    (read.has(topic) && (topic.endsWith('-changelog') || !looksInternal(topic, applicationId)))
  const others = (await admin.groups.list()).filter(({ groupId }) => groupId.startsWith(`${applicationId}-`))
  const isForeign = (topic: string) => !read.has(topic) && others.some(({ groupId }) => looksInternal(topic, groupId))
  const candidates = existing.filter((topic) => looksInternal(topic, applicationId) && !isInput(topic))
  return {
    inputs: existing.filter(isInput),
    deletedTopics: candidates.filter((topic) => !isForeign(topic)),
    keptTopics: candidates.filter(isForeign),
  }
}

async function findOffset({ admin }: Client, { topic, partition }: TopicPartition, to: 'earliest' | 'latest' | Date) {
  const offset = await admin.partitions.offsetAt({ topic, partition }, to instanceof Date ? to.getTime() : to)
  return {
    topic,
    partition,
    offset: offset >= 0 ? offset : await admin.partitions.offsetAt({ topic, partition }, 'latest'),
  }
}

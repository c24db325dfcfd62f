import { parseRestoreSource, RESTORE_SETTING } from '@ottla/broker-config'
import { type Client, isRetriableError, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { offsetForLeaderEpochApi } from '@ottla/protocol/messages'
import { InputError, UsageError } from '@ottla/record-io'
import type { RemoteStorage } from '@ottla/tiered-storage'
import { findStoredTopics, planRestore, type RestorePlan, type StoredTopic } from '@ottla/tiered-storage/recovery'
import { findTopic } from '../topics.ts'
import { recreateTopic } from './recreate-topic.ts'

export interface RestoreOptions {
  readonly replicationFactor?: number
  readonly partitions?: number
  readonly config?: Readonly<Record<string, string>>
  readonly takeOver?: boolean
  readonly allowGaps?: boolean
  readonly timeout?: number
  /** Receives the messages for the operator. */
  readonly onNotice: (message: string) => void
}

interface RestoredTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: number
  readonly configs: Record<string, string>
}

const TIMEOUT_MS = 600_000
const POLL_MS = 200
const TAKEOVER_SETTING = 'remote.log.restore.takeover'

/** Creates the topic, waits until the brokers serve its remote records, and returns whether it is taken over. */
export async function adoptTopic(
  client: Client,
  topic: RestoredTopic,
  plans: readonly RestorePlan[],
  options: RestoreOptions,
): Promise<boolean> {
  const leaderEpoch = plans.reduce((highest, plan) => Math.max(highest, plan.highestEpoch), -1) + 1
  const configs = { ...topic.configs, [RESTORE_SETTING]: `${topic.topicId}:${leaderEpoch}` }
  const { wasTakenOver, firstEpoch } = await createOnce(client, { ...topic, configs }, options)
  await waitUntilServed(client, plans, options.timeout ?? TIMEOUT_MS)
  if (firstEpoch !== undefined && !wasTakenOver) for (const plan of plans) await checkHistory(client, plan, firstEpoch)
  if (wasTakenOver || !options.takeOver) return wasTakenOver
  // This comes last, so that a topic from a failed restore can be deleted without deleting the objects.
  const changes = [{ name: TAKEOVER_SETTING, operation: 'set' as const, value: 'true' }]
  succeeded(await client.admin.configs.alter([{ resource: { type: 'topic', name: topic.name }, changes }]))
  return true
}

/** Throws if the old cluster has stored more records since an earlier restore, and new records have taken their offsets. */
async function checkHistory(client: Client, plan: RestorePlan, firstEpoch: number): Promise<void> {
  const { topic, partition } = plan.partition
  const restoredEnd = await client.retrying(async () => {
    const request = { topics: [{ topic, partitions: [{ partition, leaderEpoch: firstEpoch - 1 }] }] }
    const { topics } = await (await client.leaderOf(topic, partition)).send(offsetForLeaderEpochApi, request)
    const { errorCode, endOffset } = topics[0]!.partitions[0]!
    const error = KafkaError.fromCode(errorCode)
    if (error === undefined) return endOffset
    await client.topic(topic, { fresh: true })
    throw error
  })
  if (restoredEnd >= plan.endOffset) return
  throw new InputError(
    `partition ${partition} was restored up to offset ${restoredEnd} and then written to, but the store now has the old cluster's records up to ${plan.endOffset}. To get those, delete the topic in this cluster, which loses the records that were written here, and repeat the command`,
  )
}

/** Creates the topic unless an earlier run has. In that case, `firstEpoch` is the leader epoch with which it began. */
async function createOnce(
  client: Client,
  { topicId, ...topic }: RestoredTopic,
  { replicationFactor }: RestoreOptions,
): Promise<{ wasTakenOver: boolean; firstEpoch?: number }> {
  const { name } = topic
  const existing = await findTopic(client, name)
  if (existing === undefined) {
    if ((await recreateTopic(client, { ...topic, replicationFactor })) !== topicId)
      throw new InputError(`the controller created ${name} with a new id, so it does not support a restore`)
    return { wasTakenOver: topic.configs[TAKEOVER_SETTING] === 'true' }
  }
  if (existing.id !== topicId) {
    throw new InputError(
      `the cluster has another topic named ${name}, with the id ${existing.id}. Delete it first, and keep clients from creating it`,
    )
  }
  const [described] = succeeded(await client.admin.configs.describe([{ type: 'topic', name }]))
  const findValue = (wanted: string) => described!.settings.find((setting) => setting.name === wanted)?.value
  const source = parseRestoreSource(findValue(RESTORE_SETTING) ?? undefined)
  if (!source)
    throw new InputError(`this cluster has ${name} already, so there is nothing to restore; use -b for the new cluster`)
  return { wasTakenOver: findValue(TAKEOVER_SETTING) === 'true', firstEpoch: source.leaderEpoch }
}

export async function planTopic(storage: RemoteStorage, topic: string, wantedId: string | undefined) {
  const found = (await findStoredTopics(storage, topic)).filter(({ topicId }) => (wantedId ?? topicId) === topicId)
  if (found.length === 0) {
    const name = wantedId === undefined ? topic : `${topic} with the id ${wantedId}`
    throw new InputError(`${storage.objects.location} has no topic ${name}; ottla tiered list shows what it has`)
  }
  if (found.length > 1) {
    const describe = ({ topicId, lastWriteMs }: StoredTopic) =>
      `${topicId} (last written ${new Date(lastWriteMs).toISOString()})`
    throw new UsageError(
      `the store has several topics named ${topic}; choose one with --topic-id: ${found.map(describe).join(', ')}`,
    )
  }
  const plans = await planPartitions(storage, found[0]!)
  return { topicId: found[0]!.topicId, plans, notes: describeTransactions(plans) }
}

export async function planPartitions(
  storage: RemoteStorage,
  { topic, topicId, partitions }: StoredTopic,
): Promise<RestorePlan[]> {
  const plans: RestorePlan[] = []
  for (const [partition, names] of [...partitions].sort(([a], [b]) => a - b)) {
    plans.push(await planRestore(storage, { topic, topicId, partition }, names))
  }
  return plans
}

/** Partitions are copied independently, so their restored ends are from different times. */
export function describeTransactions(plans: readonly RestorePlan[]): string[] {
  const topics = new Set(plans.flatMap(({ hadTransactions, partition }) => (hadTransactions ? [partition.topic] : [])))
  if (topics.size === 0) return []
  return [
    `${[...topics].join(', ')} had transactions. A committed one can come back in one partition and be missing in another, ` +
      'also in a topic without segments. Reconcile the last records before applications start',
  ]
}

export function describeLosses(plans: readonly RestorePlan[]): string[] {
  return plans.flatMap(({ partition: { partition }, gaps, damage }) =>
    [...damage, ...gaps.map(({ first, last }) => `no segment has the offsets ${first} to ${last}`)].map(
      (loss) => `partition ${partition}: ${loss}`,
    ),
  )
}

export function reportLosses(losses: readonly string[], { allowGaps, onNotice }: RestoreOptions): void {
  for (const loss of losses) onNotice(loss)
  if (losses.length > 0 && !allowGaps)
    throw new InputError('the store lacks some offsets, or has them twice; add --allow-gaps to restore the others')
}

/** The count decides which partition a key goes to, and a partition that had no closed segment has no objects. */
export function countPartitions(plans: readonly RestorePlan[], { partitions, onNotice }: RestoreOptions): number {
  const known = plans.reduce(
    (most, { info, partition }) => Math.max(most, info?.partitionCount ?? 0, partition.partition + 1),
    0,
  )
  if (partitions !== undefined && partitions < known)
    throw new UsageError(`--partitions is ${partitions}, but the topic had at least ${known}`)
  if (partitions === undefined && plans.every(({ info }) => info === undefined)) {
    onNotice(
      `the store does not record the topic's settings or partition count; if it had more than ${known}, use --partitions`,
    )
  }
  return partitions ?? known
}

/** `fallback` is used if the partitions' objects have no settings. */
export function restoredConfigs(
  plans: readonly RestorePlan[],
  { config, onNotice }: RestoreOptions,
  fallback: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const saved = Object.entries(plans.find(({ info }) => info !== undefined)?.info?.configs ?? fallback)
  const configs = {
    // The lost cluster's default retention is unknown, and a shorter default here would delete the restored records.
    'retention.ms': '-1',
    'retention.bytes': '-1',
    ...Object.fromEntries(
      saved.filter(([name]) => name !== TAKEOVER_SETTING && !name.endsWith('.replication.throttled.replicas')),
    ),
    ...config,
    'remote.storage.enable': 'true',
  }
  const { topic } = plans[0]!.partition
  onNotice(`${topic} gets retention.ms=${configs['retention.ms']} and retention.bytes=${configs['retention.bytes']}`)
  const suspended = ['retention.ms', 'retention.bytes'].filter(
    (name) => config?.[name] === undefined && !saved.some(([other]) => other === name),
  )
  if (suspended.length > 0) {
    onNotice(
      `once you have checked the brokers' default retention, turn it on again: ottla configs delete --topic ${topic} ${suspended.join(' ')}`,
    )
  }
  return configs
}

async function waitUntilServed(
  { admin, clock }: Client,
  plans: readonly RestorePlan[],
  timeoutMs: number,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  const wanted = plans.map(({ partition: { topic, partition } }) => ({ topic, partition, at: 'latest' as const }))
  for (;;) {
    const waiting = (await admin.partitions.offsets(wanted)).filter((found, index) => {
      if (found.error !== undefined && !isRetriableError(found.error)) throw found.error
      if (found.error !== undefined) return true
      const { endOffset } = plans[index]!
      if (found.offset >= endOffset) return false
      throw new InputError(
        `partition ${found.partition} ends at offset ${found.offset} instead of ${endOffset}. Check that the old cluster has stopped, that the brokers use the same store and prefix as this command, and that the topic was not deleted in this cluster, which deletes its segments too. Unless it was taken over, delete the topic before you try again`,
      )
    })
    if (waiting.length === 0) return
    if (clock.monotonicMs() > deadlineMs) {
      const partitions = waiting.map(({ partition }) => partition).join(', ')
      throw new InputError(
        `the brokers are still restoring partition ${partitions}. They continue by themselves; ottla tiered status shows their errors`,
      )
    }
    await clock.sleep(POLL_MS)
  }
}

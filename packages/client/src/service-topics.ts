import { KafkaError } from '@ottla/protocol'
import type { Client } from './client.ts'
import {
  findStateByRecord,
  findStateNamed,
  neverExpires,
  RECORD_START_BYTES,
  type ServiceTopic,
} from './service-state.ts'

export {
  findLeftBehind,
  findStateByRecord,
  findStatelessGroups,
  findStateNamed,
  neverExpires,
  planLastSchemaIds,
  RESERVED_IDS,
  SCHEMA_ID_MARGIN,
  type ServiceState,
  type ServiceTopic,
  sqlCommandTopicOf,
  sqlGroupOf,
} from './service-state.ts'

const AUDIT_LOG: ServiceTopic = { holds: "the brokers' audit log", isLog: true }

/** The limits of the search for a record that identifies a topic. */
const PARTITIONS_MAX = 50
const RECORDS_MAX = 20

/** Recognizes the topic of a service by its fixed or default name, without any request. */
export function serviceTopicNamed(topic: string): ServiceTopic | undefined {
  return findStateNamed(topic)
}

/**
 * Recognizes the topic of a service by its name, by the brokers' settings, or by its first records. Returns `undefined`
 * for any other topic, and if the user lacks the permissions to find out.
 *
 * @example
 * ```ts
 * import { connect } from '@ottla/client'
 * import { findServiceTopic } from '@ottla/client/service-topics'
 *
 * const client = await connect({ bootstrapServers: 'localhost:9092' })
 * const service = await findServiceTopic(client, 'worker-offsets')
 * if (service !== undefined) throw new Error(`worker-offsets holds ${service.holds}`)
 * ```
 */
export async function findServiceTopic(client: Client, topic: string): Promise<ServiceTopic | undefined> {
  const named = serviceTopicNamed(topic)
  if (named !== undefined) return named
  const partitions = await ledPartitions(client, topic)
  if (partitions.length === 0) return undefined
  const [auditTopic] = await settingsOf(client, 'broker', String(partitions[0]!.leader), ['audit.log.topic'])
  return auditTopic === topic ? AUDIT_LOG : findByRecords(client, topic, partitions)
}

/** Like `findServiceTopic`, but finds only topics with secrets, which takes fewer requests. */
export async function findSecretTopic(client: Client, topic: string): Promise<ServiceTopic | undefined> {
  let found = serviceTopicNamed(topic)
  if (found === undefined) {
    const partitions = await ledPartitions(client, topic)
    // The services require these topics to have one partition.
    if (partitions.length === 1) found = await findByRecords(client, topic, partitions)
  }
  return found?.hasSecrets ? found : undefined
}

async function ledPartitions(client: Client, topic: string) {
  const metadata = await client.topic(topic, { allowAutoTopicCreation: false }).catch(ignoreInaccessible)
  return (metadata?.partitions ?? []).filter(({ leader }) => leader >= 0)
}

async function settingsOf({ admin }: Client, type: 'topic' | 'broker', name: string, names: readonly string[]) {
  const [described] = await admin.configs.describe([{ type, name }], { names })
  if (described!.error !== undefined) return ignoreInaccessible(described!.error) ?? []
  return names.map((wanted) => described!.settings.find((one) => one.name === wanted)?.value)
}

async function findByRecords(client: Client, topic: string, partitions: readonly { partition: number }[]) {
  const [policy, retentionMs] = await settingsOf(client, 'topic', topic, ['cleanup.policy', 'retention.ms'])
  // No service keeps its state in a topic whose records expire.
  if (policy === 'delete' && !neverExpires(retentionMs)) return undefined
  const read = async () => {
    for (const { partition } of partitions.slice(0, PARTITIONS_MAX)) {
      const range = { topic, partition, from: 'earliest', until: 'end', maxBytes: 16 * RECORD_START_BYTES } as const
      for await (const records of client.read(range).batches()) {
        return findStateByRecord(records.slice(0, RECORDS_MAX))
      }
    }
    return undefined
  }
  return read().catch(ignoreInaccessible)
}

/** The caller's own request reports a topic that is missing or forbidden. Any other error leaves the question open. */
function ignoreInaccessible(error: unknown): undefined {
  if (error instanceof KafkaError && /AUTHORIZATION_FAILED|UNKNOWN_TOPIC|INVALID_TOPIC/.test(error.errorName)) return
  throw error
}

import { KafkaError } from '@ottla/protocol'
import type { Client } from './client.ts'

/** A topic that belongs to the brokers, the schema registry, Connect, MirrorMaker or the SQL server. */
export interface ServiceTopic {
  /** A noun phrase for the topic's contents, such as "the schemas of the schema registry". */
  readonly holds: string
  readonly hasSecrets?: true
  /** Whether the service only writes the topic, and so loses no state with it. */
  readonly isLog?: true
}

interface Rule extends ServiceTopic {
  readonly name?: RegExp
  /** Matches the start of `key\nvalue`, and so recognizes the topic if the operator has chosen another name. */
  readonly record?: RegExp
}

const AUDIT_LOG: ServiceTopic = { holds: "the brokers' audit log", isLog: true }

const rules: readonly Rule[] = [
  { holds: 'the offsets and members of all groups', name: /^__(consumer_offsets|share_group_state)$/ },
  { holds: 'the state of all transactions', name: /^__transaction_state$/ },
  { holds: 'the list of all remote log segments', name: /^__remote_log_metadata$/ },
  { holds: 'the metadata of the cluster', name: /^__cluster_metadata$/, hasSecrets: true },
  {
    holds: 'the encryption keys of the schema registry',
    name: /^_dek_registry_keys$/,
    record: /^\{[^\n]*"type":"[KD]EK"/,
    hasSecrets: true,
  },
  {
    holds: 'the schemas of the schema registry',
    name: /^_schemas$/,
    record: /^\{[^\n]*"keytype":"(NOOP|SCHEMA|CONFIG|MODE|CONTEXT)"/,
  },
  {
    holds: 'the settings and passwords of connectors',
    name: /^(connect-configs|mm2-configs.+internal)$/,
    record: /^(session-key\n\{[^\n]*"(key|algorithm)":|(connector-[^\n]+|task-[^\n]+-\d+)\n\{"properties":\{)/,
    hasSecrets: true,
  },
  {
    holds: 'the offsets of source connectors',
    name: /^(connect-offsets|mm2-offsets.+internal)$/,
    record: /^\["[^\n]+",(\{[^\n]*\}|null)\]\n/,
  },
  {
    holds: 'the status of connectors',
    name: /^(connect-status(es)?|mm2-status.+internal)$/,
    record: /^status-(connector|task|topic)-[^\n]+\n\{[^\n]*"(state|topic)":/,
  },
  { holds: "MirrorMaker's offset translations", name: /^(mm2-offset-syncs.+|.+[._-]checkpoints[._-])internal$/ },
  {
    holds: 'the schema history of a MySQL connector',
    record: /^\n\{\s*"source"\s*:\s*\{\s*"server"[^}]*\},\s*"position"/,
  },
  {
    holds: 'the statements and settings of the SQL server',
    name: /^_confluent-ksql-.*_command_topic$/,
    hasSecrets: true,
  },
  { holds: 'the state of a SQL query', name: /^_confluent-ksql-/ },
  { holds: 'the processing log of the SQL server', name: /ksql_processing_log$/, isLog: true },
]

/** The limits of the search for a record that identifies a topic. */
const PARTITIONS_MAX = 50
const RECORDS_MAX = 20
const BYTES_MAX = 1024

/** Recognizes the topic of a service by its fixed or default name, without any request. */
export function serviceTopicNamed(topic: string): ServiceTopic | undefined {
  return rules.find(({ name }) => name?.test(topic))
}

/**
 * Finds the groups whose offsets mean nothing in another cluster, because their state is in topics that are not copied.
 * Returns the ids of those whose offsets must stay behind too, and notes for the operator.
 *
 * @internal
 */
export function findStatelessGroups(groupIds: readonly string[], uncopiedTopics: readonly string[]) {
  const changelogs = uncopiedTopics.filter((topic) => topic.endsWith('-changelog'))
  // A changelog is named APPLICATION-STORE-changelog, and both names can have dashes.
  const owners = new Set(
    changelogs.flatMap((topic) => [...topic.matchAll(/-(?!changelog$)/g)].map(({ index }) => topic.slice(0, index))),
  )
  const services = uncopiedTopics.flatMap((topic) => /^(_confluent-ksql-.*)_command_topic$/.exec(topic)?.[1] ?? [])
  const stateless = groupIds.filter(
    (id) => owners.has(id) || services.some((service) => id.startsWith(`${service}query_`)),
  )
  // A new query gets the id of the old one, and would continue from its offsets with empty state.
  const omittedIds = new Set(stateless.filter((id) => id.startsWith('_confluent-ksql-')))
  const notes = stateless
    .filter((id) => !omittedIds.has(id))
    .map(
      (id) =>
        `the Streams application ${id} gets its offsets but not its changelogs. Reset it, or its aggregates restart from zero`,
    )
  if (omittedIds.size > 0)
    notes.unshift(
      "the state and offsets of SQL queries stay behind. Run their statements again with 'auto.offset.reset'='earliest'",
    )
  return { omittedIds, notes }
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
  if (policy === 'delete' && retentionMs !== '-1') return undefined
  const read = async () => {
    for (const { partition } of partitions.slice(0, PARTITIONS_MAX)) {
      const range = { topic, partition, from: 'earliest', until: 'end', maxBytes: 16 * BYTES_MAX } as const
      for await (const records of client.read(range).batches()) {
        const texts = records.slice(0, RECORDS_MAX).map(({ key, value }) => `${startOf(key)}\n${startOf(value)}`)
        return rules.find(({ record }) => texts.some((text) => record?.test(text)))
      }
    }
    return undefined
  }
  return read().catch(ignoreInaccessible)
}

function startOf(bytes: Uint8Array | null): string {
  return bytes === null ? '' : Buffer.from(bytes.subarray(0, BYTES_MAX)).toString()
}

/** The caller's own request reports a topic that is missing or forbidden. Any other error leaves the question open. */
function ignoreInaccessible(error: unknown): undefined {
  if (error instanceof KafkaError && /AUTHORIZATION_FAILED|UNKNOWN_TOPIC|INVALID_TOPIC/.test(error.errorName)) return
  throw error
}

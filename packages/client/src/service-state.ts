/** The one list of the state that each service keeps in topics. Links, snapshots, restores and backups all use it. */

/** A topic that belongs to the brokers, the schema registry, Connect, MirrorMaker or the SQL server. */
export interface ServiceTopic {
  /** A noun phrase for the topic's contents, such as "the schemas of the schema registry". */
  readonly holds: string
  readonly hasSecrets?: true
  /** Whether the service only writes the topic, and so loses no state with it. */
  readonly isLog?: true
}

export interface ServiceState extends ServiceTopic {
  /** Names the state that a service needs in another cluster. The other topics are rebuilt there. */
  readonly part?: 'schemas' | 'keys' | 'connectors' | 'source-offsets' | 'schema-history' | 'statements' | 'query'
  /** Whether the service replays all records, rather than the latest one of each key. */
  readonly isHistory?: true
  readonly name?: RegExp
  /** Matches the start of `key\nvalue`, and so recognizes the topic if the operator has chosen another name. */
  readonly record?: RegExp
}

const rules: readonly ServiceState[] = [
  { holds: 'the offsets and members of all groups', name: /^__(consumer_offsets|share_group_state)$/ },
  { holds: 'the state of all transactions', name: /^__transaction_state$/ },
  { holds: 'the list of all remote log segments', name: /^__remote_log_metadata$/ },
  { holds: 'the metadata of the cluster', name: /^__cluster_metadata$/, hasSecrets: true },
  {
    holds: 'the encryption keys of the schema registry',
    part: 'keys',
    name: /^_dek_registry_keys$/,
    record: /^\{[^\n]*"type":"[KD]EK"/,
    hasSecrets: true,
  },
  {
    holds: 'the schemas of the schema registry',
    part: 'schemas',
    name: /^_schemas$/,
    record: /^\{[^\n]*"keytype":"(NOOP|SCHEMA|CONFIG|MODE|CONTEXT)"/,
  },
  {
    holds: 'the settings and passwords of connectors',
    part: 'connectors',
    name: /^(connect-configs|mm2-configs.+internal)$/,
    record: /^(session-key\n\{[^\n]*"(key|algorithm)":|(connector-[^\n]+|task-[^\n]+-\d+)\n\{"properties":\{)/,
    hasSecrets: true,
  },
  {
    holds: 'the offsets of source connectors',
    part: 'source-offsets',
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
    part: 'schema-history',
    isHistory: true,
    record: /^\n\{\s*"source"\s*:\s*\{\s*"server"[^}]*\},\s*"position"/,
  },
  {
    holds: 'the statements and settings of the SQL server',
    part: 'statements',
    isHistory: true,
    name: /^_confluent-ksql-.*_command_topic$/,
    hasSecrets: true,
  },
  { holds: 'the state of a SQL query', part: 'query', name: /^_confluent-ksql-/ },
  { holds: 'the processing log of the SQL server', name: /ksql_processing_log$/, isLog: true },
]

/** How much of a key or value identifies its topic. */
export const RECORD_START_BYTES = 1024

const SQL_NOTE =
  "the state and offsets of SQL queries stay behind. Run their statements again with 'auto.offset.reset'='earliest'"

const CENTURY_MS = 100 * 365 * 86_400_000

/**
 * Returns whether a `retention.ms` keeps records forever. A schema history has a huge one instead of -1.
 *
 * @internal
 */
export function neverExpires(retentionMs: string | null | undefined): boolean {
  return retentionMs === '-1' || Number(retentionMs) >= CENTURY_MS
}

/** @internal */
export function findStateNamed(topic: string): ServiceState | undefined {
  return rules.find(({ name }) => name?.test(topic))
}

/** @internal */
export function findStateByRecord(
  records: readonly Readonly<Record<'key' | 'value', Uint8Array | null>>[],
): ServiceState | undefined {
  const startOf = (bytes: Uint8Array | null) =>
    bytes === null ? '' : Buffer.from(bytes.subarray(0, RECORD_START_BYTES)).toString()
  const texts = records.map(({ key, value }) => `${startOf(key)}\n${startOf(value)}`)
  return rules.find(({ record }) => texts.some((text) => record?.test(text)))
}

/**
 * Returns the command topic of the SQL service to which the group or internal topic of a persistent query belongs.
 *
 * @internal
 */
export function sqlCommandTopicOf(name: string): string | undefined {
  const service =
    /^(_confluent-ksql-.*?)query_(?=CSAS_|CTAS_|CST_|INSERTQUERY_)/.exec(name) ??
    /^(_confluent-ksql-.*?)query_/.exec(name)
  return service === null || name.endsWith('_command_topic') ? undefined : `${service[1]}_command_topic`
}

/**
 * Returns the group of a persistent query of the SQL service with this command topic.
 *
 * @internal
 */
export function sqlGroupOf(commandTopic: string, queryId: string): string {
  const name = queryId.replace(/[^\w.-]/g, (character) => `_${character.charCodeAt(0).toString(16)}_`)
  return `${commandTopic.replace(/_command_topic$/, '')}query_${name}`
}

/**
 * Finds the services that do not move whole if only some topics and groups move to another cluster. Returns notes for
 * the operator, and the groups whose offsets must stay behind too.
 *
 * @internal
 */
export function findLeftBehind(moved: Selection, left: Selection) {
  const leftTopics = new Set(left.topics)
  const [movedOwners, leftOwners] = [listChangelogOwners(moved.topics), listChangelogOwners(left.topics)]
  const stateless = moved.groupIds.filter((id) => leftOwners.has(id) || leftTopics.has(sqlCommandTopicOf(id) ?? ''))
  // A new query gets the id of the old one, and would continue from its offsets with empty state.
  const omittedIds = new Set(stateless.filter((id) => findStateNamed(id)?.part === 'query'))
  const notes = new Set([...omittedIds].some(sqlCommandTopicOf) ? [SQL_NOTE] : [])
  for (const topic of left.topics) {
    const { part, holds } = findStateNamed(topic) ?? {}
    if (part === 'statements') notes.add(SQL_NOTE)
    else if (part !== undefined && part !== 'query') notes.add(`${holds} stay behind in ${topic}`)
  }
  for (const id of stateless.filter((each) => !omittedIds.has(each)))
    notes.add(
      `the Streams application ${id} gets its offsets but not its changelogs. Reset it, or its aggregates restart from zero`,
    )
  for (const id of left.groupIds.filter((each) => movedOwners.has(each)))
    notes.add(
      `the Streams application ${id} gets its changelogs but not its offsets. Reset it, or it counts records twice`,
    )
  return { omittedIds, notes: [...notes] }
}

/** @deprecated Use `findLeftBehind`. */
export function findStatelessGroups(groupIds: readonly string[], uncopiedTopics: readonly string[]) {
  return findLeftBehind({ topics: [], groupIds }, { topics: uncopiedTopics, groupIds: [] })
}

type Selection = Readonly<Record<'topics' | 'groupIds', readonly string[]>>

/**
 * Returns the possible owners of the changelogs. One is named APPLICATION-STORE-changelog, and both names can have dashes.
 *
 * @internal
 */
export function listChangelogOwners(topics: readonly string[]): Set<string> {
  return new Set(
    topics
      .filter((topic) => topic.endsWith('-changelog'))
      .flatMap((topic) => [...topic.matchAll(/-(?!changelog$)/g)].map(({ index }) => topic.slice(0, index))),
  )
}

/**
 * The subject that briefly holds a schema with the last id that a link reserves. The context of this name has no
 * schemas: its last id is the one after which Ottla's registry starts a new context.
 *
 * @internal
 */
export const RESERVED_IDS = '__ottla_reserved_ids'
/** @internal */
export const SCHEMA_ID_MARGIN = 10_000
const SCHEMA_ID_MAX = 2 ** 31 - 1

/**
 * Returns the id after which a copy of a registry must continue, by context. Records can have ids that the original has
 * assigned since the copy was made, and would be decoded with another schema if the copy assigned them again.
 *
 * @internal
 */
export function planLastSchemaIds(
  known: Iterable<{ readonly subject: string; readonly id: number }>,
): Map<string, number> {
  const lastIds = new Map([['.', 2 * SCHEMA_ID_MARGIN]])
  for (const { subject, id } of known) {
    const context = /^:(\.[^:]*):/.exec(subject)?.[1] ?? '.'
    // It is rounded, so that it rarely changes when the original gains schemas.
    const lastId = (Math.floor(id / SCHEMA_ID_MARGIN) + 2) * SCHEMA_ID_MARGIN
    lastIds.set(context, Math.max(lastIds.get(context) ?? 0, lastId < SCHEMA_ID_MAX ? lastId : id))
  }
  return lastIds
}

/**
 * The header that marks the records which a restore has written to Connect's topics.
 *
 * @internal
 */
export const RESTORED_HEADER = 'ottla.restored'

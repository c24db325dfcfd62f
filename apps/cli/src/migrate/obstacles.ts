import { isUnderstood, rejectedSettings } from '@ottla/broker/format'
import { type Admin, type ConfigResource, ConnectionError, succeeded } from '@ottla/client'
import { findTieredTopics } from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { AIVEN_CLASS, LOCAL_CLASS } from '@ottla/tiered-storage'

const METADATA_MANAGER = 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager'
const QUOTAS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
]

/**
 * A reason not to migrate a broker: a feature in use that Ottla does not support, or a partition that cannot currently
 * tolerate a broker being down.
 */
export interface Obstacle {
  readonly what: string
  readonly name: string
  readonly why: string
}

/** The admin operations that the check needs. */
export interface AskedAdmin {
  readonly features: Pick<Admin['features'], 'describe'>
  readonly topics: Pick<Admin['topics'], 'list' | 'describe'>
  readonly configs: Pick<Admin['configs'], 'describe' | 'resources'>
  readonly acls: Pick<Admin['acls'], 'list'>
  readonly quotas: Pick<Admin['quotas'], 'list'>
  readonly cluster: Pick<Admin['cluster'], 'describe'>
}

/**
 * Returns all obstacles to migrating the next broker. `levels` maps each feature to the highest level that Ottla
 * supports.
 */
export async function obstaclesOf(admin: AskedAdmin, levels: ReadonlyMap<string, number>): Promise<Obstacle[]> {
  if (await usesZooKeeper(admin)) {
    const why =
      'Ottla cannot join it one broker at a time; stop the brokers and run ottla migrate from-zookeeper, which has a --dry-run'
    return [{ what: 'cluster', name: 'with ZooKeeper', why }]
  }
  return [
    ...(await tooNewFeatures(admin, levels)),
    ...(await tieredTopics(admin)),
    ...(await laterSettings(admin)),
    ...(await laterAcls(admin)),
    ...(await laterQuotas(admin)),
    ...(await rejectedByBrokers(admin)),
    ...(await missingReplicas(admin)),
  ]
}

/** A KRaft broker may have a leftover `zookeeper.connect`, which Kafka ignores if `process.roles` is set. */
async function usesZooKeeper(admin: AskedAdmin): Promise<boolean> {
  return (await describeBrokers(admin)).some(({ settings }) => {
    const find = (wanted: string) => settings.find(({ name }) => name === wanted)
    const connect = find('zookeeper.connect')
    return connect !== undefined && connect.source !== 'default' && !find('process.roles')?.value
  })
}

async function tooNewFeatures(admin: AskedAdmin, levels: ReadonlyMap<string, number>): Promise<Obstacle[]> {
  const { features } = await admin.features.describe()
  return features.flatMap(({ name, finalized = 0 }) => {
    const highest = levels.get(name) ?? 0
    if (finalized <= highest) return []
    return [
      {
        what: 'feature',
        name,
        why: `the cluster runs at level ${finalized}, and Ottla supports up to ${highest}; upgrade Ottla`,
      },
    ]
  })
}

/** Finds the stored settings whose names or values Ottla does not know, and would therefore not apply. */
async function laterSettings(admin: AskedAdmin): Promise<Obstacle[]> {
  const resources = await admin.configs
    .resources(['topic', 'group', 'client-metrics', 'broker'])
    .catch((error: unknown) => {
      // Ottla knows all settings of the Kafka releases that cannot list their resources.
      if (error instanceof ConnectionError && error.kind === 'unsupported-version') return []
      throw error
    })
  return (await admin.configs.describe(resources)).flatMap((described): Obstacle[] => {
    const { type, name: owner } = described.resource
    if (described.error !== undefined)
      return [{ what: type, name: owner, why: `its settings cannot be checked: ${described.error.message}` }]
    return described.settings.flatMap(({ name, value, source }) => {
      // Kafka hides the value of any setting that it does not recognize, such as a plug-in's setting.
      const isSet = type === 'broker' ? source !== 'default' && value !== null : source === type
      if (!isSet || type === 'broker-logger' || isUnderstood(type, name, value)) return []
      const why = `${type} ${owner} has ${name}=${value}, which Ottla would keep but not apply; delete it, or upgrade Ottla`
      return [{ what: 'setting', name, why }]
    })
  })
}

async function laterAcls(admin: AskedAdmin): Promise<Obstacle[]> {
  const acls = await admin.acls.list().catch((error: unknown) => {
    const errorName = error instanceof KafkaError ? error.errorName : undefined
    if (errorName === 'CLUSTER_AUTHORIZATION_FAILED')
      process.stderr.write('ottla: ACLs are not checked, because that needs Describe on the cluster\n')
    else if (errorName !== 'SECURITY_DISABLED') throw error
    return []
  })
  return acls.flatMap(({ resourceName, principal, resourceType, patternType, operation, permission }) => {
    const parts = { 'resource type': resourceType, 'pattern type': patternType, operation, permission }
    const [part] = Object.entries(parts).find(([, word]) => word === 'unknown') ?? []
    const why = `Ottla does not know the ${part} of an ACL for ${principal}; delete the ACL, or upgrade Ottla`
    return part === undefined ? [] : [{ what: 'ACL', name: resourceName, why }]
  })
}

async function laterQuotas(admin: AskedAdmin): Promise<Obstacle[]> {
  const names = new Set((await admin.quotas.list()).flatMap(({ values }) => Object.keys(values)))
  const why = 'Ottla would keep this quota but not apply it; delete it, or upgrade Ottla'
  return [...names].filter((name) => !QUOTAS.includes(name)).map((name) => ({ what: 'quota', name, why }))
}

/** Finds the tiered topics whose remote records an Ottla broker with the same settings could not read. */
async function tieredTopics(admin: AskedAdmin): Promise<Obstacle[]> {
  const topics = await findTieredTopics(admin)
  if (topics.length === 0) return []
  const why = (await describeBrokers(admin)).map(findStoreProblem).find((problem) => problem !== undefined)
  return why === undefined ? [] : topics.map(({ name }) => ({ what: 'tiered topic', name, why }))
}

/** Kafka hides the values of the plug-in's settings, so only their names show which features are in use. */
function findStoreProblem({ resource, settings }: BrokerSettings): string | undefined {
  const textOf = (wanted: string) => settings.find(({ name }) => name === wanted)?.value || undefined
  const broker = `broker ${resource.name}`
  const manager = textOf('remote.log.metadata.manager.class.name') ?? METADATA_MANAGER
  if (manager !== METADATA_MANAGER)
    return `${broker} keeps the metadata of remote segments with ${manager}, which Ottla cannot load`
  const store = textOf('remote.log.storage.manager.class.name')
  if (store === undefined) {
    const hasUrl = settings.some(({ name, source }) => name === 'remote.log.storage.url' && source !== 'default')
    return hasUrl ? undefined : `its old records are in remote storage, and ${broker} has no store configured`
  }
  if (store !== AIVEN_CLASS && store !== LOCAL_CLASS) {
    return `${broker} stores remote segments with ${store}; Ottla reads only those of Aiven's plug-in and of LocalTieredStorage`
  }
  const prefix = textOf('remote.log.storage.manager.impl.prefix') ?? 'rsm.config.'
  const uses = (start: string) => settings.some(({ name }) => name.startsWith(prefix + start))
  if (uses('iceberg.')) return `${broker} stores remote segments as Iceberg tables, which Ottla does not read`
  if (!uses('storage.gcs.')) return undefined
  return `${broker} has ${prefix}storage.gcs.* settings; Ottla reaches Google Cloud Storage only through its S3 interface, so switch to that first`
}

async function describeBrokers(admin: AskedAdmin) {
  const { brokers } = await admin.cluster.describe()
  return succeeded(
    await admin.configs.describe(brokers.map(({ id }): ConfigResource => ({ type: 'broker', name: `${id}` }))),
  )
}

type BrokerSettings = Awaited<ReturnType<typeof describeBrokers>>[number]

/** Finds settings that would prevent an Ottla broker from starting, such as a Java authorizer or login class. */
async function rejectedByBrokers(admin: AskedAdmin): Promise<Obstacle[]> {
  return (await describeBrokers(admin)).flatMap(({ resource, settings }) => {
    const texts = new Map(settings.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])))
    return rejectedSettings(texts).map(({ name, text, because }) => ({
      what: 'setting',
      name,
      why: `broker ${resource.name} has ${text}: ${because}`,
    }))
  })
}

async function missingReplicas(admin: AskedAdmin): Promise<Obstacle[]> {
  const names = (await admin.topics.list()).map(({ name }) => name)
  return succeeded(await admin.topics.describe(names)).flatMap(({ topic, partitions }) =>
    partitions.flatMap(({ partition, replicas, isr }) => {
      if (isr.length === replicas.length) return []
      const missing = replicas.filter((id) => !isr.includes(id)).join(' and ')
      const why = `broker ${missing} is not in sync; wait for it to catch up before stopping another broker`
      return [{ what: 'partition', name: `${topic}-${partition}`, why }]
    }),
  )
}

/** A partition with one replica has no leader while its broker is moved. */
export function describeMarkerRisk(
  topics: readonly { name: string; partitions: readonly { replicas: readonly number[] }[] }[],
): string | undefined {
  const single = topics.find(({ partitions }) => partitions.some(({ replicas }) => replicas.length === 1))
  if (single === undefined || !topics.some(({ name }) => name === '__transaction_state')) return undefined
  return `stop transactional producers before you stop a broker. Topics such as ${single.name} have one replica, and Kafka 4.3 and 4.4 lose a transaction's marker for a partition without a leader (KAFKA-20734)`
}

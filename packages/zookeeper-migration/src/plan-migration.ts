import { createHash } from 'node:crypto'
import { brokerNameWarnings, parseBrokerConfig } from '@ottla/broker-config'
import { encodeMetadataRecord, type MetadataRecord } from '@ottla/metadata'
import { encodeCheckpoint } from '@ottla/metadata/log'
import type { Uuid } from '@ottla/protocol'
import { toFirstRecords } from './convert/first-records.ts'
import { formatSettings, toNodeSettings } from './convert/node-settings.ts'
import { addQuorum, type QuorumRequest } from './convert/quorum-settings.ts'
import { checkBroker } from './directories/check-broker.ts'
import { convertDirectories } from './directories/rewrite.ts'
import { type Finding, Findings } from './findings.ts'
import { type MigrationRequest, readLocalBrokers } from './request.ts'
import { readStoredCluster, type StoredCluster } from './source/stored-cluster.ts'
import { deriveUuid } from './source/znode-json.ts'

export interface MigrationPlan {
  readonly clusterId: string
  /** A hash of the metadata. It is the same on every machine unless ZooKeeper changed between the runs. */
  readonly fingerprint: string
  /** The value of `controller.quorum.voters`. */
  readonly controllers: string
  /** The first records of the metadata log. */
  readonly records: readonly MetadataRecord[]
  readonly nodes: readonly PlannedNode[]
  readonly findings: readonly Finding[]
  /** Converts the log directories. The caller must hold their locks, and must not call this if there are obstacles. */
  apply(): Promise<void>
}

export interface PlannedNode {
  readonly nodeId: number
  readonly logDirs: readonly string[]
  /** The content of the node's new settings file. It can contain passwords. */
  readonly settingsText: string
}

/** Reads ZooKeeper and the log directories, and plans the migration without changing either. */
export async function planMigration(
  request: MigrationRequest & Partial<Pick<QuorumRequest, 'controllers' | 'jaas'>>,
): Promise<MigrationPlan> {
  const { platform, znodes, parseOptions, resolve, controllers, jaas } = request
  const findings = new Findings()
  const cluster = await readStoredCluster({ znodes, findings })
  const { clusterId, controllerEpoch } = cluster
  const brokers = await readLocalBrokers(request)

  const topics = selectTopics(cluster, request, findings)
  const records = toFirstRecords(cluster, [...topics.values()], findings)

  const nodes = brokers.map(({ nodeId, file, directories }) => {
    const dynamic = new Map([
      ...(cluster.brokerSettings.get('') ?? []),
      ...(cluster.brokerSettings.get(`${nodeId}`) ?? []),
    ])
    return { nodeId, file, directories, settings: toNodeSettings(file, nodeId, dynamic, findings) }
  })
  const brokerIds = new Set(
    [...topics.values()].flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas)),
  )
  const hostName = parseOptions.hostName ?? 'localhost'
  const voters = addQuorum({ nodes, brokerIds, clusterId, controllers, jaas, hostName, resolve }, findings)
  for (const { nodeId, directories, settings } of nodes) {
    const subject = `broker ${nodeId}`
    for (const problem of parseBrokerConfig(settings, parseOptions).problems) findings.obstacle(subject, problem)
    for (const warning of brokerNameWarnings(settings))
      findings.note(subject, `${warning.message}: ${warning.settings.join(', ')}`)
    if (settings.has('metadata.log.dir'))
      findings.obstacle(subject, 'remove metadata.log.dir; the metadata goes into the first log directory')
    await checkBroker({ disk: platform.disk, nodeId, clusterId, directories, topics }, findings)
  }

  // A replica of an unknown topic needs an id too, or Ottla could not open it to set it aside.
  const chooseTopicId = (topic: string, stored: string | undefined) =>
    cluster.topics.get(topic)?.id ?? (stored as Uuid | undefined) ?? deriveUuid(clusterId, 'unknown topic', topic)
  const hash = createHash('sha256').update(voters)
  for (const record of records) hash.update(encodeMetadataRecord(record))
  return {
    clusterId,
    fingerprint: hash.digest('hex').slice(0, 12),
    controllers: voters,
    records,
    nodes: nodes.map(({ nodeId, directories, settings }) => ({
      nodeId,
      logDirs: directories.map(({ path }) => path),
      settingsText: formatSettings(
        settings,
        `Node ${nodeId} of cluster ${clusterId}, written by ottla migrate from-zookeeper.`,
      ),
    })),
    findings: findings.all,
    async apply() {
      const bootstrap = encodeCheckpoint(records, platform.clock.now())
      for (const { nodeId, directories } of nodes) {
        await convertDirectories(
          directories,
          { clusterId, controllerEpoch, nodeId, bootstrap, chooseTopicId },
          platform,
        )
      }
    },
  }
}

/** Returns the topics to migrate, which exclude those that Kafka was about to delete. */
function selectTopics(cluster: StoredCluster, request: MigrationRequest, findings: Findings): StoredCluster['topics'] {
  const canDelete = request.files.every(
    ({ resolved }) => resolved.get('delete.topic.enable')?.trim().toLowerCase() !== 'false',
  )
  const topics = new Map(cluster.topics)
  for (const { name, isMarkedForDeletion } of cluster.topics.values()) {
    if (!isMarkedForDeletion) continue
    if (canDelete) topics.delete(name)
    findings.note(
      `topic ${name}`,
      `it is marked for deletion and is ${canDelete ? 'left out' : 'kept, because delete.topic.enable is false'}`,
    )
  }
  return topics
}

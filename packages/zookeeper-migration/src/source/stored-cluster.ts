import type { MetadataRecord } from '@ottla/metadata'
import { MigrationError } from '../findings.ts'
import { readAcls } from './acls.ts'
import { DEFAULT_ENTITY, readDelegationTokens, readQuotasAndUsers } from './clients.ts'
import { readTopics, type StoredTopic } from './topics.ts'
import { asInteger, asString, type JsonObject, readJson, readSettings, type Source } from './znode-json.ts'

/** The metadata of a Kafka cluster, as ZooKeeper stores it. */
export interface StoredCluster {
  readonly clusterId: string
  /** Kafka increments this number whenever a broker becomes the controller, so it shows whether Kafka has run. */
  readonly controllerEpoch: number
  readonly topics: ReadonlyMap<string, StoredTopic>
  /** Dynamic settings by broker id. The empty string has the defaults of all brokers. */
  readonly brokerSettings: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** ACLs, SCRAM credentials, quotas and delegation tokens. */
  readonly accessRecords: readonly MetadataRecord[]
  readonly nextProducerId: number
  /** The content of the znode with the last block of producer ids. */
  readonly producerIdBlock: JsonObject | undefined
}

export const PRODUCER_ID_BLOCK = '/latest_producer_id_block'

/** The top-level znodes that are either read here, or hold only notifications and the state of running brokers. */
const KNOWN_ROOTS = new Set([
  ...['admin', 'brokers', 'cluster', 'config', 'consumers', 'controller', 'controller_epoch', 'delegation_token'],
  ...['feature', 'isr_change_notification', 'kafka-acl', 'kafka-acl-changes', 'kafka-acl-extended', 'migration'],
  ...['kafka-acl-extended-changes', 'latest_producer_id_block', 'log_dir_event_notification', 'zookeeper'],
])
const KNOWN_CONFIG_TYPES = ['brokers', 'changes', 'clients', 'ips', 'topics', 'users']

export async function readStoredCluster(source: Source): Promise<StoredCluster> {
  const { znodes, findings } = source
  const clusterId = await readJson(source, '/cluster/id', ({ id }) => asString(id, 'id'))
  if (clusterId === undefined) {
    throw new MigrationError('ZooKeeper has no Kafka cluster id in /cluster/id; check the chroot in zookeeper.connect')
  }
  const readControllerEpoch = async () => Number((await znodes.read('/controller_epoch'))?.text ?? 0)
  const controllerEpoch = await readControllerEpoch()
  const wereRunning = await znodes.list('/brokers/ids')
  const topics = await readTopics(source, clusterId)
  const brokerSettings = new Map<string, ReadonlyMap<string, string>>()
  for (const name of await znodes.list('/config/brokers')) {
    brokerSettings.set(name === DEFAULT_ENTITY ? '' : name, await readSettings(source, `brokers/${name}`))
  }
  const accessRecords = [
    ...(await readAcls(source, clusterId)),
    ...(await readQuotasAndUsers(source)),
    ...(await readDelegationTokens(source)),
  ]
  const block = await readJson(source, PRODUCER_ID_BLOCK, (json) => ({
    json,
    end: asInteger(json.block_end, 'block_end'),
  }))
  await reportLeftovers(source)
  // The reads above are not one snapshot. They are consistent only if no broker ran at any time during them.
  for (const id of new Set([...wereRunning, ...(await znodes.list('/brokers/ids'))])) {
    findings.obstacle(`broker ${id}`, 'it is still running; stop it, or wait until its ZooKeeper session has expired')
  }
  if ((await readControllerEpoch()) !== controllerEpoch)
    findings.obstacle('ZooKeeper', 'a controller was elected while it was read; try again')
  return {
    clusterId,
    controllerEpoch,
    topics,
    brokerSettings,
    accessRecords,
    nextProducerId: (block?.end ?? -1) + 1,
    producerIdBlock: block?.json,
  }
}

/** Reports the znodes that have no equivalent in KRaft. */
async function reportLeftovers(source: Source): Promise<void> {
  const { znodes, findings } = source
  // zookeeper-security-migration creates this znode without content.
  if ((await znodes.read('/migration'))?.text) {
    findings.obstacle(
      'znode /migration',
      "Kafka's own migration to KRaft has begun; finish it, or revert it and delete this znode",
    )
  }
  for (const group of await znodes.list('/consumers')) {
    if ((await znodes.list(`/consumers/${group}/offsets`)).length === 0) continue
    findings.loss(`group ${group}`, 'a consumer from before Kafka 2.0 has stored its offsets in ZooKeeper')
  }
  for (const type of await znodes.list('/config')) {
    if (KNOWN_CONFIG_TYPES.includes(type) || (await znodes.list(`/config/${type}`)).length === 0) continue
    findings.loss(`znode /config/${type}`, 'this kind of setting is unknown')
  }
  if ((await znodes.read('/admin/preferred_replica_election')) !== undefined) {
    findings.note('leader election', 'the requested election is dropped; run ottla partitions elect afterwards')
  }
  const foreign = (await znodes.list('/')).filter((name) => !KNOWN_ROOTS.has(name))
  if (foreign.length > 0) findings.note('ZooKeeper', `other applications may still need it for /${foreign.join(', /')}`)
}

import { ConfigResourceType, imageRecords, type MetadataImage, type MetadataRecord } from '@ottla/metadata'
import { StoredMetadata } from '@ottla/metadata/inspect'
import { METADATA_FOLDER } from '@ottla/metadata/log'
import { pushAll } from '@ottla/platform'
import { describeAcl } from '@ottla/security/acl'
import { joinPath } from '@ottla/storage/format'
import { FEATURES, toBrokerSettings } from './convert/first-records.ts'
import { toShellCommands } from './convert/shell-commands.ts'
import { isOfCluster } from './directories/check-broker.ts'
import { restoreDirectories } from './directories/rewrite.ts'
import { type Finding, Findings } from './findings.ts'
import { type MigrationRequest, readLocalBrokers } from './request.ts'
import { readStoredCluster, type StoredCluster } from './source/stored-cluster.ts'

export interface UndoPlan {
  readonly findings: readonly Finding[]
  /** The commands that the operator must run with `zookeeper-shell` before the log directories can be restored. */
  readonly commands: readonly string[]
  /** Restores the log directories. The caller must hold their locks, and must not call this while commands remain. */
  apply(): Promise<void>
}

/** Plans the way back to Kafka with ZooKeeper. `chroot` is the prefix of the paths in the commands. */
export async function planUndo(request: MigrationRequest, chroot: string): Promise<UndoPlan> {
  const { platform, znodes } = request
  const findings = new Findings()
  const ofZooKeeper = new Findings()
  const cluster = await readStoredCluster({ znodes, findings: ofZooKeeper })
  const brokers = await readLocalBrokers(request)
  const directories = brokers.flatMap((broker) => broker.directories)
  const images: MetadataImage[] = []
  for (const directory of directories) {
    const { path, meta, journal, hasMetadataRecords, otherFolders } = directory
    // Commands that are derived from another cluster's metadata would delete the topics of the cluster in ZooKeeper.
    if (!isOfCluster(directory, cluster.clusterId, findings)) continue
    if (journal === undefined) {
      if (meta.get('version') === '1')
        findings.obstacle(path, 'this command did not migrate it, so it cannot restore it')
      else findings.note(path, 'it is in ZooKeeper mode already')
      continue
    }
    for (const name of otherFolders.filter((one) => one.endsWith('-stray'))) {
      findings.obstacle(
        joinPath(path, name),
        'older Kafka releases do not start with this unassigned log; delete it or move it away',
      )
    }
    // If meta.properties is restored already, an interrupted run has passed the checks and may have removed some files.
    if (!hasMetadataRecords || meta.get('version') !== '1') continue
    if (journal.controllerEpoch === cluster.controllerEpoch)
      images.push(await new StoredMetadata(platform.disk, joinPath(path, METADATA_FOLDER)).image())
    else
      findings.loss(
        path,
        'Kafka has run since the migration, so the metadata in this directory is not compared with ZooKeeper',
      )
  }
  const [image] = images.filter(({ features }) => features.size > 0).sort((a, b) => b.offset - a.offset)
  if (image !== undefined) {
    pushAll(
      findings.all,
      ofZooKeeper.all.filter(({ kind }) => kind === 'obstacle'),
    )
    reportChanges(image, cluster, findings)
  }
  return {
    findings: findings.all,
    commands: image === undefined ? [] : await toShellCommands(image, cluster, znodes, chroot),
    async apply() {
      const lacksId = (topic: string) => cluster.topics.get(topic)?.hasStoredId === false
      for (const broker of brokers) await restoreDirectories(broker.directories, lacksId, platform)
    },
  }
}

/** Reports what has changed since the migration and does not go back to ZooKeeper. */
function reportChanges(image: MetadataImage, cluster: StoredCluster, findings: Findings): void {
  for (const [name, level] of image.features) {
    if (level <= (FEATURES.get(name) ?? 0)) continue
    findings.obstacle(
      `feature ${name}`,
      `it was raised to level ${level}, whose data Kafka with ZooKeeper may be unable to read`,
    )
  }
  const settings = [...cluster.brokerSettings].flatMap(([id, own]) => toBrokerSettings(id, own, new Findings()))
  const before = new Map([...cluster.accessRecords, ...settings].flatMap(describeRecord))
  const after = new Map([...imageRecords(image)].flatMap(describeRecord))
  for (const subject of new Set([...before.keys(), ...after.keys()])) {
    if (before.get(subject) === after.get(subject)) continue
    const change = !before.has(subject) ? 'added' : after.has(subject) ? 'changed' : 'removed'
    findings.loss(subject, `it was ${change} after the migration; repeat that with Kafka's tools`)
  }
}

/** Returns a record's subject and a value to compare, or nothing if the shell commands cover its kind. */
function describeRecord({ kind, value }: MetadataRecord): [subject: string, value: string][] {
  switch (kind) {
    case 'accessControlEntry':
      return [[`ACL ${describeAcl(value)}`, '']]
    case 'userScramCredential':
      return [[`SCRAM-SHA-${value.mechanism * 256} user ${value.name}`, Buffer.from(value.storedKey).toString('hex')]]
    case 'delegationToken':
      return [[`delegation token ${value.tokenId}`, `${value.expirationTimestamp}`]]
    case 'clientQuota': {
      const entity = value.entity.map(({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`)
      return [[`quota ${value.key} of ${entity.sort().join(', ')}`, `${value.value}`]]
    }
    case 'config':
      return value.resourceType === ConfigResourceType.TOPIC
        ? []
        : [[`setting ${value.name} of ${value.resourceName || 'all brokers'}`, `${value.value}`]]
    default:
      return []
  }
}

import { METADATA_FOLDER } from '@ottla/metadata/log'
import type { Disk } from '@ottla/platform'
import { classifyFolder, joinPath, LEADER_EPOCH_CHECKPOINT, readTextFile } from '@ottla/storage/format'
import { epochCheckpointLines } from '@ottla/storage/inspect'
import { type Findings, MigrationError } from '../findings.ts'
import type { StoredTopic } from '../source/topics.ts'
import { type LogDirectory, topicIdOf } from './log-directory.ts'

/** Returns the id of the broker that owns the directories. A generated id is only in `meta.properties`. */
export function findNodeId(file: string, configured: string | undefined, directories: readonly LogDirectory[]): number {
  const stored = directories.flatMap(({ meta }) => meta.get('broker.id') ?? meta.get('node.id') ?? [])
  const paths = directories.map(({ path }) => path).join(', ')
  if (stored.length === 0) {
    throw new MigrationError(
      `${file}: no broker id is stored in a meta.properties in ${paths}; check log.dirs, and run the command on that broker's machine`,
    )
  }
  const ids = new Set([...stored, configured ?? '-1'].map(Number).filter((id) => id !== -1))
  const [id] = ids
  if (ids.size === 1 && Number.isInteger(id)) return id!
  throw new MigrationError(
    `${file}: the settings and the log directories ${paths} have different broker ids: ${[...ids].join(', ')}`,
  )
}

export interface BrokerCheck {
  readonly disk: Disk
  readonly nodeId: number
  readonly clusterId: string
  readonly directories: readonly LogDirectory[]
  /** The topics that remain after the migration. */
  readonly topics: ReadonlyMap<string, StoredTopic>
}

/** Checks that a broker's log directories agree with ZooKeeper. */
export async function checkBroker(check: BrokerCheck, findings: Findings): Promise<void> {
  const { disk, nodeId, directories, topics } = check
  // A comparison with the wrong metadata would advise the operator to move away logs that are in good order.
  const matches = directories.map((directory) => isDescribedByZooKeeper(directory, check.clusterId, findings))
  if (matches.includes(false)) return
  const present = new Set<string>()
  for (const directory of directories) {
    checkOtherFolders(directory, findings)
    for (const replica of directory.replicas) {
      const path = joinPath(directory.path, replica.name)
      const topic = topics.get(replica.topic)
      const partition = topic?.partitions[replica.partition]
      if (present.has(replica.name))
        findings.obstacle(path, 'another log directory has this partition too; move one away')
      present.add(replica.name)
      if (topic === undefined || !partition?.replicas.includes(nodeId)) {
        findings.note(path, 'it is not assigned to this broker; Ottla will rename it to *-stray and keep it')
        continue
      }
      const storedId = topicIdOf(replica) ?? topic.id
      if (topic.hasStoredId && storedId !== topic.id) {
        findings.obstacle(
          path,
          `it has the topic id ${storedId}, but ZooKeeper has ${topic.id}; move it away if its topic was deleted`,
        )
      }
      const epochs = await readTextFile(disk, joinPath(path, LEADER_EPOCH_CHECKPOINT))
      const epoch = Number(epochCheckpointLines(epochs ?? '').rows.at(-1)?.epoch ?? 0)
      const known = partition.state?.leaderEpoch ?? 0
      if (epoch > known)
        findings.obstacle(
          path,
          `its leader epoch is ${epoch}, but ZooKeeper has only ${known}, so ZooKeeper is out of date`,
        )
    }
  }
  for (const { name, partitions } of topics.values()) {
    for (const [index, { state }] of partitions.entries()) {
      if (!state?.isr.includes(nodeId) || present.has(`${name}-${index}`)) continue
      // An empty replica that becomes the leader makes its followers discard their records.
      findings.loss(
        `partition ${name}-${index}`,
        `broker ${nodeId} is in its ISR but has no log for it, so the partition may restart empty; check log.dirs`,
      )
    }
  }
}

/** Returns whether a log directory belongs to the cluster in ZooKeeper, and reports an obstacle if not. */
export function isOfCluster({ path, meta }: LogDirectory, clusterId: string, findings: Findings): boolean {
  const storedId = meta.get('cluster.id') ?? clusterId
  if (storedId === clusterId) return true
  findings.obstacle(
    path,
    `it belongs to cluster ${storedId}, but ZooKeeper has cluster ${clusterId}; check the servers and the chroot in zookeeper.connect`,
  )
  return false
}

function isDescribedByZooKeeper(directory: LogDirectory, clusterId: string, findings: Findings): boolean {
  const { path, meta, journal, hasMetadataRecords } = directory
  if (!isOfCluster(directory, clusterId, findings)) return false
  if (meta.get('version') !== '1' || (journal !== undefined && !hasMetadataRecords)) return true
  const advice =
    journal === undefined ? 'it needs no migration' : 'start Ottla with the new settings file, or go back with --undo'
  findings.obstacle(path, `it is already in use with KRaft, so ZooKeeper no longer describes it; ${advice}`)
  return false
}

function checkOtherFolders({ path, meta, otherFolders }: LogDirectory, findings: Findings): void {
  if (meta.get('version') !== '1' && otherFolders.includes(METADATA_FOLDER)) {
    findings.obstacle(
      joinPath(path, METADATA_FOLDER),
      'it is left from an earlier migration; finish --undo, or move it away',
    )
  }
  for (const name of otherFolders) {
    if (classifyFolder(name).kind === 'future')
      findings.note(
        joinPath(path, name),
        'this move between log directories is unfinished; the original log stays in use',
      )
  }
}

import {
  ConfigResourceType,
  configKey,
  EMPTY_IMAGE,
  imageRecords,
  LINK_STATE,
  type MetadataImage,
  type TopicImage,
  UNASSIGNED_DIRECTORY,
} from '@ottla/metadata'
import { formatCluster } from '@ottla/metadata/log'
import type { Disk, Platform } from '@ottla/platform'
import {
  CLEAN_SHUTDOWN_MARK,
  copyLogFolder,
  formatOffsetCheckpoint,
  joinPath,
  LOG_START_OFFSET_CHECKPOINT,
  newUuid,
  parseOffsetCheckpoint,
  RECOVERY_POINT_CHECKPOINT,
  readPartitionMetadata,
  readTextFile,
  replaceFile,
} from '@ottla/storage/format'
import { parseSegmentFileName, SeenAborts, TRANSACTION_CHECKSUMS } from '@ottla/storage/inspect'
import { readSegmentBatches } from './segment-batches.ts'
import { findNewestMetadata, readStoredDirectories, type StoredDirectory } from './stored-directory.ts'
import { findServices } from './stored-services.ts'

/** Copies of the log directories of one node, or of several nodes of one cluster. */
export interface Backup {
  readonly clusterId: string
  readonly image: MetadataImage
  readonly partitions: readonly {
    readonly topic: string
    readonly partition: number
    /** The directories that have the partition's log: the leader's first, and then those of the ISR. */
    readonly directories: readonly StoredDirectory[]
    /** The nodes of the backup that should have the partition's log, but do not. */
    readonly lackingNodeIds: readonly number[]
  }[]
}

/** Finds the metadata and the logs of a backup. Nothing in this file changes the backup. */
export async function readBackup(disk: Disk, paths: readonly string[]): Promise<Backup> {
  const all = await readStoredDirectories(disk, paths)
  const { image, properties } = findNewestMetadata(all)
  const nodeIds = new Set(all.map((directory) => directory.properties.nodeId))
  const partitions: Backup['partitions'][number][] = []
  for (const { name: topic, id, partitions: states } of image.topicsByName.values()) {
    for (const [partition, { leader, isr, replicas }] of states.entries()) {
      const directories: StoredDirectory[] = []
      for (const directory of all) {
        const folder = joinPath(directory.path, `${topic}-${partition}`)
        if ((await disk.stat(folder)) === undefined) continue
        if (((await readPartitionMetadata(disk, folder)) ?? id) === id) directories.push(directory)
      }
      const rankOf = ({ properties: { nodeId } }: StoredDirectory) =>
        nodeId === leader ? 0 : isr.includes(nodeId) ? 1 : 2
      directories.sort((one, other) => rankOf(one) - rankOf(other))
      const hasLog = (nodeId: number) => directories.some((directory) => directory.properties.nodeId === nodeId)
      const lackingNodeIds = replicas.filter((nodeId) => nodeIds.has(nodeId) && !hasLog(nodeId))
      partitions.push({ topic, partition, directories, lackingNodeIds })
    }
  }
  return { clusterId: properties.clusterId, image, partitions }
}

/** Reads every batch of a backup. Returns `problems`, which would lose records in a restore, and harmless `notes`. */
export async function verifyBackup(disk: Disk, { image, partitions }: Backup) {
  const problems: string[] = []
  const notes: string[] = []
  const topics = new Map<string, { topic: string; partitions: number; missing: number; records: number }>()
  const recoveryPoints = new Map<string, number>()
  const cleanlyStopped = new Set<string>()
  for (const { path } of new Set(partitions.flatMap(({ directories }) => directories))) {
    for (const { topic, partition, offset } of await readOffsets(disk, path, RECOVERY_POINT_CHECKPOINT)) {
      recoveryPoints.set(joinPath(path, `${topic}-${partition}`), offset)
    }
    if ((await disk.stat(joinPath(path, CLEAN_SHUTDOWN_MARK))) !== undefined) cleanlyStopped.add(path)
  }
  for (const { topic, partition, directories, lackingNodeIds } of partitions) {
    const row = topics.get(topic) ?? { topic, partitions: 0, missing: 0, records: 0 }
    topics.set(topic, row)
    row.partitions += 1
    if (directories.length === 0) row.missing += 1
    for (const id of lackingNodeIds)
      problems.push(`node ${id} has a replica of ${topic}-${partition}, but its log is missing`)
    // An offset gap means a missing segment only if the topic is not compacted.
    const policy =
      image.configs.get(configKey(ConfigResourceType.TOPIC, topic))?.get('cleanup.policy') ??
      image.configs.get(configKey(ConfigResourceType.BROKER, ''))?.get('log.cleanup.policy')
    const isCompacted = policy?.includes('compact') === true
    for (const directory of directories) {
      const folder = joinPath(directory.path, `${topic}-${partition}`)
      const names = new Set((await disk.list(folder)).map(({ name }) => name))
      const segments = [...names].filter((name) => parseSegmentFileName(name)?.kind === 'log')
      if (segments.length === 0) problems.push(`${folder} has no segment`)
      // In a snapshot of a running broker, an index can outlive a segment that was just being deleted.
      for (const name of cleanlyStopped.has(directory.path) ? names : []) {
        const log = name.replace(/\.index$/, '.log')
        if (!names.has(log)) problems.push(`${joinPath(folder, log)} is missing`)
      }
      const synced = recoveryPoints.get(folder) ?? 0
      let nextOffset: number | undefined
      let seen = new SeenAborts()
      for (const [index, name] of segments.entries()) {
        const { baseOffset } = parseSegmentFileName(name)!
        if (!isCompacted && nextOffset !== undefined && nextOffset < baseOffset) {
          problems.push(`${folder} lacks the offsets ${nextOffset} to ${baseOffset - 1}, unless they were compacted`)
        }
        nextOffset = baseOffset
        seen = new SeenAborts(seen)
        const end = await readSegmentBatches(disk, joinPath(folder, name), (batch) => {
          nextOffset = batch.lastOffset + 1
          seen.add(batch)
          if (directory === directories[0] && !batch.isControl) row.records += batch.recordCount
        })
        const skipsRecovery =
          cleanlyStopped.has(directory.path) || (index < segments.length - 1 && nextOffset <= synced)
        if (skipsRecovery && seen.findUnlisted([]) !== undefined && (await lacksAborts(disk, folder, name, names))) {
          problems.push(
            `${joinPath(folder, name)} has lost its .txnindex, so aborted records look committed; remove its .index to have both rebuilt`,
          )
        }
        if (end === undefined) continue
        if (end.isTorn && index === segments.length - 1) notes.push(`${end.detail}, as after a power loss`)
        else {
          problems.push(end.detail)
          nextOffset = undefined
        }
      }
      if (nextOffset !== undefined && nextOffset < synced) {
        problems.push(`${folder} ends at offset ${nextOffset}, but was synced up to ${synced}`)
      }
    }
  }
  const services = await findServices(disk, partitions)
  for (const { topic, missing } of topics.values()) {
    const { holds, hasSecrets, isLog } = services.get(topic) ?? {}
    if (holds !== undefined && !isLog && missing > 0)
      notes.push(`only other nodes have ${missing} of the partitions of ${topic}, with ${holds}`)
    else if (hasSecrets) notes.push(`${topic} has ${holds}, so keep this backup encrypted`)
  }
  return { topics: [...topics.values()], problems, notes }
}

/** Whether a segment has no transaction index, and neither a missing `.index` nor a checksum makes a broker rebuild it. */
async function lacksAborts(disk: Disk, folder: string, segment: string, names: ReadonlySet<string>): Promise<boolean> {
  const base = segment.replace('.log', '')
  if (names.has(`${base}.txnindex`) || !names.has(`${base}.index`)) return false
  const checksums = (await readTextFile(disk, joinPath(folder, TRANSACTION_CHECKSUMS))) ?? ''
  return !checksums.split('\n').some((line) => line.startsWith(`${Number(base)} `))
}

/** Settings that preserve a backup's records: no retention, no tiering, and only one required replica. */
const KEPT_AS_IT_IS = {
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'local.retention.ms': '-2',
  'local.retention.bytes': '-2',
  'remote.log.copy.disable': 'true',
  'min.insync.replicas': '1',
}

/**
 * Formats `directory` as the only node of a new cluster that has the backup's topics and logs. Its metadata names no
 * other node, so neither the broker nor its clients can find the original cluster.
 */
export async function copyBackup(
  { disk, clock, random }: Pick<Platform, 'disk' | 'clock' | 'random'>,
  { image, partitions }: Backup,
  { directory, nodeId }: { readonly directory: string; readonly nodeId: number },
): Promise<void> {
  const alone = { replicas: [nodeId], isr: [nodeId], leader: nodeId, directories: [UNASSIGNED_DIRECTORY] }
  const settled = { addingReplicas: [], removingReplicas: [], eligibleLeaderReplicas: [], lastKnownElr: [] }
  const topics = Array.from(
    image.topicsById.values(),
    (topic): TopicImage => ({
      ...topic,
      // Another node's log may be from a later moment than the metadata.
      partitions: topic.partitions.map((state) => ({
        ...state,
        ...alone,
        ...settled,
        leaderEpoch: state.leaderEpoch + 1_000,
      })),
    }),
  )
  const configs = topics.map(({ name }) => {
    const key = configKey(ConfigResourceType.TOPIC, name)
    const own = [...(image.configs.get(key) ?? [])].filter(([setting]) => !setting.startsWith('remote.log.restore.'))
    return [key, new Map([...own, ...Object.entries(KEPT_AS_IT_IS)])] as const
  })
  // A worker runs no connector of a linked config topic, so a test of the backup cannot write to production's systems.
  const held = JSON.stringify({ link: 'backup', sourceTopicId: null, state: 'failed', cause: null })
  const services = await findServices(disk, partitions)
  const ofConnect = topics.filter(({ name }) => services.get(name)?.part === 'connectors')
  configs.push([LINK_STATE.key, new Map(ofConnect.map(({ id }) => [LINK_STATE.topicPrefix + id, held]))])
  const { features, nextProducerId } = image
  const topicsById = new Map(topics.map((topic) => [topic.id, topic]))
  const topicsByName = new Map(topics.map((topic) => [topic.name, topic]))
  const copied = { ...EMPTY_IMAGE, features, nextProducerId, topicsById, topicsByName, configs: new Map(configs) }
  const records = [...imageRecords(copied)].filter(({ kind }) => kind !== 'featureLevel')
  const identity = { directories: [directory], nodeId, clusterId: newUuid(random) }
  await formatCluster({ disk, random, nowMs: clock.now(), ...identity, formatted: 'refuse', features, records })

  const starts = []
  for (const source of new Set(partitions.flatMap(({ directories }) => directories.slice(0, 1)))) {
    const used = partitions.filter(({ directories }) => directories[0] === source)
    const names = new Set(used.map(({ topic, partition }) => `${topic}-${partition}`))
    for (const name of names) await copyLogFolder(disk, joinPath(source.path, name), joinPath(directory, name))
    for (const entry of await readOffsets(disk, source.path, LOG_START_OFFSET_CHECKPOINT)) {
      if (names.has(`${entry.topic}-${entry.partition}`)) starts.push(entry)
    }
  }
  await replaceFile(disk, directory, LOG_START_OFFSET_CHECKPOINT, formatOffsetCheckpoint(starts))
}

async function readOffsets(disk: Disk, directory: string, checkpoint: string) {
  return parseOffsetCheckpoint((await readTextFile(disk, joinPath(directory, checkpoint))) ?? '') ?? []
}

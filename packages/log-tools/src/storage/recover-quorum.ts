import { METADATA_FOLDER, QUORUM_STATE, readQuorumEpoch, restartQuorum, storedVoters } from '@ottla/metadata/log'
import { maxOf, NetworkError, type Platform } from '@ottla/platform'
import { DEFAULT_LOG_CONFIG, DEFAULT_STORAGE_CONFIG, LogManager } from '@ottla/storage'
import { CLEAN_SHUTDOWN_MARK, copyLogFolder, deletedFolderName, joinPath, strayFolderName } from '@ottla/storage/format'
import { METADATA_TOPIC } from '@ottla/storage/inspect'
import type { StorageSettings } from './settings.ts'
import { StorageToolError } from './storage-tool-error.ts'
import { findNewestMetadata, readStoredDirectories } from './stored-directory.ts'

export interface QuorumRecovery {
  readonly clusterId: string
  /** The metadata logs that were compared. */
  readonly logs: readonly { directory: string; nodeId: number; epoch: number; offset: number; isUsed: boolean }[]
  /** The log directory from which the metadata log is copied, or null if the controller's own is the newest. */
  readonly copiedFrom: string | null
  readonly isDynamic: boolean
  readonly otherVoterIds: readonly number[]
}

/** Added to the epoch, because the lost controllers may have held later elections and brokers ignore lower epochs. */
const EPOCH_MARGIN = 1_000
const OUTRANKED =
  "after an earlier recovery, this controller's log counts as newer than this one, even if it lacks its records; " +
  `to use this one, move the controller's ${METADATA_FOLDER} away and repeat the command`
const CONNECT_TIMEOUT_MS = 2_000

/**
 * Prepares a stopped controller to restart a quorum that has lost its majority: it gets the newest of the given metadata
 * logs, and becomes the only voter of a dynamic quorum. The caller must hold the lock of its metadata directory.
 */
export async function recoverQuorum(
  settings: StorageSettings,
  { from, isDryRun }: { readonly from: readonly string[]; readonly isDryRun: boolean },
  platform: Pick<Platform, 'disk' | 'clock' | 'random' | 'logger' | 'network'>,
): Promise<QuorumRecovery> {
  const { disk, clock } = platform
  const { nodeId, metadataLogDir, controllerEndpoint, staticVoters = [] } = settings
  if (!settings.isController)
    throw new StorageToolError(`node ${nodeId} is not a controller; run this command on a controller`)
  const directories = await readStoredDirectories(disk, [metadataLogDir, ...from])
  const { properties } = directories[0]!
  if (properties.nodeId !== nodeId) {
    throw new StorageToolError(`${metadataLogDir} belongs to node ${properties.nodeId}, not to ${nodeId}`)
  }
  const empty = directories.slice(1).find(({ image }) => image === undefined)
  if (empty !== undefined) {
    throw new StorageToolError(
      `there is no metadata log in ${empty.path}; --from needs a node's metadata.log.dir, or else the first of its log.dirs`,
    )
  }
  const newest = findNewestMetadata(directories)
  const dynamicVoters = storedVoters(newest.image)?.map(({ voterId, endpoints }) => ({ id: voterId, ...endpoints[0]! }))
  const isDynamic = dynamicVoters !== undefined
  if (isDynamic && controllerEndpoint === undefined) throw new StorageToolError('listeners has no controller listener')
  if (!isDynamic && staticVoters.length > 0 && !staticVoters.some(({ id }) => id === nodeId)) {
    throw new StorageToolError(`node ${nodeId} is not in controller.quorum.voters`)
  }
  const others = (dynamicVoters ?? staticVoters).filter(({ id }) => id !== nodeId)
  await Promise.all(others.map((voter) => requireStopped(platform, voter)))
  const logs = directories.flatMap(({ path, properties: owner, image }) =>
    image === undefined
      ? []
      : {
          directory: path,
          nodeId: owner.nodeId,
          epoch: image.epoch,
          offset: image.offset,
          isUsed: path === newest.path,
        },
  )
  const copiedFrom = newest.path === metadataLogDir ? null : newest.path
  const recovery = {
    clusterId: properties.clusterId,
    logs,
    copiedFrom,
    isDynamic,
    otherVoterIds: others.map(({ id }) => id),
  }
  for (const { directory, epoch } of logs) {
    if (isDryRun && copiedFrom === null && epoch + EPOCH_MARGIN <= newest.image.epoch)
      platform.logger.warn({ directory }, OUTRANKED)
  }
  if (isDryRun) return recovery

  const epochs = await Promise.all(
    directories.map(({ path }) => readQuorumEpoch(disk, joinPath(path, METADATA_FOLDER))),
  )
  if (copiedFrom !== null) await replaceMetadataLog(platform, copiedFrom, metadataLogDir)
  const { clusterId } = properties
  const own = { directories: [metadataLogDir], nodeId, clusterId, config: DEFAULT_STORAGE_CONFIG }
  const manager = await LogManager.open({ ...platform, ...own, unformatted: 'refuse' })
  try {
    const log = await manager.openMetadataLog(DEFAULT_LOG_CONFIG)
    const soleVoter = isDynamic
      ? { nodeId, directoryId: manager.directories[0]!.id, ...controllerEndpoint! }
      : undefined
    const epoch = Math.max(newest.image.epoch, maxOf(epochs)) + EPOCH_MARGIN
    await restartQuorum({ log, disk }, { epoch, nowMs: clock.now(), soleVoter })
  } finally {
    await manager.shutdown({ brokerEpoch: -1 })
  }
  return recovery
}

/** Throws if another voter is running, because it could form a second quorum or have a newer log. */
async function requireStopped(
  { network }: Pick<Platform, 'network'>,
  { id, host, port }: { readonly id: number; readonly host: string; readonly port: number },
): Promise<void> {
  try {
    const socket = await network.connect({ host, port, timeoutMs: CONNECT_TIMEOUT_MS })
    socket.destroy()
  } catch (error) {
    if (error instanceof NetworkError) return
    throw error
  }
  throw new StorageToolError(
    `controller ${id} is running at ${host}:${port}. If a majority still has its disks, start it instead of recovering. ` +
      'Otherwise stop every controller, and pass copies of the other metadata directories with --from',
  )
}

/** Replaces the metadata log, and keeps the old one as `-stray`. The next startup deletes an incomplete copy. */
async function replaceMetadataLog({ disk, random }: Pick<Platform, 'disk' | 'random'>, from: string, to: string) {
  const draft = joinPath(to, deletedFolderName(METADATA_TOPIC, 0, random))
  const path = joinPath(to, METADATA_FOLDER)
  // `quorum-state` has a node's own vote, and the copy may be that of a node that was killed.
  await copyLogFolder(disk, joinPath(from, METADATA_FOLDER), draft, QUORUM_STATE)
  await disk.remove(joinPath(to, CLEAN_SHUTDOWN_MARK))
  if ((await disk.stat(path)) !== undefined) {
    await disk.rename(path, joinPath(to, strayFolderName(METADATA_TOPIC, 0, random)))
  }
  await disk.rename(draft, path)
  await disk.syncDirectory(to)
}

import { hasOthers } from '@ottla/controller'
import { newestFeatures } from '@ottla/metadata'
import { formatCluster, METADATA_FOLDER } from '@ottla/metadata/log'
import type { MemoryPool } from '@ottla/platform'
import { newUuid } from '@ottla/protocol'
import { type LogDirectory, LogManager, StorageError } from '@ottla/storage'
import { isAnyFormatted } from '@ottla/storage/format'
import { fatalLoss } from '../disk-failure.ts'
import { storageConfigOf } from '../replica/log-config.ts'
import { listenersOf, probeListeners } from '../server/served-listeners.ts'
import type { BrokerOptions } from './broker-options.ts'

export interface OpenFolders {
  readonly logs: LogManager
  /** This start formatted them. */
  readonly isNewlyFormatted: boolean
}

export interface FolderEvents {
  /** What is in the folder is offline, and the node can do without it. */
  readonly onFailure: (directory: LogDirectory) => void
  readonly onLogMoved: () => void
}

/** Opens the folders of a node, which a first start formats where the options say so. Rejects where the node cannot do without one that has failed. */
export async function openFolders(
  options: BrokerOptions,
  pool: MemoryPool,
  events: FolderEvents,
): Promise<OpenFolders> {
  const { platform, config, clusterId, codecs, workers } = options
  const { disk, random, logger, metrics } = platform
  const clock = options.expiryClock ?? platform.clock
  const { metadataLogDir, logDirs, nodeId } = config
  const directories = [metadataLogDir, ...logDirs.filter((directory) => directory !== metadataLogDir)]
  // The nodes of a cluster share its id, which this one cannot make up for itself.
  const unformatted = hasOthers(config) && clusterId === undefined ? 'refuse' : options.unformatted
  const isNewlyFormatted = unformatted === 'format' && (await formatNewNode(options, directories))
  const logs = await LogManager.open({
    disk,
    clock,
    random,
    logger,
    directories,
    nodeId,
    clusterId,
    // In a cluster that has lived it is a disk that is not mounted, or a new one that an operator has to want.
    unformatted: (await disk.stat(`${metadataLogDir}/${METADATA_FOLDER}`)) === undefined ? unformatted : 'refuse',
    config: storageConfigOf(config),
    onDirectoryFailure(directory) {
      const loss = fatalLoss(directory, logs.directories, config)
      if (loss === undefined) events.onFailure(directory)
      else options.onFatal?.(loss)
    },
    onLogMoved: events.onLogMoved,
    pool,
    metrics,
    ...(codecs === undefined ? {} : { codecs }),
    ...(workers === undefined ? {} : { workers }),
  })
  const [failed] = logs.directories.filter(({ failure }) => failure !== undefined)
  const loss = failed && fatalLoss(failed, logs.directories, config)
  if (loss === undefined) return { logs, isNewlyFormatted }
  await logs.shutdown({ brokerEpoch: -1 })
  throw new StorageError('offline', loss.message, { cause: loss })
}

/** The first start of a node on its own: what `ottla storage format` would do. */
async function formatNewNode({ platform, config, clusterId }: BrokerOptions, directories: string[]): Promise<boolean> {
  const { disk, clock, random, network } = platform
  if (await isAnyFormatted(disk, directories)) return false
  // A start that fails for a port that is taken leaves no folder of a cluster that never was.
  const { forClients, forController } = listenersOf(config)
  await probeListeners(network, config.processRoles.includes('broker') ? forClients : forController)
  await formatCluster({
    disk,
    random,
    nowMs: clock.now(),
    directories,
    nodeId: config.nodeId,
    clusterId: clusterId ?? newUuid(random),
    formatted: 'refuse',
    features: newestFeatures,
  })
  return true
}

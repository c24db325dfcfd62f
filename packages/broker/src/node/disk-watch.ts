import type { MetadataStorage } from '@ottla/controller'
import { METADATA_FOLDER } from '@ottla/metadata/log'
import { noteSituation, type Part, type Timer } from '@ottla/platform'
import { StorageError } from '@ottla/storage'
import type { BrokerOptions } from './broker-options.ts'
import type { OpenFolders } from './node-folders.ts'

/** The number of checks within `log.dir.io.timeout.ms`. */
const TICKS = 10

/**
 * Marks a log directory as stalled while one of its disk calls is overdue, and calls `onStalled` at each check
 * meanwhile. An overdue call of the metadata log counts as a failure to store metadata.
 */
export function watchDisks(
  { platform: { clock, logger }, config }: BrokerOptions,
  { disk, logs: { stalledDirectories } }: OpenFolders,
  { metadata, onStalled }: { readonly metadata: MetadataStorage; readonly onStalled: () => void },
): Part {
  const timeoutMs = config.logDirIoTimeoutMs
  const metadataStall = new StorageError('offline', `${config.metadataLogDir} does not respond`)
  let timer: Timer | undefined
  const check = () => {
    for (const directory of disk.directories) {
      directory.tick(TICKS)
      const { path, isStalled, overduePaths } = directory
      if (isStalled && !stalledDirectories.has(path)) {
        noteSituation('log-directory-stalls')
        stalledDirectories.add(path)
        logger.error({ directory: path, path: overduePaths[0], timeoutMs }, 'log directory does not respond')
      } else if (!isStalled && stalledDirectories.delete(path)) {
        logger.info({ directory: path }, 'log directory responds again')
      }
    }
    if (disk.directories.some(({ overduePaths }) => overduePaths.some((path) => path.includes(METADATA_FOLDER)))) {
      if (metadata.failure === undefined) metadata.report(metadataStall)
    } else if (metadata.failure === metadataStall) metadata.report(undefined)
    if (stalledDirectories.size > 0) onStalled()
    timer = clock.setTimer(timeoutMs / TICKS, check)
  }
  return { name: 'disk watch', start: async () => check(), stop: async () => timer?.cancel() }
}

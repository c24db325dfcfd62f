import type { BrokerConfig } from '@ottla/broker-config'
import type { LogDirectory } from '@ottla/storage'

/**
 * Returns the fatal error if a node cannot continue after a log directory fails, or else `undefined`. A node must stop
 * when it loses the metadata log, or the last directory for replicas.
 */
export function fatalDirectoryError(
  failed: Pick<LogDirectory, 'path' | 'failure'>,
  directories: readonly Pick<LogDirectory, 'path' | 'failure'>[],
  { metadataLogDir, logDirs, processRoles }: Pick<BrokerConfig, 'metadataLogDir' | 'logDirs' | 'processRoles'>,
): Error | undefined {
  const { path, failure } = failed
  const reason = failure?.message ?? 'it is offline'
  if (path === metadataLogDir) {
    return new Error(`the metadata log directory, ${path}, has failed: ${reason}`, { cause: failure })
  }
  // A controller-only node needs only the metadata log.
  if (!processRoles.includes('broker')) return undefined
  if (directories.some((each) => logDirs.includes(each.path) && each.failure === undefined)) return undefined
  return new Error(`all log directories have failed; the last was ${path}: ${reason}`, { cause: failure })
}

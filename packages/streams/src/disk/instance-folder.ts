import type { Disk, Logger } from '@ottla/platform'
import { StreamsError } from '../errors.ts'

export const DEFAULT_FOLDER = 'ottla-streams'

/** The state directory that one instance owns until it calls `release`. */
export interface InstanceFolder {
  readonly disk: Disk
  readonly path: string
  release(): void
}

/** The directories in use on caller-supplied disks. Such a disk belongs to one process, so no file lock is needed. */
const claimedPaths = new WeakMap<Disk, Set<string>>()
/** One `NodeDisk` shared by all instances, because each one starts threads for fsync. */
let machineDisk: Disk | undefined

/** Locks the first free instance directory of an application, so that several instances can share one `stateDir`. */
export async function lockFolder(
  applicationId: string,
  stateDir: string | undefined,
  logger?: Pick<Logger, 'warn'>,
): Promise<InstanceFolder> {
  const { NodeDisk, privateTemporaryFolder } = await import('@ottla/platform/node')
  const { FolderInUseError, FolderLock } = await import('@ottla/platform/folder-lock')
  machineDisk ??= new NodeDisk()
  for (let slot = 0; ; slot++) {
    try {
      const path = pathOf(stateDir ?? privateTemporaryFolder(DEFAULT_FOLDER), applicationId, slot)
      const lock = FolderLock.take(path, { excludesSelf: true })
      const { fallbackReason: reason } = lock
      // A bundle has no koffi. All its instances then use leases, as they do on other systems than Linux.
      if (reason !== undefined && !reason.includes('koffi'))
        logger?.warn({ path, reason }, 'the state directory is locked by a lease, not by the kernel')
      return { disk: machineDisk, path, release: () => lock.release() }
    } catch (cause) {
      if (cause instanceof FolderInUseError) continue
      throw new StreamsError('config', `state.dir: ${(cause as Error).message}`, { cause })
    }
  }
}

/** Like `lockFolder`, but on a caller-supplied disk. */
export function claimFolder(disk: Disk, applicationId: string, stateDir = `/${DEFAULT_FOLDER}`): InstanceFolder {
  const claimed = claimedPaths.get(disk) ?? new Set()
  claimedPaths.set(disk, claimed)
  let slot = 0
  while (claimed.has(pathOf(stateDir, applicationId, slot))) slot++
  const path = pathOf(stateDir, applicationId, slot)
  claimed.add(path)
  return { disk, path, release: () => claimed.delete(path) }
}

function pathOf(stateDir: string, applicationId: string, slot: number): string {
  // The ids "." and ".." must not lead out of the state directory.
  return `${stateDir}/${applicationId.replace(/^\./, '%2E')}/instance-${slot}`
}

import { dirname } from 'node:path'
import { type Disk, DiskError } from './disk.ts'

/**
 * Makes every name in a path durable, by syncing the directories above it. That a name exists does not show that it is
 * durable, because a killed process may have created it.
 */
export async function syncPath(disk: Disk, path: string): Promise<void> {
  for (let child = path; dirname(child) !== child; child = dirname(child)) {
    try {
      await disk.syncDirectory(dirname(child))
    } catch (error) {
      // A process may only have permission to pass through a directory, such as /home.
      if (!(error instanceof DiskError && error.kind === 'denied')) throw error
    }
  }
}

import { release } from 'node:os'
import { koffiPath } from '../libc.ts'

/** What a sync thread needs to sync a group of files with one `syncfs`. */
export interface SyncfsOptions {
  readonly koffiPath: string
  /**
   * `syncfs` also writes every other file of the file system. It is used only if the machine has at most this many
   * unwritten bytes for each job of the group.
   */
  readonly dirtyBytesPerJobMax: number
}

/** A disk writes about this much in the time of one fsync. */
const DIRTY_BYTES_PER_JOB_MAX = 512 * 1024

/** Returns undefined if this machine cannot use `syncfs`. Before Linux 5.8, the call does not report write errors. */
export function findSyncfsOptions(): SyncfsOptions | undefined {
  const [major = 0, minor = 0] = release()
    .split('.')
    .map((part) => Number.parseInt(part, 10))
  const path = major > 5 || (major === 5 && minor >= 8) ? koffiPath() : undefined
  return path === undefined ? undefined : { koffiPath: path, dirtyBytesPerJobMax: DIRTY_BYTES_PER_JOB_MAX }
}

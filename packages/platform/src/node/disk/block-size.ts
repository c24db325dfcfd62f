import { fromLibc } from '../libc.ts'

/** `struct statvfs` on 64-bit Linux begins with `f_bsize` and `f_frsize`. */
const STATVFS_WORDS = 16
const PAGE_BYTES = 4096

const statvfs = fromLibc((libc) => libc.func('int statvfs(const char *, uint64_t *)'))

/**
 * Returns the unit in which `statfs` counts blocks. That is `f_frsize`, which older versions of Node omit. `bsize` is the
 * preferred size of a transfer, and is 256 times larger on Docker Desktop's shared folders.
 */
export function findBlockBytes(path: string, { bsize, frsize }: { bsize: number; frsize?: number }): number {
  if (frsize) return frsize
  if (bsize <= PAGE_BYTES) return bsize
  const status = new BigUint64Array(STATVFS_WORDS)
  return (statvfs()?.(path, status) === 0 && Number(status[1])) || bsize
}

import type { Disk } from './disk.ts'

/** Larger files bypass `Disk.replace`, which copies the bytes to another thread. */
const SMALL_BYTES_MAX = 64 * 1024

/**
 * Replaces a file's content atomically. After a crash the file has the old or the new content, never a part. Calls for
 * the same file must not overlap, because they share one temporary file.
 */
export async function replaceContent(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  if (disk.replace !== undefined && bytes.length <= SMALL_BYTES_MAX) return disk.replace(path, bytes)
  const file = await disk.open(`${path}.tmp`, 'create')
  try {
    // An interrupted write may have left a longer temporary file.
    await file.truncate(bytes.length)
    if (bytes.length > 0) await file.write([bytes], 0)
    await file.sync()
  } finally {
    await file.close()
  }
  await disk.rename(`${path}.tmp`, path)
}

import type { Disk } from './disk.ts'

/** Larger files bypass `Disk.replace` and `Disk.overwrite`, which copy the bytes to another thread. */
const SMALL_BYTES_MAX = 64 * 1024

/**
 * Replaces a file's content atomically. After a crash the file has the old or the new content, never a part. Calls for
 * the same file must not overlap, because they share one temporary file.
 */
export async function replaceContent(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  if (disk.replace !== undefined && bytes.length <= SMALL_BYTES_MAX) return disk.replace(path, bytes)
  await writeAndSync(disk, `${path}.tmp`, bytes)
  await disk.rename(`${path}.tmp`, path)
}

/**
 * Writes a file's content in place and syncs it. This is cheaper than `replaceContent`, but a crash before the promise
 * resolves can leave a mix of the old and the new content.
 */
export function overwriteContent(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  if (disk.overwrite !== undefined && bytes.length <= SMALL_BYTES_MAX) return disk.overwrite(path, bytes)
  return writeAndSync(disk, path, bytes)
}

async function writeAndSync(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  const file = await disk.open(path, 'create')
  try {
    // The file may already exist and be longer, for example after an interrupted replacement.
    await file.truncate(bytes.length)
    if (bytes.length > 0) await file.write([bytes], 0)
    await file.sync()
  } finally {
    await file.close()
  }
}

import { type Disk, DiskError, replaceContent } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * Atomically and durably replaces a small file: writes and syncs a temporary file, renames it, and syncs the directory.
 * Calls for the same file must not overlap, because they share the temporary name.
 */
export async function replaceFile(disk: Disk, folder: string, name: string, text: string): Promise<void> {
  await replaceContent(disk, joinPath(folder, name), encoder.encode(text))
  await disk.syncDirectory(folder)
}

/** Writes a small file in place without syncing. A power loss may leave it partial or missing. */
export async function writeUnsynced(disk: Disk, path: string, text: string): Promise<void> {
  const bytes = encoder.encode(text)
  const file = await disk.open(path, 'create')
  try {
    if (bytes.length > 0) await file.write([bytes], 0)
    else await file.truncate(0)
  } finally {
    await file.close()
  }
}

/** Returns `undefined` if the file does not exist. */
export async function readFileIfExists(disk: Disk, path: string): Promise<Uint8Array | undefined> {
  try {
    return await disk.readFile(path)
  } catch (error) {
    if (error instanceof DiskError && error.kind === 'not-found') return undefined
    throw error
  }
}

/** Returns `undefined` if the file does not exist. */
export async function readTextFile(disk: Disk, path: string): Promise<string | undefined> {
  const bytes = await readFileIfExists(disk, path)
  return bytes && decoder.decode(bytes)
}

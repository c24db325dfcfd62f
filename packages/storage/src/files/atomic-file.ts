import { type Disk, DiskError, replaceContent } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * Replaces a small file so that after a crash at any point its old content is there or its new one: the
 * new bytes are on the disk before the name points at them, and the name before the call resolves.
 * Two calls for the same file must not overlap, because they share the name of the new one.
 */
export async function replaceFile(disk: Disk, folder: string, name: string, text: string): Promise<void> {
  await replaceContent(disk, joinPath(folder, name), encoder.encode(text))
  await disk.syncDirectory(folder)
}

/** Writes a small file in place and syncs nothing: a loss of power may leave any part of it, or none. */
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

import { lstatSync } from 'node:fs'
import { readlink, realpath } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { ConfigError } from '@ottla/connect-data'
import { type Disk, type Platform, replaceContent } from '@ottla/platform'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { NodeDisk } from '@ottla/platform/node'
import { isJavaOffsetFile, readJavaOffsetFile } from './java-offset-file.ts'
import { offsetsText, TextOffsetStore } from './offset-store.ts'

/**
 * Opens a standalone worker's offset file. A file written by Kafka's Java worker is imported, and a copy of it is kept
 * as `PATH.java`.
 */
export async function openOffsetFile(
  name: string,
  { disk, logger }: Pick<Platform, 'disk' | 'logger'>,
): Promise<TextOffsetStore> {
  try {
    // Only a real disk has links.
    const path = disk instanceof NodeDisk ? await followLinks(name) : name
    const save = (text: string) => replaceFile(disk, path, Buffer.from(text))
    await disk.makeDirectory(dirname(path))
    // A source may discard its data up to the offset that it reads, so a power loss must not bring back older offsets.
    await syncPath(disk, path)
    const bytes = (await disk.stat(path)) === undefined ? new Uint8Array(0) : await disk.readFile(path)
    if (!isJavaOffsetFile(bytes)) return new TextOffsetStore(new TextDecoder().decode(bytes), save)
    const store = new TextOffsetStore(offsetsText(readJavaOffsetFile(bytes)), save)
    const copy = `${path}.java`
    await replaceFile(disk, copy, bytes)
    // The Java worker may not have synced the content, and sources rely on these offsets before the first save.
    await replaceFile(disk, path, bytes)
    logger.info({ path, copy }, 'took over the offset file of a Java worker')
    return store
  } catch (cause) {
    throw new ConfigError(`the offset file ${name} cannot be read: ${(cause as Error).message}`, { cause })
  }
}

/** Replaces a file atomically: a crash leaves either the old or the new content. */
async function replaceFile(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  await replaceContent(disk, path, bytes)
  await disk.syncDirectory(dirname(path))
}

/** Returns the file that a symbolic link names, which need not exist. A rename would replace the link instead. */
async function followLinks(path: string): Promise<string> {
  try {
    return await realpath(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path
  return followLinks(resolve(await realpath(dirname(path)), await readlink(path)))
}

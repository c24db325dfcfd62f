import { dirname } from 'node:path'
import { ConfigError } from '@ottla/connect-data'
import { type Disk, DiskError, type Platform, replaceContent } from '@ottla/platform'
import { syncPath } from '@ottla/platform/internal/sync-path'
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
    const path = (await disk.followLinks?.(name)) ?? name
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
    const { message } = ((cause instanceof DiskError && cause.cause) || cause) as Error
    throw new ConfigError(`the offset file ${name} cannot be read: ${message}`, { cause })
  }
}

/** Replaces a file atomically: a crash leaves either the old or the new content. */
async function replaceFile(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  await replaceContent(disk, path, bytes)
  await disk.syncDirectory(dirname(path))
}

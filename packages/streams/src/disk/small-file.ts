import { type Disk, DiskError } from '@ottla/platform'

export async function readIfPresent(disk: Disk, path: string): Promise<Buffer | undefined> {
  try {
    return Buffer.from(await disk.readFile(path))
  } catch (error) {
    if (error instanceof DiskError && error.kind === 'not-found') return undefined
    throw error
  }
}

/** Replaces a file atomically: after a crash it has either its old or its new content. */
export async function replaceFile(disk: Disk, folder: string, name: string, text: string): Promise<void> {
  const temporary = await disk.open(`${folder}/${name}.tmp`, 'create')
  try {
    await temporary.truncate(0)
    await temporary.write([Buffer.from(text)], 0)
    await temporary.sync()
  } finally {
    await temporary.close()
  }
  await disk.rename(temporary.path, `${folder}/${name}`)
  await disk.syncDirectory(folder)
}

import type { Disk } from '@ottla/platform'
import { joinPath } from './disk-layout.ts'

const CHUNK_BYTES = 1024 * 1024

/** Copies a part of a file, or all of it, into a new file and syncs that. */
export async function copyFile(
  disk: Disk,
  from: string,
  to: string,
  part?: { readonly position: number; readonly sizeBytes: number },
): Promise<void> {
  const source = await disk.open(from, 'read')
  try {
    const { position, sizeBytes } = part ?? { position: 0, sizeBytes: await source.sizeBytes() }
    const target = await disk.open(to, 'create')
    try {
      for (let done = 0; done < sizeBytes; done += CHUNK_BYTES) {
        const chunk = new Uint8Array(Math.min(CHUNK_BYTES, sizeBytes - done))
        await target.write([chunk.subarray(0, await source.read(chunk, position + done))], done)
      }
      await target.sync()
    } finally {
      await target.close()
    }
  } finally {
    await source.close()
  }
}

/** Copies the files of a partition directory into a new one, durably except for that directory's own name. */
export async function copyLogFolder(disk: Disk, from: string, to: string, except?: string): Promise<void> {
  await disk.makeDirectory(to)
  for (const { name, kind } of await disk.list(from)) {
    if (kind === 'file' && name !== except) await copyFile(disk, joinPath(from, name), joinPath(to, name))
  }
  await disk.syncDirectory(to)
}

import { constants, fdatasync } from 'node:fs'
import { type FileHandle, open, rename } from 'node:fs/promises'
import { promisify } from 'node:util'

export type SyncTarget =
  | { kind: 'file'; fd: number; path: string }
  | { kind: 'directory'; path: string }
  | { kind: 'replacement' | 'overwrite'; path: string; bytes: Uint8Array }

export interface SyncResult {
  /** The error of a failed job. For a job that writes a file, `operation` names the step that failed. */
  error?: { code?: string | undefined; message: string; operation?: string | undefined }
}

/**
 * Error codes that mean directories cannot be synced, as on Windows and some network file systems. They are ignored.
 */
export const UNSUPPORTED_SYNC_CODES: readonly string[] = [
  ...['EINVAL', 'EISDIR', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'],
  ...(process.platform === 'win32' ? ['EPERM', 'EACCES', 'EBADF'] : []),
]

/** Runs a sync job on libuv's thread pool instead of a sync thread. Never rejects. */
export async function syncOnPool(target: SyncTarget): Promise<SyncResult> {
  let operation: string | undefined
  try {
    if (target.kind === 'file') await promisify(fdatasync)(target.fd)
    else if (target.kind === 'directory') await withFile(open(target.path, 'r'), (folder) => folder.sync())
    else {
      const { kind, path, bytes } = target
      operation = 'open'
      const opening =
        kind === 'overwrite'
          ? open(path, constants.O_WRONLY | constants.O_CREAT, 0o600)
          : open(`${path}.tmp`, 'w', 0o600)
      await withFile(opening, async (file) => {
        operation = 'write'
        await file.writeFile(bytes)
        if (kind === 'overwrite') await file.truncate(bytes.length)
        operation = 'sync'
        await file.datasync()
      })
      operation = 'rename'
      if (kind === 'replacement') await rename(`${path}.tmp`, path)
    }
    return {}
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    return target.kind === 'directory' && UNSUPPORTED_SYNC_CODES.includes(code ?? '')
      ? {}
      : { error: { code, message, operation } }
  }
}

async function withFile(opening: Promise<FileHandle>, use: (file: FileHandle) => Promise<void>): Promise<void> {
  const file = await opening
  try {
    await use(file)
  } finally {
    await file.close()
  }
}

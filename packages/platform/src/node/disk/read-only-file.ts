import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { type ReadOnlyFile, UnreadableFileError } from '../../disk/read-only-file.ts'

/** Opens a file for blocking reads. Throws `UnreadableFileError`, as do the methods of the file. */
export function openReadOnlyFile(path: string): ReadOnlyFile {
  const descriptor = systemCall(() => openSync(path, 'r'))
  const stat = () => systemCall(() => fstatSync(descriptor))
  if (!stat().isFile()) {
    closeSync(descriptor)
    throw new UnreadableFileError(`${path} is not a regular file`)
  }
  return {
    sizeBytes: () => stat().size,
    read(target, position) {
      let filled = 0
      while (filled < target.length) {
        const read = systemCall(() => readSync(descriptor, target, filled, target.length - filled, position + filled))
        if (read === 0) break
        filled += read
      }
      return filled
    },
    close: () => closeSync(descriptor),
  }
}

function systemCall<Result>(call: () => Result): Result {
  try {
    return call()
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause
    throw new UnreadableFileError(cause.message, { cause, isMissing: 'code' in cause && cause.code === 'ENOENT' })
  }
}

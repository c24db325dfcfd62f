import { lstatSync, mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DiskError } from '../../disk/disk.ts'
import { diskError } from './disk-error.ts'

/** Creates or finds a folder in the system's temporary folder that only the current user can read. Returns its path. */
export function privateTemporaryFolder(name: string): string {
  const user = process.getuid?.()
  const path = join(tmpdir(), user === undefined ? name : `${name}-${user}`)
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 })
  } catch (error) {
    throw diskError('make directory', path, error)
  }
  // The name is predictable, so another user may have created it first.
  if (user !== undefined && lstatSync(path).uid !== user) throw new DiskError('denied', { operation: 'use', path })
  return path
}

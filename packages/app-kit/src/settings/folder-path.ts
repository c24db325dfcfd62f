import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { FolderUnusableError } from '@ottla/platform/folder-lock'

/**
 * Expands `~` in a directory from the settings, where no shell has done so. Throws if a directory literally named `~`
 * exists, since it may hold the intended data.
 */
export function withHome(folder: string): string {
  if (folder !== '~' && !folder.startsWith('~/')) return folder
  const home = join(homedir(), folder.slice(1))
  if (!existsSync('~')) return home
  const literal = `./${folder}`
  throw new FolderUnusableError(folder, new Error(`it can be ${home} or ${resolve(literal)}; write one of these`))
}

/** Returns the absolute path of a directory from the settings. */
export function folderPath(folder: string): string {
  return folder === '' ? '' : resolve(withHome(folder))
}

import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { FolderUnusableError } from '@ottla/platform/folder-lock'

/**
 * A data folder as it stands in settings, where no shell has replaced `~` by the home directory. Earlier releases took it
 * for the name of a folder: where there is one, its data may be what is meant.
 */
export function withHome(folder: string): string {
  if (folder !== '~' && !folder.startsWith('~/')) return folder
  const home = join(homedir(), folder.slice(1))
  if (!existsSync('~')) return home
  const literal = `./${folder}`
  throw new FolderUnusableError(folder, new Error(`it can be ${home} or ${resolve(literal)}; write one of these`))
}

/** The whole path. */
export function folderPath(folder: string): string {
  return folder === '' ? '' : resolve(withHome(folder))
}

import { existsSync, mkdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'

/**
 * Finds the workspace root by walking up. A fixed relative path would not work, because this module runs both from
 * source and from bundles.
 */
export function workspaceFolder(): string {
  let folder = import.meta.dirname
  while (!existsSync(join(folder, 'pnpm-workspace.yaml'))) {
    const parent = dirname(folder)
    if (parent === folder) throw new Error(`no pnpm-workspace.yaml above ${import.meta.dirname}`)
    folder = parent
  }
  return folder
}

/** Returns a directory for downloads that all clones share, such as jars, Node versions and clients. */
export function cacheFolder(...names: string[]): string {
  const root = process.env.OTTLA_CACHE ?? join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ottla')
  const folder = join(root, ...names)
  mkdirSync(folder, { recursive: true })
  return folder
}

/**
 * Regenerates package-lock.json. Run this after changing dependencies in the root package.json. npm runs in an empty
 * directory, because it would mistake the packages in pnpm's node_modules for local projects.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from './workspace.mjs'

const folder = mkdtempSync(join(tmpdir(), 'ottla-npm-lock-'))
try {
  copyFileSync(join(root, 'package.json'), join(folder, 'package.json'))
  const args = ['install', '--package-lock-only', '--ignore-scripts', '--omit-lockfile-registry-resolved', '--no-audit']
  const { status } = spawnSync('npm', args, { cwd: folder, stdio: 'inherit' })
  if (status === 0) copyFileSync(join(folder, 'package-lock.json'), join(root, 'package-lock.json'))
  process.exitCode = status ?? 1
} finally {
  rmSync(folder, { recursive: true })
}

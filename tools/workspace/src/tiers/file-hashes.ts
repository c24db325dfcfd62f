import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** Returns undefined outside a git repository, as in an unpacked archive. */
export function hashFiles(root: string): Record<string, string> | undefined {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const { status, stdout } = spawnSync('git', args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  })
  if (status !== 0 || stdout === '') return undefined
  const files = stdout.split('\0').filter((file) => statSync(join(root, file), { throwIfNoEntry: false })?.isFile())
  const hash = (file: string) =>
    createHash('sha1')
      .update(readFileSync(join(root, file)))
      .digest('base64')
  return Object.fromEntries(files.map((file) => [file, hash(file)]))
}

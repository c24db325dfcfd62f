import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, lastLines, loadBuildScript, runProgram, ToolError, workspaceFolder } from '@ottla/rig'

const STEP_WITHIN_MS = 15 * 60_000
const PROGRAM = 'apps/cli/bin/ottla.js'
/** The code of each version. A clone may lack the tags. */
const COMMITS: Readonly<Record<string, string>> = {
  '0.2.0': 'ab21fa77',
  '0.3.0': '002ba8ce',
  '0.4.0': 'd4634413',
  '0.5.0': '18cb6f82',
  '0.6.0': '5fccb6e1',
}

/** Builds an earlier version or commit into the cache, unless it is already there, and returns the path of its `bin/ottla.js`. */
export async function oldBuild(revision: string, say: (line: string) => void): Promise<string> {
  const commit = await commitOf(revision)
  const folder = join(cacheFolder('builds'), commit)
  const program = join(folder, PROGRAM)
  const marker = join(folder, 'built')
  if (existsSync(marker)) return program
  say(`building ${revision} in ${folder} (once)`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  const archive = join(folder, 'source.tar')
  await run(workspaceFolder(), 'git', 'archive', '--output', archive, commit)
  await run(folder, 'tar', '-xf', archive)
  rmSync(archive)
  const { pnpmCommand } = await loadBuildScript()
  await run(folder, ...pnpmCommand(folder), 'install', '--frozen-lockfile', '--prefer-offline', '--ignore-scripts')
  await run(folder, process.execPath, 'apps/cli/build.mjs')
  writeFileSync(marker, '')
  return program
}

/** Compiles the Streams library and its serdes in the build of an earlier commit, and returns that build's root. */
export async function oldStreamsBuild(revision: string, say: (line: string) => void): Promise<string> {
  const folder = (await oldBuild(revision, say)).slice(0, -PROGRAM.length)
  await run(folder, join(folder, 'node_modules/.bin/tsc'), '-b', 'packages/streams')
  return folder
}

/** Bundles the SQL server in the build of an earlier commit, and returns the path of its program. */
export async function oldSqlBuild(revision: string, say: (line: string) => void): Promise<string> {
  const folder = (await oldBuild(revision, say)).slice(0, -PROGRAM.length)
  await run(folder, process.execPath, 'apps/sql-server/build.mjs')
  return join(folder, 'apps/sql-server/bin/ottla-sql.js')
}

async function commitOf(revision: string): Promise<string> {
  const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${COMMITS[revision] ?? revision}^{commit}`]
  const { code, stdout } = await runProgram('git', args, { cwd: workspaceFolder() })
  if (code !== 0)
    throw new ToolError(`${revision} is not a commit of this clone; a shallow clone needs git fetch --unshallow`)
  return stdout.toString().trim()
}

async function run(cwd: string, file: string, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await runProgram(file, args, { cwd, timeoutMs: STEP_WITHIN_MS })
  if (code !== 0)
    throw new ToolError(`${file} ${args.join(' ')} failed in ${cwd}:\n${lastLines(`${stdout}${stderr}`, 15)}`)
}

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { lastLines, loadBuildScript, runProgram, workspaceFolder } from '@ottla/rig'

/** npm could not download dependencies because the registry is unreachable. */
export class RegistryUnreachable extends Error {}

/** Packs a workspace package into `folder` and returns the tarball's path. */
export async function packMember(name: string, folder: string): Promise<string> {
  const [tarball] = await pack(name, folder)
  return tarball!
}

/** Packs a workspace package and all its workspace dependencies. */
export function packWithDependencies(name: string, folder: string): Promise<string[]> {
  return pack(`${name}...`, folder)
}

async function pack(filter: string, folder: string): Promise<string[]> {
  const [command, ...args] = (await loadBuildScript()).pnpmCommand()
  const before = new Set(readdirSync(folder))
  const packing = [...args, '--filter', filter, 'pack', '--pack-destination', folder]
  const { code, stdout, stderr } = await runProgram(command, packing, { cwd: workspaceFolder(), timeoutMs: 300_000 })
  const tarballs = readdirSync(folder).filter((name) => name.endsWith('.tgz') && !before.has(name))
  if (code !== 0 || tarballs.length === 0) {
    throw new Error(`${filter} could not be packed: ${lastLines(`${stdout}${stderr}`, 10)}`)
  }
  return tarballs.map((name) => join(folder, name))
}

/** Installs packages into a project with add.mjs. */
export async function addFromClone(cwd: string, names: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<void> {
  const args = [join(workspaceFolder(), 'tools/workspace/add.mjs'), ...names]
  const options = { cwd, env: { ...process.env, ...env }, timeoutMs: 900_000 }
  const { code, stdout, stderr } = await runProgram(process.execPath, args, options)
  if (code !== 0) throw new Error(`add.mjs failed: ${lastLines(`${stdout}${stderr}`, 20)}`)
}

/** Installs packages into `folder` with npm, as a user would. Throws `RegistryUnreachable` on network errors. */
export async function npmInstall(folder: string, packages: readonly string[]): Promise<void> {
  const flags = ['--no-audit', '--no-fund', '--loglevel=error', '--prefer-offline', '--fetch-retries=1']
  const { code, stderr } = await runProgram('npm', ['install', '--prefix', folder, ...flags, ...packages], {
    cwd: folder,
    timeoutMs: 300_000,
  })
  if (code === 0) return
  const [, reason] = /^npm error code (\S+)$/m.exec(stderr) ?? []
  // A cached list of versions can be older than a package that depends on it.
  if (reason === 'ETARGET' && !packages.includes(ONLINE)) return npmInstall(folder, [ONLINE, ...packages])
  if (reason !== undefined && networkCodes.includes(reason)) {
    throw new RegistryUnreachable(`npm cannot reach its registry (${reason})`)
  }
  throw new Error(`npm install ${packages.join(' ')} failed: ${lastLines(stderr, 10)}`)
}

const ONLINE = '--prefer-offline=false'

const networkCodes = [
  'EAI_AGAIN',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTCACHED',
  'ENOTFOUND',
  'ERR_SOCKET_TIMEOUT',
  'ETIMEDOUT',
]

import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, lastLines, runProgram } from '@ottla/rig'

type Tell = (line: string) => void

/** Installs npm packages into the cache on first use, and returns the installation folder. */
export function bringWithNpm(packages: readonly string[], tell: Tell): Promise<string> {
  return bring('npm', packages, tell, async (folder) => {
    const quiet = ['--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error']
    await run('npm', ['install', '--prefix', folder, ...quiet, ...packages], folder)
  })
}

/** Installs Python packages into the cache and returns the interpreter that has them. */
export async function bringWithPip(packages: readonly string[], tell: Tell): Promise<string> {
  const environment = await bring('pip', packages, tell, async (folder) => {
    await run('python3', ['-m', 'venv', folder], folder)
    await run(join(folder, 'bin/pip'), ['install', '--quiet', '--disable-pip-version-check', ...packages], folder)
  })
  return join(environment, 'bin/python')
}

async function bring(
  program: string,
  packages: readonly string[],
  tell: Tell,
  install: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = cacheFolder('clients', packages.join('+').replaceAll(/[^\w.+-]+/g, '-'))
  const done = join(folder, 'done')
  if (existsSync(done)) return folder
  tell(`Bringing ${packages.join(' and ')} with ${program} into ${folder} (once)`)
  await install(folder)
  writeFileSync(done, '')
  return folder
}

async function run(file: string, args: readonly string[], cwd: string): Promise<void> {
  const { code, stderr } = await runProgram(file, args, { cwd, timeoutMs: 300_000 })
  if (code !== 0) throw new Error(`${file} ${args[0]} failed: ${lastLines(stderr, 5)}`)
}
